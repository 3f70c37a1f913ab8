/** Copies and renames keys. A key's new name appears in the same transaction in which its old one goes, so none is lost. */

import { concatBytes, equalBytes, successorOf } from '../../base/stdx/index.ts';
import type { CallOptions } from '../../clients/client/index.ts';
import type { KeyValue } from '../../rpc/wire/index.ts';
import { readKeys } from './entries.ts';
import { commitWrites, type Guard, type Write, type WriteClient } from './write.ts';

/** Below etcd's default limit of 128 operations. */
const LOOKUP_KEYS = 100;

export interface PlannedMove {
  readonly source: KeyValue;
  readonly name: Uint8Array;
  /**
   * If one prefix lies within the other: `arrived` is a key that has the new prefix already, and `chained` one whose new
   * name still has the old prefix. Moving either would move some keys twice after an interruption.
   */
  readonly overlap: 'arrived' | 'chained' | undefined;
  /** The key that has the new name already. */
  readonly occupant: { readonly modRevision: number; readonly hasLease: boolean } | undefined;
  /** True if the occupant has the source's value and lease. */
  readonly isEqual: boolean;
}

export interface Move {
  readonly from: Guard;
  readonly to: Guard;
}

function startsWith(key: Uint8Array, prefix: Uint8Array): boolean {
  return equalBytes(key.subarray(0, prefix.length), prefix);
}

/** Looks up the new names of `sources`, which are in key order and all begin with `from`. */
export async function planMoves(
  client: WriteClient,
  sources: readonly KeyValue[],
  [from, to]: readonly [Uint8Array, Uint8Array],
  options?: CallOptions,
): Promise<PlannedMove[]> {
  if (sources.length === 0) return [];
  const names = sources.map(({ key }) => concatBytes([to, key.subarray(from.length)]));
  const range = { key: names[0]!, rangeEnd: successorOf(names.at(-1)!), countOnly: true };
  const isVacant = (await client.kv.range(range, options)).count === 0;
  const overlapOf = (key: Uint8Array, name: Uint8Array): PlannedMove['overlap'] => {
    if (startsWith(to, from)) return startsWith(key, to) ? 'arrived' : undefined;
    return startsWith(name, from) ? 'chained' : undefined;
  };
  const planned: PlannedMove[] = [];
  for (let first = 0; first < sources.length; first += LOOKUP_KEYS) {
    const found = isVacant ? [] : await readKeys(client, names.slice(first, first + LOOKUP_KEYS), options);
    for (const [at, source] of sources.slice(first, first + LOOKUP_KEYS).entries()) {
      const kv = found[at];
      planned.push({
        source,
        name: names[first + at]!,
        overlap: overlapOf(source.key, names[first + at]!),
        occupant: kv && { modRevision: kv.modRevision, hasLease: kv.lease !== 0n },
        isEqual: kv?.lease === source.lease && equalBytes(kv.value, source.value),
      });
    }
  }
  return planned;
}

/** Moves keys with their leases in one transaction. Resolves to false, having written nothing, if a key has changed. */
export async function applyMoves(
  client: WriteClient,
  moves: readonly Move[],
  isCopy: boolean,
): Promise<boolean> {
  const guards = moves.map(({ from }) => from);
  const keys = guards.map(({ key }) => key);
  const sources = await readKeys(client, keys);
  if (guards.some(({ modRevision }, at) => sources[at]?.modRevision !== modRevision)) return false;
  const puts = moves.map(
    ({ to }, at): Write => ({ ...to, value: sources[at]!.value, lease: sources[at]!.lease }),
  );
  const deletes = guards.map((guard): Write => ({ ...guard, value: undefined, lease: 0n }));
  const committed = isCopy ? commitWrites(client, puts, guards) : commitWrites(client, [...puts, ...deletes]);
  return (await committed).outcome === 'done';
}
