/** A member's options, events and parts. */

import type { Clock, LogSink, Processor, Random } from '../../base/platform/index.ts';
import type { Entry, MemoryStorage, RaftNode } from '../../raft/index.ts';
import type { Sha1 } from '../../store/membership/index.ts';
import type { ReplaceableBackend } from '../../store/mvcc/index.ts';
import type { HeaderWriter, StateMachine } from '../../store/state-machine/index.ts';
import type { Wal } from '../../store/storage/index.ts';
import type { MemberIncarnation } from './incarnation/member-incarnation.ts';
import type { RetentionOptions } from './log/log-retention.ts';
import type { MemoryBudget } from './maintenance/memory-budget.ts';
import type { ShortageJudge } from './maintenance/memory-shortage.ts';
import type { Pacing } from './maintenance/pacing.ts';
import type { MemberCounters } from './member-counters.ts';
import type { ReconfigurationOptions } from './membership/reconfiguration.ts';
import type { PeerNetwork } from './peer-network.ts';
import type { ClusterProtocol } from './protocol.ts';

export interface MemberOptions extends ReconfigurationOptions {
  readonly name: string;
  readonly clientUrls: readonly string[];
  readonly heartbeatMs: number;
  readonly electionMs: number;
  /** Without pre-vote, elections begin only after Raft's randomized timeout. */
  readonly preVote?: boolean;
  /** The healthy voter with the highest priority comes to lead. The default is 1. */
  readonly leaderPriority?: number | undefined;
  /** The etcd version that the cluster may upgrade to, such as `3.6`. The default is its current version. */
  readonly peerVersion?: string;
  readonly maxRequestBytes: number;
  readonly snapshotCount: number;
  readonly snapshotCatchupEntries: number;
  /**
   * How much of the log is kept. It is read on each use, so its owner may change it. The default is the options above.
   */
  readonly retention?: RetentionOptions;
  readonly backendBatchMs: number;
  /** The time between backend commits while few changes arrive. The default is `backendBatchMs`. */
  readonly backendTrickleMs?: number | undefined;
  readonly backendBatchLimit: number;
  readonly compactionBatchLimit: number;
  /** The pause after each batch of a compaction. Without one, a compaction is paced like other background work. */
  readonly compactionSleepMs: number | undefined;
  /** The most bytes the backend may use. 0 or undefined selects etcd's default, and a negative value means no limit. */
  readonly quotaBackendBytes?: number;
  /** A batch of entries that takes longer to apply is logged and counted. The default is etcd's. */
  readonly warningApplyMs?: number;
  /** An additional pause between the slices of a long entry. By default the applier only yields to the event loop. */
  readonly applyPauseMs?: number | undefined;
  /** The interval of the leader's hash comparison, which runs only if there were changes. */
  readonly stateComparisonMs?: number | undefined;
  /** Leaves failures to the timeouts, as etcd does. It simulates etcd members, and plain Raft in the Lab. */
  readonly waitsForTimeouts?: boolean;
}

/** Reports why a member has to stop. */
export interface MemberEvents {
  /** The member hit a fatal error, such as a disk failure or a bug. */
  onFatal(error: Error): void;
  /** The member was removed from the cluster and should be stopped. */
  onRemoved(): void;
  /** A peer says that the member was removed. Returns true if the member keeps running until that is proved. */
  doubtsRemoval?(): boolean;
  /** False while a leader's snapshot may not replace the data yet. The leader sends it again. */
  admitsSnapshot?(leader: bigint, leaderIncarnation: string | undefined): boolean;
  /** Without one, a voter that is short of memory always raises NOSPACE. */
  shortageJudge?(): ShortageJudge | undefined;
}

/** Lets a simulator or a backup observe a member without changing it. */
export interface MemberObserver {
  /** The state machine has applied an entry, and the store is now at `revision`. */
  applied(entry: Entry, revision: number): void;
}

/** The parts that `bootstrap.ts` restores from a member's files. */
export interface RestoredParts {
  readonly node: RaftNode;
  readonly log: MemoryStorage;
  readonly wal: Wal;
  readonly machine: StateMachine;
  readonly backend: ReplaceableBackend;
  readonly header: HeaderWriter;
  readonly clock: Clock;
  /** Without it a leader stays however little CPU time it gets. */
  readonly processor?: Processor | undefined;
  readonly random: Random;
  readonly sha1: Sha1;
  readonly sink: LogSink;
  /** Undefined if the member has no peers. */
  readonly network: PeerNetwork | undefined;
  readonly events: MemberEvents;
  readonly protocol: ClusterProtocol;
  readonly observer?: MemberObserver | undefined;
  /** Without it the member follows any leader, as etcd does. */
  readonly incarnation?: MemberIncarnation | undefined;
}

export interface MemberParts extends RestoredParts {
  readonly counters: MemberCounters;
  readonly pacing: Pacing;
  readonly memory: MemoryBudget;
}
