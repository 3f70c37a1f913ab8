import type { Piece } from '../../../base/stdx/index.ts';

/** Takes the place of a TTL if that renewal has failed, while others of the same request may have succeeded. */
export const NOT_RENEWED = -1;

/**
 * Forwards lease requests to the leader. Every failure (no connection, not the leader, a timeout) yields undefined, and
 * the caller retries for as long as its client waits.
 */
export interface LeaseForwarder {
  /** Asks `leader` to renew leases. Each id gets the granted seconds, 0 if the lease is gone, or {@link NOT_RENEWED}. */
  renew(leader: bigint, ids: readonly bigint[], done: (ttls: readonly number[] | undefined) => void): void;
  /** Asks `leader` for the remaining TTL of a lease. The query may have to wait, and is dropped without a result if it is no longer wanted then. */
  timeToLive(
    leader: bigint,
    id: bigint,
    keys: boolean,
    done: (response: LeaseTimeToLive | undefined) => void,
    isWanted?: () => boolean,
  ): void;
}

/** The leader's response to LeaseTimeToLive. */
export interface LeaseTimeToLive {
  /** The remaining seconds, rounded toward zero, or −1 if there is no such lease. */
  readonly ttl: number;
  /** 0 if there is no such lease. */
  readonly grantedTtl: number;
  /** The keys in no particular order, encoded as fields of a LeaseTimeToLiveResponse. Empty unless requested. */
  readonly keys: readonly Piece[];
}

/** Serves the lease requests that other members forward. */
export interface LeaseResponder {
  renewForPeer(ids: readonly bigint[], done: (ttls: readonly number[] | undefined) => void): void;
  timeToLiveForPeer(id: bigint, keys: boolean, done: (response: LeaseTimeToLive | undefined) => void): void;
}
