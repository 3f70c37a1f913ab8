/** A member's options, events and parts. */
import type { Sha1 } from '../membership/index.js';
import type { ReplaceableBackend } from '../mvcc/index.js';
import type { Clock, LogSink, Random } from '../platform/index.js';
import type { Entry, MemoryStorage, RaftNode } from '../raft/index.js';
import type { HeaderWriter, StateMachine } from '../state-machine/index.js';
import type { Wal } from '../storage/index.js';
import type { RetentionOptions } from './log/log-retention.js';
import type { ReconfigurationOptions } from './membership/reconfiguration.js';
import type { PeerNetwork } from './peer-network.js';
import type { ClusterProtocol } from './protocol.js';

export interface MemberOptions extends ReconfigurationOptions {
  readonly name: string;
  readonly clientUrls: readonly string[];
  readonly heartbeatMs: number;
  readonly electionMs: number;
  readonly maxRequestBytes: number;
  readonly snapshotCount: number;
  readonly snapshotCatchupEntries: number;
  /** How much of the log is kept, asked each time, so that its owner may change it. Default: the two above. */
  readonly retention?: RetentionOptions;
  readonly backendBatchMs: number;
  readonly backendBatchLimit: number;
  readonly compactionBatchLimit: number;
  readonly compactionSleepMs: number;
  /** Bytes that the backend may have in use; 0 or undefined: etcd's default; negative: no bound. */
  readonly quotaBackendBytes?: number;
  /** Requests that wait for the log; default: {@link PROPOSAL_BYTES_MAX}. */
  readonly proposalBytesMax?: number;
  /** A batch of entries that takes longer to apply is logged and counted; default: etcd's. */
  readonly warningApplyMs?: number;
  /** Between two slices of an entry that takes several, beside the turn that others have; default: none. */
  readonly applyPauseMs?: number | undefined;
  /** Interval in which the leader lets all members compare their states, if there were changes. */
  readonly stateComparisonMs?: number | undefined;
  /**
   * Each acknowledgement takes a write of the log, also one of a commit index alone. Correct, slower, and what the first
   * release did: links to runs of the Raft Lab replay event by event.
   */
  readonly writesEachAcknowledgement?: boolean;
}

/** Reasons for a member to end by itself. Each is called once at most. */
export interface MemberEvents {
  /** It must stop: a broken disk, a bug. */
  onFatal(error: Error): void;
  /** It was removed from the cluster and is not needed any more: it is to be stopped. */
  onRemoved(): void;
}

/** Looks at a member and changes nothing; for simulators. */
export interface MemberObserver {
  /** The state machine has applied an entry, and the store has come to `revision`. */
  applied(entry: Entry, revision: number): void;
}

/** A member's parts, which `bootstrap.ts` brings to where they were. */
export interface MemberParts {
  readonly node: RaftNode;
  readonly log: MemoryStorage;
  readonly wal: Wal;
  readonly machine: StateMachine;
  readonly backend: ReplaceableBackend;
  readonly header: HeaderWriter;
  readonly clock: Clock;
  readonly random: Random;
  readonly sha1: Sha1;
  readonly sink: LogSink;
  /** Undefined if there are no others. */
  readonly network: PeerNetwork | undefined;
  readonly events: MemberEvents;
  readonly protocol: ClusterProtocol;
  readonly observer?: MemberObserver | undefined;
}
