/** The keys of a range at an earlier revision. */
import type { KeyRange, Rpcs } from '../client/index.js';
import { successorOf } from '../stdx/index.js';
import type { KeyValue } from '../wire/index.js';
import { PAGE_KEYS } from './limits.js';

export type { KeyRange };

/** The calls that an undo makes. They carry the caller's credentials, so the cluster checks the permissions. */
export interface UndoClient {
  readonly kv: Pick<Rpcs['kv'], 'range' | 'txn'>;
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
      for (let from = key; ; ) {
        const page = await client.kv.range({ key: from, rangeEnd, revision, limit: PAGE_KEYS });
        yield* page.kvs;
        if (!page.more) return;
        from = successorOf(page.kvs.at(-1)!.key);
      }
    },
  };
}
