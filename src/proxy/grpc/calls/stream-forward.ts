/**
 * A call whose answer is a stream. Until the first message has come another member can be asked; after that only if the
 * answer is a state and its changes, the leaders of an election say, of which the present one comes first. A range in
 * pieces, or a snapshot, has to begin anew.
 */
import type { Link } from '../../../client/index.js';
import { equalBytes, Status } from '../../../stdx/index.js';
import type { ClientStream, Metadata, StreamCall } from '../../../transport/index.js';
import { PATIENCE_MS } from '../limits.js';
import type { GiveUp, Outcome, Upstream } from '../upstream.js';

/** Bytes in memory of their own, or as they came. */
export type Rewrite = (message: Uint8Array) => Uint8Array;

export interface ForwardedStream {
  readonly path: string;
  readonly metadata: Metadata;
  readonly rewriteRequest?: Rewrite | undefined;
  readonly rewriteAnswer?: Rewrite | undefined;
  /** The part of a message that is the state; undefined if the answer is not of that kind. */
  readonly stateIn: ((message: Uint8Array) => Uint8Array) | undefined;
}

export class StreamForward {
  readonly #upstream: Upstream;
  readonly #caller: StreamCall;
  readonly #options: ForwardedStream;
  /** The time for retries counts from here. */
  #since: number;
  #request: Uint8Array | undefined;
  #wire: ClientStream | undefined;
  #giveUp: GiveUp | undefined;
  #hasAnswered = false;
  /** As the caller knows it. */
  #state: Uint8Array | undefined;
  #failures = 0;

  constructor(upstream: Upstream, caller: StreamCall, options: ForwardedStream) {
    this.#upstream = upstream;
    this.#caller = caller;
    this.#options = options;
    this.#since = upstream.clock.now();
    caller.onMessage = (message, start, end) => {
      if (this.#request !== undefined) return;
      const request = message.subarray(start, end);
      this.#request = options.rewriteRequest?.(request) ?? request;
      this.#open();
    };
    // A caller that closes its side without a request gets the member's answer to that.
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
        this.#finish(this.#upstream.unreachable);
        return;
      }
      const wire = connection.stream(path, metadata);
      this.#wire = wire;
      wire.onMessage = (message, start, end) => this.#onAnswer(message, start, end);
      wire.onStatus = (code, message) => this.#onStatus({ code, message, untouched: wire.untouched }, link);
      if (this.#request !== undefined) wire.send(this.#request, 0, this.#request.length);
      wire.halfClose();
    });
  }

  #onAnswer(message: Uint8Array, start: number, end: number): void {
    this.#hasAnswered = true;
    this.#failures = 0;
    const { rewriteAnswer, stateIn } = this.#options;
    if (stateIn !== undefined) {
      const state = stateIn(message.subarray(start, end));
      if (this.#state !== undefined && equalBytes(state, this.#state)) return;
      this.#state = state.slice();
    }
    const answer = rewriteAnswer?.(message.subarray(start, end));
    const hasRoom =
      answer === undefined
        ? this.#caller.send(message, start, end)
        : this.#caller.send(answer, 0, answer.length);
    if (!hasRoom) this.#wire?.pause();
  }

  #onStatus(outcome: Outcome, link: Link): void {
    if (this.#caller.finished) return;
    const isResumed = this.#options.stateIn !== undefined;
    if (isResumed && this.#failures === 0) this.#since = this.#upstream.clock.now();
    const hasTime = this.#upstream.clock.now() - this.#since < PATIENCE_MS;
    const mayAsk = hasTime && (isResumed || !this.#hasAnswered);
    // A state has no end; etcd's members end the stream in order when they lose their leader.
    const isTemporary =
      this.#upstream.mayRetry(outcome, true, link) || (isResumed && outcome.code === Status.OK);
    if (!isTemporary || !mayAsk) {
      this.#finish(outcome);
      return;
    }
    const timer = this.#upstream.clock.setTimer(this.#upstream.pauseMs(++this.#failures), () => this.#open());
    this.#giveUp = () => timer.cancel();
  }

  #finish({ code, message }: Outcome): void {
    this.#caller.finish(code, message);
  }
}
