/** Compares and writes keys that come from outside the cluster: from a file, or from the editor. */

import { decodeLossless, encodeLossless, equalBytes } from '../../base/stdx/index.ts';
import type { CallOptions } from '../../clients/client/index.ts';
import type { KeyValue } from '../../rpc/wire/index.ts';
import { type FileEntry, sendInParts } from '../key-file/index.ts';
import { type Committed, commitWrites, leaseChecker, type Write, type WriteClient } from './write.ts';

export interface KeyEntry {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  /** The lease that the key had, or 0. */
  readonly lease: bigint;
}

export interface Compared {
  readonly kind: 'create' | 'change' | 'equal';
  readonly current: KeyValue | undefined;
  readonly isLeaseGone: boolean;
}

export function entryOf({ key, value, lease = '0' }: FileEntry): KeyEntry {
  return {
    key: encodeLossless(key),
    value: encodeLossless(value),
    lease: BigInt.asIntN(64, BigInt(`0x${lease}`)),
  };
}

export function fileEntryOf({ key, value, lease }: KeyEntry): FileEntry {
  const id = lease === 0n ? undefined : BigInt.asUintN(64, lease).toString(16);
  return { key: decodeLossless(key), value: decodeLossless(value), lease: id };
}

/** Reads a batch of keys in one transaction, if the cluster allows that. */
export async function readKeys(
  client: WriteClient,
  keys: readonly Uint8Array[],
  options?: CallOptions,
  { keysOnly = false } = {},
): Promise<(KeyValue | undefined)[]> {
  const found: (KeyValue | undefined)[] = [];
  await sendInParts(keys, decodeLossless, async (part) => {
    const { responses } = await client.kv.txn(
      { success: part.map((key) => ({ requestRange: { key, keysOnly } })) },
      options,
    );
    found.push(...responses.map(({ responseRange }) => responseRange!.kvs[0]));
  });
  return found;
}

export async function compareEntries(
  client: WriteClient,
  entries: readonly KeyEntry[],
  options?: CallOptions,
): Promise<Compared[]> {
  const keys = entries.map(({ key }) => key);
  const found = await readKeys(client, keys, options);
  const isAlive = leaseChecker(client);
  const compared: Compared[] = [];
  for (const [at, { value, lease }] of entries.entries()) {
    const current = found[at];
    const isOtherLease = lease !== 0n && lease !== current?.lease;
    const isLeaseGone = isOtherLease && !(await isAlive(lease));
    const isEqual =
      current !== undefined && equalBytes(current.value, value) && (!isOtherLease || isLeaseGone);
    const kind = isEqual ? 'equal' : current === undefined ? 'create' : 'change';
    compared.push({ kind, current, isLeaseGone: isLeaseGone && !isEqual });
  }
  return compared;
}

/**
 * Writes the entries in one transaction. An entry without a lease leaves an existing key's lease in place. With `detach`,
 * which the user must have asked for, so does an entry whose lease has ended.
 */
export async function putEntries(
  client: WriteClient,
  entries: readonly (KeyEntry & { readonly modRevision: number })[],
  detach: boolean,
): Promise<Committed> {
  const leaseless = (write: Write): Write => ({ ...write, lease: write.modRevision > 0 ? 'current' : 0n });
  let writes = entries.map((entry) => (entry.lease === 0n ? leaseless(entry) : entry));
  for (;;) {
    const result = await commitWrites(client, writes);
    if (result.outcome !== 'lease-ended' || !detach) return result;
    writes = writes.map((write, at) => (result.ended.has(at) ? leaseless(write) : write));
  }
}
