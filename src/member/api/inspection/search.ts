/** Searches keys, and optionally their values, at one revision. */
import { copyOf, EMPTY_BYTES, type Loading, Wildcard } from '../../../base/stdx/index.ts';
import type { SearchHit, SearchRequest, SearchResponse } from '../../../rpc/wire/index.ts';
import { EXCERPT_BYTES, EXCERPT_LEAD_BYTES, FETCH_BYTES, PAGE_BYTES_MAX } from './limits.ts';
import { type Page, pageLimit, type Scan, type Sliced } from './scan.ts';

export function* search(scan: Scan, request: SearchRequest): Sliced<Page<SearchResponse>> {
  const { cursor, revision } = scan;
  const total = request.start.length === 0 ? yield* scan.count() : 0;
  const pattern = new Wildcard(request.pattern, request.matchCase);
  const limit = pageLimit(request.limit);
  const hits: SearchHit[] = [];
  let scanned = 0;
  let bytes = 0;
  /** The key whose value is being loaded. */
  let cold: { readonly key: Uint8Array; readonly loading: Loading } | undefined;
  const isFull = (): boolean => hits.length === limit || bytes >= PAGE_BYTES_MAX;
  const add = (inKey: boolean, excerpt: Uint8Array): boolean => {
    hits.push({ key: cursor.key(), inKey, excerpt });
    bytes += cursor.keyEnd - cursor.keyStart;
    return !isFull() && !scan.spend(FETCH_BYTES);
  };
  const visit = (): boolean => {
    const seq = cursor.seqAt(revision);
    if (seq < 0) return !scan.spend();
    scanned++;
    const { keyBuf, keyStart, keyEnd } = cursor;
    if (pattern.find(keyBuf, keyStart, keyEnd) >= 0) return add(true, EMPTY_BYTES);
    if (!request.inValues) return !scan.spend(keyEnd - keyStart);
    const loading = cursor.load(seq);
    if (loading !== undefined) {
      scanned--;
      cold = { key: cursor.key(), loading };
      return false;
    }
    const { buf, valueStart, valueEnd } = cursor.read(seq);
    const at = pattern.find(buf, valueStart, valueEnd);
    const isDue = scan.spend(FETCH_BYTES + valueEnd - valueStart);
    if (at < 0) return !isDue;
    const from = Math.max(valueStart, at - EXCERPT_LEAD_BYTES);
    return add(false, copyOf(buf, from, Math.min(valueEnd, from + EXCERPT_BYTES))) && !isDue;
  };
  let span = scan.spanFrom(request.start);
  while (span !== undefined) {
    span = scan.visit(span, visit);
    const missing = cold;
    cold = undefined;
    if (missing !== undefined) span = scan.spanFrom(missing.key);
    // A page that has passed no key would be asked for again and again.
    if (isFull() || (scan.isDue(hits.length > 0) && (missing === undefined || scanned > 0))) break;
    yield missing?.loading;
  }
  return { hits, next: span?.start ?? EMPTY_BYTES, revision, scanned, total };
}
