/** What failover needs from the peer network. It works only between members that have announced that they understand it. */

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

/** A message beside Raft's. It may be lost or wrong without harm to safety. */
export type PeerNotice = LeaderLostNotice | CpuRequestNotice | CpuResponseNotice;

/**
 * How proposals can reach a leader. A `bound` one is appended in its term or never. An `unbound` one may be relayed to any
 * later leader. `wait` means that the leader may have just died, so that an unbound one would have an unknown outcome.
 */
export type ProposalRoute = 'bound' | 'unbound' | 'wait';

export interface FailoverNetwork {
  /** Bound proposals and notices reach a peer only while this returns `bound`. Otherwise they are dropped. */
  routeTo(peer: bigint): ProposalRoute;
  notify(notice: PeerNotice): void;
}

export interface FailoverReceiver {
  notice(notice: PeerNotice): void;
  /** All streams to and from the peer closed at about `closedAt`, and a new connection was refused. */
  refused(peer: bigint, closedAt: number): void;
  /** The route to a peer may have changed from `wait`. */
  rerouted(): void;
}
