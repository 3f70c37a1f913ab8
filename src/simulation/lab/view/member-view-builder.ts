/** Observes one machine and its member, and rebuilds only the parts of the view that have changed. */
import type { RaftCore } from '../../../raft/index.ts';
import { readStoredLog, type SimHost, type StoredLog } from '../../sim/index.ts';
import type { NodeProbe } from '../world/node-probe.ts';
import { ConfigurationViewBuilder, NO_CONFIGURATION } from './configuration-view.ts';
import type { Directory } from './directory.ts';
import type { EntryViews } from './entry-views.ts';
import { KeyViewBuilder } from './key-view.ts';
import { LogViewBuilder } from './log-view.ts';
import type { MemberState, MemberView, ProgressView, TimerView } from './member-view.ts';
import { keptList, sameFields } from './same.ts';

/** Timers that start less than this apart are the same one: sums of ticks are not exact. */
const TIMER_TOLERANCE_MS = 0.5;

export interface ViewBuilderParts {
  readonly host: SimHost;
  readonly id: number;
  readonly directory: Directory;
  readonly entries: EntryViews;
  readonly heartbeatMs: number;
  /** The write time of a healthy disk. */
  readonly diskMs: number;
}

const NOBODY_VOTED: readonly number[] = [];
const NO_PROGRESS: readonly ProgressView[] = [];

function emptyView({ id, host, diskMs }: ViewBuilderParts): MemberView {
  return {
    id,
    name: host.name,
    raftId: '',
    state: 'absent',
    learner: false,
    role: 'follower',
    term: 0,
    vote: 0,
    leader: 0,
    votesGranted: NOBODY_VOTED,
    votesRefused: NOBODY_VOTED,
    electionTimer: null,
    heartbeatTimer: null,
    firstIndex: 1,
    lastIndex: 0,
    commit: 0,
    applied: 0,
    durableIndex: 0,
    log: [],
    progress: NO_PROGRESS,
    configuration: NO_CONFIGURATION,
    revision: 0,
    compactedRevision: 0,
    kv: [],
    diskMs,
    diskSlow: false,
    clockRate: 1,
    lives: 0,
  };
}

export class MemberViewBuilder {
  readonly #parts: ViewBuilderParts;
  readonly #configuration = new ConfigurationViewBuilder();
  readonly #log: LogViewBuilder;
  readonly #keys = new KeyViewBuilder();
  #view: MemberView;
  /** The life of the machine whose disk was last read; undefined if a process has been observed since. */
  #readLife: number | undefined;
  /** What that reading found, until the next look. */
  #stored: Partial<MemberView> | undefined;

  constructor(parts: ViewBuilderParts) {
    this.#parts = parts;
    this.#log = new LogViewBuilder(parts.entries);
    this.#view = emptyView(parts);
    this.#readLife = parts.host.life;
  }

  get view(): MemberView {
    return this.#view;
  }

  /** True if the member has stopped, so that `readDisk` must come before the next look. */
  get hasUnreadDisk(): boolean {
    const { host } = this.#parts;
    return host.process === undefined && this.#readLife !== host.life;
  }

  async readDisk(): Promise<void> {
    const { host } = this.#parts;
    const { raftId, learner, configuration } = this.#view;
    this.#readLife = host.life;
    const stored = await readStoredLog(host);
    this.#stored = { raftId, learner, configuration, ...(stored && this.#fieldsOf(stored)) };
  }

  #fieldsOf({ entries, hardState, marker, lastIndex }: StoredLog): Partial<MemberView> {
    const before = this.#view;
    const log = this.#log.lookAtStored(entries);
    // A log records its commit index late, but what the member knew to be committed remains so.
    const committed = log.findLast((entry) => entry.index <= before.commit && before.log.includes(entry));
    return {
      term: hardState.term,
      vote: this.#parts.directory.numberOf(hardState.vote),
      firstIndex: marker.index + 1,
      lastIndex,
      commit: Math.max(hardState.commit, marker.index, committed?.index ?? 0),
      durableIndex: lastIndex,
      log,
    };
  }

  /** The present view: the same object as before, if nothing has changed. */
  look(probe: NodeProbe | undefined, isRetired: boolean): MemberView {
    const { host } = this.#parts;
    const process = host.process;
    const isRunning = process !== undefined && probe !== undefined;
    const next = isRunning ? this.#lookAtLife(probe) : this.#lookAtDisk(isRetired);
    if (!sameFields(this.#view, next)) this.#view = next;
    return this.#view;
  }

  /** Returns a view in the middle of an event, without affecting what the next view is compared with. */
  peek(probe: NodeProbe): MemberView {
    return this.#lookAtLife(probe);
  }

  #state(isRetired: boolean): MemberState {
    const { host } = this.#parts;
    if (host.isPaused) return 'paused';
    switch (host.state) {
      case 'down':
        if (isRetired) return 'removed';
        return host.isAbsent ? 'absent' : 'down';
      case 'stopping':
        return 'up';
      default:
        return host.state;
    }
  }

  /** Nothing runs: what is left is on the disk. */
  #lookAtDisk(isRetired: boolean): MemberView {
    const stored = this.#stored;
    this.#stored = undefined;
    const view = stored === undefined ? this.#view : { ...emptyView(this.#parts), ...stored };
    return { ...view, ...this.#machine(), state: this.#state(isRetired) };
  }

  #machine(): Pick<MemberView, 'diskMs' | 'diskSlow' | 'clockRate' | 'lives'> {
    const { host, diskMs } = this.#parts;
    return {
      diskMs: host.writeMsMax,
      diskSlow: host.writeMsMax > diskMs,
      clockRate: host.clock.rate,
      lives: host.lives,
    };
  }

  #lookAtLife(probe: NodeProbe): MemberView {
    this.#readLife = undefined;
    const { id, host, directory, diskMs } = this.#parts;
    const { core } = probe;
    const { store, member } = host.process!;
    const { log, tracker } = core;
    const own = tracker.get(core.id);
    return {
      id,
      name: host.name,
      raftId: probe.raftId,
      state: this.#state(false),
      learner: own?.learner === true,
      role: core.role,
      term: core.term,
      vote: directory.numberOf(core.vote),
      leader: directory.numberOf(core.leader),
      votesGranted: this.#votes(core, true, this.#view.votesGranted),
      votesRefused: this.#votes(core, false, this.#view.votesRefused),
      electionTimer: this.#electionTimer(probe),
      heartbeatTimer: this.#heartbeatTimer(probe),
      firstIndex: log.firstIndex(),
      lastIndex: log.lastIndex(),
      commit: log.committed,
      applied: member.machine.appliedIndex,
      durableIndex: log.unstable.offset - 1,
      log: this.#log.look(core),
      progress: this.#progress(core),
      configuration: this.#configuration.look(tracker.confState, directory),
      revision: store.revision,
      compactedRevision: Math.max(0, store.compactedRevision),
      kv: this.#keys.look(store),
      diskMs: host.writeMsMax,
      diskSlow: host.writeMsMax > diskMs,
      clockRate: host.clock.rate,
      lives: host.lives,
    };
  }

  #votes(core: RaftCore, granted: boolean, before: readonly number[]): readonly number[] {
    if (core.role !== 'candidate' && core.role !== 'pre-candidate') return NOBODY_VOTED;
    const voters: number[] = [];
    for (const [id, vote] of core.tracker.votes) {
      if (vote === granted) voters.push(this.#parts.directory.numberOf(id));
    }
    return keptList(before, voters);
  }

  #timer(before: TimerView | null, startedMs: number, firesMs: number): TimerView {
    const isSame =
      before !== null &&
      Math.abs(before.startedMs - startedMs) < TIMER_TOLERANCE_MS &&
      Math.abs(before.firesMs - firesMs) < TIMER_TOLERANCE_MS;
    return isSame ? before : { startedMs, firesMs };
  }

  #tickMs(): number {
    return this.#parts.heartbeatMs / this.#parts.host.clock.rate;
  }

  #electionTimer({ core, lastTickMs }: NodeProbe): TimerView | null {
    if (core.isLeader || !core.promotable) return null;
    const { electionElapsed, randomizedElectionTicks } = core;
    const tickMs = this.#tickMs();
    return this.#timer(
      this.#view.electionTimer,
      lastTickMs - electionElapsed * tickMs,
      lastTickMs + (randomizedElectionTicks - electionElapsed) * tickMs,
    );
  }

  #heartbeatTimer({ core, lastTickMs }: NodeProbe): TimerView | null {
    if (!core.isLeader) return null;
    const tickMs = this.#tickMs();
    const { heartbeatElapsed, config } = core;
    return this.#timer(
      this.#view.heartbeatTimer,
      lastTickMs - heartbeatElapsed * tickMs,
      lastTickMs + (config.heartbeatTicks - heartbeatElapsed) * tickMs,
    );
  }

  #progress({ isLeader, tracker }: RaftCore): readonly ProgressView[] {
    if (!isLeader) return NO_PROGRESS;
    const before = this.#view.progress;
    const { members } = tracker;
    let next: ProgressView[] | undefined;
    for (let i = 0; i < members.length; i++) {
      const progress = members[i]!;
      const member = this.#parts.directory.numberOf(progress.id);
      const known = before[i];
      if (known !== undefined && isShownBy(progress, known) && known.member === member) continue;
      next ??= [...before];
      next[i] = shown(progress, member);
    }
    if (next === undefined && before.length === members.length) return before;
    return (next ?? before).slice(0, members.length);
  }
}

type Progress = RaftCore['tracker']['members'][number];

function shown(progress: Progress, member: number): ProgressView {
  const { match, next, state, paused, recentActive: active, inflights } = progress;
  return { member, match, next, state, paused, active, inflight: inflights.count };
}

/** True if a view is still up to date: views are made for few of the many looks. */
function isShownBy(progress: Progress, view: ProgressView): boolean {
  return (
    view.match === progress.match &&
    view.next === progress.next &&
    view.state === progress.state &&
    view.paused === progress.paused &&
    view.active === progress.recentActive &&
    view.inflight === progress.inflights.count
  );
}
