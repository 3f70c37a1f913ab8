import type { Piece } from '../../stdx/index.js';

/**
 * The way to the leader for its knowledge of leases. A failure of any kind (no connection, no leader there, too late)
 * is undefined: the caller tries again for as long as its client waits.
 */
export interface LeaseForwarder {
  /** Asks `leader` to renew leases; the answer has the seconds granted by position, 0 for a lease that is gone. */
  renew(leader: bigint, ids: readonly bigint[], done: (ttls: readonly number[] | undefined) => void): void;
  /** Asks `leader` how long a lease lives. */
  timeToLive(
    leader: bigint,
    id: bigint,
    keys: boolean,
    done: (answer: LeaseTimeToLive | undefined) => void,
  ): void;
}

/** The leader's answer to LeaseTimeToLive. */
export interface LeaseTimeToLive {
  /** Whole seconds left, toward zero; −1 if there is no such lease. */
  readonly ttl: number;
  /** 0 if there is no such lease. */
  readonly grantedTtl: number;
  /** Ascending, as the fields of a LeaseTimeToLiveResponse; none unless asked for. */
  readonly keys: readonly Piece[];
}

/** The answer to a renewal or question of another member. */
export interface LeaseResponder {
  renewForPeer(ids: readonly bigint[], done: (ttls: readonly number[] | undefined) => void): void;
  timeToLiveForPeer(id: bigint, keys: boolean, done: (answer: LeaseTimeToLive | undefined) => void): void;
}
