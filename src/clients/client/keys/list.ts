/**
 * Ranges of any length, all of one revision: the first page by a plain request, what is beyond it as a stream where the
 * server has that (since 3.7), and by further pages elsewhere.
 */
import { concatBytes, Status } from '../../../base/stdx/index.ts';
import { type KeyValue, RangeRequest, SortOrder, SortTarget } from '../../../rpc/wire/index.ts';
import type { CallOptions } from '../engine/call-options.ts';
import { EtcdError, hasReason } from '../errors.ts';
import type { Rpcs } from '../rpc/rpc.ts';
import type { KeyRange } from './key.ts';

/** Keys asked for at a time: a few hundred kilobytes as values go. */
const PAGE_KEYS = 1000;

export interface RangeQuery extends KeyRange {
  /** Undefined: no limit. */
  readonly limit?: number | undefined;
  /** Undefined: the present one. */
  readonly revision?: number | undefined;
  readonly sortTarget?: SortTarget;
  readonly isDescending?: boolean;
  readonly serializable?: boolean | undefined;
  readonly keysOnly?: boolean | undefined;
  readonly minModRevision?: number | undefined;
  readonly maxModRevision?: number | undefined;
}

export interface Page {
  readonly revision: number;
  readonly kvs: readonly KeyValue[];
}

/** Knowledge about the client's servers. */
export class ServerAbilities {
  /** Until one says that it does not. */
  knowsRangeStream = true;
}

/** At least one page, which may be empty. */
export async function* pagesOf(
  rpc: Rpcs,
  abilities: ServerAbilities,
  query: RangeQuery,
  options: CallOptions,
): AsyncGenerator<Page, void> {
  const byKey = query.sortTarget === undefined || query.sortTarget === SortTarget.KEY;
  const limit = query.limit || Number.POSITIVE_INFINITY;
  let request = requestOf(query);
  let left = limit;
  for (;;) {
    // Lists in another order come whole: there is no next key to go on from.
    const pageKeys = byKey ? Math.min(left, PAGE_KEYS) : left;
    const response = await rpc.kv.range(
      { ...request, limit: Number.isFinite(pageKeys) ? pageKeys : 0 },
      options,
    );
    const revision = request.revision > 0 ? request.revision : (response.header?.revision ?? 0);
    yield { revision, kvs: response.kvs };
    left -= response.kvs.length;
    const last = response.kvs.at(-1);
    if (!response.more || left <= 0 || !byKey || last === undefined) return;
    request = { ...request, ...rangeBeyond(request, last.key, query.isDescending === true), revision };
    if (!abilities.knowsRangeStream || query.isDescending === true) continue;
    try {
      const rest = { ...request, limit: Number.isFinite(left) ? left : 0 };
      for await (const { kvs } of rpc.rangeStream(rest, options)) {
        yield { revision, kvs };
        left -= kvs.length;
        const reached = kvs.at(-1);
        if (reached !== undefined) request = { ...request, ...rangeBeyond(request, reached.key, false) };
      }
      return;
    } catch (error) {
      if (hasReason(error, 'UNIMPLEMENTED')) abilities.knowsRangeStream = false;
      // A stream that breaks is gone on with by pages, from where it was.
      else if (!(error instanceof EtcdError) || error.code !== Status.UNAVAILABLE) throw error;
    }
  }
}

function requestOf(query: RangeQuery): RangeRequest {
  const { isDescending, sortTarget } = query;
  const isSorted = isDescending === true || (sortTarget !== undefined && sortTarget !== SortTarget.KEY);
  return RangeRequest.create({
    key: query.key,
    rangeEnd: query.rangeEnd,
    revision: query.revision ?? 0,
    sortTarget: sortTarget ?? SortTarget.KEY,
    sortOrder: isDescending === true ? SortOrder.DESCEND : isSorted ? SortOrder.ASCEND : SortOrder.NONE,
    serializable: query.serializable ?? false,
    keysOnly: query.keysOnly ?? false,
    minModRevision: query.minModRevision ?? 0,
    maxModRevision: query.maxModRevision ?? 0,
  });
}

const ZERO = Uint8Array.of(0);

function rangeBeyond({ key, rangeEnd }: KeyRange, last: Uint8Array, isDescending: boolean): KeyRange {
  return isDescending ? { key, rangeEnd: last } : { key: concatBytes([last, ZERO]), rangeEnd };
}
