/** A stream of messages as an event emitter: `data`, then `status` and `end`, or `error`. */
import { EventEmitter } from 'node:events';
import { Status } from '../../../base/stdx/index.ts';
import type { Engine, Method, StreamCall } from '../../client/index.ts';
import { errorOf } from '../errors.ts';
import { plainOf, recordOf } from './plain-messages.ts';

export interface IResponseStream<T> {
  on(event: 'data', fn: (item: T) => void): this;
  on(event: 'end', fn: () => void): this;
  on(event: 'status', fn: (status: { code: number; details: string }) => void): this;
  on(event: 'error', fn: (err: Error) => void): this;
}

export interface IRequestStream<T> {
  write(item: T): void;
  end(): void;
  cancel(): void;
}

export interface IDuplexStream<T, R> extends IRequestStream<T>, IResponseStream<R> {}

export class MessageChannel extends EventEmitter implements IDuplexStream<unknown, unknown> {
  readonly #method: Method<object, object>;
  readonly #call: StreamCall;

  constructor(
    engine: Engine,
    service: string,
    method: Method<object, object>,
    timeoutMs: number | undefined,
  ) {
    super();
    this.#method = method;
    const { answer } = method;
    // A caller that awaits the stream has time to listen, and a listener that throws does not stop the connection.
    const emit = (event: string, ...values: unknown[]) =>
      engine.ports.clock.defer(() => this.emit(event, ...values));
    this.#call = engine.stream(
      method,
      {
        onMessage: (bytes, start, end) => emit('data', plainOf(answer, answer.decode(bytes, start, end))),
        onEnd: (error) => {
          if (error !== undefined) {
            emit('error', errorOf(error, service));
            return;
          }
          emit('status', { code: Status.OK, details: '' });
          emit('end');
        },
      },
      { timeoutMs },
    );
  }

  write(message: unknown): void {
    this.#call.send(this.#method.request.toBytes(recordOf(this.#method.request, message)));
  }

  /** No more messages will be written; those of the server still come. */
  end(): void {
    this.#call.halfClose();
  }

  cancel(): void {
    this.#call.cancel();
  }

  /** Holds the server back. */
  pause(): void {
    this.#call.pause();
  }

  resume(): void {
    this.#call.resume();
  }
}
