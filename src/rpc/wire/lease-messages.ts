/** Messages about leases that members store and replicate and no client sends. The field numbers are fixed forever. */
import { bool, int64, int64Id, message, repeated } from './field.ts';
import { MessageType } from './message.ts';
import { LeaseCheckpoint } from './rpc-lease.ts';

/** A lease in the backend: etcd's `leasepb.Lease`, and one field of our own that etcd skips. */
export interface LeaseRecord {
  readonly id: bigint;
  /** Seconds granted. */
  readonly ttl: number;
  /** Seconds left at the leader's last checkpoint; 0: all. */
  readonly remainingTtl: number;
  /** True if the leader renews the lease without recording each renewal in the log. */
  readonly keptAlive: boolean;
}
const LEASE_FIELDS = {
  id: int64Id(1, 'ID'),
  ttl: int64(2, 'TTL'),
  remainingTtl: int64(3, 'RemainingTTL'),
  keptAlive: bool(100, 'kept_alive'),
};
export const LeaseRecord: MessageType<LeaseRecord> = new MessageType('leasepb.Lease', LEASE_FIELDS);

/** A lease in a file that etcd may read. */
export interface LeaseFileRecord extends LeaseRecord {
  /** Takes the place of `remainingTtl` if Quoin wrote the record. */
  readonly checkpoint: number;
}
export const LeaseFileRecord: MessageType<LeaseFileRecord> = new MessageType('quoin.LeaseFileRecord', {
  ...LEASE_FIELDS,
  checkpoint: int64(101),
});

/** A member asks the leader to renew leases. */
export interface LeaseRenewals {
  readonly ids: readonly bigint[];
}
export const LeaseRenewals: MessageType<LeaseRenewals> = new MessageType('quoin.LeaseRenewals', {
  ids: repeated(int64Id(1, 'id')),
});

/** The leader's response: the TTL in seconds for each requested lease, 0 if it no longer exists, or −1 to ask again. */
export interface LeaseRenewalTtls {
  readonly ttls: readonly number[];
}
export const LeaseRenewalTtls: MessageType<LeaseRenewalTtls> = new MessageType('quoin.LeaseRenewalTtls', {
  ttls: repeated(int64(1, 'ttl')),
});

/** Leases that the leader of `term` has expired. It is ignored in an entry of any other term. */
export interface LeaseExpiry {
  readonly term: number;
  readonly ids: readonly bigint[];
}
export const LeaseExpiry: MessageType<LeaseExpiry> = new MessageType('quoin.LeaseExpiry', {
  term: int64(1),
  ids: repeated(int64Id(2, 'id')),
});

/** The remaining TTLs according to the leader of `term`. It is ignored in an entry of any other term. */
export interface LeaseTimes {
  readonly term: number;
  readonly checkpoints: readonly LeaseCheckpoint[];
}
export const LeaseTimes: MessageType<LeaseTimes> = new MessageType('quoin.LeaseTimes', {
  term: int64(1),
  checkpoints: repeated(message(2, () => LeaseCheckpoint)),
});
