/** A server connection as the services and the count of unsent bytes see it. */
import type { Http2Connection } from '../http2/connection.js';
import { ErrorCode } from '../http2/frame.js';
import type { Outlet, UnsentBytes } from '../unsent-bytes.js';
import type { CallSource } from './call.js';
import type { RequestHead } from './request-head.js';
import type { GrpcServerCall } from './server-call.js';
import type { ServerOptions } from './server-options.js';

/** Shorter responses that need not wait are not reported. The connection's own buffer limits them. */
const REPORTED_BYTES_MIN = 16_384;

export class ConnectionSource implements CallSource, Outlet {
  readonly #connection: Http2Connection<GrpcServerCall, RequestHead>;
  readonly #unsent: UnsentBytes | undefined;
  readonly #onHeld: (() => void) | undefined;

  constructor(connection: Http2Connection<GrpcServerCall, RequestHead>, { unsent, onHeld }: ServerOptions) {
    this.#onHeld = onHeld;
    this.#connection = connection;
    this.#unsent = unsent;
    connection.sender.onLoaded = (bytes) => unsent?.add(this, bytes);
  }

  get unsentBytes(): number {
    return this.#connection.closed ? 0 : this.#connection.sender.heldBytes;
  }

  withhold(bytes: number): void {
    if (!this.#connection.closed) this.#connection.windows.withhold(bytes);
  }

  evict(): void {
    this.#connection.destroy('the client does not read its responses, and memory is short');
  }

  /** Clients report this code as INTERNAL, after which they resume a watch. */
  reset(call: GrpcServerCall): void {
    this.#connection.reset(call, ErrorCode.INTERNAL_ERROR);
  }

  noteSent(call: GrpcServerCall, bytes: number): void {
    if (bytes >= REPORTED_BYTES_MIN || call.queue !== undefined) this.#unsent?.add(this, bytes);
  }

  /** A call holds more or less, and perhaps not in answer to a chunk. */
  noteKept(bytes: number): void {
    this.#connection.noteKept(bytes);
    if (bytes >= 0) this.#onHeld?.();
  }

  close(): void {
    this.#unsent?.forget(this);
  }
}
