/** The services of a proxy: every RPC of the API, passed on to the members behind it. */
import { ByteReader, Status } from '../../../base/stdx/index.ts';
import type { MethodHandler, ServerCall, ServiceTable, StreamCall } from '../../../rpc/transport/index.ts';
import { type Refusal, RPC_METHODS, WRITE_PATHS } from '../../../rpc/wire/index.ts';
import { CallerMetadata } from './caller-metadata.ts';
import { JoinedRanges } from './calls/joined-ranges.ts';
import { LatestRevision, linearizable } from './calls/latest-revision.ts';
import { stateOf, traitsOf } from './calls/method-traits.ts';
import { StreamForward } from './calls/stream-forward.ts';
import { type ForwardedCall, replyWith, UnaryForward } from './calls/unary-forward.ts';
import { KeepAliveProxy } from './lease/keep-alive-proxy.ts';
import { refuseMalformed } from './malformed.ts';
import { Namespace } from './namespace/namespace.ts';
import { type Rewriters, rewritersOf, stripEvents } from './namespace/rewriters.ts';
import type { ProxyCounters } from './proxy-counters.ts';
import type { Upstream } from './upstream.ts';
import { EventBodies } from './watch/event-bodies.ts';
import { WatchProxy } from './watch/watch-proxy.ts';

export interface GrpcProxyOptions {
  /** Goes before all keys; empty for none. */
  readonly namespace: Uint8Array;
  /** Larger requests are refused. */
  readonly sendBytesMax: number;
  /** If true, no serializable range may be older than an earlier response. */
  readonly ordersReads: boolean;
  /** The bytes of shared events that may wait for a slow caller, if that is more than the default. */
  readonly backlogBytesMax?: () => number;
  /** Counts a write that is refused because it would block its connection's other calls, and returns its error. */
  readonly refuseWrite: () => Refusal;
}

const KV = '/etcdserverpb.KV/';
const RANGE = '/etcdserverpb.KV/Range';
/** RangeRequest.serializable. */
const FIELD_SERIALIZABLE = 7;
/** Larger range requests are not coalesced. */
const JOINED_RANGE_BYTES_MAX = 4096;

const NO_REWRITERS: ReadonlyMap<string, Rewriters> = new Map();

export class GrpcProxy {
  readonly services: ServiceTable;
  readonly #upstream: Upstream;
  readonly #options: GrpcProxyOptions;
  readonly #metadata = new CallerMetadata();
  readonly #rewriters: ReadonlyMap<string, Rewriters>;
  readonly #ranges: JoinedRanges;
  readonly #latest: LatestRevision | undefined;

  constructor(upstream: Upstream, options: GrpcProxyOptions, counters: ProxyCounters) {
    this.#upstream = upstream;
    this.#options = options;
    const space = options.namespace.length === 0 ? undefined : new Namespace(options.namespace);
    this.#rewriters = space === undefined ? NO_REWRITERS : rewritersOf(space);
    this.#ranges = new JoinedRanges(upstream, counters);
    this.#latest = options.ordersReads ? new LatestRevision() : undefined;
    const rewrite = space && stripEvents(space);
    const watches = new WatchProxy({
      upstream,
      counters,
      space,
      rewrite,
      bodies: new EventBodies(),
      backlogBytesMax: options.backlogBytesMax,
    });
    const keepAlives = new KeepAliveProxy(upstream);
    const lasting = (call: StreamCall) => this.#metadata.lasting(call);
    this.services = new Map<string, MethodHandler>([
      ...RPC_METHODS.map(({ path, kind }): [string, MethodHandler] => [
        path,
        kind === 'unary' ? this.#unary(path) : this.#serverStream(path),
      ]),
      ['/etcdserverpb.Watch/Watch', { kind: 'stream', handle: (call) => watches.open(call, lasting(call)) }],
      [
        '/etcdserverpb.Lease/LeaseKeepAlive',
        { kind: 'stream', handle: (call) => keepAlives.open(call, lasting(call)) },
      ],
    ]);
  }

  #serverStream(path: string): MethodHandler {
    const { request, answer } = this.#rewriters.get(path) ?? {};
    return {
      kind: 'stream',
      handle: (call) => {
        const metadata = this.#metadata.of(call);
        new StreamForward(this.#upstream, call, {
          path,
          metadata,
          rewriteRequest: request,
          rewriteResponse: answer,
          stateIn: stateOf(path),
        });
      },
    };
  }

  #unary(path: string): MethodHandler {
    const rewriters = this.#rewriters.get(path);
    const traits = traitsOf(path);
    const isWrite = WRITE_PATHS.includes(path);
    return {
      kind: 'unary',
      handle: (call, message, start, end) => {
        const { sendBytesMax } = this.#options;
        if (end - start > sendBytesMax) {
          const text = `trying to send message larger than max (${end - start} vs. ${sendBytesMax})`;
          call.finish(Status.RESOURCE_EXHAUSTED, text);
          return;
        }
        if (isWrite && call.source?.refusesWrites === true) {
          const refusal = this.#options.refuseWrite();
          call.finish(refusal.code, refusal.message);
          return;
        }
        try {
          const asked = message.subarray(start, end);
          const request = rewriters?.request?.(asked) ?? asked;
          this.#forward(call, { ...traits, request, metadata: this.#metadata.of(call) }, rewriters);
        } catch (error) {
          refuseMalformed(call, error);
        }
      },
    };
  }

  #forward(
    call: ServerCall,
    forwarded: Omit<ForwardedCall, 'onResponse' | 'onFailure'>,
    rewriters: Rewriters | undefined,
  ): void {
    const isKv = forwarded.path.startsWith(KV);
    const onResponse = (message: Uint8Array, start: number, end: number): void => {
      if (isKv) this.#latest?.note(message, start, end);
      if (rewriters?.answer === undefined) {
        replyWith(call, message, start, end);
        return;
      }
      const response = rewriters.answer(message.subarray(start, end));
      replyWith(call, response, 0, response.length);
    };
    const onFailure = ({ code, message }: { readonly code: number; readonly message: string }): void =>
      call.finish(code, message);
    const ask = (request: Uint8Array): void => {
      const forward = new UnaryForward(this.#upstream, {
        ...forwarded,
        request,
        deadlineAt: call.deadlineAt,
        onResponse,
        onFailure,
      });
      call.onCancel = () => forward.cancel();
    };
    const { path, request } = forwarded;
    if (path !== RANGE || !isShareable(request)) {
      ask(request);
      return;
    }
    const onRange = (message: Uint8Array, start: number, end: number): void => {
      if (this.#latest?.note(message, start, end) === false) ask(linearizable(request));
      else onResponse(message, start, end);
    };
    call.onCancel = this.#ranges.ask(forwarded, { onResponse: onRange, onFailure });
  }
}

/** Also false for a malformed request, so that a member returns the proper error. */
function isShareable(request: Uint8Array): boolean {
  if (request.length > JOINED_RANGE_BYTES_MAX) return false;
  const reader = new ByteReader(request);
  let isSerializable = false;
  try {
    while (!reader.done) {
      const tag = reader.tag();
      if (tag === FIELD_SERIALIZABLE * 8) isSerializable = reader.bool();
      else reader.skip(tag);
    }
  } catch {
    return false;
  }
  return isSerializable;
}
