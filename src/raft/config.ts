import { assert } from '../base/stdx/index.ts';
import type { NodeId } from './entry.ts';
import { NOBODY } from './entry.ts';
import type { TraceEvent } from './trace.ts';

/** `safe` confirms the leadership by a round of heartbeats per read; `lease` trusts clocks and check-quorum (thesis 6.4.1). */
export type ReadOnlyMode = 'safe' | 'lease';

export interface RaftConfig {
  readonly id: NodeId;
  /** Ticks without a leader's message until a follower campaigns; each time a random 1 to 2 times as many. */
  readonly electionTicks: number;
  /** Ticks between a leader's heartbeats; well below `electionTicks`. */
  readonly heartbeatTicks: number;
  /** Holds a pre-vote before campaigning, so that a partitioned node cannot raise the term (thesis 9.6). */
  readonly preVote: boolean;
  /** A leader that does not hear from a quorum for an election time-out steps down; voters keep its lease meanwhile. */
  readonly checkQuorum: boolean;
  readonly readOnly: ReadOnlyMode;
  /** Reads and writes through a follower take one round trip where they can (docs/decisions/0029-one-round-trip.md). */
  readonly savesRoundTrips?: boolean;
  /** Maximum payload of one append. At least one entry is always sent. */
  readonly bytesPerMessageMax: number;
  /** Maximum number of appends in flight to one follower. */
  readonly inflightMessagesMax: number;
  /** Returns a higher limit for a follower that can take more. It is asked only when the first is reached. */
  readonly inflightMessagesMaxOf?: ((follower: NodeId) => number) | undefined;
  /** Maximum payload in flight to one follower; Infinity for no limit. */
  readonly inflightBytesMax: number;
  /** Maximum payload that the leader has appended but not committed; Infinity for no limit. */
  readonly uncommittedBytesMax: number;
  /** Maximum size of the committed entries that were handed out but not yet applied. */
  readonly applyingBytesMax: number;
  /** Which of the two contracts of {@link Update} holds. */
  readonly asyncStorageWrites: boolean;
  /**
   * With asynchronous writes, hands out committed entries before they are durable here. The owner must not store their
   * effects before {@link RaftNode.stableIndex} has reached them, or apply a conf change before that.
   */
  readonly appliesUnstable?: boolean;
  /** Followers drop proposals instead of forwarding them. */
  readonly disableProposalForwarding: boolean;
  /**
   * A leader steps down when it applies its own removal or demotion, instead of continuing to lead without
   * counting itself (thesis 4.2.2) until its owner stops it. It may do so before any other node knows that
   * the change is committed; it must keep running for a while, so that a candidate which still needs its vote
   * can learn that from it.
   */
  readonly stepDownOnRemoval: boolean;
  /** A term begins with an empty entry, so that its leader can commit those before it (thesis 6.4); false: as in the paper's figure 8. */
  readonly opensTermWithEntry: boolean;
  /** Append conf changes even while another one is pending; only for users who validate themselves. */
  readonly disableConfChangeValidation: boolean;
  /** Last index the state machine has durably applied before this start; may be ahead of the stored commit index. */
  readonly applied: number;
  /** Uniform in [0, 1): spreads the election time-outs (thesis 3.4). */
  readonly random: () => number;
  /** Receives each decision with its reason. It must not call back into the node. */
  readonly trace: ((event: TraceEvent) => void) | null;
}

/** Sane values for a server; `id` and `random` have no default. */
export const DEFAULT_RAFT_CONFIG = {
  electionTicks: 10,
  heartbeatTicks: 1,
  preVote: true,
  checkQuorum: true,
  readOnly: 'safe',
  bytesPerMessageMax: 512 * 1024,
  inflightMessagesMax: 512,
  // For a follower that catches up, the leader encodes all of this in one step. It allows 80 MB/s at a round trip of 100 ms.
  inflightBytesMax: 8 * 1024 * 1024,
  uncommittedBytesMax: 256 * 1024 * 1024,
  applyingBytesMax: 64 * 1024 * 1024,
  asyncStorageWrites: true,
  disableProposalForwarding: false,
  stepDownOnRemoval: false,
  opensTermWithEntry: true,
  disableConfChangeValidation: false,
  applied: 0,
  trace: null,
} as const satisfies Omit<RaftConfig, 'id' | 'random'>;

export function assertRaftConfig(config: RaftConfig): void {
  assert(config.id !== NOBODY, 'a node needs an id');
  assert(config.heartbeatTicks > 0, 'the heartbeat interval is positive');
  assert(
    config.electionTicks > config.heartbeatTicks,
    'the election time-out exceeds the heartbeat interval',
  );
  assert(config.inflightMessagesMax > 0, 'at least one append may be under way');
  assert(config.inflightBytesMax > 0, 'the bytes under way are bounded by a positive number');
  assert(config.applyingBytesMax > 0, 'something must be allowed to be applied');
  assert(config.readOnly !== 'lease' || config.checkQuorum, 'lease reads rest on check-quorum');
}
