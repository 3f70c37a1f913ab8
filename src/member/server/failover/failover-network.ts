/** What failover needs from the peer network. It works only between members that have announced that they understand it. */
import type { HandoverReason, Health } from '../handover/policy.ts';

interface NoticeEnvelope {
  readonly from: bigint;
  readonly to: bigint;
  readonly term: number;
}

/** The sender has lost the leader of `term`, and its log ends here. */
export interface LeaderLostNotice extends NoticeEnvelope {
  readonly kind: 'leader-lost';
  readonly lastIndex: number;
  readonly lastTerm: number;
}

/** The leader asks how much of a core the receiver can get. */
export interface CpuRequestNotice extends NoticeEnvelope {
  readonly kind: 'cpu-request';
}

export interface CpuResponseNotice extends NoticeEnvelope {
  readonly kind: 'cpu-response';
  readonly percent: number;
}

/** A follower tells its leader whether it could lead, while priorities differ or its backend is stalled. */
export interface HealthNotice extends NoticeEnvelope {
  readonly kind: 'health';
  readonly health: Health;
  /** How long its log writes take. */
  readonly writeMs: number;
  /** The number of other voters to which it is connected. */
  readonly connectedVoters: number;
  /** The handovers for priority that it has heard of in the last hour. */
  readonly attempts: number;
}

/** While priorities differ, a leader tells all members why it starts a transfer. */
export interface HandoverNotice extends NoticeEnvelope {
  readonly kind: 'handover';
  readonly reason: HandoverReason;
  readonly transferee: bigint;
}

/** The call that created this first key of a lock has given up. */
export interface LockAbandonedNotice extends NoticeEnvelope {
  readonly kind: 'lock-abandoned';
  readonly key: Uint8Array;
  readonly createRevision: number;
}

/** The leader has not appended this forwarded write, because its deadline had passed. */
export interface WriteDroppedNotice extends NoticeEnvelope {
  readonly kind: 'write-dropped';
  readonly requestId: number;
}

/** The leader knows that every member has the log up to this index. */
export interface LogReplicatedNotice extends NoticeEnvelope {
  readonly kind: 'log-replicated';
  readonly index: number;
}

/**
 * A message that is not part of Raft. It may be lost or late without harm to safety. A reader skips kinds that it does
 * not know.
 */
export type PeerNotice =
  | LeaderLostNotice
  | CpuRequestNotice
  | CpuResponseNotice
  | HealthNotice
  | HandoverNotice
  | LockAbandonedNotice
  | WriteDroppedNotice
  | LogReplicatedNotice;

/**
 * How proposals can reach a leader. A `bound` one is appended in its term or never. An `unbound` one may be relayed to any
 * later leader. `wait` means that the leader may have just died, so that an unbound one would have an unknown outcome.
 */
export type ProposalRoute = 'bound' | 'unbound' | 'wait';

export interface FailoverNetwork {
  /** Bound proposals and notices reach a peer only while this returns `bound`. Otherwise they are dropped. */
  routeTo(peer: bigint): ProposalRoute;
  /** True if the peer drops the batches that it has received before, so that a lost one may be sent again. */
  takesRepeats?(peer: bigint): boolean;
  /** Called at each tick, `lateMs` after its time. The network looks for broken links then. */
  checkLinks?(lateMs: number): void;
  notify(notice: PeerNotice): void;
  /** The leader priority that the peer had when it last connected, if it has. */
  priorityOf(peer: bigint): number | undefined;
  /** True if the peer, when it last connected, announced that a lock call which finds its key writes it again. */
  rewritesLocks?(peer: bigint): boolean;
  /** True if the peer has announced that it applies entries while its log is stalled. */
  hidesStalls(peer: bigint): boolean;
  /** True if the peer, when it last connected, ran a program that lets calls time out while it is cut off. */
  letsCallsTimeOut?(peer: bigint): boolean;
}

export interface FailoverReceiver {
  /** This member's leader priority, which the network tells the peers. */
  readonly priority: number;
  readonly heartbeatMs: number;
  /** What this member waits for from the peer. With `entries` it also waits for heartbeats, and a leader for the responses to them. */
  dueFrom(peer: bigint): 'nothing' | 'heartbeats' | 'entries';
  notice(notice: PeerNotice): void;
  /** A stream to or from the peer has opened. The last messages of the one before may be lost. */
  reopened(peer: bigint, direction: 'to' | 'from'): void;
  /** All streams to and from the peer closed at about `closedAt`, and a new connection was refused. */
  refused(peer: bigint, closedAt: number): void;
  /** The route to a peer may have changed from `wait`. */
  rerouted(): void;
}
