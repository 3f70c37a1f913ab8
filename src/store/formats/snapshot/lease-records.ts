/**
 * Converts lease records for etcd's files, and back. etcd renews a lease only by its stored checkpoint, whatever it confirms to
 * the client. A file therefore has the checkpoint in a field that etcd skips.
 */
import { LeaseFileRecord, LeaseRecord } from '../../../rpc/wire/index.ts';

export function leaseForFile(value: Uint8Array): Uint8Array {
  const lease = LeaseRecord.decode(value);
  return LeaseFileRecord.toBytes({ ...lease, remainingTtl: 0, checkpoint: lease.remainingTtl });
}

/** For a state that the log continues, so that every later renewal is still to be applied. */
export function leaseFromFile(value: Uint8Array): Uint8Array {
  const lease = LeaseFileRecord.decode(value);
  return LeaseRecord.toBytes({ ...lease, remainingTtl: lease.checkpoint || lease.remainingTtl });
}

/**
 * For a restore or a conversion, after which a lease has its full TTL. It may have been renewed since the record was written,
 * and etcd keeps fields that it does not know without updating them.
 */
export function newLeaseFromFile(value: Uint8Array): Uint8Array {
  return LeaseRecord.toBytes({ ...LeaseRecord.decode(value), remainingTtl: 0, keptAlive: false });
}
