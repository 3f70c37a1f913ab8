/** The uploader's work other than uploading the log. One task of each kind runs at a time. */
import { bytesText, durationText, type LogSink } from '../../../base/platform/index.ts';
import { assert } from '../../../base/stdx/index.ts';
import type { Archive } from '../archive.ts';
import { BackupError, RefusedError } from '../errors.ts';
import { baseName, hashName } from '../format/names.ts';
import { EARLY_BASE_PAUSE_MS, HASHES_PER_BASE, LOG_BYTES_PER_BASE } from '../limits.ts';
import { removeParts, writeParts } from './base-writer.ts';
import { Merger } from './merger.ts';
import type { RestoreCheck } from './restore-check.ts';
import { expire } from './retention.ts';
import type { SegmentWriter } from './segment-writer.ts';
import type { BackupSettings, BackupStatus, Skipped, Timings } from './settings.ts';
import type { Source, StateView } from './source.ts';
import type { Tail } from './tail.ts';

/** A hash reads the whole store, so the pause after it is this many times its duration. */
const HASH_PAUSE_FACTOR = 100;

/** A verification that was skipped is tried again after this long, or after its interval if that is shorter. */
const SKIPPED_PAUSE_MS = 3_600_000;

export interface TaskParts {
  readonly archive: Archive;
  readonly source: Source;
  readonly log: LogSink;
  readonly settings: BackupSettings;
  readonly timings: Timings;
  readonly status: BackupStatus;
  readonly writer: SegmentWriter;
  readonly check: RestoreCheck;
  /** Returns the member's tail, which may have been read again or given up since a task began. */
  readonly currentTail: () => Tail | undefined;
  /** Verifies a timeline outside the member's process, and resolves with the damage that it found. */
  readonly verify: (timeline: string) => Promise<readonly string[] | Skipped>;
  /** Runs `work`, reports a failure, and resolves with whether it succeeded. */
  readonly attempt: (task: string, work: () => Promise<void>) => Promise<boolean>;
}

export class Tasks {
  readonly #parts: TaskParts;
  /** When each task may start again. Infinity while it runs. */
  readonly #notBefore = new Map<string, number>();
  #view: StateView | undefined;
  #merger: Merger | undefined;
  #hashedIndex = 0;
  #hashPauseMs = 0;
  #baseBytes = 0;
  #isBaseSuspect = false;

  constructor(parts: TaskParts) {
    this.#parts = parts;
  }

  /** Another member may have done the tasks since this one did. */
  interrupt(): void {
    this.#merger = undefined;
    this.#parts.status.skippedVerification = undefined;
    this.#parts.check.interrupt();
  }

  /** Starts the tasks that are due. `firstView` is the state for the first base snapshot of a timeline, and is closed here. */
  start(tail: Tail, firstView?: StateView): void {
    const { archive, source, settings, status, check } = this.#parts;
    const isStarted = this.wantsBase(tail) && this.run('base', () => this.#takeBase(tail, firstView));
    if (!isStarted) firstView?.records.close();
    if (!tail.isRestorable) return;
    if (source.recorder.index > this.#hashedIndex) this.run('hash', () => this.#recordHash(tail));
    this.#merger ??= new Merger(archive, tail);
    const merger = this.#merger;
    if (merger.isDue) this.run('merge', () => merger.merge().then(() => 0));
    check.start(tail);
    const verifiedAt = status.verification?.time ?? tail.timeline.createdAt;
    if (
      settings.verifyIntervalMs > 0 &&
      Math.abs(source.clock.wallTime() - verifiedAt) >= settings.verifyIntervalMs
    ) {
      this.run('verification', () => this.#verify(tail));
    }
  }

  /** It needs no upload, so it can free space in a full archive. */
  startRetention(tail: Tail): void {
    if (this.#parts.settings.retentionMs > 0) this.run('retention', () => this.#expire(tail));
  }

  /** Releases the backend at once, even if an upload hangs. The source must be stopped first. */
  stop(): void {
    this.#closeView();
  }

  /** `work` resolves with the pause before its next run. Returns false if the task may not start now. */
  run(task: string, work: () => Promise<number>): boolean {
    const { source, timings, attempt } = this.#parts;
    if (!this.#mayStart(task)) return false;
    this.#notBefore.set(task, Number.POSITIVE_INFINITY);
    let pauseMs = timings.taskPauseMs;
    void attempt(task, async () => {
      pauseMs = await work();
    }).then(() => this.#notBefore.set(task, source.clock.now() + pauseMs));
    return true;
  }

  #mayStart(task: string): boolean {
    return this.#parts.source.clock.now() >= (this.#notBefore.get(task) ?? 0);
  }

  wantsBase({ base, isRestorable, index }: Tail): boolean {
    if (!this.#mayStart('base')) return false;
    if (base === undefined || !isRestorable || this.#isBaseSuspect) return true;
    if (this.#parts.check.needsNewer(base)) return true;
    if (index <= base.index) return false;
    const { source, settings, writer } = this.#parts;
    // A step of the clock in either direction costs one base snapshot.
    const ageMs = Math.abs(source.clock.wallTime() - base.time);
    const isLogLong = writer.logBytes > 2 * this.#baseBytes + LOG_BYTES_PER_BASE;
    return ageMs >= settings.baseIntervalMs || (isLogLong && ageMs >= EARLY_BASE_PAUSE_MS);
  }

  async #takeBase(tail: Tail, firstView: StateView | undefined): Promise<number> {
    const { archive, source, log, writer } = this.#parts;
    const { id } = tail.timeline;
    const began = source.clock.now();
    assert(this.#view === undefined, 'one base is taken at a time');
    this.#view = firstView ?? (await source.view());
    const { records, point } = this.#view;
    const fields = { ...point, writer: source.writer, ageMs: Math.floor(++tail.ageMs) };
    const isEncrypted = archive.linkCipher !== undefined;
    const name = baseName(id, isEncrypted ? { ...fields, link: '' } : fields);
    const manifest = await writeParts(archive, source, name, records).finally(() => this.#closeView());
    const tookMs = source.clock.now() - began;
    const current = await this.#tailWith(id, point.index);
    if (current === undefined) return removeParts(archive, name, manifest.parts).then(() => 0);
    await archive.writeRecord(name, isEncrypted ? { ...manifest, link: point.link } : manifest);
    if (point.index >= (current.base?.index ?? 0)) current.base = { ...fields, name };
    this.#baseBytes = manifest.bytes;
    this.#isBaseSuspect = false;
    writer.logBytes = 0;
    log.log('info', 'uploaded a base snapshot', {
      timeline: id,
      revision: point.revision,
      size: bytesText(manifest.bytes),
      took: durationText(tookMs),
    });
    // A bucket that is slower than the writes causes gap after gap. Base snapshots then take half of the time at most.
    return tookMs;
  }

  /**
   * Waits until the log has reached a base snapshot, because the next uploader would continue after that snapshot and
   * leave a hole. Resolves with undefined if the snapshot is of no use, or the member has left the timeline.
   */
  async #tailWith(timeline: string, index: number): Promise<Tail | undefined> {
    const { source, timings, currentTail } = this.#parts;
    for (; ; await source.sleep(timings.tickMs)) {
      const tail = currentTail();
      if (tail === undefined) continue;
      if (tail.timeline.id !== timeline) return undefined;
      // The log of a new timeline begins later if its first upload has failed, and no gap is recorded for that.
      if (tail.base === undefined && tail.runStart > index) return undefined;
      if (tail.index >= index) return tail;
    }
  }

  #closeView(): void {
    this.#view?.records.close();
    this.#view = undefined;
  }

  async #recordHash({ timeline }: Tail): Promise<number> {
    const { archive, source, settings, timings } = this.#parts;
    const began = source.clock.now();
    const hash = await source.hash();
    const tookMs = source.clock.now() - began;
    if (hash !== undefined) {
      await archive.writeRecord(hashName(timeline.id, hash.index), hash);
      this.#hashedIndex = hash.index;
    }
    // The first hashes come early, so that a new backup can be verified.
    const pauseMs = Math.min(2 * this.#hashPauseMs, settings.baseIntervalMs / HASHES_PER_BASE);
    this.#hashPauseMs = Math.max(pauseMs, timings.taskPauseMs);
    return Math.max(this.#hashPauseMs, HASH_PAUSE_FACTOR * tookMs);
  }

  async #expire({ timeline, ageMs, head }: Tail): Promise<number> {
    const { archive, source, settings, timings, log } = this.#parts;
    const now = { time: source.clock.wallTime(), ageMs };
    const { objects, nextMs } = await expire(archive, timeline.id, now, head?.ageMs ?? 0, settings).catch(
      (error: unknown) => {
        if (!(error instanceof RefusedError)) throw error;
        throw new BackupError(
          `${error.message}. If the bucket locks its objects, set --backup-retention to more than the lock period plus the interval between base snapshots, or to 0`,
        );
      },
    );
    if (objects > 0) log.log('info', 'deleted backups older than the retention period', { objects });
    return Math.min(Math.max(nextMs, timings.taskPauseMs), settings.baseIntervalMs, settings.retentionMs);
  }

  async #verify({ timeline }: Tail): Promise<number> {
    const { source, settings, timings, status, log, verify } = this.#parts;
    const damage = await verify(timeline.id);
    if ('cause' in damage) {
      if (damage.cause !== status.skippedVerification?.cause)
        log.log('warn', 'skipped the verification of the backup', { ...damage });
      status.skippedVerification = status.isUploader ? damage : undefined;
      return Math.max(Math.min(settings.verifyIntervalMs, SKIPPED_PAUSE_MS), timings.taskPauseMs);
    }
    status.skippedVerification = undefined;
    status.verification = { time: Math.floor(source.clock.wallTime()), isIntact: damage.length === 0 };
    if (damage.length === 0) log.log('info', 'verified the backup', { timeline: timeline.id });
    else log.log('error', 'the backup is damaged; taking a new base snapshot', { damage });
    this.#isBaseSuspect ||= damage.length > 0;
    return 0;
  }
}
