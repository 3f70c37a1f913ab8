/** Chunks of a body by HTTP/1.1 (RFC 9112, section 7.1), written to the socket itself: one write each. */
import type { SocketWriter } from './net/socket-writer.js';

/** Longer ones are not copied together: the system gathers their pieces. */
const JOINED_BYTES_MAX = 16_384;

const LINE_END = Buffer.from('\r\n');
export const LAST_CHUNK = Buffer.from('0\r\n\r\n');

/** Writes the pieces as one chunk. False if the other side reads too slowly. */
export function writeChunk(socket: SocketWriter, pieces: readonly Uint8Array[]): boolean {
  let length = 0;
  for (const piece of pieces) length += piece.length;
  // An empty chunk would be the last one.
  if (length === 0) return socket.hasRoom;
  const head = `${length.toString(16)}\r\n`;
  if (length <= JOINED_BYTES_MAX) return socket.write(joined(head, pieces, length));
  return socket.writeAll([Buffer.from(head, 'latin1'), ...pieces, LINE_END]);
}

function joined(head: string, pieces: readonly Uint8Array[], length: number): Uint8Array {
  const chunk = Buffer.allocUnsafe(head.length + length + 2);
  let at = 0;
  while (at < head.length) chunk[at] = head.charCodeAt(at++);
  for (const piece of pieces) {
    chunk.set(piece, at);
    at += piece.length;
  }
  chunk[at] = 13;
  chunk[at + 1] = 10;
  return chunk;
}
