/** Chunks of a body by HTTP/1.1 (RFC 9112, section 7.1), written to the socket itself: one write each. */
import type { SocketWriter } from './net/socket-writer.ts';

/** Longer ones are not copied together: the system gathers their pieces. */
const JOINED_BYTES_MAX = 16_384;
/** With room for the length and the line ends. */
const chunk = new Uint8Array(JOINED_BYTES_MAX + 8);

const LINE_END = Buffer.from('\r\n');
export const LAST_CHUNK = Buffer.from('0\r\n\r\n');

/** Writes the pieces as one chunk. False if the other side reads too slowly. */
export function writeChunk(socket: SocketWriter, pieces: readonly Uint8Array[]): boolean {
  let length = 0;
  for (const piece of pieces) length += piece.length;
  // An empty chunk would be the last one.
  if (length === 0) return socket.hasRoom;
  const head = `${length.toString(16)}\r\n`;
  if (length <= JOINED_BYTES_MAX) return socket.writeFrom(chunk, join(head, pieces));
  return socket.writeAll([Buffer.from(head, 'latin1'), ...pieces, LINE_END]);
}

/** Adds the chunk's length before its first part, and its line end after the last. */
export function framePart(part: Uint8Array, offset: number, chunkBytes: number): Uint8Array[] {
  const head = offset === 0 ? [Buffer.from(`${chunkBytes.toString(16)}\r\n`, 'latin1')] : [];
  return offset + part.length === chunkBytes ? [...head, part, LINE_END] : [...head, part];
}

/** Fills {@link chunk} and returns the length. */
function join(head: string, pieces: readonly Uint8Array[]): number {
  let at = 0;
  while (at < head.length) chunk[at] = head.charCodeAt(at++);
  for (const piece of pieces) {
    chunk.set(piece, at);
    at += piece.length;
  }
  chunk[at] = 13;
  chunk[at + 1] = 10;
  return at + 2;
}
