/**
 * When leases expire: the half of the lessor that only the leader knows. It is not replicated, so a renewal costs no entry
 * of the log. The other members need checkpoints to take over, and get them rarely:
 *
 * - A lease without renewals runs down from the entry that granted it, and every member can count that.
 * - The first renewal is logged as a checkpoint of 0. Later ones are not, so only the leader knows the deadline.
 * - When half of what the others believe to be left is gone, the leader replicates the rest. A client that renews after a
 *   third, as they do, never lets it come to that.
 * - A member that restarts has lost its count, so a lease that runs down also gets a checkpoint every few minutes.
 * - etcd keeps none of these rules. A lease that it may have stored or renewed is in doubt until its next entry. It gets its
 *   full TTL from a new leader, and then a checkpoint, so that it still ends.
 *
 * A new leader gives each lease what the log says is left of it and one election timeout (`extensionMs`) on top, in
 * which the old leader may still have answered. All times are lease time ({@link LeaseClock}).
 */
import { assert } from '../../base/stdx/index.ts';
import type { Lease } from './lease.ts';
import type { LeaseListener, Lessor } from './lessor.ts';
import {
  CHECKPOINT_INTERVAL_MS,
  CHECKPOINT_STEP_MS,
  CHECKPOINT_TTL_MIN,
  REVOKE_RETRY_MS,
  SPREAD_ENDS_PER_SECOND,
  SPREAD_LEASES_MIN,
} from './limits.ts';
import { WakeQueue } from './wake-queue.ts';

/**
 * `renewed` means that the lease lives `ttl` seconds from now. `needs-checkpoint` means the same, but a checkpoint must
 * be applied before the response. `ended` means that it has expired and awaits revocation, and `unknown` that it does
 * not exist.
 */
export type RenewStatus = 'renewed' | 'needs-checkpoint' | 'ended' | 'unknown';

/** Leases to revoke, and leases to checkpoint. */
export interface DueLeases {
  readonly ended: readonly Lease[];
  readonly toCheckpoint: readonly Lease[];
}

export class LeaseDeadlines implements LeaseListener {
  readonly #lessor: Lessor;
  readonly #extensionMs: number;
  readonly #queue = new WakeQueue();
  readonly #now: () => number;
  #isPrimary = false;
  #changes = 0;
  #makesCheckpoints = true;
  /** Until this time, a leader may have renewed any lease without a checkpoint. */
  #unreportedUntilMs = Number.NEGATIVE_INFINITY;
  /** What was loaded or applied until this time may have passed through etcd. */
  #doubtedUntilMs = 0;
  #isInDoubt = false;

  /** `now` gives the lease time. */
  constructor(lessor: Lessor, extensionMs: number, now: () => number) {
    this.#lessor = lessor;
    this.#extensionMs = extensionMs;
    this.#now = now;
    this.replaced();
    lessor.listen(this);
  }

  /** True if this member decides when leases expire. */
  get isPrimary(): boolean {
    return this.#isPrimary;
  }

  /** The renewals served as the primary, and those that found the lease expired. */
  renewedCount = 0;
  endedCount = 0;

  /** Counts checkpoints and revocations: a renewal that had to wait may succeed after a change. */
  get changes(): number {
    return this.#changes;
  }

  /**
   * False while an etcd member may become the leader, because etcd would forever renew a lease only by its last
   * checkpoint. Earlier checkpoints are cancelled with a checkpoint of 0.
   */
  get makesCheckpoints(): boolean {
    return this.#makesCheckpoints;
  }

  set makesCheckpoints(makes: boolean) {
    if (makes === this.#makesCheckpoints) return;
    this.#makesCheckpoints = makes;
    this.#reschedule();
  }

  /** True if the records that were loaded, or applied before {@link noteEtcdVoter}, may lack a renewal. */
  set isInDoubt(isInDoubt: boolean) {
    if (isInDoubt === this.#isInDoubt) return;
    this.#isInDoubt = isInDoubt;
    if (isInDoubt) this.#reschedule();
  }

  #reschedule(): void {
    if (this.#isPrimary)
      for (const lease of this.#lessor.all()) this.#queue.set(lease, this.#nextWake(lease));
  }

  /** Records that a voter runs etcd. As the leader it would renew a lease by its full TTL, whatever the last checkpoint says. */
  noteEtcdVoter(): void {
    this.#doubtedUntilMs = this.#now();
  }

  /** It looks at every lease. */
  hasDoubtedLeases(): boolean {
    for (const lease of this.#lessor.all()) if (this.#isDoubted(lease)) return true;
    return false;
  }

  #isDoubted({ keptAlive, countedFromMs }: Lease): boolean {
    return this.#isInDoubt && !keptAlive && countedFromMs <= this.#doubtedUntilMs;
  }

  /** Records that the leader may now be an etcd member, which does not log renewals. */
  noteUnreportedRenewals(): void {
    this.#unreportedUntilMs = this.#now();
  }

  /** This member leads, and has applied all that earlier leaders have committed. */
  promote(): void {
    if (this.#isPrimary) return;
    this.#isPrimary = true;
    const now = this.#now();
    const leases = [...this.#lessor.all()];
    for (const lease of leases) {
      const countedFrom = lease.keptAlive ? now : Math.max(lease.countedFromMs, this.#unreportedUntilMs);
      lease.deadlineMs = countedFrom + lease.believedTtl * 1000 + this.#extensionMs;
      if (this.#isDoubted(lease)) lease.deadlineMs = now + lease.ttl * 1000 + this.#extensionMs;
      lease.checkpointPending = false;
      lease.renewalsPending = 0;
    }
    if (leases.length >= SPREAD_LEASES_MIN) spread(leases, now);
    for (const lease of leases) this.#queue.set(lease, this.#nextWake(lease));
  }

  /** This member is no longer the primary. */
  demote(): void {
    if (!this.#isPrimary) return;
    this.#isPrimary = false;
    this.#queue.clear();
    for (const lease of this.#lessor.all()) lease.deadlineMs = Number.POSITIVE_INFINITY;
  }

  granted(lease: Lease): void {
    const now = this.#now();
    lease.countedFromMs = now;
    if (!this.#isPrimary) return;
    lease.deadlineMs = now + lease.ttl * 1000;
    this.#queue.set(lease, this.#nextWake(lease));
  }

  checkpointed(lease: Lease): void {
    this.#changes++;
    lease.countedFromMs = this.#now();
    // Entries are applied in the leader's order, so a checkpoint proposed before the renewal is either applied or lost.
    lease.checkpointPending = false;
    if (lease.keptAlive && lease.renewalsPending > 0) lease.renewalsPending--;
    if (this.#isPrimary) this.#queue.set(lease, this.#nextWake(lease));
  }

  revoked(lease: Lease): void {
    this.#changes++;
    this.#queue.remove(lease);
  }

  replaced(): void {
    assert(!this.#isPrimary, 'a leader is sent no state');
    const now = this.#now();
    this.#doubtedUntilMs = now;
    for (const lease of this.#lessor.all()) lease.countedFromMs = now;
  }

  /** Restarts a lease's TTL. Only the primary may call this. */
  renew(id: bigint): RenewStatus {
    assert(this.#isPrimary, 'only the leader renews');
    const lease = this.#lessor.get(id);
    if (lease === undefined) return 'unknown';
    if (!this.extend(lease)) return 'ended';
    const isKnown = lease.keptAlive && !lease.checkpointPending;
    if (isKnown) this.renewedCount++;
    return isKnown ? 'renewed' : 'needs-checkpoint';
  }

  /** Gives a lease its full TTL from now on. Returns false if it has ended. */
  extend(lease: Lease): boolean {
    const now = this.#now();
    if (lease.deadlineMs <= now) return false;
    lease.deadlineMs = Math.max(lease.deadlineMs, now + lease.ttl * 1000);
    return true;
  }

  /** The checkpoint of a renewal has been proposed. */
  noteRenewal(id: bigint): void {
    const lease = this.#lessor.get(id);
    if (lease !== undefined) lease.renewalsPending++;
  }

  /**
   * A checkpoint has failed, and may have been lost. It is repeated for a lease that runs down, whose next renewal is
   * logged in any case.
   */
  retryCheckpoint(lease: Lease): void {
    if (!this.#isPrimary || lease.keptAlive || this.#lessor.get(lease.id) !== lease) return;
    lease.checkpointPending = false;
    this.#queue.set(lease, Math.min(lease.deadlineMs, this.#now() + REVOKE_RETRY_MS));
  }

  /** Returns the milliseconds left, which are negative after expiry and Infinity on a follower. */
  remainingMs(lease: Lease): number {
    return lease.deadlineMs - this.#now();
  }

  /** Returns the leases ordered by deadline. */
  byDeadline(): Lease[] {
    return [...this.#lessor.all()].sort((a, b) => compareNumbers(a.deadlineMs, b.deadlineMs));
  }

  /**
   * Takes due leases, up to `leasesMax` or a total of `itemsMax` keys, but at least one. The rest stay due. An expired
   * lease is returned again after a while if it has not been revoked.
   */
  takeDue(leasesMax: number, itemsMax: number): DueLeases {
    const now = this.#now();
    const ended: Lease[] = [];
    const toCheckpoint: Lease[] = [];
    let items = 0;
    const queue = this.#queue;
    for (let lease = queue.first; lease !== undefined; lease = queue.first) {
      if (lease.wakeMs > now) break;
      if (lease.deadlineMs <= now) {
        items += lease.items.size;
        if (ended.length > 0 && items > itemsMax) break;
        ended.push(lease);
        queue.set(lease, now + REVOKE_RETRY_MS);
      } else {
        if (this.#checkpointAt(lease) <= now) {
          lease.checkpointPending = true;
          toCheckpoint.push(lease);
        }
        queue.set(lease, this.#nextWake(lease));
      }
      if (ended.length >= leasesMax || toCheckpoint.length >= leasesMax) break;
    }
    this.endedCount += ended.length;
    return { ended, toCheckpoint };
  }

  /**
   * Returns when half of the TTL known to the followers will have passed, or the interval of a lease that runs down.
   * No checkpoint is due while a renewal is in flight, because it would follow the renewal in the log but
   * describe an older state.
   */
  #checkpointAt(lease: Lease): number {
    if (lease.checkpointPending || lease.renewalsPending > 0) return Number.POSITIVE_INFINITY;
    if (!this.#makesCheckpoints) return lease.remainingTtl > 0 ? 0 : Number.POSITIVE_INFINITY;
    if (this.#isDoubted(lease)) return 0;
    const believed = lease.believedTtl;
    if (believed < CHECKPOINT_TTL_MIN) return Number.POSITIVE_INFINITY;
    const halfwayMs = lease.deadlineMs - believed * 500;
    if (lease.keptAlive) return halfwayMs;
    const dueMs = lease.deadlineMs - believed * 1000 + CHECKPOINT_INTERVAL_MS;
    return Math.min(halfwayMs, Math.floor(dueMs / CHECKPOINT_STEP_MS) * CHECKPOINT_STEP_MS);
  }

  #nextWake(lease: Lease): number {
    return Math.min(lease.deadlineMs, this.#checkpointAt(lease));
  }
}

function compareNumbers(a: number, b: number): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** Postpones deadlines that are too close together, preserving their order. */
function spread(leases: Lease[], nowMs: number): void {
  leases.sort((a, b) => compareNumbers(a.deadlineMs, b.deadlineMs));
  const stepMs = 1000 / SPREAD_ENDS_PER_SECOND;
  let nextMs = nowMs;
  for (const lease of leases) {
    if (lease.deadlineMs < nextMs) lease.deadlineMs = nextMs;
    nextMs = lease.deadlineMs + stepMs;
  }
}
