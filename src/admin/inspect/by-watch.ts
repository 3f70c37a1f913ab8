/**
 * History for a server without the inspection service. To replay a revision, etcd reads every record from there to the
 * present, whatever the watch's range. So replays begin short, and one key is followed by ranges where that is possible.
 */

import { commonPrefix, type KeySpan, rangeOfSpan, Status } from '../../base/stdx/index.ts';
import { type CallOptions, EtcdError, hasReason } from '../../clients/client/index.ts';
import {
  type Event,
  EventType,
  type HistoryRequest,
  type HistoryResponse,
  type KeyChange,
  type KeyState,
  type KeyValue,
} from '../../rpc/wire/index.ts';
import { pageLimit } from './by-ranges.ts';
import type { InspectedRpcs, Sleep } from './ports.ts';

const PAGE_REVISIONS_MAX = 5000;
const WINDOW_GROWTH = 8;
/** A page of one key's history ends once values of this size have been read. */
const CHAIN_BYTES_MAX = 4 * 1024 * 1024;
/** etcd ignores a progress request while a watcher is catching up, so it is repeated. */
const PROGRESS_MS = 50;

interface Growing {
  readonly revision: number;
  readonly wallTimeMs: 0;
  readonly user: '';
  puts: number;
  deletes: number;
  commonPrefix: Uint8Array;
  readonly changes: KeyChange[];
}

export interface WatchPorts {
  readonly rpc: InspectedRpcs;
  readonly sleep: Sleep;
  readonly options: CallOptions;
}

/** One page, as it grows towards older revisions. */
class PageSoFar {
  readonly byRevision = new Map<number, Growing>();
  /** The newest revision that has not been searched. */
  last: number;
  compactRevision = 0;
  readonly request: HistoryRequest;

  constructor(request: HistoryRequest, last: number) {
    this.request = request;
    this.last = last;
  }

  get isComplete(): boolean {
    return this.last < Math.max(this.request.after + 1, this.compactRevision, 1);
  }

  get isFull(): boolean {
    return this.byRevision.size >= pageLimit(this.request.limit);
  }

  readonly add = (event: Event): void => {
    const { key, modRevision: revision } = event.kv!;
    const entry = this.byRevision.get(revision) ?? {
      ...({ revision, wallTimeMs: 0, user: '' } as const),
      ...{ puts: 0, deletes: 0, changes: [] as KeyChange[], commonPrefix: key.slice() as Uint8Array },
    };
    this.byRevision.set(revision, entry);
    entry[event.type === EventType.DELETE ? 'deletes' : 'puts']++;
    entry.commonPrefix = commonPrefix(entry.commonPrefix, key);
    entry.changes.push(changeOf(event, this.request.valueBytes));
    if (entry.changes.length > pageLimit(this.request.changesLimit)) entry.changes.shift();
  };
}

/** A page that begins at the present replays at most `depth` revisions. */
export async function historyByWatch(
  ports: WatchPorts,
  spans: readonly KeySpan[],
  request: HistoryRequest,
  { newest, depth }: { readonly newest: number; readonly depth: number },
): Promise<Omit<HistoryResponse, 'header' | 'restricted'>> {
  const limit = pageLimit(request.limit);
  const page = new PageSoFar(request, Math.min(request.before > 0 ? request.before - 1 : newest, newest));
  if (request.rangeEnd.length === 0 && spans.length > 0) await followKey(ports, spans[0]!, page);
  const isSought = request.before + request.after > 0 && page.byRevision.size === 0;
  const oldest =
    1 + (isSought ? page.last - PAGE_REVISIONS_MAX : newest - Math.min(depth, PAGE_REVISIONS_MAX));
  while (!page.isComplete && !page.isFull && page.last >= oldest) {
    const { last } = page;
    const length = Math.max(limit, WINDOW_GROWTH * (newest - last));
    let first = Math.max(request.after + 1, last - length + 1, oldest, page.compactRevision, 1);
    for (const span of spans) {
      while (first <= last) {
        const compacted = await replay(
          ports,
          span,
          { first, last, prevKv: request.valueBytes > 0 },
          page.add,
        );
        if (compacted === 0) break;
        first = page.compactRevision = compacted;
      }
    }
    page.last = Math.min(first, last) - 1;
  }
  const all = [...page.byRevision.values()].sort((a, b) => b.revision - a.revision);
  const next = all.length > limit ? all[limit]!.revision + 1 : page.isComplete ? 0 : page.last + 1;
  return { revisions: all.slice(0, limit), next, compactRevision: page.compactRevision, timesSinceMs: 0 };
}

/** Steps from each value of a key to the one before it, until the key's creation. */
async function followKey(ports: WatchPorts, span: KeySpan, page: PageSoFar): Promise<void> {
  const { key, serializable, after } = page.request;
  const valueAt = async (revision: number): Promise<KeyValue | undefined> => {
    try {
      return (await ports.rpc.kv.range({ key, revision, serializable }, ports.options)).kvs[0];
    } catch (error) {
      if (!hasReason(error, 'COMPACTED')) throw error;
      // Only a watch tells the revision of the compaction.
      page.compactRevision = await replay(
        ports,
        span,
        { first: revision, last: revision, prevKv: false },
        () => {},
      );
      return undefined;
    }
  };
  let kv = page.isComplete ? undefined : await valueAt(page.last);
  for (let bytes = 0; kv !== undefined && !page.isFull && bytes < CHAIN_BYTES_MAX;) {
    page.last = kv.modRevision - 1;
    if (kv.modRevision <= after) return;
    const prevKv = await valueAt(page.last);
    if (kv.modRevision >= page.compactRevision) page.add({ type: EventType.PUT, kv, prevKv });
    bytes += kv.value.length;
    kv = prevKv;
  }
}

/** Passes on the events of the revisions `first` to `last`. Returns the compact revision if `first` is gone, or else 0. */
export async function replay(
  { rpc, sleep, options }: WatchPorts,
  span: KeySpan,
  { first, last, prevKv }: { readonly first: number; readonly last: number; readonly prevKv: boolean },
  add: (event: Event) => void,
): Promise<number> {
  const stream = rpc.watch!(options);
  let isOpen = true;
  const askForProgress = async (): Promise<void> => {
    for (; isOpen; await sleep(PROGRESS_MS)) stream.send({ progressRequest: {} });
  };
  try {
    stream.send({ createRequest: { ...rangeOfSpan(span), startRevision: first, prevKv } });
    for await (const { header, created, canceled, cancelReason, compactRevision, events } of stream) {
      if (compactRevision > 0) return compactRevision;
      if (canceled) throw new EtcdError(Status.UNKNOWN, cancelReason);
      if (created) void askForProgress();
      for (const event of events) if (event.kv!.modRevision <= last) add(event);
      const reached = events.at(-1)?.kv?.modRevision ?? (created ? 0 : (header?.revision ?? 0));
      if (reached >= last) break;
    }
    return 0;
  } finally {
    isOpen = false;
    stream.cancel();
  }
}

function changeOf({ type, kv, prevKv }: Event, valueBytes: number): KeyChange {
  const stateOf = ({ value, modRevision, version, lease }: KeyValue): KeyState => ({
    value: value.slice(0, Math.max(0, valueBytes)),
    size: value.length,
    modRevision,
    version,
    lease,
  });
  return {
    key: kv!.key.slice(),
    current: type === EventType.DELETE ? undefined : stateOf(kv!),
    previous: prevKv && stateOf(prevKv),
  };
}
