/**
 * Reads all values of a large range from etcd, which walks the whole requested range for every page, whatever the limit.
 * Large pages would need few walks, but much of its memory. So a page of keys alone finds the ends of many small ranges.
 */
import { compareBytes, type KeySpan } from '../../base/stdx/index.ts';
import type { KeyValue } from '../../rpc/wire/index.ts';

const PAGE_BYTES = 512 * 1024;
const PAGE_KEYS_MAX = 1000;
/** Values can be over a megabyte each, so pages begin short. */
const FIRST_PAGE_KEYS = 32;
const GROWTH_MAX = 32;
const PAGES_PER_WALK = 20;

interface Page {
  readonly kvs: readonly KeyValue[];
  /** Undefined after the last page. */
  readonly next: Uint8Array | undefined;
}

interface Reader {
  page(start: Uint8Array, limit: number, keysOnly: boolean, end?: Uint8Array): Promise<Page>;
}

/** What it remembers only affects the cost, so it may be out of date or belong to another range. */
export class ValuePages {
  #limit = FIRST_PAGE_KEYS;
  /** Consecutive ranges of about one page each. */
  #ahead: KeySpan[] = [];

  async read(reader: Reader, start: Uint8Array): Promise<Page> {
    if (start.length === 0) [this.#limit, this.#ahead] = [FIRST_PAGE_KEYS, []];
    const limit = this.#limit;
    const isAround = (span: KeySpan): boolean =>
      compareBytes(span.start, start) <= 0 && (span.end === undefined || compareBytes(start, span.end) < 0);
    if (start.length > 0 && !this.#ahead.some(isAround)) {
      const { kvs, next } = await reader.page(start, PAGES_PER_WALK * limit, true);
      const ends = kvs.flatMap(({ key }, at) => (at > 0 && at % limit === 0 ? [key.slice()] : []));
      this.#ahead = [start, ...ends].map((from, at) => ({ start: from, end: ends[at] ?? next }));
    }
    const page = await reader.page(start, limit, false, this.#ahead.find(isAround)?.end);
    const bytes = page.kvs.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
    if (bytes > 0)
      this.#limit = Math.min(
        PAGE_KEYS_MAX,
        GROWTH_MAX * limit,
        Math.ceil((PAGE_BYTES * page.kvs.length) / bytes),
      );
    return page;
  }
}
