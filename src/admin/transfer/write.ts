/**
 * The one way in which an edit, an import, an undo, a copy and a rename write keys. Each key is written only if it has
 * not changed since it was seen. A key is written with the lease that it had. If that lease has ended, nothing is
 * written: a lock without a lease would never be released, so only the user may decide to drop one.
 */
import { type Draft, hasReason, type Rpcs } from '../../clients/client/index.js';
import { type Compare, CompareResult, CompareTarget, type RequestOp } from '../../rpc/wire/index.js';

/** The calls carry the caller's credentials, so the cluster checks the permissions. */
export interface WriteClient {
  readonly kv: Pick<Rpcs['kv'], 'range' | 'txn'>;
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
    const compare = [...writes, ...guards].map(compareOf);
    const { succeeded, header } = await client.kv.txn({ compare, success: writes.map(operationOf) });
    return { outcome: succeeded ? 'done' : 'conflict', revision: header!.revision };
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
