import { ItemSet } from './item-set.ts';

/** The replicated part of a lease: equal on all members at the same index of the log. */
export interface LeaseState {
  /** Any 64-bit number but 0. */
  readonly id: bigint;
  /** Seconds granted. */
  readonly ttl: number;
  /** The seconds left at the last checkpoint, where 0 means the full TTL. */
  readonly remainingTtl: number;
  /**
   * True if the leader renews the lease without checkpoints, so that only it knows the deadline. Otherwise the lease
   * has been running down since the entry that set `remainingTtl`, and every member can compute its deadline.
   */
  readonly keptAlive: boolean;
}

export class Lease implements LeaseState {
  readonly id: bigint;
  readonly ttl: number;
  remainingTtl = 0;
  keptAlive = false;
  /** The ids of the attached keys. */
  readonly items = new ItemSet();

  // The remaining fields are local to this member, in lease time (see LeaseClock).

  /** When the entry that set `remainingTtl` was applied here. */
  countedFromMs = 0;
  /** When the lease expires. It is set only while this member leads. */
  deadlineMs = Number.POSITIVE_INFINITY;
  /** A lower bound on the next time the lease needs attention. */
  wakeMs = 0;
  /** Place in the queue of wakes, −1 if not in it. */
  wakeIndex = -1;
  /** True while a checkpoint is in flight. A renewal must be logged after it. */
  checkpointPending = false;
  /** The renewals in flight. A lost one counts until the leader changes. */
  renewalsPending = 0;

  constructor(id: bigint, ttl: number) {
    this.id = id;
    this.ttl = ttl;
  }

  /** The seconds that a follower assumes were left when `remainingTtl` was set. */
  get believedTtl(): number {
    return this.remainingTtl === 0 ? this.ttl : this.remainingTtl;
  }
}
