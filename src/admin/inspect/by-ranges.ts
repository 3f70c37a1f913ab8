/** Children, Search and Usage for a server without the inspection service, made of paged ranges. */

import {
  afterSeparator,
  clipSpans,
  compareBytes,
  EMPTY_BYTES,
  equalBytes,
  type KeySpan,
  rangeOfSpan,
  spanOfPrefix,
  successorOf,
  Wildcard,
} from '../../base/stdx/index.ts';
import { type CallOptions, hasReason } from '../../clients/client/index.ts';
import {
  Child,
  type ChildrenRequest,
  type ChildrenResponse,
  KeyValue,
  type ResponseHeader,
  type SearchHit,
  type SearchRequest,
  type SearchResponse,
  type UsageRequest,
  type UsageResponse,
} from '../../rpc/wire/index.ts';
import type { InspectedRpcs } from './ports.ts';
import type { ValuePages } from './value-pages.ts';

/** etcd walks the rest of the range for every page, so pages of keys are large. */
const KEYS_PER_PAGE = 5000;
const ITEMS_MAX = 1000;
const LARGEST_KEYS = 10;
const EXCERPT_LEAD_BYTES = 30;
const EXCERPT_BYTES = 120;

/** Reads the readable parts of a range. All reads after the first are at its revision. */
export class RangeReader {
  header: ResponseHeader | undefined;
  revision: number;
  readonly #rpc: InspectedRpcs;
  readonly #spans: readonly KeySpan[];
  readonly #serializable: boolean;
  readonly #options: CallOptions;

  constructor(
    rpc: InspectedRpcs,
    spans: readonly KeySpan[],
    { serializable, revision = 0 }: { readonly serializable: boolean; readonly revision?: number },
    options: CallOptions,
  ) {
    this.#rpc = rpc;
    this.#spans = spans;
    this.#serializable = serializable;
    this.revision = revision;
    this.#options = { ...options, requireLeader: !serializable };
  }

  /** Checks the permission and learns the revision, without the walk that a count would cost etcd. */
  async begin(): Promise<void> {
    for (const span of this.#spans) {
      // A server checks the permission before the revision.
      const request = { ...rangeOfSpan(span), revision: Number.MAX_SAFE_INTEGER, serializable: true };
      await this.#rpc.kv.range(request, this.#options).catch((error) => {
        if (!hasReason(error, 'FUTURE_REVISION')) throw error;
      });
    }
    const start = this.#spans[0]?.start;
    if (start !== undefined) await this.#range({ start, end: successorOf(start) }, { countOnly: true });
  }

  async count(within?: KeySpan): Promise<number> {
    let total = 0;
    for (const span of within === undefined ? this.#spans : clipSpans(this.#spans, within)) {
      total += (await this.#range(span, { countOnly: true })).count;
    }
    return total;
  }

  /** Reads keys from `start` on, and before `end`. `next` is undefined after the last page. */
  async page(start: Uint8Array, limit: number, keysOnly: boolean, end?: Uint8Array) {
    const [span, following] = clipSpans(this.#spans, { start, end });
    const beyond = end && clipSpans(this.#spans, { start: end, end: undefined })[0];
    if (span === undefined) return { kvs: [], next: beyond?.start };
    const { kvs, more } = await this.#range(span, { limit, keysOnly });
    return { kvs, next: more ? successorOf(kvs.at(-1)!.key) : (following ?? beyond)?.start };
  }

  async #range(span: KeySpan, fields: object) {
    const request = {
      ...rangeOfSpan(span),
      ...fields,
      revision: this.revision,
      serializable: this.#serializable,
    };
    const response = await this.#rpc.kv.range(request, this.#options);
    this.header = response.header;
    this.revision ||= response.header?.revision ?? 0;
    return response;
  }
}

export function pageLimit(asked: number): number {
  return asked > 0 ? Math.min(asked, ITEMS_MAX) : ITEMS_MAX;
}

/** Returns the child prefix that a key belongs to, or undefined if the key is a child itself. */
export function groupOf(
  key: Uint8Array,
  { prefix, separator }: ChildrenRequest | UsageRequest,
): Uint8Array | undefined {
  const end = afterSeparator(key, prefix.length, key.length, separator);
  return end < 0 ? undefined : key.subarray(0, end);
}

type Sum = { -readonly [K in keyof Child]: Child[K] };
type Page<T> = Omit<T, 'header' | 'restricted'>;

export async function childrenByRanges(
  reader: RangeReader,
  request: ChildrenRequest,
): Promise<Page<ChildrenResponse>> {
  const total = await reader.count();
  const children: Sum[] = [];
  for (let start: Uint8Array | undefined = request.start; start !== undefined;) {
    const { kvs, next } = await reader.page(start, ITEMS_MAX, true);
    for (const { key, modRevision } of kvs) {
      const group = groupOf(key, request);
      const last = children.at(-1);
      if (group !== undefined && last?.isPrefix && equalBytes(last.key, group)) last.keys++;
      else if (children.length === pageLimit(request.limit)) return { children, next: group ?? key, total };
      else if (group === undefined) children.push(Child.create({ key, keys: 1, modRevision }));
      else children.push(Child.create({ key: group, isPrefix: true, keys: 1 }));
    }
    start = next;
    const open = children.at(-1);
    if (start === undefined || !open?.isPrefix) continue;
    // The last prefix may continue. Count the rest of it, and skip it.
    const { end } = spanOfPrefix(open.key);
    if (end !== undefined && compareBytes(start, end) >= 0) continue;
    open.keys += await reader.count({ start, end });
    start = end;
  }
  return { children, next: EMPTY_BYTES, total };
}

export async function searchByRanges(
  reader: RangeReader,
  request: SearchRequest,
  values: ValuePages,
): Promise<Page<SearchResponse>> {
  const { start, inValues } = request;
  const total = start.length === 0 ? await reader.count() : 0;
  const pattern = new Wildcard(request.pattern, request.matchCase);
  const { kvs, next } = await (inValues
    ? values.read(reader, start)
    : reader.page(start, KEYS_PER_PAGE, true));
  const { revision } = reader;
  const hits: SearchHit[] = [];
  for (const [scanned, { key, value }] of kvs.entries()) {
    if (hits.length === pageLimit(request.limit)) return { hits, next: key, revision, scanned, total };
    const inKey = pattern.find(key) >= 0;
    const at = inKey || !inValues ? -1 : pattern.find(value);
    const from = Math.max(0, at - EXCERPT_LEAD_BYTES);
    if (inKey || at >= 0)
      hits.push({ key, inKey, excerpt: inKey ? EMPTY_BYTES : value.subarray(from, from + EXCERPT_BYTES) });
  }
  return { hits, next: next ?? EMPTY_BYTES, revision, scanned: kvs.length, total };
}

export async function usageByRanges(
  reader: RangeReader,
  request: UsageRequest,
  values: ValuePages,
): Promise<Page<UsageResponse>> {
  const total = request.start.length === 0 ? await reader.count() : 0;
  const { kvs, next } = await values.read(reader, request.start);
  const keys = kvs.map((kv) =>
    Child.create({ key: kv.key, keys: 1, bytes: KeyValue.toBytes(kv).length, modRevision: kv.modRevision }),
  );
  const children: Sum[] = [];
  const direct: Sum = Child.create({ key: request.prefix });
  for (const { key, bytes } of keys) {
    const group = groupOf(key, request);
    if (group !== undefined && !equalBytes(children.at(-1)?.key ?? EMPTY_BYTES, group)) {
      children.push(Child.create({ key: group, isPrefix: true }));
    }
    const sum = group === undefined ? direct : children.at(-1)!;
    sum.keys++;
    sum.bytes += bytes;
  }
  const largest = keys.sort((a, b) => b.bytes - a.bytes).slice(0, LARGEST_KEYS);
  return { children, direct, largest, next: next ?? EMPTY_BYTES, revision: reader.revision, total };
}
