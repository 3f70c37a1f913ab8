/**
 * Watches the archive and the leader, to know the member's timeline and whether the member is the one to upload. The
 * leader uploads. Every other member takes over if its own entries do not arrive in the archive, for example because the
 * leader is an etcd member. Two uploaders at once waste requests but do no harm, so the choice needs no lock.
 */
import { BackupError } from '../errors.js';
import { contradicts } from '../format/link.js';
import type { Point, SegmentName } from '../format/names.js';
import { UNLISTED_BYTES_MAX } from '../limits.js';
import { type Attachment, attach } from './attach.js';
import type { ForkWatch } from './fork-watch.js';
import { hasForeign } from './judge.js';
import type { Pin } from './local-state.js';
import type { LogWriter } from './log-writer.js';
import { createTimeline, type TimelineParts } from './new-timeline.js';
import type { BackupSettings, BackupStatus, Timings } from './settings.js';
import type { Tail, UploadReport } from './tail.js';
import type { Tasks } from './tasks.js';

/** Members beyond this rank take over at the same time, and all but one then step back. */
const RANKS = 4;

/** A member takes over an idle archive after this many missed heartbeats. */
const HEARTBEATS_MISSED = 2;

/** For this many heartbeats after the timelines have changed, every look checks for a fork. */
const EAGER_HEARTBEATS = 3;

export interface LookoutParts extends TimelineParts {
  readonly status: BackupStatus;
  readonly settings: BackupSettings;
  readonly timings: Timings;
  readonly writer: LogWriter;
  readonly tasks: Tasks;
  readonly forks: ForkWatch;
  readonly pins: () => readonly Pin[];
  /** Resolves with the leader's report, or with undefined if there is none. It does not reject. */
  readonly askLeader?: (() => Promise<UploadReport | undefined>) | undefined;
  /** Resolves with the timelines of the other members that respond. It does not reject. */
  readonly askPeers?: (() => Promise<readonly string[]>) | undefined;
}

export class Lookout {
  readonly #parts: LookoutParts;
  tail: Tail | undefined;
  /** The timelines in the archive when the tail was read. */
  ids: readonly string[] = [];
  /** The longest time between two looks of any uploader whose head this member has found. */
  othersLookMs = 0;
  #previous: string | undefined;
  #last: Point | undefined;
  #leaders: string | undefined;
  /** It includes the publication by which this process has joined its cluster. */
  #startIndex: number | undefined;
  #undecidedIndex: number | undefined;
  #wasLeader = false;
  #hasUnproven = false;
  #heartbeatsMissed = 0;
  /** Times on the monotonic clock. */
  attachedAt = 0;
  #lookedAt = 0;
  #listedAt = 0;
  #heartbeatAt = 0;
  #reportedAt = Number.NEGATIVE_INFINITY;
  #behindAt = Number.NEGATIVE_INFINITY;
  #waitingSince: number | undefined;

  constructor(parts: LookoutParts) {
    this.#parts = parts;
  }

  get isHeartbeatDue(): boolean {
    return this.#isDue(this.#heartbeatAt, this.#parts.timings.heartbeatMs);
  }

  noteHeartbeat(): void {
    this.#heartbeatAt = this.#parts.source.clock.now();
  }

  /** Resolves with the tail if the member is to upload now. */
  async look(): Promise<Tail | undefined> {
    const { source, status } = this.#parts;
    if (this.#wasLeader && !source.member.isLeader) this.#setUploader(false);
    this.#wasLeader = source.member.isLeader;
    this.#startIndex ??= source.recorder.index;
    if (this.tail !== undefined)
      await (status.isUploader ? this.#lookAsUploader(this.tail) : this.#watch(this.tail));
    // A new timeline is answered in the same round, because readers wait for that only briefly.
    const attached = this.tail === undefined ? await this.#attach() : undefined;
    if (attached !== undefined) await this.#watch(attached);
    return status.isUploader ? this.tail : undefined;
  }

  /** Returns true once the member has waited this long for another member to act. */
  hasWaited(ms: number): boolean {
    const { clock, member } = this.#parts.source;
    this.#waitingSince ??= clock.now();
    return member.machine.cluster.list().length === 1 || this.#since(this.#waitingSince) >= ms;
  }

  stopWaiting(): void {
    this.#waitingSince = undefined;
  }

  /** Resolves with false, and gives up the tail, if a new search finds another timeline or more of this one. */
  async confirmTail(tail: Tail): Promise<boolean> {
    const found = await this.#find();
    if (
      found.kind === 'found' &&
      found.tail.timeline.id === tail.timeline.id &&
      found.tail.index <= tail.index
    )
      return true;
    this.#detach();
    return false;
  }

  #since(time: number): number {
    return this.#parts.source.clock.now() - time;
  }

  /** Rounds come once an interval, so the one nearest to the end of the period does the work. */
  #isDue(lastAt: number, periodMs: number): boolean {
    return this.#since(lastAt) >= periodMs - this.#parts.settings.intervalMs / 2;
  }

  #waitLimitMs(): number {
    const { member } = this.#parts.source;
    if (member.isLeader) return 0;
    const rank = member.machine.cluster.list().filter(({ id }) => id < member.options.memberId).length;
    const { takeoverMs, tickMs } = this.#parts.timings;
    return takeoverMs + Math.min(rank, RANKS) * 2 * tickMs;
  }

  #find(): Promise<Attachment> {
    return attach(this.#parts, {
      previous: (this.#last?.index ?? 0) >= (this.#startIndex ?? 0) ? this.#previous : undefined,
      leaders: this.#leaders,
      pins: this.#parts.pins(),
      askPeers: this.#parts.askPeers ?? (async () => []),
    });
  }

  async #attach(): Promise<Tail | undefined> {
    const { archive, source, log, status, timings, local } = this.#parts;
    const known = local.lineage;
    if (this.#undecidedIndex === source.recorder.index && !this.isHeartbeatDue) return undefined;
    let found = await this.#find();
    this.#undecidedIndex = found.kind === 'undecided' ? source.recorder.index : undefined;
    if (found.kind === 'undecided') {
      this.stopWaiting();
      this.noteHeartbeat();
      return undefined;
    }
    if (found.kind === 'new') {
      if (!this.hasWaited(this.#waitLimitMs() + (found.isUncertain ? timings.graceMs : 0))) return undefined;
      await createTimeline(this.#parts, found.beginning);
      found = await this.#find();
      if (found.kind !== 'found')
        throw new BackupError('the archive does not list the timeline that was just created');
    }
    const { tail, ids } = found;
    const { url } = archive.store;
    const { id } = tail.timeline;
    if (known.timeline !== undefined && !ids.includes(known.timeline) && (known.url ?? url) === url) {
      log.log(
        'error',
        "the cluster's timeline has vanished from the backup, so its earlier states cannot be restored; check that the volume is mounted",
        { url, timeline: known.timeline },
      );
    }
    if (id !== this.#previous) log.log('info', 'found the timeline of the backup', { url, timeline: id });
    this.tail = tail;
    this.ids = ids;
    this.othersLookMs = Math.max(this.othersLookMs, tail.head?.lookMs ?? 0);
    this.#previous = id;
    this.#hasUnproven = found.hasUnproven;
    this.#waitingSince = undefined;
    this.attachedAt = source.clock.now();
    this.#lookedAt = this.attachedAt;
    this.#heartbeatAt = this.attachedAt;
    status.verification = tail.head?.verification;
    return tail;
  }

  #detach(): void {
    this.#last = this.tail?.last ?? this.#last;
    this.tail = undefined;
    this.#waitingSince = undefined;
    this.#setUploader(false);
  }

  /** Makes the member look for its timeline again, if timelines were added or deleted. */
  async #checkTimelines(): Promise<boolean> {
    const isSame = (await this.#parts.archive.timelineIds()).join() === this.ids.join();
    if (!isSame) this.#detach();
    return isSame;
  }

  #checkForks({ timeline }: Tail): void {
    const { tasks, forks, timings } = this.#parts;
    if (!this.isHeartbeatDue && this.#since(this.attachedAt) > EAGER_HEARTBEATS * timings.heartbeatMs) return;
    tasks.run('fork check', () => forks.check(timeline.id, this.ids).then(() => 0));
  }

  #setUploader(isUploader: boolean): void {
    const { status, writer, tasks, log } = this.#parts;
    if (isUploader === status.isUploader) return;
    status.isUploader = isUploader;
    this.#heartbeatsMissed = 0;
    writer.interrupt();
    tasks.interrupt();
    // The tasks are another member's now.
    if (!isUploader) status.errors.clear();
    log.log('info', isUploader ? 'started uploading the backup' : 'stopped uploading the backup');
  }

  /**
   * Takes note of the new segments. Resolves with false if the member must not upload, because the archive is ahead of it
   * or has another history.
   */
  async readLog(tail: Tail, mayConfirm = true): Promise<boolean> {
    const { archive, source, status, log } = this.#parts;
    const { machine } = source.member;
    const segments: SegmentName[] = [];
    let isAhead = false;
    const { listedIndex, lastListed } = tail;
    let isLastMissing = lastListed?.index === listedIndex && listedIndex >= (tail.base?.index ?? 0);
    for await (const segment of archive.segments(tail.timeline.id, listedIndex)) {
      isLastMissing &&= segment.index > listedIndex;
      if (segment.index === listedIndex) continue;
      const isConfirmed = segment.index > machine.appliedIndex && mayConfirm && (await source.confirm());
      isAhead = segment.index > machine.appliedIndex;
      // What this cluster has archived was committed, so a member that is up to date has it.
      if (isAhead && isConfirmed) return this.#leave();
      if (isAhead) break;
      segments.push(segment);
    }
    source.collect();
    if (await hasForeign(this.#parts, segments)) return this.#leave();
    // A volume can be away for a moment, or be rolled back. Unlisted entries are still in the buffer.
    const { index } = tail;
    const isRewound = !isAhead && !isLastMissing && tail.rewindToListed(segments);
    if (status.isUploader && (isLastMissing || isRewound)) {
      log.log('error', 'segments have vanished from the backup; check that the volume is mounted', {
        url: archive.store.url,
        'last-index': index,
      });
    }
    if (isLastMissing) return this.#leave();
    tail.addListed(isRewound ? segments.filter((each) => each.index <= tail.index) : segments);
    this.#listedAt = source.clock.now();
    if (isAhead) this.#behindAt = source.clock.now();
    if (isAhead || segments.some(({ writer }) => this.#outranksThis(writer))) this.#setUploader(false);
    return !isAhead;
  }

  /** Like {@link readLog}. The first object of another history can be a base. */
  async #readBases(tail: Tail): Promise<boolean> {
    await tail.readBases();
    const { index = 0, link = '' } = tail.base ?? {};
    return !contradicts(this.#parts.source.recorder.linkAt(index), link) || this.#leave();
  }

  #leave(): false {
    this.#detach();
    return false;
  }

  #outranksThis(writer: string): boolean {
    const { member } = this.#parts.source;
    const id = BigInt(`0x${writer}`);
    return !member.isLeader && (id === member.leader || id < member.options.memberId);
  }

  /** Takes over if this member leads, or if the archive lags. While the leader reports, it lists nothing. */
  async #watch(tail: Tail): Promise<void> {
    const { source, timings, status } = this.#parts;
    const { recorder, member } = source;
    const isLagging = (): boolean => {
      const oldest = recorder.blocks.find(({ index }) => index > tail.index);
      return oldest !== undefined && this.#since(oldest.beganAt) >= this.#waitLimitMs();
    };
    const isDue = (): boolean =>
      member.isLeader || isLagging() || this.#heartbeatsMissed >= HEARTBEATS_MISSED;
    const needsNews = (): boolean => isDue() || !tail.isRestorable || recorder.isHalfFull;
    const isLookDue = this.#isDue(this.#lookedAt, timings.lookMs);
    if (isLookDue) this.#lookedAt = source.clock.now();
    if (!member.isLeader && (isLookDue || needsNews())) await this.#hearLeader(tail, isLookDue);
    if (this.tail === tail && this.isHeartbeatDue) {
      await this.#readHeartbeat(tail);
      const isUninformed = this.#since(this.#reportedAt) > timings.heartbeatMs;
      if (isUninformed && (await this.#checkTimelines())) this.#checkForks(tail);
      tail.resetAge();
      this.noteHeartbeat();
    }
    if (this.tail !== tail || !needsNews()) return;
    if (!member.isLeader && this.#since(this.#behindAt) < timings.lookMs) return;
    if (!(await this.readLog(tail))) return;
    if ((isDue() || !tail.isRestorable) && !(await this.#readBases(tail))) return;
    if (!isDue() || !(await this.#checkTimelines())) return;
    await tail.readHead();
    // After a slow request, the listing may be older than what another cluster has written.
    if ((tail.head?.index ?? 0) > tail.index && !(await this.readLog(tail))) return;
    tail.resetAge();
    status.verification = tail.head?.verification;
    this.#setUploader(true);
  }

  async #hearLeader(tail: Tail, isLookDue: boolean): Promise<void> {
    const { source, forks, askLeader } = this.#parts;
    const report = await askLeader?.();
    if (report === undefined) return;
    if (report.timeline !== tail.timeline.id) {
      this.#leaders = report.timeline;
      if (isLookDue && this.ids.includes(report.timeline)) this.#detach();
      else if (isLookDue) await this.#checkTimelines();
      return;
    }
    this.#reportedAt = source.clock.now();
    forks.note(report.isForked);
    source.collect();
    // A copy of the leader can have its address.
    if (source.recorder.linkAt(report.last.index) !== report.last.link) return;
    tail.adopt(report);
    source.recorder.release(tail.listedIndex);
  }

  async #readHeartbeat(tail: Tail): Promise<void> {
    const { source, status } = this.#parts;
    const before = tail.head?.time;
    await tail.readHead();
    const { head } = tail;
    const isOthers = head !== undefined && head.time !== before && head.writer !== source.writer;
    this.#heartbeatsMissed = isOthers ? 0 : this.#heartbeatsMissed + 1;
    if (!isOthers) return;
    if (this.#outranksThis(head.writer)) this.#setUploader(false);
    status.verification = head.verification;
  }

  /** The other side of a fork may be a member of this cluster, which shows only once it has uploaded a request. */
  async #findsOtherTimeline({ timeline }: Tail): Promise<boolean> {
    if (!this.#parts.status.isForked || !this.#hasUnproven) return false;
    const found = await this.#find();
    if (found.kind !== 'found') return false;
    this.#hasUnproven = found.hasUnproven;
    return found.tail.timeline.id !== timeline.id;
  }

  /** Reads what others have written: members of this cluster, to yield to them, and other clusters, to part from them. */
  async #lookAsUploader(tail: Tail): Promise<void> {
    const { source, status, timings, tasks, writer } = this.#parts;
    const { member, recorder } = source;
    const { isHeartbeatDue } = this;
    const isLookDue = isHeartbeatDue || this.#isDue(this.#lookedAt, timings.lookMs);
    if (isHeartbeatDue && (await this.#findsOtherTimeline(tail))) return this.#detach();
    const isBusy = recorder.index > tail.listedIndex;
    const isInDoubt = status.errors.has('upload') || this.#waitingSince !== undefined;
    const mayYield = !member.isLeader && this.#since(this.#listedAt) >= timings.takeoverMs;
    const isBufferLarge = recorder.bytes > UNLISTED_BYTES_MAX || recorder.isHalfFull;
    let mustList =
      isHeartbeatDue ||
      isInDoubt ||
      tasks.wantsBase(tail) ||
      (isBusy && (isLookDue || mayYield || isBufferLarge));
    if (isLookDue && !mustList) {
      // A cluster that begins to write to the timeline replaces its head, and reading that is cheaper than a listing.
      const before = tail.head;
      await tail.readHead(writer.isWriteOnce);
      mustList = tail.head?.time !== before?.time || tail.head?.index !== before?.index;
      if (tail.head?.time !== before?.time && this.#outranksThis(tail.head?.writer ?? source.writer))
        this.#setUploader(false);
    }
    if (mustList && !(await this.readLog(tail))) return;
    if (mustList && !tail.isRestorable && !(await this.#readBases(tail))) return;
    if (isHeartbeatDue && !member.isLeader) await this.#readHeartbeat(tail);
    if (!isLookDue || !(await this.#checkTimelines())) return;
    this.#lookedAt = source.clock.now();
    this.#checkForks(tail);
  }
}
