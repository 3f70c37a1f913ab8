/**
 * Requests about leases. Time has no part in this: the leader decides that a lease has ended and says so in an entry,
 * which is void in any other term than the leader's own. A request that was sent on to a later leader, which may have
 * renewed the lease since, thus has no effect.
 */
import type { Lease, Lessor } from '../lease/index.js';
import type { BackendReader, BackendTransaction, Store } from '../mvcc/index.js';
import {
  type ByteWriter,
  compareBytes,
  EMPTY_BYTES,
  mergeSorted,
  type Piece,
  PieceWriter,
} from '../stdx/index.js';
import {
  LEASE_KEY_FIELD,
  type LeaseExpiry,
  type LeaseGrantRequest,
  LeaseRecord,
  type LeaseTimes,
  Reason,
  type Refusal,
} from '../wire/index.js';
import type { ApplyContext } from './apply-context.js';
import type { Slices } from './apply-kv.js';

/** Keys that are listed before others have their turn: about half a millisecond. */
const KEYS_LISTED_AT_ONCE = 4096;

/** More than a key takes in an answer beside its bytes. */
const KEY_HEAD_BYTES = 8;

export function applyLeaseGrant(
  context: ApplyContext,
  request: LeaseGrantRequest,
  out: ByteWriter | undefined,
): Refusal | undefined {
  const refusal = grantLease(context.lessor, request);
  if (refusal !== undefined || out === undefined) return refusal;
  context.writeHeader(out);
  out.int64Field(2, request.id);
  out.intField(3, request.ttl);
  return undefined;
}

export function* applyLeaseRevoke(
  context: ApplyContext,
  id: bigint,
  out: ByteWriter | undefined,
): Slices<Refusal | undefined> {
  const refusal = yield* revokeLease(context.store, context.lessor, id);
  if (refusal === undefined && out !== undefined) context.writeHeader(out);
  return refusal;
}

function grantLease(lessor: Lessor, request: LeaseGrantRequest): Refusal | undefined {
  const status = lessor.grant(request.id, request.ttl);
  if (status === 'ttl-too-large') return Reason.LEASE_TTL_TOO_LARGE;
  if (status === 'exists') return Reason.LEASE_EXISTS;
  return undefined;
}

/** Deletes the keys of a lease, ascending, in one revision, and the lease with them. */
function* revokeLease(store: Store, lessor: Lessor, id: bigint): Slices<Refusal | undefined> {
  const lease = lessor.get(id);
  if (lease === undefined) return Reason.LEASE_NOT_FOUND;
  // Nothing is written between the slices.
  const keyIds = yield* sortedKeys(store, lease);
  store.begin();
  for (const keyId of keyIds) {
    if (store.slice.isOver) yield;
    store.deleteKey(keyId);
  }
  store.end();
  lessor.revoke(id);
  return undefined;
}

/** The numbers of the keys attached to a lease, in the order of the keys. No number may be given up between the slices. */
function* sortedKeys(store: Store, { items }: Lease): Slices<Uint32Array> {
  const ids = yield* items.copy();
  return yield* mergeSorted(ids, (a, b) => store.compareKeys(a, b));
}

/**
 * The keys attached to a lease now, ascending, as the fields of a LeaseTimeToLiveResponse. Anything may happen between the
 * slices; undefined if a compaction or another state has taken numbers of keys away meanwhile: it is to be begun again.
 */
export function* listLeaseKeys(
  store: Store,
  lessor: Lessor,
  lease: Lease,
): Slices<readonly Piece[] | undefined> {
  const { revision } = store;
  const work = listKeys(store, lease);
  for (;;) {
    const step = work.next();
    if (step.done === true) return step.value;
    yield;
    // A key that was deleted since has its number until a compaction.
    if (store.compactedRevision > revision || lessor.get(lease.id) !== lease) return undefined;
  }
}

function* listKeys(store: Store, lease: Lease): Slices<readonly Piece[]> {
  const pieces = new PieceWriter();
  const write = (buf: Uint8Array, start: number, end: number): void => {
    pieces.makeRoom(end - start + KEY_HEAD_BYTES);
    pieces.out.bytesFieldAlways(LEASE_KEY_FIELD, buf, start, end);
  };
  let left = KEYS_LISTED_AT_ONCE;
  for (const id of yield* sortedKeys(store, lease)) {
    store.showKey(id, write);
    if (--left > 0) continue;
    left = KEYS_LISTED_AT_ONCE;
    yield;
  }
  return pieces.finish();
}

/** The keys attached to a lease, ascending; copies. */
export function keysOfLease(store: Store, lease: Lease): Uint8Array[] {
  return [...eachKeyOfLease(store, lease)].sort(compareBytes);
}

/** {@link keysOfLease} in no order. */
export function* eachKeyOfLease(store: Store, lease: Lease): Generator<Uint8Array, void, void> {
  for (const item of lease.items) yield store.copyKey(item);
}

/** Leases that may be gone already: revoked by a client meanwhile. */
export function* expireLeases(
  store: Store,
  lessor: Lessor,
  entryTerm: number,
  expiry: LeaseExpiry,
): Slices<undefined> {
  if (expiry.term !== entryTerm) return;
  for (const id of expiry.ids) yield* revokeLease(store, lessor, id);
}

export function checkpointLeases(lessor: Lessor, entryTerm: number, times: LeaseTimes): void {
  if (times.term !== entryTerm) return;
  for (const { id, remainingTtl } of times.checkpoints) lessor.checkpoint(id, remainingTtl);
}

/** Big-endian, as etcd has it. */
function leaseKey(id: bigint): Uint8Array {
  const key = new Uint8Array(8);
  for (let i = 0; i < 8; i++) key[i] = Number((id >> BigInt(56 - 8 * i)) & 255n);
  return key;
}

/** Reads all leases, and from the store which keys are theirs. */
export function restoreLeases(backend: BackendReader, store: Store, lessor: Lessor): void {
  const records: LeaseRecord[] = [];
  backend.scan('lease', EMPTY_BYTES, undefined, (_key, value) => {
    records.push(LeaseRecord.decode(value));
    return true;
  });
  lessor.restore(records);
  if (lessor.count === 0) return;
  store.forEachLeased((keyId, lease) => {
    // A key whose lease is gone keeps its number and belongs to no lease.
    if (lessor.has(lease)) lessor.move(keyId, 0n, lease);
  });
}

/** Writes what has changed since the last call. */
export function persistLeases(tx: BackendTransaction, lessor: Lessor): void {
  for (const id of lessor.takeChanges()) {
    const lease = lessor.get(id);
    if (lease === undefined) tx.delete('lease', leaseKey(id));
    else tx.put('lease', leaseKey(id), LeaseRecord.toBytes(lease));
  }
}
