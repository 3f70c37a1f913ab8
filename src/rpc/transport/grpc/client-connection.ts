/** The public interface of a client connection. */
import type { ByteStream } from '../../../base/platform/index.ts';
import { Http2Connection } from '../http2/connection.ts';
import { FlushQueue } from '../http2/flush-queue.ts';
import { Keepalive } from '../http2/keepalive.ts';
import { FAR_STREAM_WINDOW_BYTES } from '../http2/limits.ts';
import type { ClientCall, ClientStream, GrpcClientCall, UnaryDone } from './client-call.ts';
import { ClientHost } from './client-host.ts';
import type { ClientOptions } from './client-options.ts';
import type { Metadata } from './metadata.ts';
import type { ResponseHead } from './response-head.ts';

const KEEPALIVE_PING = 0x6b656570;

export class ClientConnection {
  readonly #connection: Http2Connection<GrpcClientCall, ResponseHead>;
  readonly #host: ClientHost;
  #keepalive: Keepalive | undefined;

  constructor(stream: ByteStream, options: ClientOptions) {
    this.#host = new ClientHost(options, (reason) => {
      this.#keepalive?.stop();
      options.onClose?.(reason);
    });
    this.#connection = new Http2Connection(stream, this.#host, {
      role: 'client',
      clock: options.clock,
      flushQueue: options.flushQueue ?? new FlushQueue(options.clock),
      maxConcurrentStreams: 0,
      pingPolicy: undefined,
      streamWindowBytes: Math.min(
        options.streamWindowBytes ?? FAR_STREAM_WINDOW_BYTES,
        FAR_STREAM_WINDOW_BYTES,
      ),
    });
    this.#host.attach(this.#connection);
    if (options.keepalive === undefined) return;
    const keepaliveOptions = options.keepalive;
    let pingedAt = 0;
    const host = this.#host;
    this.#host.pong = () => options.onRoundTrip?.(options.clock.now() - pingedAt);
    // Keepalive starts only once the server is heard. Until then, callers rely on their own time-outs.
    this.#connection.onHeard = () => {
      const alive = new Keepalive(options.clock, keepaliveOptions, {
        get isIdle() {
          return host.callCount === 0;
        },
        sendPing: () => {
          pingedAt = options.clock.now();
          this.#connection.sendPing(KEEPALIVE_PING);
        },
        onSilence: () => this.#connection.destroy('keepalive ping was not acknowledged'),
      });
      this.#keepalive = alive;
      this.#connection.onHeard = () => {
        alive.heard = true;
      };
    };
  }

  /**
   * A unary call. The message is copied before this returns; `onDone` is called once, never before this returns.
   * Without `timeoutMs` the call has no deadline. At the server's stream limit, reads take turns with the other calls.
   */
  unary(
    path: string,
    message: Uint8Array,
    metadata: Metadata | undefined,
    onDone: UnaryDone,
    timeoutMs: number = Number.POSITIVE_INFINITY,
    isRead = false,
  ): ClientCall {
    return this.#host.unary(path, message, metadata, onDone, timeoutMs, isRead);
  }

  /** Starts a streaming call. Set its callbacks before the next event-loop iteration. Unless it is a read, it waits for no unary call. */
  stream(
    path: string,
    metadata?: Metadata,
    timeoutMs: number = Number.POSITIVE_INFINITY,
    isRead = false,
  ): ClientStream {
    return this.#host.stream(path, metadata, timeoutMs, isRead);
  }

  /** Calls open or waiting. */
  get callCount(): number {
    return this.#host.callCount;
  }

  /** False once the connection is closed or the server has said it will close it. */
  get usable(): boolean {
    return this.#host.usable;
  }

  /** True if the server has been silent for the keepalive interval, and has not yet responded to the ping. */
  get isSilent(): boolean {
    return this.#keepalive?.isWaiting === true;
  }

  get closed(): boolean {
    return this.#connection.closed;
  }

  /** Sends what is written, then closes; calls still open end with UNAVAILABLE. */
  close(): void {
    this.#connection.end('client connection closed');
  }
}
