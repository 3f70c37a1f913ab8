/**
 * Leases: when a lease expires or is revoked, the keys that are attached to it are deleted.
 *
 * Start with `lessor.ts`, the replicated part, which records the leases and their keys on every member. `deadlines.ts`
 * is the leader's part, which tracks when each lease expires. It is not replicated, so a renewal needs no log entry.
 * `lease-clock.ts` stops the time while no lease can be renewed.
 */
export { type DueLeases, LeaseDeadlines, type RenewStatus } from './deadlines.ts';
export type { Lease, LeaseState } from './lease.ts';
export { LeaseClock } from './lease-clock.ts';
export { LeaseIds } from './lease-ids.ts';
export { type GrantStatus, type LeaseListener, Lessor } from './lessor.ts';
