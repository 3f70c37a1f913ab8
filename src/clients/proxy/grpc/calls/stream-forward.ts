/**
 * Forwards a server-streaming call. It can be retried on another member until the first message arrives.
 * After that it is retried only if the stream reports a state and its changes, current state first, such as
 * an election's leaders. A streamed range or a snapshot must be restarted by the caller.
 */

import { equalBytes, Status } from '../../../../base/stdx/index.ts';
import type { ClientStream, Metadata, StreamCall } from '../../../../rpc/transport/index.ts';
import type { Link } from '../../../client/index.ts';
import { WAIT_MS } from '../limits.ts';
import type { GiveUp, Outcome, Upstream } from '../upstream.ts';

/** Returns either new bytes or the original message. */
export type Rewrite = (message: Uint8Array) => Uint8Array;

export interface ForwardedStream {
  readonly path: string;
  readonly metadata: Metadata;
  readonly rewriteRequest?: Rewrite | undefined;
  readonly rewriteResponse?: Rewrite | undefined;
  /** Extracts the state from a message; undefined if the stream does not report a state. */
  readonly stateIn: ((message: Uint8Array) => Uint8Array) | undefined;
}

/** A request is held here and in the transport to the member, and each of the two leaves a copy as garbage. */
const REQUEST_COPIES = 4;

const SNAPSHOT_PATH = '/etcdserverpb.Maintenance/Snapshot';

/** Clients retry UNAVAILABLE, and set no time limit for a snapshot, so a backup job would hang instead of failing. */
const NO_SNAPSHOT = {
  code: Status.FAILED_PRECONDITION,
  message:
    'grpcproxy: no member answers. If the cluster has lost its majority, stop a member, and save its data with "quoinutl export"',
};

export class StreamForward {
  readonly #upstream: Upstream;
  readonly #caller: StreamCall;
  readonly #options: ForwardedStream;
  /** The time for retries counts from here. */
  #since: number;
  #request: Uint8Array | undefined;
  #wire: ClientStream | undefined;
  #giveUp: GiveUp | undefined;
  #hasResponded = false;
  /** The last state sent to the caller. */
  #state: Uint8Array | undefined;
  #failures = 0;

  constructor(upstream: Upstream, caller: StreamCall, options: ForwardedStream) {
    this.#upstream = upstream;
    this.#caller = caller;
    this.#options = options;
    this.#since = upstream.clock.now();
    caller.onMessage = (message, start, end) => {
      if (this.#request !== undefined) return;
      // A view would keep the socket's chunk alive.
      const request = message.slice(start, end);
      this.#request = options.rewriteRequest?.(request) ?? request;
      this.#open();
      caller.noteKept?.(REQUEST_COPIES * request.length);
    };
    // A caller that closes its side without a request gets the member's response to that.
    caller.onHalfClose = () => {
      if (this.#request === undefined) this.#open();
    };
    caller.onDrain = () => this.#wire?.resume();
    caller.onCancel = () => {
      this.#giveUp?.();
      this.#wire?.cancel();
    };
  }

  #open(): void {
    const { path, metadata } = this.#options;
    this.#giveUp = this.#upstream.reach((link) => {
      const connection = link?.connection;
      if (link === undefined || connection === undefined) {
        const isFinal = path === SNAPSHOT_PATH && !this.#upstream.isClosed;
        this.#finish(isFinal ? NO_SNAPSHOT : this.#upstream.unreachable);
        return;
      }
      const wire = connection.stream(path, metadata, undefined, true);
      this.#wire = wire;
      wire.onMessage = (message, start, end) => this.#onResponse(message, start, end);
      wire.onStatus = (code, message) => this.#onStatus({ code, message, untouched: wire.untouched }, link);
      if (this.#request !== undefined) wire.send(this.#request, 0, this.#request.length);
      wire.halfClose();
    });
  }

  #onResponse(message: Uint8Array, start: number, end: number): void {
    this.#hasResponded = true;
    this.#failures = 0;
    const { rewriteResponse, stateIn } = this.#options;
    if (stateIn !== undefined) {
      const state = stateIn(message.subarray(start, end));
      if (this.#state !== undefined && equalBytes(state, this.#state)) return;
      this.#state = state.slice();
    }
    const response = rewriteResponse?.(message.subarray(start, end));
    const hasRoom =
      response === undefined
        ? this.#caller.send(message, start, end)
        : this.#caller.send(response, 0, response.length);
    if (!hasRoom) this.#wire?.pause();
  }

  #onStatus(outcome: Outcome, link: Link): void {
    if (this.#caller.finished) return;
    const isResumed = this.#options.stateIn !== undefined;
    if (isResumed && this.#failures === 0) this.#since = this.#upstream.clock.now();
    const hasTime = this.#upstream.clock.now() - this.#since < WAIT_MS;
    const mayAsk = hasTime && (isResumed || !this.#hasResponded);
    // A state stream never ends by itself, but etcd members end it with OK when they lose their leader.
    const isTemporary =
      this.#upstream.mayRetry(outcome, true, link) || (isResumed && outcome.code === Status.OK);
    if (!isTemporary || !mayAsk) {
      this.#finish(outcome);
      return;
    }
    const timer = this.#upstream.clock.setTimer(this.#upstream.pauseMs(++this.#failures), () => this.#open());
    this.#giveUp = () => timer.cancel();
  }

  #finish({ code, message }: Pick<Outcome, 'code' | 'message'>): void {
    this.#caller.finish(code, message);
  }
}
