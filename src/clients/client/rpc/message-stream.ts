/** A stream of typed messages as an async iterator. The server is held back while its messages are not taken. */
import type { CallOptions } from '../engine/call-options.ts';
import type { Engine } from '../engine/engine.ts';
import type { StreamCall } from '../engine/stream-call.ts';
import { type EtcdError, withCallerStack } from '../errors.ts';
import { Queue } from '../queue.ts';
import type { Draft } from './draft.ts';
import type { Method } from './methods.ts';

/** Messages taken ahead of the reader: enough to keep a connection busy. */
const AHEAD_MAX = 16;

/** Throws if a request or its options would not be honoured. */
export type CheckCall = (method: Method<never, unknown>, request: unknown, options: unknown) => void;

/** A gRPC stream as an async iterator. The server is slowed down while the program does not read. */
export class MessageStream<Q, A> implements AsyncIterableIterator<A, undefined> {
  readonly #method: Method<Q, A>;
  readonly #call: StreamCall;
  readonly #queue = new Queue<A>();

  readonly #engine: Engine;
  readonly #check: CheckCall | undefined;
  #loop: object | undefined;

  /** @internal */
  constructor(engine: Engine, method: Method<Q, A>, options?: CallOptions, check?: CheckCall) {
    check?.(method as never, undefined, options);
    this.#engine = engine;
    this.#check = check;
    this.#method = method;
    this.#call = engine.stream(
      method,
      {
        onMessage: (message, start, end) => {
          this.#queue.push(method.answer.decode(message, start, end));
          if (this.#queue.length >= AHEAD_MAX) this.#call.pause();
        },
        onEnd: (error) => this.#queue.end(error),
      },
      options,
    );
  }

  /** The endpoint at the other end, once the stream is open. */
  get endpoint(): string | undefined {
    return this.#call.endpoint;
  }

  /** Sends a message. Omitted fields have their default values. */
  send(request: Draft<Q>): void {
    this.#check?.(this.#method as never, request, undefined);
    this.#call.send(this.#method.request.toBytes(request as Q));
  }

  /** Tells the server that no more messages will be sent. Its messages still arrive. */
  halfClose(): void {
    this.#call.halfClose();
  }

  async next(): Promise<IteratorResult<A, undefined>> {
    try {
      const result = await this.#engine.wait(
        `a message of ${this.#method.path}`,
        this.#queue.next(),
        this.#loop,
      );
      if (this.#queue.length < AHEAD_MAX / 2) this.#call.resume();
      return result;
    } catch (error) {
      throw withCallerStack(error);
    }
  }

  /** Ends the stream. */
  async return(): Promise<IteratorResult<A, undefined>> {
    this.cancel();
    return { done: true, value: undefined };
  }

  cancel(error?: EtcdError): void {
    this.#call.cancel();
    this.#queue.end(error);
  }

  [Symbol.asyncIterator](): this {
    this.#loop = {};
    return this;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.cancel();
  }
}
