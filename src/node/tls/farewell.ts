/** The end of a connection whose other side is not taken, but shall learn why: TLS has no alert for that after the handshake. */
import type { TLSSocket } from 'node:tls';
import { REFUSAL_LINGER_MS } from './limits.js';

export function closeWith(socket: TLSSocket, bytes: Uint8Array): void {
  // Its data must be read, or the system would throw away the answer.
  socket.resume();
  socket.end(bytes);
  setTimeout(() => socket.destroy(), REFUSAL_LINGER_MS).unref();
}
