/** Reads a range page by page, at one revision. */

import { clipSpans, type KeySpan, rangeOfSpan, successorOf } from '../../base/stdx/index.ts';
import { type CallOptions, hasReason } from '../../clients/client/index.ts';
import type { KeyValue, RangeResponse } from '../../rpc/wire/index.ts';
import { grantsOfUser, type InspectedRpcs, readableSpans } from '../inspect/index.ts';
import { isSizeRefusal } from '../key-file/index.ts';

export interface PageSize {
  readonly keysMax: number;
  /** What a page should hold, judging by the keys before it. */
  readonly bytes: number;
}

/** For every page, etcd walks the whole rest of the range to count it. Small pages would cost it many times one read. */
export const TOOL_PAGE: PageSize = { keysMax: 20_000, bytes: 4 * 1024 * 1024 };
/** Values can be over a megabyte each, so pages begin short and grow by this factor at most. */
export const FIRST_PAGE_KEYS = 16;
const GROWTH_MAX = 16;

export interface Scan {
  readonly span: KeySpan;
  /** Empty for the first page. */
  readonly start: Uint8Array;
  /** 0 for the first page. */
  readonly revision: number;
  readonly limit: number;
  readonly size: PageSize;
  readonly serializable?: boolean;
  readonly keysOnly?: boolean;
  /** If this user may not read the whole span, the parts that they may read are scanned. */
  readonly user?: string | undefined;
}

export interface ScanPage {
  readonly kvs: readonly KeyValue[];
  /** The start of the next page, or undefined after the last. */
  readonly next: Uint8Array | undefined;
  readonly revision: number;
  /** The limit for the next page. */
  readonly limit: number;
  /** The number of keys after this page. With `restricted`, only those up to the next gap in the permissions. */
  readonly remaining: number;
  readonly restricted: boolean;
}

export async function readPage(rpc: InspectedRpcs, scan: Scan, options: CallOptions = {}): Promise<ScanPage> {
  try {
    return { ...(await pageOf(rpc, [scan.span], scan, options)), restricted: false };
  } catch (error) {
    if (scan.user === undefined || !hasReason(error, 'PERMISSION_DENIED')) throw error;
    const spans = readableSpans(await grantsOfUser(rpc, scan.user, options), scan.span);
    if (spans.length === 0) throw error;
    return { ...(await pageOf(rpc, spans, scan, options)), restricted: true };
  }
}

async function pageOf(
  rpc: InspectedRpcs,
  spans: readonly KeySpan[],
  { start, revision, size, serializable = false, ...scan }: Scan,
  options: CallOptions,
): Promise<Omit<ScanPage, 'restricted'>> {
  const limit = Math.min(scan.limit || 1, size.keysMax);
  const [span, following] = clipSpans(spans, { start, end: undefined });
  if (span === undefined) return { kvs: [], next: undefined, revision, limit, remaining: 0 };
  let read: RangeResponse;
  try {
    read = await rpc.kv.range(
      { ...rangeOfSpan(span), revision, serializable, keysOnly: scan.keysOnly ?? false, limit },
      options,
    );
  } catch (error) {
    if (!isSizeRefusal(error) || limit === 1) throw error;
    return pageOf(rpc, spans, { ...scan, start, revision, size, serializable, limit: limit >> 1 }, options);
  }
  let [taken, bytes] = [0, 0];
  // What exceeds twice the intended size is read again with the next page.
  for (; taken < read.kvs.length && bytes < 2 * size.bytes; taken++)
    bytes += read.kvs[taken]!.key.length + read.kvs[taken]!.value.length;
  const kvs = read.kvs.slice(0, taken);
  const fitting = taken === 0 ? limit : Math.ceil((taken * size.bytes) / bytes);
  return {
    kvs,
    next: read.more || taken < read.kvs.length ? successorOf(kvs.at(-1)!.key) : following?.start,
    revision: revision || read.header!.revision,
    limit: Math.min(fitting, read.more ? GROWTH_MAX * limit : limit),
    remaining: read.count - taken,
  };
}
