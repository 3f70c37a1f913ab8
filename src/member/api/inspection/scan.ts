/** What the methods that read keys have in common. Each is a generator that yields wherever it may pause, or the load that it needs. */

import { clipSpans, type KeySpan, type Loading } from '../../../base/stdx/index.ts';
import type { IndexCursor } from '../../../store/mvcc/index.ts';
import {
  BUSY_PAGE_MS_MAX,
  PAGE_ITEMS_MAX,
  PAGE_MS_MAX,
  PAGE_WITH_RESULTS_MS_MAX,
  STEP_BYTES,
  STEP_LEAVES,
  VISIT_BYTES,
} from './limits.ts';

export type Sliced<T> = Generator<Loading, T>;

/** A response without the fields that the service fills in. */
export type Page<T> = Omit<T, 'header' | 'restricted'>;

export interface Pace {
  elapsedMs(): number;
  /** True while clients are active. */
  isBusy(): boolean;
}

export class Scan {
  readonly cursor: IndexCursor;
  /** The parts of the requested range that the caller may read, in order. Nothing else is ever visited. */
  readonly spans: readonly KeySpan[];
  /** The revision to read. */
  readonly revision: number;
  readonly #pace: Pace;
  #workBytes = 0;

  constructor(cursor: IndexCursor, spans: readonly KeySpan[], revision: number, pace: Pace) {
    this.cursor = cursor;
    this.spans = spans;
    this.revision = revision;
    this.#pace = pace;
  }

  /** Accounts for one visit and the bytes that it examined. Returns true when it is time to yield. */
  spend(bytes = 0): boolean {
    this.#workBytes += VISIT_BYTES + bytes;
    if (this.#workBytes < STEP_BYTES) return false;
    this.#workBytes = 0;
    return true;
  }

  /** True if the page should end, so that the caller sees progress. */
  isDue(hasResults: boolean): boolean {
    const emptyMsMax = this.#pace.isBusy() ? BUSY_PAGE_MS_MAX : PAGE_MS_MAX;
    return this.#pace.elapsedMs() >= (hasResults ? PAGE_WITH_RESULTS_MS_MAX : emptyMsMax);
  }

  /** Returns the first readable span from `key` on, if there is one. */
  spanFrom(key: Uint8Array | undefined): KeySpan | undefined {
    return key === undefined ? undefined : clipSpans(this.spans, { start: key, end: undefined })[0];
  }

  /** Visits the keys of a span until `visit` returns false. Returns the span to continue with. */
  visit(span: KeySpan, visit: () => boolean): KeySpan | undefined {
    const next = this.cursor.visitKeys(span, visit);
    return next === undefined ? this.spanFrom(span.end) : { start: next, end: span.end };
  }

  /** Counts the readable live keys, by default all of them. */
  *count(within?: KeySpan): Sliced<number> {
    let total = 0;
    for (const { start, end } of within === undefined ? this.spans : clipSpans(this.spans, within)) {
      for (let from: Uint8Array | undefined = start; from !== undefined;) {
        const { count, next } = this.cursor.countKeys({ start: from, end }, STEP_LEAVES);
        total += count;
        from = next;
        yield;
      }
    }
    return total;
  }
}

export function pageLimit(asked: number): number {
  return asked > 0 ? Math.min(asked, PAGE_ITEMS_MAX) : PAGE_ITEMS_MAX;
}
