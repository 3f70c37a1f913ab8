/**
 * A Node.js socket (TCP, Unix or TLS) as a byte stream. Chunks become plain `Uint8Array` views of the same
 * memory: the pure code then sees one kind of array, which V8 optimises better.
 */

import type { Socket } from 'node:net';
import type {
  ByteStream,
  ByteStreamHandlers,
  ClientCertificate,
  FailureKind,
} from '../../../base/platform/index.ts';
import { noteActivity } from '../../../base/stdx/index.ts';
import { connectionErrorText } from '../tls/go-errors.ts';
import { failureOf } from './failure.ts';
import { addressOf } from './socket-address.ts';
import { SocketWriter } from './socket-writer.ts';
import { takeChunks } from './take-chunks.ts';

/** Until the owner has set its handlers nothing is read, and an early end is kept for it. */
const UNSET: ByteStreamHandlers = { onData: () => {}, onDrain: () => {}, onClose: () => {} };

/** How long a closed connection may take to send its last bytes to a peer that does not read. */
export const LINGER_MS = 5000;

export class SocketStream implements ByteStream {
  readonly remoteAddress: string;
  readonly certificate: ClientCertificate | undefined;
  failureKind: FailureKind | undefined;
  #handlers: ByteStreamHandlers = UNSET;
  readonly #socket: Socket;
  readonly #writer: SocketWriter;
  #closed = false;
  #reason: string | undefined;

  /** `head` is what was read from the socket already. */
  constructor(socket: Socket, head?: Uint8Array, certificate?: ClientCertificate) {
    this.#socket = socket;
    this.#writer = new SocketWriter(socket);
    this.certificate = certificate;
    this.remoteAddress = addressOf(socket);
    socket.setNoDelay(true);
    socket.on('end', () => this.#lost());
    socket.on('error', (error) => {
      this.failureKind ??= failureOf(error).kind;
      this.#lost(connectionErrorText(error));
    });
    socket.on('close', () => this.#lost());
    if (head !== undefined && head.length > 0) socket.unshift(head);
  }

  get handlers(): ByteStreamHandlers {
    return this.#handlers;
  }

  set handlers(handlers: ByteStreamHandlers) {
    const first = this.#handlers === UNSET;
    this.#handlers = handlers;
    if (!first) return;
    if (this.#closed) setImmediate(() => this.#handlers.onClose(this.#reason));
    else this.#listen();
  }

  get bufferedBytes(): number {
    return this.#socket.writableLength;
  }

  get connecting(): boolean {
    return this.#socket.connecting;
  }

  write(bytes: Uint8Array, onEnd?: (isSent: boolean) => void): boolean {
    return this.#writer.write(bytes, onEnd);
  }

  writeAll(pieces: readonly Uint8Array[], onEnd?: (isSent: boolean) => void): boolean {
    return this.#writer.writeAll(pieces, onEnd);
  }

  pause(): void {
    this.#socket.pause();
  }

  resume(): void {
    this.#socket.resume();
  }

  end(): void {
    const socket = this.#socket;
    // The peer may never close its side, so the socket is destroyed once the queued data is sent.
    socket.end(() => socket.destroySoon());
    if (socket.destroyed) return;
    const late = setTimeout(() => socket.destroy(), LINGER_MS).unref();
    // The timer would keep the closed connection and its buffers in memory.
    socket.once('close', () => clearTimeout(late));
  }

  destroy(): void {
    this.#socket.destroy();
  }

  #listen(): void {
    const socket = this.#socket;
    takeChunks(socket, (chunk) => {
      noteActivity(chunk.length);
      this.#handlers.onData(new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.length));
    });
    socket.on('drain', () => this.#handlers.onDrain());
    socket.resume();
  }

  #lost(reason?: string): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#reason = reason;
    this.#handlers.onClose(reason);
    this.#socket.destroySoon();
  }
}
