/** The keys of a range at an earlier revision. */

import { compareBytes, successorOf } from '../../base/stdx/index.ts';
import { EtcdError, type KeyRange, type Rpcs } from '../../clients/client/index.ts';
import type { KeyValue } from '../../rpc/wire/index.ts';
import { PAGE_KEYS, PAGE_KEYS_MAX, SMALL_PAGE_BYTES } from './limits.ts';

export type { KeyRange };

/** The calls that an undo makes. They carry the caller's credentials, so the cluster checks the permissions. */
export interface UndoClient {
  readonly kv: Pick<Rpcs['kv'], 'range' | 'txn' | 'put'>;
  readonly lease: Pick<Rpcs['lease'], 'timeToLive'>;
}

export interface Past {
  readonly revision: number;
  /** Yields the keys of the range in key order. */
  keys(range: KeyRange): AsyncIterable<KeyValue>;
}

/** Reads from the store's own history. Reading fails with the server's error if the revision is compacted. */
export function storedPast(client: { readonly kv: Pick<Rpcs['kv'], 'range'> }, revision: number): Past {
  return {
    revision,
    async *keys({ key, rangeEnd }) {
      for (let from = key, limit = PAGE_KEYS; ;) {
        const page = await client.kv.range({ key: from, rangeEnd, revision, limit });
        yield* page.kvs;
        if (!page.more) return;
        from = successorOf(page.kvs.at(-1)!.key);
        const bytes = page.kvs.reduce((sum, kv) => sum + kv.key.length + kv.value.length, 0);
        limit =
          bytes < SMALL_PAGE_BYTES ? Math.min(2 * limit, PAGE_KEYS_MAX) : Math.max(limit / 2, PAGE_KEYS);
      }
    },
  };
}

export function isCompacted(error: unknown): boolean {
  return error instanceof EtcdError && error.reason === 'COMPACTED';
}

/** Merges sequences in key order. Each row has one key, as each sequence has it. The sequences are begun in order. */
export async function* sideBySide(
  sequences: readonly AsyncIterable<KeyValue>[],
): AsyncGenerator<(KeyValue | undefined)[]> {
  const iterators = sequences.map((sequence) => sequence[Symbol.asyncIterator]());
  const heads: (KeyValue | undefined)[] = [];
  for (const iterator of iterators) heads.push((await iterator.next()).value);
  for (;;) {
    let least: Uint8Array | undefined;
    for (const head of heads) {
      if (head !== undefined && (least === undefined || compareBytes(head.key, least) < 0)) least = head.key;
    }
    if (least === undefined) return;
    const row = heads.map((head) => (head && compareBytes(head.key, least) === 0 ? head : undefined));
    yield row;
    for (const [at, kv] of row.entries())
      if (kv !== undefined) heads[at] = (await iterators[at]!.next()).value;
  }
}
