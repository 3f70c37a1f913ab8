import type { ProgressState, Role } from '../../../raft/index.ts';

/**
 * `starting`: reading its disk. `joining`: participating, but not yet published or serving clients. `paused`:
 * suspended. `removed`: no longer a member. `absent`: not a machine of the cluster.
 */
export type MemberState = 'absent' | 'starting' | 'joining' | 'up' | 'paused' | 'down' | 'removed';

/** A time-out as it runs: a share `(now - startedMs) / (firesMs - startedMs)` of it is over. */
export interface TimerView {
  readonly startedMs: number;
  /** When it fires if nothing restarts it. */
  readonly firesMs: number;
}

export interface EntryView {
  readonly index: number;
  readonly term: number;
  readonly kind: 'empty' | 'put' | 'delete' | 'txn' | 'compact' | 'conf-change' | 'publish' | 'other';
  /** `x=1`, `add m4`. */
  readonly summary: string;
  /** The client operation it carries out; 0: none of the Lab's. */
  readonly operation: number;
}

/** A leader's knowledge of a follower. */
export interface ProgressView {
  readonly member: number;
  readonly match: number;
  readonly next: number;
  readonly state: ProgressState;
  /** It gets no append until it answers. */
  readonly paused: boolean;
  /** Heard from since the last check of the quorum. */
  readonly active: boolean;
  readonly inflight: number;
}

export interface ConfigurationView {
  readonly voters: readonly number[];
  /** The voters of the configuration that is being left; empty unless `joint`. */
  readonly votersOutgoing: readonly number[];
  readonly learners: readonly number[];
  readonly joint: boolean;
}

export interface KeyView {
  readonly key: string;
  readonly value: string;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
}

/**
 * One member. An entry in `log` is durable on this member's disk up to `durableIndex`, known to be committed
 * up to `commit`, and applied up to `applied`.
 */
export interface MemberView {
  readonly id: number;
  readonly name: string;
  /** Its raft id, hexadecimal; empty while nothing runs. */
  readonly raftId: string;
  readonly state: MemberState;
  readonly learner: boolean;
  readonly role: Role;
  readonly term: number;
  /** Its vote in `term`; 0: none. */
  readonly vote: number;
  /** 0: unknown. */
  readonly leader: number;
  /** The votes in its current campaign, including its own. */
  readonly votesGranted: readonly number[];
  readonly votesRefused: readonly number[];
  /** Null for a member that cannot campaign. */
  readonly electionTimer: TimerView | null;
  /** Set only for a leader. */
  readonly heartbeatTimer: TimerView | null;
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly commit: number;
  readonly applied: number;
  readonly durableIndex: number;
  /** The newest entries, ascending; at most `LOG_ENTRIES_SHOWN`. */
  readonly log: readonly EntryView[];
  /** The progress of all followers, if it is the leader. */
  readonly progress: readonly ProgressView[];
  readonly configuration: ConfigurationView;
  readonly revision: number;
  readonly compactedRevision: number;
  /** By key; at most `KEYS_SHOWN`. */
  readonly kv: readonly KeyView[];
  /** How long a write takes about now. */
  readonly diskMs: number;
  readonly diskSlow: boolean;
  readonly clockRate: number;
  readonly lives: number;
}
