/**
 * Every RPC of etcd's v3 API as a function of typed messages. Requests are given by the fields that matter; the others
 * are at their defaults. Everything above is made of this.
 */
import type { RangeRequest, RangeResponse } from '../../../rpc/wire/index.ts';
import type { CallOptions } from '../engine/call-options.ts';
import type { Engine } from '../engine/engine.ts';
import { withCallerStack } from '../errors.ts';
import { serializable } from '../json.ts';
import type { Draft } from './draft.ts';
import { type CheckCall, MessageStream } from './message-stream.ts';
import {
  AUTH_METHODS,
  CLUSTER_METHODS,
  ELECTION_METHODS,
  HEALTH_METHODS,
  HEALTH_WATCH,
  INSPECTION_METHODS,
  KEEP_ALIVE,
  KV_METHODS,
  LEASE_METHODS,
  LOCK_METHODS,
  MAINTENANCE_METHODS,
  type Method,
  OBSERVE,
  RANGE_STREAM,
  SNAPSHOT,
  SNAPSHOT_PIECES,
  WATCH,
} from './methods.ts';

/** A method as a function. */
export type Rpc<M> =
  M extends Method<infer Q, infer A> ? (request?: Draft<Q>, options?: CallOptions) => Promise<A> : never;

/** The methods of one gRPC service, as functions from a request to a promise of the response. */
export type Service<T> = { readonly [K in keyof T]: Rpc<T[K]> };

/** Calls a method; the caller's request is encoded before this returns. */
export async function callMethod<Q, A>(
  engine: Engine,
  method: Method<Q, A>,
  request: Draft<Q>,
  options?: CallOptions,
): Promise<A> {
  const bytes = method.request.toBytes(request as Q);
  try {
    return await engine.unary(
      method,
      bytes,
      (message, start, end) => method.answer.decode(message, start, end),
      options,
    );
  } catch (error) {
    throw withCallerStack(error);
  }
}

function service<T extends object>(engine: Engine, methods: T, check: CheckCall | undefined): Service<T> {
  const functions = Object.entries(methods).map(([name, method]: [string, Method<object, object>]) => [
    name,
    check === undefined
      ? (request: object = {}, options?: CallOptions) => callMethod(engine, method, request, options)
      : async (request: object = {}, options?: CallOptions) => {
          check(method as never, request, options);
          return serializable(await callMethod(engine, method, request, options));
        },
  ]);
  return Object.fromEntries(functions) as Service<T>;
}

/** Every RPC of etcd's v3 API, by service. Fields that a request omits have their default values. */
export class Rpcs {
  readonly #engine: Engine;
  readonly #check: CheckCall | undefined;
  readonly kv: Service<typeof KV_METHODS>;
  readonly lease: Service<typeof LEASE_METHODS>;
  readonly cluster: Service<typeof CLUSTER_METHODS>;
  readonly maintenance: Service<typeof MAINTENANCE_METHODS>;
  readonly auth: Service<typeof AUTH_METHODS>;
  readonly election: Service<typeof ELECTION_METHODS>;
  readonly lock: Service<typeof LOCK_METHODS>;
  readonly health: Service<typeof HEALTH_METHODS>;
  /** Quoin's own service for listing, searching and measuring keys. etcd fails with `UNIMPLEMENTED`. */
  readonly inspection: Service<typeof INSPECTION_METHODS>;

  /** @internal */
  constructor(engine: Engine, check?: CheckCall) {
    this.#engine = engine;
    this.#check = check;
    this.kv = service(engine, KV_METHODS, check);
    this.lease = service(engine, LEASE_METHODS, check);
    this.cluster = service(engine, CLUSTER_METHODS, check);
    this.maintenance = service(engine, MAINTENANCE_METHODS, check);
    this.auth = service(engine, AUTH_METHODS, check);
    this.election = service(engine, ELECTION_METHODS, check);
    this.lock = service(engine, LOCK_METHODS, check);
    this.health = service(engine, HEALTH_METHODS, check);
    this.inspection = service(engine, INSPECTION_METHODS, check);
  }

  /** Reads a range in pieces, all at one revision. Servers older than 3.7 fail with `UNIMPLEMENTED`. */
  async *rangeStream(
    request: Draft<RangeRequest>,
    options?: CallOptions,
  ): AsyncGenerator<RangeResponse, void> {
    const stream = this.#serverStream(RANGE_STREAM, request, options);
    try {
      for await (const { rangeResponse } of stream) if (rangeResponse !== undefined) yield rangeResponse;
    } finally {
      stream.cancel();
    }
  }

  /** Opens a raw watch stream for create, cancel and progress requests. It does not reconnect. */
  watch(options?: CallOptions) {
    return new MessageStream(this.#engine, WATCH, options, this.#check);
  }

  /** Opens a raw stream of lease renewals. Each response has the lease's new time to live. */
  keepAlive(options?: CallOptions) {
    return new MessageStream(this.#engine, KEEP_ALIVE, options, this.#check);
  }

  /** Streams a snapshot of the member's database. */
  snapshot(options?: CallOptions) {
    return this.#serverStream(SNAPSHOT, {}, options);
  }

  /** @internal Like {@link snapshot}, with the field that Quoin adds. */
  snapshotPieces(options?: CallOptions) {
    return this.#serverStream(SNAPSHOT_PIECES, {}, options);
  }

  /** Streams the leader of an election: the current one, and then each change. */
  observe(request: { readonly name: Uint8Array }, options?: CallOptions) {
    return this.#serverStream(OBSERVE, request, options);
  }

  healthWatch(request: { readonly service?: string } = {}, options?: CallOptions) {
    return this.#serverStream(HEALTH_WATCH, request, options);
  }

  #serverStream<Q, A>(method: Method<Q, A>, request: Draft<Q>, options?: CallOptions): MessageStream<Q, A> {
    this.#check?.(method as never, request, options);
    const stream = new MessageStream(this.#engine, method, options);
    stream.send(request);
    stream.halfClose();
    return stream;
  }
}
