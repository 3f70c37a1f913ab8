/** Polls the archive and the leader, and holds the member's state. `next-action.ts` decides what it does. */
import { assert, must, unreachable } from '../../../base/stdx/index.ts';
import { BackupError } from '../errors.ts';
import { contradicts } from '../format/link.ts';
import type { SegmentName } from '../format/names.ts';
import { type Attachment, attach } from './attach.ts';
import type { ForkMonitor } from './fork-monitor.ts';
import { hasForeign } from './judge.ts';
import type { Pin } from './local-state.ts';
import { createTimeline, type TimelineParts } from './new-timeline.ts';
import {
  mayDelete,
  nextPollAction,
  nextSearchAction,
  nextWriteAction,
  type PollAction,
  type SearchAction,
  type WhileSearching,
  type WithTimeline,
  type WriteAction,
} from './next-action.ts';
import type { SegmentWriter } from './segment-writer.ts';
import type { BackupSettings, BackupStatus, Timings } from './settings.ts';
import type { Tail, UploadReport } from './tail.ts';
import type { Tasks } from './tasks.ts';

const UNLISTED = 'the archive does not list the timeline that was just created';

export interface MonitorParts extends TimelineParts {
  readonly status: BackupStatus;
  readonly settings: BackupSettings;
  readonly timings: Timings;
  readonly writer: SegmentWriter;
  readonly tasks: Tasks;
  readonly forks: ForkMonitor;
  readonly pins: () => readonly Pin[];
  /** Resolves with the leader's report, or with undefined if there is none. It does not reject. */
  readonly askLeader?: (() => Promise<UploadReport | undefined>) | undefined;
  /** Resolves with the timelines of the other members that respond. It does not reject. */
  readonly askPeers?: (() => Promise<readonly string[]>) | undefined;
}

/** In both kinds of state, times are on the monotonic clock, and `wait` is the wait for another member to act. */
interface Searching {
  readonly name: 'searching';
  wait?: { readonly since: number } | undefined;
  /** The result of the last search, and the member's last entry at that time. */
  result?: Attachment;
  searchedIndex?: number;
}

interface Attached {
  readonly name: 'watching' | 'uploading';
  wait?: { readonly since: number; confirmedAt?: number } | undefined;
  readonly tail: Tail;
  /** The timelines in the archive when the tail was read. */
  readonly ids: readonly string[];
  readonly attachedAt: number;
  polledAt: number;
  listedAt?: number;
  reportedAt?: number;
  hasUnproven: boolean;
  isArchiveAhead?: boolean;
  hasHeadChanged?: boolean;
}

export class ArchiveMonitor {
  readonly #parts: MonitorParts;
  #state: Searching | Attached = { name: 'searching' };
  /** The timeline that the member has left last, and the last entry that it has seen in the archive. */
  #previous: { readonly id: string; readonly index: number } | undefined;
  #leadersTimeline: string | undefined;
  /** It includes the publication by which this process has joined its cluster. */
  #startIndex: number | undefined;
  #othersPollMs = 0;
  #wasLeader = false;
  #heartbeatAt = 0;
  #heartbeatsMissed = 0;

  constructor(parts: MonitorParts) {
    this.#parts = parts;
  }

  /** Undefined while the member searches. */
  get attached(): Pick<Attached, 'tail' | 'ids'> | undefined {
    return this.#attached;
  }

  get #attached(): Attached | undefined {
    return this.#state.name === 'searching' ? undefined : this.#state;
  }

  get #uploading(): Attached {
    assert(this.#state.name === 'uploading', 'only an uploading member writes to its timeline');
    return this.#state;
  }

  get isHeartbeatDue(): boolean {
    return this.#isDue(this.#heartbeatAt, this.#parts.timings.heartbeatMs);
  }

  get mayDelete(): boolean {
    return mayDelete(this.#since(this.#uploading.attachedAt), this.#othersPollMs, this.#parts.timings);
  }

  noteHeartbeat(): void {
    this.#heartbeatAt = this.#now();
  }

  /** Makes the reading requests of a round. Resolves with the tail if the member is to upload now. */
  async poll(): Promise<Tail | undefined> {
    const { member, recorder } = this.#parts.source;
    if (this.#wasLeader && !member.isLeader) this.#yield();
    this.#wasLeader = member.isLeader;
    this.#startIndex ??= recorder.index;
    await this.#pollTimeline();
    if (this.#state.name === 'searching') {
      await this.#search(this.#state);
      // A new timeline gets its response in the same round, because readers wait for that only briefly.
      await this.#pollTimeline();
    }
    return this.#state.name === 'uploading' ? this.#state.tail : undefined;
  }

  /** Resolves with how an uploading member continues the log. The wait before a gap lasts until {@link endWait}. */
  async planWrite(): Promise<Exclude<WriteAction, 'confirm timeline'>> {
    const { source, timings } = this.#parts;
    const state = this.#uploading;
    const { recorder } = source;
    const { index, timeline } = state.tail;
    const action = nextWriteAction({
      timings,
      lacksNextEntry: recorder.index > index && (index === 0 || recorder.blocksAfter(index, 0).length === 0),
      isLogEmpty: index === 0,
      waitedMs: this.#waitedMs(),
      sinceConfirmedMs: this.#since(state.wait?.confirmedAt),
    });
    if (action === 'upload') return action;
    // Another member may have begun the log during a slow request. A second beginning would leave a hole that looks like damage.
    if (action === 'begin log') return (await this.listLog()) && state.tail.index === 0 ? action : 'wait';
    state.wait ??= { since: this.#now() };
    if (action !== 'confirm timeline') return action;
    const found = await this.#find();
    if (found.kind !== 'found' || found.tail.timeline.id !== timeline.id || found.tail.index > index) {
      this.detach();
      return 'wait';
    }
    state.wait.confirmedAt = this.#now();
    return 'record gap';
  }

  endWait(): void {
    this.#state.wait = undefined;
  }

  /** Forgets the tail, so that the next poll searches for the timeline again. */
  detach(): void {
    const tail = this.#attached?.tail;
    if (tail === undefined) return;
    this.#previous = { id: tail.timeline.id, index: (tail.last ?? this.#previous)?.index ?? 0 };
    this.#enter({ name: 'searching' });
  }

  #yield(): void {
    if (this.#state.name === 'uploading') this.#enter({ ...this.#state, name: 'watching', wait: undefined });
  }

  #enter(next: Searching | Attached): void {
    const { status, writer, tasks, log } = this.#parts;
    const isUploader = next.name === 'uploading';
    assert(!isUploader || this.#state.name === 'watching', 'a member watches its timeline before it uploads');
    this.#state = next;
    if (isUploader === status.isUploader) return;
    status.isUploader = isUploader;
    this.#heartbeatsMissed = 0;
    writer.interrupt();
    tasks.interrupt();
    // The tasks are another member's now.
    if (!isUploader) status.errors.clear();
    log.log('info', isUploader ? 'started uploading the backup' : 'stopped uploading the backup');
  }

  #now(): number {
    return this.#parts.source.clock.now();
  }

  #since(time = Number.NEGATIVE_INFINITY): number {
    return this.#now() - time;
  }

  /** Rounds come once an interval, so the one nearest to the end of the period does the work. */
  #isDue(lastAt: number, periodMs: number): boolean {
    return this.#since(lastAt) >= periodMs - this.#parts.settings.intervalMs / 2;
  }

  #waitedMs(): number {
    if (this.#parts.source.member.machine.cluster.list().length === 1) return Number.POSITIVE_INFINITY;
    return this.#state.wait === undefined ? 0 : this.#since(this.#state.wait.since);
  }

  #observeMember() {
    const { isLeader, machine, options } = this.#parts.source.member;
    return {
      timings: this.#parts.timings,
      isLeader,
      rank: machine.cluster.list().filter(({ id }) => id < options.memberId).length,
      isHeartbeatDue: this.isHeartbeatDue,
      waitedMs: this.#waitedMs(),
    };
  }

  #observeSearch({ result, searchedIndex }: Searching): WhileSearching {
    return {
      ...this.#observeMember(),
      state: 'searching',
      isUndecided: result?.kind === 'undecided' && searchedIndex === this.#parts.source.recorder.index,
      absence: result?.kind !== 'new' ? undefined : result.isUncertain ? 'uncertain' : 'certain',
    };
  }

  #observeTimeline(state: Attached, isPollDue: boolean): WithTimeline {
    const { source, status, tasks } = this.#parts;
    const { recorder } = source;
    const { tail } = state;
    const oldest = recorder.blocks.find(({ index }) => index > tail.index);
    return {
      ...this.#observeMember(),
      state: state.name,
      isPollDue,
      sinceAttachedMs: this.#since(state.attachedAt),
      sinceListingMs: this.#since(state.listedAt),
      sinceReportMs: this.#since(state.reportedAt),
      heartbeatsMissed: this.#heartbeatsMissed,
      isRestorable: tail.isRestorable,
      isArchiveAhead: state.isArchiveAhead === true,
      isHeadAhead: (tail.head?.index ?? 0) > tail.index,
      hasHeadChanged: state.hasHeadChanged === true,
      lagMs: oldest === undefined ? 0 : this.#since(oldest.beganAt),
      hasUnlistedEntries: recorder.index > tail.listedIndex,
      bufferedBytes: recorder.bytes,
      isBufferHalfFull: recorder.isHalfFull,
      isInDoubt: status.errors.has('upload') || state.wait !== undefined,
      wantsBase: tasks.wantsBase(tail),
      hasUnprovenFork: status.isForked && state.hasUnproven,
    };
  }

  async #search(state: Searching): Promise<void> {
    const { archive, source, local, log } = this.#parts;
    const known = local.lineage;
    for (const done: SearchAction[] = []; state.result?.kind !== 'found';) {
      const action = nextSearchAction(this.#observeSearch(state), done);
      if (action === undefined) return;
      done.push(action);
      if (action === 'create timeline') {
        assert(state.result?.kind === 'new', 'a timeline is created only after a search has found none');
        await createTimeline(this.#parts, state.result.beginning);
      }
      const result = await this.#find();
      if (action === 'create timeline' && result.kind !== 'found')
        throw new BackupError(UNLISTED, { cause: 'listing', detail: UNLISTED });
      state.result = result;
      state.searchedIndex = source.recorder.index;
      state.wait = result.kind === 'new' ? (state.wait ?? { since: this.#now() }) : undefined;
      if (result.kind !== 'new') this.noteHeartbeat();
    }
    const { tail, ids, hasUnproven } = state.result;
    const { url } = archive.store;
    const { id } = tail.timeline;
    if (known.timeline !== undefined && !ids.includes(known.timeline) && (known.url ?? url) === url) {
      log.log(
        'error',
        "the cluster's timeline has vanished from the backup, so its earlier states cannot be restored; check that the volume is mounted",
        { url, timeline: known.timeline },
      );
    }
    if (id !== this.#previous?.id) log.log('info', 'found the timeline of the backup', { url, timeline: id });
    this.#othersPollMs = Math.max(this.#othersPollMs, tail.head?.lookMs ?? 0);
    this.#parts.status.verification = tail.head?.verification;
    this.#enter({ name: 'watching', tail, ids, hasUnproven, attachedAt: this.#now(), polledAt: this.#now() });
  }

  #find(): Promise<Attachment> {
    const id = this.#attached?.tail.timeline.id ?? this.#previous?.id;
    return attach(this.#parts, {
      previous: (this.#previous?.index ?? 0) >= (this.#startIndex ?? 0) ? id : undefined,
      leaders: this.#leadersTimeline,
      pins: this.#parts.pins(),
      askPeers: this.#parts.askPeers ?? (async () => []),
    });
  }

  /** Acts until nothing more is due, or the state has changed. */
  async #pollTimeline(): Promise<void> {
    const state = this.#attached;
    if (state === undefined) return;
    const isPollDue =
      this.#isDue(state.polledAt, this.#parts.timings.pollMs) ||
      (state.name === 'uploading' && this.isHeartbeatDue);
    // The poll of an uploader counts only once it has succeeded.
    if (isPollDue && state.name === 'watching') state.polledAt = this.#now();
    for (const done: PollAction[] = []; this.#state === state;) {
      const action = nextPollAction(this.#observeTimeline(state, isPollDue), done);
      if (action === undefined) return;
      assert(
        action !== 'take over' || (done.includes('list log') && done.includes('check timelines again')),
        'a member compares the archive with its own history before it takes over',
      );
      done.push(action);
      await this.#perform(action, state, isPollDue);
    }
  }

  async #perform(action: PollAction, state: Attached, isPollDue: boolean): Promise<unknown> {
    const { status, tasks, forks } = this.#parts;
    const { tail } = state;
    switch (action) {
      case 'ask leader':
        return this.#askLeader(state, isPollDue);
      case 'search again':
        return this.#searchAgain(state);
      case 'compare head':
        return this.#compareHead(state);
      case 'read head':
        return tail.readHead();
      case 'read heartbeat':
        return this.#readHeartbeat(tail);
      case 'end heartbeat':
        tail.resetAge();
        return this.noteHeartbeat();
      case 'list log':
      case 'list log again':
        return this.listLog();
      case 'read bases':
        return this.#readBases(tail);
      case 'check timelines':
      case 'check timelines again':
        return this.#checkTimelines(state);
      case 'check forks':
        return tasks.run('fork check', () => forks.check(tail.timeline.id, state.ids).then(() => 0));
      case 'take over':
        tail.resetAge();
        status.verification = tail.head?.verification;
        return this.#enter({ ...state, name: 'uploading' });
      default:
        return unreachable(action);
    }
  }

  /** Makes the member search for its timeline again, if timelines were added or deleted. */
  async #checkTimelines(state: Attached): Promise<void> {
    if ((await this.#parts.archive.timelineIds()).join() !== state.ids.join()) this.detach();
    else if (state.name === 'uploading') state.polledAt = this.#now();
  }

  /**
   * Takes note of the new segments. Resolves with false if the member must not upload, because the archive is ahead of
   * it or belongs to another cluster incarnation.
   */
  async listLog(mayConfirm = true): Promise<boolean> {
    const { archive, source, log } = this.#parts;
    const { machine } = source.member;
    const state = must(this.#attached, 'a member lists the log only once it has a timeline');
    const { tail } = state;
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
    if (state.name === 'uploading' && (isLastMissing || isRewound)) {
      log.log('error', 'segments have vanished from the backup; check that the volume is mounted', {
        url: archive.store.url,
        'last-index': index,
      });
    }
    if (isLastMissing) return this.#leave();
    tail.addListed(isRewound ? segments.filter((each) => each.index <= tail.index) : segments);
    state.listedAt = this.#now();
    state.isArchiveAhead = isAhead;
    if (isAhead || segments.some(({ writer }) => this.#outranksThis(writer))) this.#yield();
    return !isAhead;
  }

  #leave(): false {
    this.detach();
    return false;
  }

  /** The first object of another cluster incarnation can be a base snapshot. */
  async #readBases(tail: Tail): Promise<void> {
    await tail.readBases();
    const { index = 0, link = '' } = tail.base ?? {};
    if (contradicts(this.#parts.source.recorder.linkAt(index), link)) this.detach();
  }

  /** A bucket's lifecycle rule can delete the newest base snapshot, which an idle cluster would never replace. */
  async checkBase(): Promise<void> {
    const { archive, log } = this.#parts;
    const { tail } = this.#uploading;
    const { base } = tail;
    if (base === undefined || (await archive.has(base.name))) return;
    await tail.readBases();
    // Retention deletes a base snapshot only if there is a newer one.
    if (tail.base !== undefined && tail.base.index >= base.index) return;
    tail.base = undefined;
    log.log('error', 'the newest base snapshot was deleted from the backup; taking a new one', {
      url: archive.store.url,
      object: base.name,
    });
  }

  #outranksThis(writer: string): boolean {
    const { member } = this.#parts.source;
    const id = BigInt(`0x${writer}`);
    return !member.isLeader && (id === member.leader || id < member.options.memberId);
  }

  async #askLeader(state: Attached, isPollDue: boolean): Promise<void> {
    const { source, forks, askLeader } = this.#parts;
    const { tail, ids } = state;
    const report = await askLeader?.();
    if (report === undefined) return;
    if (report.timeline !== tail.timeline.id) {
      this.#leadersTimeline = report.timeline;
      if (isPollDue && ids.includes(report.timeline)) this.detach();
      else if (isPollDue) await this.#checkTimelines(state);
      return;
    }
    state.reportedAt = this.#now();
    forks.note(report.isForked);
    source.collect();
    // A clone of the leader can have its address.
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
    if (this.#outranksThis(head.writer)) this.#yield();
    status.verification = head.verification;
  }

  async #compareHead(state: Attached): Promise<void> {
    const { source, writer } = this.#parts;
    const before = state.tail.head;
    await state.tail.readHead(writer.isWriteOnce);
    const { head } = state.tail;
    state.hasHeadChanged = head?.time !== before?.time || head?.index !== before?.index;
    if (head?.time !== before?.time && this.#outranksThis(head?.writer ?? source.writer)) this.#yield();
  }

  async #searchAgain(state: Attached): Promise<void> {
    const found = await this.#find();
    if (found.kind !== 'found') return;
    state.hasUnproven = found.hasUnproven;
    if (found.tail.timeline.id !== state.tail.timeline.id) this.detach();
  }
}
