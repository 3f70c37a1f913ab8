/**
 * Leases (Gray and Cheriton, 1989). Keys that are attached to a lease are deleted when it expires, unless it is kept
 * alive.
 *
 * This is the replicated half: which leases exist and which keys they have, as a function of the log alone. It does not
 * use time. The leader decides with {@link LeaseDeadlines} when a lease expires, and replicates that like any other
 * change.
 */
import { assert, BucketHistogram, exponentialBounds } from '../../base/stdx/index.ts';
import { Lease, type LeaseState } from './lease.ts';
import { LEASE_TTL_MAX } from './limits.ts';

export type GrantStatus = 'ok' | 'ttl-too-large' | 'exists';

/** Is notified of changes as they are applied. */
export interface LeaseListener {
  granted(lease: Lease): void;
  /** `remainingTtl` and `keptAlive` were set. */
  checkpointed(lease: Lease): void;
  revoked(lease: Lease): void;
  /** All leases have been replaced by those of another state. */
  replaced(): void;
}

export class Lessor {
  readonly #leases = new Map<bigint, Lease>();
  /** Ids that have changed since the last {@link takeChanges}. */
  #changed = new Set<bigint>();
  #listener: LeaseListener | undefined;
  /** For each ID, the number of keys that refer to it without being attached. Only a snapshot can bring such keys. */
  readonly #orphanCounts = new Map<bigint, number>();
  /** The TTLs of the leases granted, and the number revoked, since the start. */
  readonly grantedTtls = new BucketHistogram(exponentialBounds(1, 2, 24));
  revokedCount = 0;
  /** How many of those left keys behind that refer to them. A member that restarted after the grant has deleted such keys. */
  revokedWithOrphansCount = 0;
  /** The number of keys that are attached to a lease. */
  attachedCount = 0;

  /** Registers the single listener for later changes. */
  listen(listener: LeaseListener): void {
    assert(this.#listener === undefined, 'there is only one lease listener');
    this.#listener = listener;
  }

  get count(): number {
    return this.#leases.size;
  }

  has(id: bigint): boolean {
    return this.#leases.has(id);
  }

  get(id: bigint): Lease | undefined {
    return this.#leases.get(id);
  }

  /** Records a stored key whose lease is missing. It counts until it is deleted or gets another lease, or none. */
  noteOrphan(id: bigint): void {
    this.#orphanCounts.set(id, (this.#orphanCounts.get(id) ?? 0) + 1);
  }

  #forgetOrphan(id: bigint): void {
    const count = this.#orphanCounts.get(id) ?? 0;
    if (count > 1) this.#orphanCounts.set(id, count - 1);
    else this.#orphanCounts.delete(id);
  }

  /** The number of keys that refer to this ID although no such lease exists. */
  orphanCountOf(id: bigint): number {
    const count = this.#orphanCounts.get(id);
    return count === undefined || this.#leases.has(id) ? 0 : count;
  }

  /** All leases, in the order in which they were granted. */
  all(): IterableIterator<Lease> {
    return this.#leases.values();
  }

  /** Makes a lease of `ttl` seconds. The id was chosen by the member that took the request. */
  grant(id: bigint, ttl: number): GrantStatus {
    assert(id !== 0n, 'a lease has an id');
    if (ttl > LEASE_TTL_MAX) return 'ttl-too-large';
    if (this.#leases.has(id)) return 'exists';
    const lease = new Lease(id, ttl);
    this.#leases.set(id, lease);
    this.#changed.add(id);
    this.grantedTtls.observe(ttl);
    this.#listener?.granted(lease);
    return 'ok';
  }

  /** Forgets a lease. The caller deletes the attached keys first. */
  revoke(id: bigint): void {
    const lease = this.#leases.get(id);
    assert(lease !== undefined, 'what is revoked was granted');
    assert(lease.items.size === 0, 'a lease goes after its keys');
    this.#leases.delete(id);
    this.revokedCount++;
    if (this.#orphanCounts.has(id)) this.revokedWithOrphansCount++;
    this.#changed.add(id);
    this.#listener?.revoked(lease);
  }

  /**
   * Applies the leader's remaining seconds, where 0 means that it renews the lease without checkpoints from now on. A
   * checkpoint is ignored if the lease is gone, or was revoked and granted again with a shorter TTL.
   */
  checkpoint(id: bigint, remainingTtl: number): void {
    const lease = this.#leases.get(id);
    if (lease === undefined || remainingTtl > lease.ttl) return;
    assert(remainingTtl >= 0, 'nothing less than nothing is left');
    lease.remainingTtl = remainingTtl;
    lease.keptAlive = remainingTtl === 0;
    this.#changed.add(id);
    this.#listener?.checkpointed(lease);
  }

  /** Moves a key from one lease to another, where 0 means none. The caller has checked that a new lease exists. */
  move(item: number, from: bigint, to: bigint): void {
    // A put with `ignore_lease` keeps the ID even if that lease is missing.
    if (from === to && this.#leases.get(to)?.items.has(item) !== false) return;
    if (from !== 0n) {
      if (this.#leases.get(from)?.items.delete(item)) this.attachedCount--;
      else this.#forgetOrphan(from);
    }
    if (to === 0n) return;
    const lease = this.#leases.get(to);
    assert(lease !== undefined, 'a key is attached to a lease that was granted');
    assert(!lease.items.has(item), 'a key is attached once');
    lease.items.add(item);
    this.attachedCount++;
  }

  /** Replaces everything by what was stored. The keys are attached afterwards, by {@link move}. */
  restore(stored: Iterable<LeaseState>): void {
    this.#leases.clear();
    this.#changed.clear();
    this.#orphanCounts.clear();
    this.attachedCount = 0;
    for (const { id, ttl, remainingTtl, keptAlive } of stored) {
      const lease = new Lease(id, ttl);
      lease.remainingTtl = remainingTtl;
      lease.keptAlive = keptAlive;
      this.#leases.set(id, lease);
    }
    this.#listener?.replaced();
  }

  /** Ids of leases that were granted, changed or revoked since the last call. */
  takeChanges(): ReadonlySet<bigint> {
    const changed = this.#changed;
    if (changed.size > 0) this.#changed = new Set();
    return changed;
  }
}
