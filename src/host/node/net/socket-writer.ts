/**
 * Writes directly to a socket's descriptor, which nearly always accepts the data at once. This bypasses the
 * Node.js stream, which allocates a request and a callback per write, and more per piece. The stream gets the
 * remainder and reports all errors.
 */
import { writeSync, writevSync } from 'node:fs';
import type { Socket } from 'node:net';

/** In a bundle each use of an import may be a slow lookup. */
const writeNow = writeSync;

/** The kernel's limit on the buffers of one call. With more, libuv would continue after a short write. */
const PIECES_MAX = 1024;

/**
 * Node.js exposes the descriptor nowhere else. Windows sockets have none, and a TLS socket's carries
 * encrypted data.
 */
function descriptorOf(socket: Socket): number {
  if ('encrypted' in socket) return -1;
  return (socket as { _handle?: { fd?: number } | null })._handle?.fd ?? -1;
}

export class SocketWriter {
  readonly #socket: Socket;
  readonly #fd: number;

  constructor(socket: Socket) {
    this.#socket = socket;
    this.#fd = socket.connecting ? -1 : descriptorOf(socket);
  }

  get hasRoom(): boolean {
    return !this.#socket.writableNeedDrain;
  }

  /** False if the other side reads too slowly: `drain` follows. */
  write(bytes: Uint8Array, onEnd?: (isSent: boolean) => void): boolean {
    const written = this.#tryWrite(bytes, bytes.length);
    if (written === bytes.length) return true;
    return this.#socket.write(
      written === 0 ? bytes : bytes.subarray(written),
      onEnd && this.#reporting(onEnd),
    );
  }

  /** Node.js also reports success for a write that was cancelled because its socket was destroyed. */
  #reporting(onEnd: (isSent: boolean) => void): (error?: Error | null) => void {
    return (error) => onEnd(!error && !this.#socket.destroyed);
  }

  /** {@link write} of the first bytes of a buffer that the caller uses again. What has to wait is copied. */
  writeFrom(buffer: Uint8Array, length: number): boolean {
    const written = this.#tryWrite(buffer, length);
    return written === length || this.#socket.write(Buffer.from(buffer.subarray(written, length)));
  }

  #tryWrite(bytes: Uint8Array, length: number): number {
    try {
      return this.#isFree() ? writeNow(this.#fd, bytes, 0, length) : 0;
    } catch {
      // The socket's buffer is full, or there is an error that the stream meets again.
      return 0;
    }
  }

  /** {@link write} of pieces that leave together, without being joined. */
  writeAll(pieces: readonly Uint8Array[], onEnd?: (isSent: boolean) => void): boolean {
    let written = 0;
    try {
      if (this.#isFree() && pieces.length <= PIECES_MAX) written = writevSync(this.#fd, pieces);
    } catch {
      // As above.
    }
    let next = 0;
    while (next < pieces.length && written >= pieces[next]!.length) written -= pieces[next++]!.length;
    if (next === pieces.length) return true;
    const socket = this.#socket;
    socket.cork();
    for (; next < pieces.length - 1; written = 0) socket.write(pieces[next++]!.subarray(written));
    const hasRoom = socket.write(pieces[next]!.subarray(written), onEnd && this.#reporting(onEnd));
    socket.uncork();
    return hasRoom;
  }

  /**
   * True if the stream has nothing queued. Once it is not writable, its descriptor may belong to another
   * file.
   */
  #isFree(): boolean {
    const socket = this.#socket;
    return this.#fd >= 0 && socket.writable && socket.writableLength === 0;
  }
}
