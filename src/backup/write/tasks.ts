/** The uploader's work beside the log: bases, hashes, retention and verification. One task of each kind runs at a time. */
import { bytesText, durationText, type LogSink } from '../../platform/index.js';
import type { Archive } from '../archive.js';
import { hashName } from '../format/names.js';
import { EARLY_BASE_PAUSE_MS, LOG_BYTES_PER_BASE } from '../limits.js';
import { writeBase } from './base-writer.js';
import { prune } from './retention.js';
import type { BackupSettings, BackupStatus, Timings } from './settings.js';
import type { Source, StateView } from './source.js';
import type { Tail } from './tail.js';

/** A hash reads the whole store, so the pause after it is this many times its duration. */
const HASH_PAUSE_FACTOR = 100;

export interface TaskParts {
  readonly archive: Archive;
  readonly source: Source;
  readonly log: LogSink;
  readonly settings: BackupSettings;
  readonly timings: Timings;
  readonly status: BackupStatus;
  /** Verifies a timeline outside the member's process, and resolves with the damage that it found. */
  readonly verify: (timeline: string) => Promise<readonly string[]>;
  /** Runs `work`, reports a failure, and resolves with whether it succeeded. */
  readonly attempt: (task: string, work: () => Promise<void>) => Promise<boolean>;
}

export class Tasks {
  readonly #parts: TaskParts;
  /** When each task may start again. Infinity while it runs. */
  readonly #notBefore = new Map<string, number>();
  #view: StateView | undefined;
  #hashedIndex = 0;
  #baseBytes = 0;
  #isBaseSuspect = false;
  /** The entries that this member has uploaded since its last base. */
  logBytes = 0;

  constructor(parts: TaskParts) {
    this.#parts = parts;
  }

  /** Starts the tasks that are due. `firstView` is the state for the first base of a timeline, and is closed here. */
  start(tail: Tail, firstView?: StateView): void {
    const { source, settings, status } = this.#parts;
    const isStarted = this.#isBaseDue(tail) && this.#run('base', () => this.#takeBase(tail, firstView));
    if (!isStarted) firstView?.records.close();
    if (!tail.isRestorable) return;
    if (source.recorder.index > this.#hashedIndex) this.#run('hash', () => this.#recordHash(tail));
    if (settings.retentionMs > 0) this.#run('retention', () => this.#prune(tail));
    const verifiedAt = status.verification?.time ?? tail.timeline.createdAt;
    if (settings.verifyIntervalMs > 0 && source.clock.wallTime() - verifiedAt >= settings.verifyIntervalMs) {
      this.#run('verification', () => this.#verify(tail));
    }
  }

  /** Releases the backend at once, even if an upload hangs. The source must be stopped first. */
  stop(): void {
    this.#closeView();
  }

  /** `work` resolves with the pause before its next run. Returns false if the task may not start now. */
  #run(task: string, work: () => Promise<number>): boolean {
    const { source, timings, attempt } = this.#parts;
    if (source.clock.now() < (this.#notBefore.get(task) ?? 0)) return false;
    this.#notBefore.set(task, Number.POSITIVE_INFINITY);
    let pauseMs = timings.taskPauseMs;
    void attempt(task, async () => {
      pauseMs = await work();
    }).then(() => this.#notBefore.set(task, source.clock.now() + pauseMs));
    return true;
  }

  #isBaseDue({ base, isRestorable, index }: Tail): boolean {
    if (base === undefined || !isRestorable || this.#isBaseSuspect) return true;
    if (index <= base.index) return false;
    const { source, settings } = this.#parts;
    const ageMs = source.clock.wallTime() - base.time;
    const isLogLong = this.logBytes > 2 * this.#baseBytes + LOG_BYTES_PER_BASE;
    return ageMs >= settings.baseIntervalMs || (isLogLong && ageMs >= EARLY_BASE_PAUSE_MS);
  }

  async #takeBase(tail: Tail, firstView: StateView | undefined): Promise<number> {
    const { archive, source, log } = this.#parts;
    const began = source.clock.now();
    this.#view = firstView ?? (await source.view());
    try {
      const base = await writeBase(archive, source, tail.timeline.id, this.#view);
      const tookMs = source.clock.now() - began;
      tail.base = base;
      this.#baseBytes = base.bytes;
      this.#isBaseSuspect = false;
      this.logBytes = 0;
      log.log('info', 'uploaded a base snapshot', {
        timeline: tail.timeline.id,
        revision: base.revision,
        size: bytesText(base.bytes),
        took: durationText(tookMs),
      });
      // A bucket that is slower than the writes causes gap after gap. Bases then take half of the time at most.
      return tookMs;
    } finally {
      this.#closeView();
    }
  }

  #closeView(): void {
    this.#view?.records.close();
    this.#view = undefined;
  }

  async #recordHash({ timeline }: Tail): Promise<number> {
    const { archive, source, timings } = this.#parts;
    const began = source.clock.now();
    const hash = await source.hash();
    const tookMs = source.clock.now() - began;
    if (hash !== undefined) {
      await archive.writeRecord(hashName(timeline.id, hash.index), hash);
      this.#hashedIndex = hash.index;
    }
    return Math.max(timings.taskPauseMs, HASH_PAUSE_FACTOR * tookMs);
  }

  async #prune({ timeline }: Tail): Promise<number> {
    const { archive, source, settings, log } = this.#parts;
    const objects = await prune(archive, timeline, source.clock.wallTime(), settings.retentionMs);
    if (objects > 0) log.log('info', 'deleted backups older than the retention period', { objects });
    return Math.min(settings.baseIntervalMs, settings.retentionMs);
  }

  async #verify({ timeline }: Tail): Promise<number> {
    const { source, status, log, verify } = this.#parts;
    const damage = await verify(timeline.id);
    status.verification = { time: Math.floor(source.clock.wallTime()), isIntact: damage.length === 0 };
    if (damage.length === 0) log.log('info', 'verified the backup', { timeline: timeline.id });
    else log.log('error', 'the backup is damaged; taking a new base snapshot', { damage });
    this.#isBaseSuspect ||= damage.length > 0;
    return 0;
  }
}
