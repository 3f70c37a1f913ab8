/**
 * The one way in which an edit, an import, an undo, a copy and a rename write keys. Each key is written only if it has
 * not changed since it was seen. A key is written with the lease that it had. If that lease has ended, nothing is
 * written: a lock without a lease would never be released, so only the user may decide to drop one.
 */
import { decodeLossless, Status } from '../../base/stdx/index.ts';
import { type Draft, EtcdError, hasReason, type Rpcs } from '../../clients/client/index.ts';
import { type Compare, CompareResult, CompareTarget, type RequestOp } from '../../rpc/wire/index.ts';
import { isSizeRefusal } from '../key-file/index.ts';

/** The calls carry the caller's credentials, so the cluster checks the permissions. */
export interface WriteClient {
  readonly kv: Pick<Rpcs['kv'], 'range' | 'txn' | 'put'>;
  readonly lease: Pick<Rpcs['lease'], 'timeToLive'>;
}

export interface Guard {
  readonly key: Uint8Array;
  /** The revision at which the key was last written when it was seen, or 0 if it did not exist. */
  readonly modRevision: number;
}

export interface Write extends Guard {
  /** Undefined deletes the key. */
  readonly value: Uint8Array | undefined;
  /** 0 is no lease. `current` is the one that the existing key has, if any. */
  readonly lease: bigint | 'current';
}

export type Committed =
  | { readonly outcome: 'done' | 'conflict'; readonly revision: number }
  /** `ended` has the positions of the writes whose lease has ended. */
  | { readonly outcome: 'lease-ended'; readonly ended: ReadonlySet<number>; readonly error: unknown };

/** Makes all writes in one transaction, or none. `guards` are further keys that must not have changed. */
export async function commitWrites(
  client: WriteClient,
  writes: readonly Write[],
  guards: readonly Guard[] = [],
): Promise<Committed> {
  try {
    return await commitOnce(client, writes, guards);
  } catch (error) {
    if (!hasReason(error, 'LEASE_NOT_FOUND')) throw error;
    const isAlive = leaseChecker(client);
    const ended = new Set<number>();
    for (const [at, { lease }] of writes.entries()) {
      if (lease !== 'current' && lease !== 0n && !(await isAlive(lease))) ended.add(at);
    }
    if (ended.size === 0) throw error;
    return { outcome: 'lease-ended', ended, error };
  }
}

async function commitOnce(
  client: WriteClient,
  writes: readonly Write[],
  guards: readonly Guard[],
): Promise<Committed> {
  try {
    const compare = [...writes, ...guards].map(compareOf);
    const { succeeded, header } = await client.kv.txn({ compare, success: writes.map(operationOf) });
    return { outcome: succeeded ? 'done' : 'conflict', revision: header!.revision };
  } catch (error) {
    const [write, ...others] = writes;
    if (!isSizeRefusal(error) || write?.value === undefined || others.length + guards.length > 0) throw error;
    return putLargest(client, { ...write, value: write.value });
  }
}

/**
 * A value at the request limit leaves no space in the request for a comparison, so the key is read just before a plain
 * put. A write in between cannot be prevented, but it is found afterwards and reported.
 */
async function putLargest({ kv }: WriteClient, write: Write & { value: Uint8Array }): Promise<Committed> {
  const { key, value, modRevision, lease } = write;
  const before = await kv.range({ key });
  const [seen] = before.kvs;
  if ((seen?.modRevision ?? 0) !== modRevision)
    return { outcome: 'conflict', revision: before.header!.revision };
  const { revision } = (
    await kv.put({ key, value, lease: lease === 'current' ? (seen?.lease ?? 0n) : lease })
  ).header!;
  const isAlone = revision === before.header!.revision + 1;
  const [replaced] = isAlone
    ? before.kvs
    : (await kv.range({ key, revision: revision - 1, keysOnly: true })).kvs;
  if ((replaced?.modRevision ?? 0) === modRevision) return { outcome: 'done', revision };
  throw new EtcdError(
    Status.ABORTED,
    `the key ${JSON.stringify(decodeLossless(key))} was written, but this overwrote another client's change, which you can still read at revision ${revision - 1}`,
  );
}

/** Asks whether the write fits into one request with its comparison. The condition is never true, so nothing changes. */
export async function fitsWithGuard({ kv }: WriteClient, write: Write): Promise<boolean> {
  // No revision has a longer encoding than a negative one.
  const never = compareOf({ key: write.key, modRevision: -1 });
  try {
    await kv.txn({ compare: [never], success: [operationOf(write)] });
    return true;
  } catch (error) {
    if (!isSizeRefusal(error)) throw error;
    return false;
  }
}

function compareOf({ key, modRevision }: Guard): Draft<Compare> {
  return { key, target: CompareTarget.MOD, result: CompareResult.EQUAL, modRevision };
}

function operationOf({ key, value, lease }: Write): Draft<RequestOp> {
  if (value === undefined) return { requestDeleteRange: { key } };
  return { requestPut: lease === 'current' ? { key, value, ignoreLease: true } : { key, value, lease } };
}

/** Looks each lease up once. */
export function leaseChecker(client: WriteClient): (id: bigint) => Promise<boolean> {
  const known = new Map<bigint, boolean>();
  return async (id) => {
    if (!known.has(id)) known.set(id, (await client.lease.timeToLive({ id })).ttl >= 0);
    return known.get(id)!;
  };
}
