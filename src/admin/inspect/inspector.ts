/** The inspection service of any cluster. Where the server lacks it, as etcd does, ranges and watches give the same pages. */

import { compareBytes, EMPTY_BYTES, type KeySpan, spanOfPrefix, spanOfRange } from '../../base/stdx/index.ts';
import { type CallOptions, hasReason } from '../../clients/client/index.ts';
import {
  ChildrenRequest,
  type ChildrenResponse,
  HistoryRequest,
  type HistoryResponse,
  type LeaseSummary,
  type LeasesResponse,
  SearchRequest,
  type SearchResponse,
  UsageRequest,
  type UsageResponse,
} from '../../rpc/wire/index.ts';
import { RangeReader, searchByRanges, usageByRanges } from './by-ranges.ts';
import { historyByWatch } from './by-watch.ts';
import { FollowedChildren } from './followed-children.ts';
import { grantsOfUser, readableSpans } from './grants.ts';
import { readLeases } from './leases.ts';
import type { InspectedRpcs, Sleep } from './ports.ts';
import { ValuePages } from './value-pages.ts';

export interface InspectorParts {
  readonly rpc: InspectedRpcs;
  readonly sleep: Sleep;
  /** The caller's name, if it is known. Without the service, it is needed to find the ranges that a user may read. */
  readonly user?: string | undefined;
}

export class Inspector {
  readonly #parts: InspectorParts;
  readonly #followed = new FollowedChildren();
  readonly #values = new ValuePages();
  #usesRanges = false;

  constructor(parts: InspectorParts) {
    this.#parts = parts;
  }

  /** True once the server has turned out to lack the service. Times, old sizes and watchers are then unknown. */
  get usesRanges(): boolean {
    return this.#usesRanges;
  }

  children(draft: Partial<ChildrenRequest>, options: CallOptions = {}): Promise<ChildrenResponse> {
    const request = ChildrenRequest.create(draft);
    return this.#either(
      () => this.#parts.rpc.inspection.children(request, leaderOptions(request, options)),
      () =>
        this.#byRanges(spanOfPrefix(request.prefix), request, options, (reader, spans) =>
          this.#followed.read(
            { ...this.#parts, options: leaderOptions(request, options) },
            reader,
            spans,
            request,
          ),
        ),
    );
  }

  search(draft: Partial<SearchRequest>, options: CallOptions = {}): Promise<SearchResponse> {
    const request = SearchRequest.create(draft);
    return this.#either(
      () => this.#parts.rpc.inspection.search(request, leaderOptions(request, options)),
      () =>
        this.#byRanges(spanOfPrefix(request.prefix), request, options, (reader) =>
          searchByRanges(reader, request, this.#values),
        ),
    );
  }

  usage(draft: Partial<UsageRequest>, options: CallOptions = {}): Promise<UsageResponse> {
    const request = UsageRequest.create(draft);
    return this.#either(
      () => this.#parts.rpc.inspection.usage(request, leaderOptions(request, options)),
      () =>
        this.#byRanges(spanOfPrefix(request.prefix), request, options, (reader) =>
          usageByRanges(reader, request, this.#values),
        ),
    );
  }

  /** Without the service, a page that begins at the present covers at most `depth` revisions. */
  history(
    draft: Partial<HistoryRequest>,
    options: CallOptions = {},
    depth = Number.POSITIVE_INFINITY,
  ): Promise<HistoryResponse> {
    const request = HistoryRequest.create(draft);
    const { rpc, sleep } = this.#parts;
    const ports = { rpc, sleep, options: leaderOptions(request, options) };
    const replay = async (reader: RangeReader, spans: readonly KeySpan[]) => {
      await reader.begin();
      return historyByWatch(ports, spans, request, { newest: reader.revision, depth });
    };
    return this.#either(
      () => rpc.inspection.history(request, ports.options),
      () => this.#byRanges(spanOfRange(request.key, request.rangeEnd), request, options, replay),
    );
  }

  /** The leases with the most keys, in one request. Undefined without the service. */
  largestLeases(options: CallOptions = {}): Promise<LeasesResponse | undefined> {
    return this.#either(
      () => this.#parts.rpc.inspection.leases({}, options),
      async () => undefined,
    );
  }

  /** The service names the leases with the most keys. Further ones, up to `limit` in all, are read one by one. */
  async leases(limit: number, options: CallOptions = {}): Promise<{ leases: LeaseSummary[]; total: number }> {
    const { rpc } = this.#parts;
    const largest = await this.largestLeases(options);
    const leases = [...(largest?.leases ?? [])];
    if (largest !== undefined && leases.length >= Math.min(limit, largest.total))
      return { leases, total: largest.total };
    const rest = { limit: limit - leases.length, except: new Set(leases.map(({ id }) => id)) };
    const total = await readLeases(rpc, rest, options, ({ id, grantedTtl, keys }) => {
      leases.push({ id, grantedTtl, keys: keys.length, key: keys.toSorted(compareBytes)[0] ?? EMPTY_BYTES });
    });
    return { leases: leases.sort((a, b) => b.keys - a.keys), total };
  }

  async #either<T>(byService: () => Promise<T>, without: () => Promise<T>): Promise<T> {
    try {
      if (!this.#usesRanges) return await byService();
    } catch (error) {
      if (!hasReason(error, 'UNIMPLEMENTED')) throw error;
      this.#usesRanges = true;
    }
    return without();
  }

  /** Tries the whole span, and then the parts of it that the user may read. */
  async #byRanges<T>(
    span: KeySpan,
    request: { readonly serializable: boolean; readonly revision?: number },
    options: CallOptions,
    read: (reader: RangeReader, spans: readonly KeySpan[]) => Promise<T>,
  ) {
    const { rpc, user } = this.#parts;
    const within = async (spans: readonly KeySpan[], restricted: boolean) => {
      const reader = new RangeReader(rpc, spans, request, options);
      return { ...(await read(reader, spans)), header: reader.header, restricted };
    };
    try {
      return await within([span], false);
    } catch (error) {
      if (user === undefined || !hasReason(error, 'PERMISSION_DENIED')) throw error;
      return within(readableSpans(await grantsOfUser(rpc, user, options), span), true);
    }
  }
}

function leaderOptions(
  { serializable }: { readonly serializable: boolean },
  options: CallOptions,
): CallOptions {
  return { ...options, requireLeader: !serializable };
}
