/**
 * Applies lease requests, without any use of time. The leader decides that a lease has expired and proposes an entry
 * that is valid only in its own term. An entry that reaches a later leader, which may have renewed the lease, therefore
 * has no effect.
 */

import {
  type ByteWriter,
  compareBytes,
  EMPTY_BYTES,
  mergeSorted,
  type Piece,
  PieceWriter,
} from '../../base/stdx/index.ts';
import {
  LEASE_KEY_FIELD,
  type LeaseExpiry,
  type LeaseGrantRequest,
  LeaseRecord,
  type LeaseTimes,
  Reason,
  type Refusal,
} from '../../rpc/wire/index.ts';
import type { Lease, Lessor } from '../lease/index.ts';
import type { BackendReader, BackendTransaction, Store } from '../mvcc/index.ts';
import type { ApplyContext } from './apply-context.ts';
import type { Slices } from './slices.ts';

/** The keys listed between two yields to the event loop. They take about half a millisecond. */
const KEYS_LISTED_AT_ONCE = 4096;

/** An upper bound on the encoding overhead of a key in a response. */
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

/** Deletes a lease and its keys, in key order and in one revision. */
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

/** Returns the ids of a lease's keys in key order. No key id may be released between the slices. */
function* sortedKeys(store: Store, { items }: Lease): Slices<Uint32Array> {
  const ids = yield* items.copy();
  return yield* mergeSorted(ids, (a, b) => store.compareKeys(a, b));
}

/**
 * Lists the keys now attached to a lease, unsorted as in etcd, as the fields of a LeaseTimeToLiveResponse. The state may change
 * between slices. If a compaction or a snapshot has released key ids, this returns undefined and must be restarted.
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
    // A key that was deleted in the meantime keeps its id until a compaction.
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
  for (const id of yield* lease.items.copy()) {
    store.showKey(id, write);
    if (--left > 0) continue;
    left = KEYS_LISTED_AT_ONCE;
    yield;
  }
  return pieces.finish();
}

/** Returns copies of the keys attached to a lease, in order. */
export function keysOfLease(store: Store, lease: Lease): Uint8Array[] {
  return [...eachKeyOfLease(store, lease)].sort(compareBytes);
}

/** Like {@link keysOfLease}, but unsorted. */
export function* eachKeyOfLease(store: Store, lease: Lease): Generator<Uint8Array, void, void> {
  for (const item of lease.items) yield store.copyKey(item);
}

/** Revokes expired leases. A client may already have revoked some of them. */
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

/** The key is big-endian, as in etcd. */
function leaseKey(id: bigint): Uint8Array {
  const key = new Uint8Array(8);
  for (let i = 0; i < 8; i++) key[i] = Number((id >> BigInt(56 - 8 * i)) & 255n);
  return key;
}

/** Reads all leases from the backend and their attached keys from the store. */
export function restoreLeases(backend: BackendReader, store: Store, lessor: Lessor): void {
  const records: LeaseRecord[] = [];
  backend.scan('lease', EMPTY_BYTES, undefined, (_key, value) => {
    records.push(LeaseRecord.decode(value));
    return true;
  });
  lessor.restore(records);
  store.forEachLeased((keyId, lease) => {
    // A key whose lease is gone keeps its lease id but is attached to no lease.
    if (lessor.has(lease)) lessor.move(keyId, 0n, lease);
    else lessor.noteOrphan(lease);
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
