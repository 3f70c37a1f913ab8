/**
 * Tracks calls that last as long as their clients want: watches, keep-alives, and waits for a lock or an election. A
 * shutdown cannot wait for them, so it ends them. etcd lets them run for its grace period of 7 s and then disconnects.
 * Either way clients get UNAVAILABLE and continue with another member. A client can leak such calls, so they count against the
 * memory. Each connection can always open one keep-alive call that is not ended for that, because its leases would expire.
 */

import type { Refusals } from '../../../base/platform/index.ts';
import { must } from '../../../base/stdx/index.ts';
import {
  type MethodHandler,
  OPEN_ENDED_CALL_BYTES,
  type ServerCall,
  type ServiceTable,
} from '../../../rpc/transport/index.ts';
import { Reason, type Refusal, RPC_METHODS } from '../../../rpc/wire/index.ts';
import { overloaded } from '../../server/index.ts';
import { refuse } from './context.ts';

export const KEEP_ALIVE = '/etcdserverpb.Lease/LeaseKeepAlive';
export const WATCH = '/etcdserverpb.Watch/Watch';
export const OBSERVE = '/v3electionpb.Election/Observe';
/** These put a key, and then wait for its turn. */
export const WAITS: readonly string[] = ['/v3lockpb.Lock/Lock', '/v3electionpb.Election/Campaign'];

export const OPEN_ENDED_METHODS: readonly string[] = [
  WATCH,
  KEEP_ALIVE,
  ...WAITS,
  OBSERVE,
  '/grpc.health.v1.Health/Watch',
];

/** The ends of the gateway's paths, which may begin with `/v3` or `/v3beta`. */
const GATEWAY_ENDINGS = RPC_METHODS.filter(({ path }) => OPEN_ENDED_METHODS.includes(path)).flatMap(
  ({ gatewayPaths }) => gatewayPaths.map((path) => path.slice('/v3'.length)),
);

/** Takes the path of a gRPC call, or of a request to the gateway. */
export function isOpenEnded(path: string): boolean {
  if (!path.startsWith('/v3/') && !path.startsWith('/v3beta/')) return OPEN_ENDED_METHODS.includes(path);
  return GATEWAY_ENDINGS.some((ending) => path.split('?', 1)[0]!.endsWith(ending));
}

/** Finished calls are pruned when this many are tracked, or twice as many as survived the last pruning. */
const FORGET_AT_MIN = 64;
/** A recount checks this many calls, and the next one goes on from there. */
const RECOUNTED_MAX = 2000;
/** A finished call keeps its headers, which are no longer counted, so there is a recount after this many new calls. */
const RECOUNT_EACH = 16;

export class OpenEndedCalls {
  readonly #calls = new Set<ServerCall>();
  /** The keep-alive call that each connection may have whatever the memory. */
  readonly #assured = new WeakMap<object, ServerCall>();
  #forgetAt = FORGET_AT_MIN;
  #isOver = false;
  #begunCount = 0;
  #recounted = this.#calls.keys();
  readonly #hasRoom: (bytes: number) => boolean;
  readonly #overloaded: () => Refusal;

  /** `hasRoom` is asked before each new call. */
  constructor(refusals: Refusals, hasRoom: (bytes: number) => boolean = () => true) {
    this.#overloaded = () => overloaded(refusals, 'open-calls');
    this.#hasRoom = hasRoom;
  }

  get bytes(): number {
    return this.#calls.size * OPEN_ENDED_CALL_BYTES;
  }

  /** The number of open calls, plus a limited number of finished ones. */
  get rememberedCount(): number {
    return this.#calls.size;
  }

  /** The same services, whose open-ended calls are remembered. */
  follow(services: ServiceTable): ServiceTable {
    const followed = new Map(services);
    for (const path of OPEN_ENDED_METHODS) {
      followed.set(path, this.#followed(path, must(services.get(path), 'open-ended methods are served')));
    }
    return followed;
  }

  /** Ends all open calls, and every call that begins afterwards. */
  end(): void {
    this.#isOver = true;
    this.#end([...this.#calls.keys()], () => Reason.STOPPED);
  }

  /** Ends the open calls for which there is an error. */
  endEach(refusalOf: (call: ServerCall) => Refusal | undefined): void {
    for (const call of [...this.#calls]) {
      const refusal = call.finished ? undefined : refusalOf(call);
      if (refusal !== undefined) this.#end([call], () => refusal);
    }
  }

  /** Forgets some of the calls that have finished. */
  recount(): void {
    for (let i = 0; i < RECOUNTED_MAX; i++) {
      const next = this.#recounted.next();
      if (next.done === true) {
        this.#recounted = this.#calls.keys();
        return;
      }
      if (next.value.finished) this.#calls.delete(next.value);
    }
  }

  /** Ends the newest calls. */
  shed(bytes: number): void {
    const keptCount = Math.max(0, this.#calls.size - Math.ceil(bytes / OPEN_ENDED_CALL_BYTES));
    this.#forgetEnded();
    const others = [...this.#calls.keys()].filter((call) => !this.#isAssured(call));
    const assuredCount = this.#calls.size - others.length;
    this.#end(others.slice(Math.max(0, keptCount - assuredCount)), this.#overloaded);
  }

  #end(calls: readonly ServerCall[], refusal: () => Refusal): void {
    for (const call of calls) {
      this.#calls.delete(call);
      if (call.finished) continue;
      // A service is not normally notified when its call is finished, but it did not finish this one itself.
      const { onCancel } = call;
      call.onCancel = undefined;
      refuse(call, refusal());
      onCancel?.();
    }
  }

  #followed(path: string, handler: MethodHandler): MethodHandler {
    if (handler.kind === 'stream') {
      const { kind, handle } = handler;
      return { kind, handle: (call) => this.#isTaken(path, call) && handle(call) };
    }
    const { kind, handle } = handler;
    return {
      kind,
      handle: (call, message, start, end) => this.#isTaken(path, call) && handle(call, message, start, end),
    };
  }

  #isAssured(call: ServerCall): boolean {
    return call.source !== undefined && this.#assured.get(call.source) === call;
  }

  #isTaken(path: string, call: ServerCall): boolean {
    const { source } = call;
    if (path === KEEP_ALIVE && source !== undefined && this.#assured.get(source)?.finished !== false)
      this.#assured.set(source, call);
    if (this.#calls.size >= this.#forgetAt) this.#forgetEnded();
    else if (++this.#begunCount % RECOUNT_EACH === 0) this.recount();
    if (this.#isOver || !(this.#isAssured(call) || this.#hasRoom(OPEN_ENDED_CALL_BYTES))) {
      refuse(call, this.#isOver ? Reason.STOPPED : this.#overloaded());
      return false;
    }
    this.#calls.add(call);
    return true;
  }

  #forgetEnded(): void {
    for (const call of this.#calls.keys()) if (call.finished) this.#calls.delete(call);
    // An iterator that is not advanced keeps the map's former tables alive.
    this.#recounted = this.#calls.keys();
    this.#forgetAt = Math.max(FORGET_AT_MIN, 2 * this.#calls.size);
  }
}
