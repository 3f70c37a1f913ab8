/** History for a server without the inspection service. A watch replays one window of revisions for each page. */
import { type CallOptions, EtcdError } from '../client/index.js';
import { commonPrefix, type KeySpan, rangeOfSpan, Status } from '../stdx/index.js';
import {
  type Event,
  EventType,
  type HistoryRequest,
  type HistoryResponse,
  type KeyChange,
  type KeyState,
  type KeyValue,
} from '../wire/index.js';
import { pageLimit } from './by-ranges.js';
import type { InspectedRpcs, Sleep } from './ports.js';

const WINDOW_REVISIONS = 5000;
/** etcd ignores a progress request while a watcher is catching up, so it is repeated. */
const PROGRESS_MS = 50;

interface Growing {
  readonly revision: number;
  readonly wallTimeMs: 0;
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

export async function historyByWatch(
  ports: WatchPorts,
  spans: readonly KeySpan[],
  request: HistoryRequest,
  newest: number,
): Promise<Omit<HistoryResponse, 'header' | 'restricted'>> {
  const last = Math.min(request.before > 0 ? request.before - 1 : newest, newest);
  const limit = pageLimit(request.limit);
  const byRevision = new Map<number, Growing>();
  let first = Math.max(request.after + 1, last - WINDOW_REVISIONS + 1, 1);
  let compactRevision = 0;
  const add = (event: Event): void => {
    const revision = event.kv!.modRevision;
    const entry = byRevision.get(revision) ?? {
      revision,
      wallTimeMs: 0,
      puts: 0,
      deletes: 0,
      changes: [],
      commonPrefix: event.kv!.key,
    };
    byRevision.set(revision, entry);
    entry[event.type === EventType.DELETE ? 'deletes' : 'puts']++;
    entry.commonPrefix = commonPrefix(entry.commonPrefix, event.kv!.key);
    entry.changes.push(changeOf(event, request.valueBytes));
    if (entry.changes.length > pageLimit(request.changesLimit)) entry.changes.shift();
  };
  for (const span of spans) {
    while (first <= last) {
      const compacted = await replay(ports, span, first, last, add);
      if (compacted === 0) break;
      first = compactRevision = compacted;
    }
  }
  const all = [...byRevision.values()].sort((a, b) => b.revision - a.revision);
  const isComplete = first <= Math.max(request.after + 1, compactRevision, 1);
  const next = all.length > limit ? all[limit]!.revision + 1 : isComplete ? 0 : first;
  return { revisions: all.slice(0, limit), next, compactRevision };
}

/** Passes on the events of the revisions `first` to `last`. Returns the compact revision if `first` is gone, or else 0. */
async function replay(
  { rpc, sleep, options }: WatchPorts,
  span: KeySpan,
  first: number,
  last: number,
  add: (event: Event) => void,
): Promise<number> {
  const stream = rpc.watch!(options);
  let isOpen = true;
  const askForProgress = async (): Promise<void> => {
    for (; isOpen; await sleep(PROGRESS_MS)) stream.send({ progressRequest: {} });
  };
  try {
    stream.send({ createRequest: { ...rangeOfSpan(span), startRevision: first, prevKv: true } });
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
