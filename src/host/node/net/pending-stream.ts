/** A byte stream for a connection in progress. Writes are buffered, and sent first once it is established. */
import type { ByteStream, ByteStreamHandlers } from '../../../base/platform/index.ts';
import { connectionErrorText } from '../tls/go-errors.ts';
import { LINGER_MS } from './socket-stream.ts';

const UNSET: ByteStreamHandlers = { onData: () => {}, onDrain: () => {}, onClose: () => {} };

export class PendingStream implements ByteStream {
  readonly #giveUp = new AbortController();
  #handlers: ByteStreamHandlers = UNSET;
  /** Undefined until the connection is established. */
  #stream: ByteStream | undefined;
  #waiting: Uint8Array[] = [];
  #waitingBytes = 0;
  #isPaused = false;
  #isEnded = false;

  /** `connect` rejects if it cannot connect, or when its signal aborts. */
  constructor(connect: (signal: AbortSignal) => Promise<ByteStream>) {
    connect(this.#giveUp.signal).then(
      (stream) => this.#begin(stream),
      (error: Error) => this.#handlers.onClose(connectionErrorText(error)),
    );
  }

  get remoteAddress(): string {
    return this.#stream?.remoteAddress ?? '@';
  }

  get handlers(): ByteStreamHandlers {
    return this.#handlers;
  }

  set handlers(handlers: ByteStreamHandlers) {
    this.#handlers = handlers;
    if (this.#stream !== undefined) this.#stream.handlers = handlers;
  }

  get bufferedBytes(): number {
    return this.#stream?.bufferedBytes ?? this.#waitingBytes;
  }

  write(bytes: Uint8Array, onEnd?: (isSent: boolean) => void): boolean {
    if (this.#stream !== undefined) return this.#stream.write(bytes, onEnd);
    this.#waiting.push(bytes);
    this.#waitingBytes += bytes.length;
    // This happens once for each connection, so the bytes are simply left to the garbage collector.
    onEnd?.(false);
    return true;
  }

  writeAll(pieces: readonly Uint8Array[], onEnd?: (isSent: boolean) => void): boolean {
    if (this.#stream !== undefined) return this.#stream.writeAll(pieces, onEnd);
    for (const piece of pieces) this.write(piece);
    onEnd?.(false);
    return true;
  }

  pause(): void {
    this.#isPaused = true;
    this.#stream?.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#stream?.resume();
  }

  end(): void {
    this.#isEnded = true;
    if (this.#stream !== undefined) this.#stream.end();
    else setTimeout(() => this.#giveUp.abort(), LINGER_MS).unref();
  }

  destroy(): void {
    this.#giveUp.abort();
    this.#stream?.destroy();
  }

  #begin(stream: ByteStream): void {
    this.#stream = stream;
    stream.handlers = this.#handlers;
    if (this.#giveUp.signal.aborted) {
      stream.destroy();
      return;
    }
    if (this.#isPaused) stream.pause();
    const hasRoom = stream.writeAll(this.#waiting);
    this.#waiting = [];
    if (this.#isEnded) stream.end();
    // If the stream's buffer is full, it calls `onDrain` itself later.
    else if (hasRoom) this.#handlers.onDrain();
  }
}
