/** quoinpb.Inspection: checks each call, limits it to the keys that its caller may read, and runs it in slices. */

import { type KeySpan, rangeOfSpan, spanOfPrefix, spanOfRange } from '../../../base/stdx/index.ts';
import { type MethodHandler, type ServerCall, Status } from '../../../rpc/transport/index.ts';
import {
  ChildrenRequest,
  ChildrenResponse,
  ClientsRequest,
  ClientsResponse,
  ClusterRequest,
  ClusterResponse,
  HistoryRequest,
  HistoryResponse,
  LeasesRequest,
  LeasesResponse,
  type MemberView,
  type MessageType,
  Reason,
  type Refusal,
  SearchRequest,
  SearchResponse,
  UsageRequest,
  UsageResponse,
  WatchesRequest,
  WatchesResponse,
} from '../../../rpc/wire/index.ts';
import type { Credentials } from '../../../store/auth/index.ts';
import type { WatchableStore } from '../../../store/mvcc/index.ts';
import { authReason } from '../../../store/state-machine/index.ts';
import { identify, refusalOf } from '../v3/auth/credentials.ts';
import { type ApiContext, refuse, refuseOverloaded } from '../v3/context.ts';
import { headerOf } from '../v3/maintenance/maintenance.ts';
import { replyWith, unaryMethod } from '../v3/unary.ts';
import { waitForDisk } from '../v3/wait-for-disk.ts';
import { whenReadable } from '../v3/when-readable.ts';
import { listChildren } from './children.ts';
import { readHistory } from './history.ts';
import { PATTERN_BYTES_MAX, SEPARATOR_BYTES_MAX } from './limits.ts';
import { listClients, listLeases, listWatches } from './listings.ts';
import { withoutPrivateParts } from './member-report.ts';
import { Pacer } from './pacer.ts';
import type { RevisionTimes } from './revision-times.ts';
import { type Page, Scan, type Sliced } from './scan.ts';
import { search } from './search.ts';
import { measureUsage } from './usage.ts';

export interface InspectionParts {
  readonly watchable: WatchableStore;
  readonly times: RevisionTimes;
  readonly members: () => Promise<MemberView[]>;
  /** Called with a bug or a storage failure. */
  readonly onError: (error: Error) => void;
}

/** The fields of the requests that read keys. */
interface KeysRequest {
  readonly serializable: boolean;
  readonly prefix?: Uint8Array;
  readonly key?: Uint8Array;
  readonly rangeEnd?: Uint8Array;
  readonly revision?: number;
  readonly pattern?: Uint8Array;
  readonly separator?: Uint8Array;
}

function invalid({ key, pattern, separator }: KeysRequest): Refusal | undefined {
  const refusal = (message: string): Refusal => ({ code: Status.INVALID_ARGUMENT, message });
  if (key?.length === 0) return Reason.EMPTY_KEY;
  if (pattern?.length === 0) return refusal('the search pattern is empty');
  if ((pattern?.length ?? 0) > PATTERN_BYTES_MAX) {
    return refusal(`the search pattern is longer than ${PATTERN_BYTES_MAX} bytes`);
  }
  if ((separator?.length ?? 0) > SEPARATOR_BYTES_MAX) {
    return refusal(`the separator is longer than ${SEPARATOR_BYTES_MAX} bytes`);
  }
  return undefined;
}

function spanOf({ prefix, key, rangeEnd }: KeysRequest): KeySpan {
  return prefix === undefined ? spanOfRange(key!, rangeEnd!) : spanOfPrefix(prefix);
}

class Inspection {
  readonly #context: ApiContext;
  readonly #parts: InspectionParts;
  readonly #pacer: Pacer;

  constructor(context: ApiContext, parts: InspectionParts) {
    const { member, machine } = context;
    this.#context = context;
    this.#parts = parts;
    this.#pacer = new Pacer(member.clock, () => machine.appliedIndex + machine.store.counters.ranges);
  }

  cluster(): MethodHandler {
    const context = this.#context;
    const respond = (call: ServerCall, caller: Credentials | undefined, views: MemberView[]): void => {
      const isRoot = refusalOf(context, caller, 'root') === undefined;
      const members = isRoot ? views : views.map((view) => withoutPrivateParts(view, caller?.user));
      const authEnabled = context.machine.auth.enabled;
      replyWith(context, call, ClusterResponse, { header: headerOf(context), members, authEnabled });
    };
    const handle = (call: ServerCall): void =>
      identify(context, call, (caller) => {
        this.#parts
          .members()
          .then((views) => respond(call, caller, views))
          .catch((error) => this.#fail(call, error));
      });
    return unaryMethod(context, ClusterRequest, handle, { servesLearner: true, needs: 'user' });
  }

  /** A method for root that lists something other than keys. */
  listing<Q, A>(
    request: MessageType<Q>,
    response: MessageType<A>,
    list: (request: Q) => Sliced<Page<A>>,
  ): MethodHandler {
    const handle = (call: ServerCall, decoded: Q): void => {
      const run = list(decoded);
      this.#run(call, () => this.#advance(call, response, run, {}));
    };
    return unaryMethod(this.#context, request, handle, { servesLearner: true, needs: 'root' });
  }

  reading<Q extends KeysRequest, A>(
    type: MessageType<Q>,
    response: MessageType<A>,
    read: (scan: Scan, request: Q, caller: Credentials | undefined) => Sliced<Page<A>>,
  ): MethodHandler {
    const context = this.#context;
    const { machine, member } = context;
    const { auth, store } = machine;
    const begin = (call: ServerCall, request: Q, caller: Credentials | undefined): void => {
      const span = spanOf(request);
      const spans = auth.readable(caller, span);
      if (typeof spans === 'string') return refuse(call, authReason(spans)!);
      const { key, rangeEnd } = rangeOfSpan(span);
      const restricted = auth.check(caller, 'read', key, rangeEnd) !== undefined;
      const revision = (request.revision ?? 0) > 0 ? request.revision! : store.revision;
      if (revision > store.revision) return refuse(call, Reason.FUTURE_REVISION);
      if (revision < store.compactedRevision) return refuse(call, Reason.COMPACTED);
      const [cursor, began, stamp] = [store.indexCursor, member.clock.now(), this.#stamp()];
      const pace = { elapsedMs: () => member.clock.now() - began, isBusy: () => this.#pacer.isBusy };
      const run = read(new Scan(cursor, spans, revision, pace), request, caller);
      this.#run(call, () => {
        if (store.indexCursor === cursor && stamp === this.#stamp())
          return this.#advance(call, response, run, { restricted });
        identify(context, call, (again) => begin(call, request, again));
        return false;
      });
    };
    const handle = (call: ServerCall, request: Q): void => {
      const refusal = member.isLearner && !request.serializable ? Reason.NOT_FOR_LEARNER : invalid(request);
      if (refusal !== undefined) return refuse(call, refusal);
      whenReadable(context, call, request.serializable, (caller) => begin(call, request, caller));
    };
    return unaryMethod(context, type, handle, { servesLearner: true });
  }

  /** Grows with every compaction and every change of permissions. A page that meets one starts again. */
  #stamp(): number {
    const { auth, store } = this.#context.machine;
    return auth.revision + auth.switchCount + store.compactedRevision;
  }

  /** Returns whether work remains, or the load that it needs. */
  #advance<A>(
    call: ServerCall,
    type: MessageType<A>,
    run: Sliced<Page<A>>,
    more: object,
  ): boolean | Promise<void> {
    const { done, value } = run.next();
    if (!done) return value ?? true;
    replyWith(this.#context, call, type, { ...value, ...more, header: headerOf(this.#context) } as A);
    return false;
  }

  #run(call: ServerCall, step: () => boolean | Promise<void>): void {
    if (this.#pacer.isFull) return refuseOverloaded(this.#context, call, 'inspection');
    this.#pacer.run(() => {
      // The backend of a stopped member may be closed.
      if (this.#context.member.isStopped) refuse(call, Reason.STOPPED);
      try {
        const rest = !call.finished && step();
        if (typeof rest === 'boolean') return rest;
        const waiting = { call, requestBytes: 0, run: () => this.#run(call, step) };
        waitForDisk(this.#context, this.#context.traffic.shares.of(call, undefined), waiting, rest);
        return false;
      } catch (error) {
        this.#fail(call, error as Error);
        return false;
      }
    });
  }

  #fail(call: ServerCall, error: Error): void {
    call.finish(Status.INTERNAL, 'internal error');
    this.#parts.onError(error);
  }
}

export function inspectionService(context: ApiContext, parts: InspectionParts): [string, MethodHandler][] {
  const { member, machine } = context;
  const service = new Inspection(context, parts);
  const history = (scan: Scan, request: HistoryRequest, caller: Credentials | undefined) => {
    const isRoot = refusalOf(context, caller, 'root') === undefined;
    return readHistory(scan, request, {
      compactRevision: Math.max(0, machine.store.compactedRevision),
      timeOf: (revision) => parts.times.timeOf(revision, member.clock.wallTime()),
      timesSinceMs: parts.times.sinceMs,
      userOf(revision) {
        const user = machine.authors.userOf(revision);
        return isRoot || user === caller?.user ? user : '';
      },
    });
  };
  // This must be answered promptly under load, so it does not wait for the pacer.
  const clients = (call: ServerCall): void =>
    replyWith(context, call, ClientsResponse, {
      header: headerOf(context),
      clients: listClients(context.traffic.shares),
    });
  return [
    ['/quoinpb.Inspection/Cluster', service.cluster()],
    ['/quoinpb.Inspection/Children', service.reading(ChildrenRequest, ChildrenResponse, listChildren)],
    ['/quoinpb.Inspection/Search', service.reading(SearchRequest, SearchResponse, search)],
    ['/quoinpb.Inspection/Usage', service.reading(UsageRequest, UsageResponse, measureUsage)],
    ['/quoinpb.Inspection/History', service.reading(HistoryRequest, HistoryResponse, history)],
    [
      '/quoinpb.Inspection/Watches',
      service.listing(WatchesRequest, WatchesResponse, ({ limit }) => listWatches(parts.watchable, limit)),
    ],
    ['/quoinpb.Inspection/Leases', service.listing(LeasesRequest, LeasesResponse, () => listLeases(machine))],
    [
      '/quoinpb.Inspection/Clients',
      unaryMethod(context, ClientsRequest, clients, { servesLearner: true, needs: 'root' }),
    ],
  ];
}
