/**
 * A member's part in the continuous backup. The leader uploads. Every other member watches the archive, and takes over
 * if its own entries do not arrive there, for example because the leader is an etcd member. Two uploaders at once waste
 * requests but do no harm, so the choice needs no lock. Nothing here ever makes the member wait.
 */
import type { LogSink, Timer } from '../../platform/index.js';
import { BackupError } from '../errors.js';
import { gapName, headName, parseSegment, segmentName } from '../format/names.js';
import type { Head } from '../format/records.js';
import { encodeSegment } from '../format/segment.js';
import { SEGMENT_BYTES } from '../limits.js';
import { type AttachParts, attach, createTimeline } from './attach.js';
import { type BackupSettings, BackupStatus, type Timings, timingsOf } from './settings.js';
import type { StateView } from './source.js';
import type { Tail } from './tail.js';
import { type TaskParts, Tasks } from './tasks.js';

/** Members beyond this rank take over at the same time, and all but one then step back. */
const RANKS = 4;

/** A member takes over an idle archive after this many missed heartbeats. */
const HEARTBEATS_MISSED = 2;

/** A member that finds no timeline retries after at most this many intervals. */
const SLOWDOWN_MAX = 10;

export interface UploaderParts extends AttachParts, Pick<TaskParts, 'verify'> {
  readonly log: LogSink;
  readonly settings: BackupSettings;
}

export class Uploader {
  readonly status = new BackupStatus();
  readonly #parts: UploaderParts;
  readonly #timings: Timings;
  readonly #tasks: Tasks;
  #tail: Tail | undefined;
  /** The state at the start, so that a new timeline includes the writes that arrive while it is being created. */
  #firstView: StateView | undefined;
  #tickTimer: Timer | undefined;
  #roundTimer: Timer | undefined;
  #round: Promise<unknown> = Promise.resolve();
  #phase: 'new' | 'running' | 'stopping' | 'stopped' = 'new';
  #isConfirming = false;
  #wasLeader = false;
  #markedIndex = 0;
  /** Times on the monotonic clock. */
  #startedAt = 0;
  #lookedAt = 0;
  #heartbeatAt = 0;
  #waitingSince: number | undefined;
  #heartbeatsMissed = 0;
  #slowdown = 1;
  #timelineIds = '';

  constructor(parts: UploaderParts) {
    this.#parts = parts;
    this.#timings = timingsOf(parts.settings);
    const attempt = this.#attempt.bind(this);
    this.#tasks = new Tasks({ ...parts, timings: this.#timings, status: this.status, attempt });
    this.status.safeTime = parts.local.progress?.safeTime ?? Math.floor(parts.source.clock.wallTime());
  }

  /** Called once the member is ready. */
  start(): void {
    const { source, local } = this.#parts;
    this.#phase = 'running';
    this.#startedAt = source.clock.now();
    this.#tick();
    const openFirstView = async (): Promise<void> => {
      if (local.lineage.timeline === undefined) this.#firstView = await source.view();
    };
    this.#round = this.#attempt('upload', openFirstView).then(() => this.#nextRound());
  }

  /** Uploads the last entries, if the archive responds in time. The member must still be running. */
  async stop(): Promise<void> {
    const { source, archive } = this.#parts;
    // A member that has failed may have applied its last entries wrongly.
    const wasRunning = this.#phase === 'running' && !source.member.hasFailed;
    this.#phase = 'stopping';
    this.#tickTimer?.cancel();
    this.#roundTimer?.cancel();
    let timer: Timer | undefined;
    const last = this.#round.then(() => (wasRunning ? this.#uploadLast() : undefined));
    await Promise.race([
      last,
      new Promise<void>((resolve) => (timer = source.clock.setTimer(this.#timings.stopMs, resolve))),
    ]);
    timer?.cancel();
    if (wasRunning) this.#record();
    this.#phase = 'stopped';
    source.stop();
    this.#tasks.stop();
    this.#takeFirstView()?.records.close();
    archive.store.close();
  }

  #tick(): void {
    const { source } = this.#parts;
    this.#tickTimer = source.clock.setTimer(this.#timings.tickMs, () => this.#tick());
    this.#record();
    if (source.clock.now() - this.#startedAt > this.#timings.graceMs) this.#takeFirstView()?.records.close();
    if (this.#isConfirming || !source.member.hasLeader) return;
    this.#isConfirming = true;
    void source.confirm().then(() => {
      this.#isConfirming = false;
    });
  }

  /** Closes the current block, updates the status, and saves the times of the new entries. */
  #record(): void {
    const { source, local } = this.#parts;
    const { recorder } = source;
    const { status } = this;
    const tail = this.#tail;
    source.collect();
    if (tail?.isRestorable === true) {
      const next = recorder.index <= tail.index ? undefined : recorder.blocksAfter(tail.index, 0)[0];
      const safeTime = recorder.index <= tail.index ? recorder.confirmedAt : (next?.since ?? 0);
      status.safeTime = Math.max(Math.min(status.safeTime, source.clock.wallTime()), safeTime);
    }
    if (tail?.base !== undefined) recorder.release(tail.index);
    status.baseTime = tail?.base?.time ?? 0;
    status.bufferedBytes = recorder.bytes;
    if (recorder.index === this.#markedIndex) return;
    this.#markedIndex = recorder.index;
    local.saveProgress({ safeTime: status.safeTime, marks: recorder.marks() });
  }

  #nextRound(): void {
    if (this.#phase !== 'running') return;
    const { source, settings } = this.#parts;
    const began = source.clock.now();
    this.#round = this.#attempt('upload', () => this.#work()).then((isDone) => {
      if (this.#phase !== 'running') return;
      // Looking for the timeline takes many requests, and another cluster's archive is refused again and again.
      this.#slowdown = isDone || this.#tail !== undefined ? 1 : Math.min(this.#slowdown + 1, SLOWDOWN_MAX);
      const restMs = this.#slowdown * settings.intervalMs - (isDone ? source.clock.now() - began : 0);
      this.#roundTimer = source.clock.setTimer(Math.max(restMs, 0), () => this.#nextRound());
    });
  }

  async #attempt(task: string, work: () => Promise<void>): Promise<boolean> {
    const { log, archive } = this.#parts;
    const { errors } = this.status;
    try {
      await work();
      if (errors.delete(task)) log.log('info', 'the backup works again', { task });
      return true;
    } catch (error) {
      if (this.#phase === 'stopped' || (this.#phase === 'stopping' && task !== 'upload')) return false;
      // Even a bug in the backup must not stop the member.
      const { message, stack } = error as Error;
      const fields = { task, url: archive.store.url, error: message };
      const detail = error instanceof BackupError ? {} : { stacktrace: stack };
      if (errors.get(task) !== message)
        log.log('error', 'the backup failed; retrying', { ...fields, ...detail });
      errors.set(task, message);
      this.status.failures++;
      return false;
    }
  }

  async #work(): Promise<void> {
    const { member, clock } = this.#parts.source;
    if (!member.machine.protocol.usesEtcdFormat) {
      throw new BackupError(
        'the cluster uses the peer protocol of Quoin 0.1: switch it with --peer-protocol=etcd',
      );
    }
    if (this.#wasLeader && !member.isLeader) this.#setUploader(false);
    this.#wasLeader = member.isLeader;
    await this.#advance();
    if (this.#tail !== undefined && clock.now() - this.#heartbeatAt >= this.#timings.heartbeatMs) {
      await this.#heartbeat(this.#tail);
    }
  }

  async #advance(): Promise<void> {
    const tail = this.#tail ?? (await this.#attach());
    if (tail === undefined) return;
    if (this.status.isUploader) await this.#yieldToOthers(tail);
    else await this.#watch(tail);
    if (!this.status.isUploader || !(await this.#reaches(tail))) return;
    this.#tasks.start(tail, this.#takeFirstView());
    await this.#upload(tail);
    const isNews = tail.head === undefined || tail.head.verification?.time !== this.status.verification?.time;
    if (isNews) await this.#writeHead(tail);
  }

  /** Returns true once the member has waited this long for another member to act. */
  #hasWaited(ms: number): boolean {
    const { clock, member } = this.#parts.source;
    this.#waitingSince ??= clock.now();
    return member.machine.cluster.list().length === 1 || clock.now() - this.#waitingSince >= ms;
  }

  #patienceMs(): number {
    const { member } = this.#parts.source;
    if (member.isLeader) return 0;
    const rank = member.machine.cluster.list().filter(({ id }) => id < member.options.memberId).length;
    const { takeoverMs, tickMs } = this.#timings;
    return takeoverMs + Math.min(rank, RANKS) * 2 * tickMs;
  }

  async #attach(): Promise<Tail | undefined> {
    const { archive, source, log } = this.#parts;
    let found = await attach(this.#parts);
    if (found.kind === 'new') {
      if (!this.#hasWaited(this.#patienceMs() + (found.isUncertain ? this.#timings.graceMs : 0)))
        return undefined;
      await createTimeline(this.#parts, found.parent);
      found = await attach(this.#parts);
      if (found.kind === 'new')
        throw new BackupError('the archive does not list the timeline that was just created');
    }
    const { tail } = found;
    this.#timelineIds = (await archive.timelineIds()).join();
    log.log('info', 'found the timeline of the backup', {
      url: archive.store.url,
      timeline: tail.timeline.id,
    });
    this.#tail = tail;
    this.#waitingSince = undefined;
    this.#heartbeatAt = source.clock.now();
    this.status.verification = tail.head?.verification;
    if (tail.index > 0) this.#takeFirstView()?.records.close();
    return tail;
  }

  /** Makes the member look for its timeline again, if timelines were added or deleted. */
  async #checkTimelines(): Promise<boolean> {
    if ((await this.#parts.archive.timelineIds()).join() === this.#timelineIds) return true;
    this.#tail = undefined;
    this.#setUploader(false);
    return false;
  }

  #setUploader(isUploader: boolean): void {
    if (isUploader === this.status.isUploader) return;
    this.status.isUploader = isUploader;
    this.#heartbeatsMissed = 0;
    // The tasks are another member's now.
    if (!isUploader) this.status.errors.clear();
    this.#parts.log.log('info', isUploader ? 'started uploading the backup' : 'stopped uploading the backup');
  }

  /** Takes over if this member leads, or if the archive lags. An idle member makes no requests here. */
  async #watch(tail: Tail): Promise<void> {
    const { recorder, clock, member } = this.#parts.source;
    const isLagging = (): boolean => {
      const oldest = recorder.blocks.find(({ index }) => index > tail.index);
      return oldest !== undefined && clock.now() - oldest.beganAt >= this.#patienceMs();
    };
    const isDue = (): boolean =>
      member.isLeader || isLagging() || this.#heartbeatsMissed >= HEARTBEATS_MISSED;
    if (!isDue() && tail.isRestorable && !recorder.isHalfFull) return;
    await tail.readSegments();
    if (isDue() || !tail.isRestorable) await tail.readBases();
    if (!isDue() || !(await this.#checkTimelines())) return;
    await tail.readHead();
    this.status.verification = tail.head?.verification;
    this.#setUploader(true);
  }

  #outranksThis(writer: string): boolean {
    const { member } = this.#parts.source;
    const id = BigInt(`0x${writer}`);
    return !member.isLeader && (id === member.leader || id < member.options.memberId);
  }

  /** Reads what other members have uploaded, unless this one leads and all is well, or has nothing to upload. */
  async #yieldToOthers(tail: Tail): Promise<void> {
    const { member, recorder, clock } = this.#parts.source;
    const isInDoubt = this.status.errors.has('upload') || this.#waitingSince !== undefined;
    const isDue = recorder.index > tail.index && clock.now() - this.#lookedAt >= this.#timings.takeoverMs;
    if (!isInDoubt && (member.isLeader || !isDue)) return;
    const writers = await tail.readSegments();
    this.#lookedAt = clock.now();
    if (!tail.isRestorable) await tail.readBases();
    if ([...writers].some((writer) => this.#outranksThis(writer))) this.#setUploader(false);
  }

  /** Resolves with true if the member can continue the archive, if necessary after recording a gap. */
  async #reaches(tail: Tail): Promise<boolean> {
    const { archive, source, log } = this.#parts;
    const { recorder } = source;
    source.collect();
    if (recorder.index <= tail.index || (tail.index > 0 && recorder.blocksAfter(tail.index, 0).length > 0)) {
      this.#waitingSince = undefined;
      return true;
    }
    const newest = recorder.blocks.at(-1);
    const index = newest?.index === recorder.index ? newest.firstIndex - 1 : recorder.index;
    if (tail.index === 0) {
      tail.skipTo(this.#beforeFirstSegment(index));
      return true;
    }
    if (!this.#hasWaited(this.#timings.graceMs)) return false;
    // The cluster may have moved to another timeline, which this member could not recognize at first.
    const found = await attach(this.#parts);
    if (
      found.kind === 'new' ||
      found.tail.timeline.id !== tail.timeline.id ||
      found.tail.index > tail.index
    ) {
      this.#tail = undefined;
      return false;
    }
    const gap = { afterIndex: tail.index, index, time: this.status.safeTime };
    await archive.writeRecord(gapName(tail.timeline.id, gap), gap);
    log.log('warn', 'the backup has a gap, which a new base snapshot closes', {
      'first-index': gap.afterIndex + 1,
      'last-index': index,
    });
    this.status.gaps++;
    this.#waitingSince = undefined;
    tail.skipTo(index);
    return true;
  }

  /** Returns the entry after which the log of a new timeline begins. That is `index`, unless the first base is older. */
  #beforeFirstSegment(index: number): number {
    const { recorder } = this.#parts.source;
    const base = this.#firstView?.point.index;
    if (base === undefined || base > index) return index;
    // The first segment should include the entry of the base, by which other members recognize the timeline.
    const start = [base - 1, base].find((each) => recorder.blocksAfter(each, 0).length > 0);
    // Without the entries that follow it, the base would leave a hole that looks like damage.
    if (start === undefined && base < index) this.#takeFirstView()?.records.close();
    return start ?? index;
  }

  /** Uploads the entries that are applied now. */
  async #upload(tail: Tail): Promise<void> {
    const { archive, source } = this.#parts;
    source.collect();
    for (const { index } = source.recorder; tail.index < index; ) {
      const blocks = source.recorder.blocksAfter(tail.index, SEGMENT_BYTES);
      if (blocks.length === 0) return;
      const name = segmentName(tail.timeline.id, blocks[0]!.firstIndex, blocks.at(-1)!, source.writer);
      const content = encodeSegment(blocks);
      const storedBytes = await archive.write(name, content);
      this.status.uploadedBytes += storedBytes;
      this.#tasks.logBytes += content.length;
      tail.add(parseSegment(name)!);
      if (source.member.isLeader) tail.noteListed();
      this.#record();
    }
  }

  /** Any member does this, because the others may be stopping too. */
  async #uploadLast(): Promise<void> {
    const tail = this.#tail;
    if (tail === undefined || tail.index === 0) return;
    await this.#attempt('upload', async () => {
      if (this.#parts.source.recorder.index > tail.index) await tail.readSegments();
      await this.#upload(tail);
      if (this.status.isUploader) await this.#writeHead(tail);
    });
  }

  async #heartbeat(tail: Tail): Promise<void> {
    const { source } = this.#parts;
    if (!this.status.isUploader || !source.member.isLeader) {
      const before = tail.head?.time;
      await tail.readHead();
      const isOthers =
        tail.head !== undefined && tail.head.time !== before && tail.head.writer !== source.writer;
      this.#heartbeatsMissed = isOthers ? 0 : this.#heartbeatsMissed + 1;
      if (isOthers && this.#outranksThis(tail.head!.writer)) this.#setUploader(false);
      if (isOthers) this.status.verification = tail.head!.verification;
    }
    if (this.status.isUploader) await this.#checkBase(tail);
    if (this.status.isUploader && (await this.#checkTimelines())) await this.#writeHead(tail);
    this.#heartbeatAt = source.clock.now();
  }

  /** A bucket's lifecycle rule can delete the newest base, which an idle cluster would never replace. */
  async #checkBase(tail: Tail): Promise<void> {
    const { archive, log } = this.#parts;
    const { base } = tail;
    if (base === undefined || (await archive.store.get(base.name)) !== undefined) return;
    await tail.readBases();
    // Retention deletes a base only if there is a newer one.
    if (tail.base !== undefined && tail.base.index >= base.index) return;
    tail.base = undefined;
    log.log('error', 'the newest base snapshot was deleted from the backup; taking a new one', {
      url: archive.store.url,
      object: base.name,
    });
  }

  async #writeHead(tail: Tail): Promise<void> {
    const { archive, source } = this.#parts;
    if (!tail.isRestorable) return;
    this.#record();
    const { safeTime: time, verification } = this.status;
    const head: Head = { index: tail.index, time, writer: source.writer, verification };
    await archive.writeRecord(headName(tail.timeline.id), head);
    tail.head = head;
  }

  #takeFirstView(): StateView | undefined {
    const view = this.#firstView;
    this.#firstView = undefined;
    return view;
  }
}
