/**
 * The public interface of a server connection. It combines the HTTP/2 connection, the calls and the
 * keepalive.
 */
import type { ByteStream, Timer } from '../../../base/platform/index.ts';
import { Http2Connection } from '../http2/connection.ts';
import { FlushQueue } from '../http2/flush-queue.ts';
import { ErrorCode } from '../http2/frame.ts';
import { Keepalive } from '../http2/keepalive.ts';
import { WINDOW_BYTES_LIMIT } from '../http2/limits.ts';
import { PingPolicy } from '../http2/ping-policy.ts';
import { StreamLimit } from '../http2/stream-limit.ts';
import type { ServerCall } from './call.ts';
import { GOAWAY_GRACE_MS, GOAWAY_WAIT_MS_MAX, HANDSHAKE_MS_MAX } from './limits.ts';
import type { RequestHead } from './request-head.ts';
import type { GrpcServerCall } from './server-call.ts';
import { ServerHost } from './server-host.ts';
import { type ServerOptions, streamWindowBytesOf } from './server-options.ts';

/** Marks the ping whose ack shows that the client has seen our GOAWAY. */
const GOAWAY_PING = 0x676f6177;
const KEEPALIVE_PING = 0x6b656570;

/** True if the client of this call should connect elsewhere. Without a call, true if every client should. */
export type ShouldLeave = (call: ServerCall | undefined) => boolean;

export class ServerConnection {
  readonly #connection: Http2Connection<GrpcServerCall, RequestHead>;
  readonly #options: ServerOptions;
  readonly #host: ServerHost;
  #draining = false;
  #goAwayTimer: Timer | undefined;
  #soonTimer: Timer | undefined;

  constructor(stream: ByteStream, options: ServerOptions) {
    this.#options = options;
    let keepalive: Keepalive | undefined;
    const host = new ServerHost(
      {
        ...options,
        onConnectionClose: () => {
          keepalive?.stop();
          handshake.cancel();
          options.intake?.windows.close();
          this.#goAwayTimer?.cancel();
          this.#soonTimer?.cancel();
          options.onConnectionClose?.();
        },
      },
      (payload) => {
        if (payload === GOAWAY_PING) this.#settleGoAway();
      },
      () => this.#endIfDrained(),
    );
    const limit = new StreamLimit(options.maxConcurrentStreams, options.ordinaryCallsMax);
    this.#connection = new Http2Connection(stream, host, {
      role: 'server',
      clock: options.clock,
      flushQueue: options.flushQueue ?? new FlushQueue(options.clock),
      maxConcurrentStreams: options.maxConcurrentStreams,
      streamLimit: limit,
      pingPolicy: new PingPolicy(options.clock, options.keepalive),
      streamWindowBytes: streamWindowBytesOf(options),
      windowSizer: options.intake?.windows.open(),
    });
    this.#host = host;
    host.attach(this.#connection, limit);
    const handshake = options.clock.setTimer(HANDSHAKE_MS_MAX, () => {
      if (!this.#connection.established) this.#connection.destroy('no HTTP/2 handshake');
    });
    const { intervalMs, timeoutMs } = options.keepalive;
    if (intervalMs <= 0 || timeoutMs <= 0) return;
    const alive = new Keepalive(options.clock, options.keepalive, {
      sendPing: () => this.#connection.sendPing(KEEPALIVE_PING),
      onSilence: () => this.#connection.destroy('keepalive ping was not acknowledged'),
    });
    keepalive = alive;
    this.#connection.onHeard = () => {
      alive.heard = true;
    };
  }

  get streamCount(): number {
    return this.#connection.streamCount;
  }

  /** The memory that the client has made the connection hold, without what the other budgets count. */
  get heldBytes(): number {
    const { lastHeadBytes, source } = this.#host;
    return this.#connection.heldBytes + lastHeadBytes + source.uncoveredBytes + source.promisedBytes;
  }

  /** True if such a call is open. */
  hasCall(matches: (call: GrpcServerCall) => boolean): boolean {
    return this.#connection.streams().some((call) => matches(call));
  }

  get closed(): boolean {
    return this.#connection.closed;
  }

  /**
   * Shuts down gracefully (RFC 9113, section 6.8). The first GOAWAY has the highest possible id, so that
   * calls in flight are still accepted. The last id is fixed once the client must have seen it, and the
   * connection closes when the calls finish.
   */
  goAway(): void {
    if (this.#draining || this.#connection.closed) return;
    this.#draining = true;
    this.#connection.sendGoAway(WINDOW_BYTES_LIMIT, ErrorCode.NO_ERROR, '');
    this.#connection.sendPing(GOAWAY_PING);
    this.#goAwayTimer = this.#options.clock.setTimer(GOAWAY_GRACE_MS, () => this.#settleGoAway());
  }

  /** Calls {@link goAway} as soon as the client is known to be one that should leave. */
  goAwayIf(shouldLeave: ShouldLeave): void {
    if (shouldLeave(undefined) || this.hasCall(shouldLeave)) this.goAway();
    else this.#host.source.onCall = (call) => shouldLeave(call) && this.goAway();
  }

  /** The same, but it first waits a moment for a call to begin, because the next one is then least likely to cross the GOAWAY. */
  goAwaySoonIf(shouldLeave: ShouldLeave): void {
    if (this.#connection.closed) return;
    this.#host.source.onCall = (call) => shouldLeave(call) && this.goAway();
    this.#soonTimer ??= this.#options.clock.setTimer(GOAWAY_WAIT_MS_MAX, () => this.goAwayIf(shouldLeave));
  }

  /** Closes at once; running calls are cancelled. */
  close(): void {
    if (this.#connection.closed) return;
    this.#connection.sendGoAway(this.#connection.lastStreamId, ErrorCode.NO_ERROR, '');
    this.#connection.end('server stopped');
  }

  #settleGoAway(): void {
    if (this.#goAwayTimer === undefined || this.#connection.closed) return;
    this.#goAwayTimer.cancel();
    this.#goAwayTimer = undefined;
    this.#connection.sendGoAway(this.#connection.lastStreamId, ErrorCode.NO_ERROR, '');
    this.#endIfDrained();
  }

  #endIfDrained(): void {
    if (!this.#draining || this.#goAwayTimer !== undefined || this.#connection.streamCount > 0) return;
    this.#connection.end('server stopped');
  }
}
