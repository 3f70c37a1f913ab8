/** Finds a queue's items among the other keys below its name: settings, locks and nested queues. */
import { type KeyValue, SortOrder, SortTarget } from '../../../rpc/wire/index.ts';
import type { CallOptions } from '../engine/call-options.ts';
import type { Deadline } from '../engine/deadline.ts';
import type { InvalidValueError } from '../errors.ts';
import type { Codec } from '../keys/codec.ts';
import { EntryReader } from '../keys/entry.ts';
import { decodeKey, type KeyRange } from '../keys/key.ts';
import { pagesOf } from '../keys/list.ts';
import type { Place } from './locks.ts';
import { below } from './waiting-line.ts';

/** The oldest key is nearly always an item, so a search reads one key first, and then pages that grow by this factor. */
const PAGE_GROWTH = 4;

export interface Search<V> {
  readonly item?: { readonly kv: KeyValue; readonly value: V };
  readonly revision: number;
}

export class QueueItems<V> {
  /** The keys below the name that begin with a digit. */
  readonly range: KeyRange;
  readonly #place: Place;
  readonly #reader: EntryReader<V>;

  constructor(place: Place, codec: Codec<V, never>) {
    this.range = { key: below(place.name, '0'), rangeEnd: below(place.name, ':') };
    this.#place = place;
    this.#reader = new EntryReader(codec, place.skip);
  }

  /** As in Go, an item is named by digits. The keys of locks and semaphores can be too, but they have leases. */
  #isItem({ key, lease }: KeyValue): boolean {
    return lease === 0n && /^\d+$/.test(decodeKey(key, this.#place.name.length + 1));
  }

  async count(options: CallOptions): Promise<number> {
    const { rpc, abilities } = this.#place.context;
    // etcd 3.7 leaves out the leases, but to get them it would have to read all values.
    const query = { ...this.range, keysOnly: true };
    let count = 0;
    for await (const { kvs } of pagesOf(rpc, abilities, query, options))
      count += kvs.filter((kv) => this.#isItem(kv)).length;
    return count;
  }

  /** Finds the oldest item that can be decoded. If there are only others, rejects with the error of the oldest. */
  async oldest(deadline: Deadline): Promise<Search<V>> {
    const { rpc } = this.#place.context;
    const byAge = { ...this.range, sortTarget: SortTarget.MOD, sortOrder: SortOrder.ASCEND };
    let invalid: InvalidValueError | undefined;
    for (let [limit, minModRevision] = [1, 0]; ; limit *= PAGE_GROWTH) {
      const request = { ...byAge, limit, minModRevision };
      const { header, kvs, more } = await deadline.retry((limits) => rpc.kv.range(request, limits));
      const revision = header?.revision ?? 0;
      for (const kv of kvs.filter((each) => this.#isItem(each))) {
        const entry = await deadline.race(Promise.resolve(this.#reader.read(kv)));
        if (entry.error === undefined) return { item: { kv, value: entry.value }, revision };
        invalid ??= entry.error;
      }
      if (!more && invalid !== undefined) throw invalid;
      if (!more) return { revision };
      // The next page overlaps this one, because keys can share a revision.
      minModRevision = kvs.at(-1)!.modRevision;
    }
  }
}
