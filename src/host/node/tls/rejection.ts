/** Closes a rejected connection and sends the reason, since TLS has no alert for this after the handshake. */
import type { Socket } from 'node:net';
import { REFUSAL_LINGER_MS } from './limits.ts';

export function closeWith(socket: Socket, bytes: Uint8Array): void {
  // Unread input would make the kernel discard our response.
  socket.resume();
  socket.end(bytes);
  setTimeout(() => socket.destroy(), REFUSAL_LINGER_MS).unref();
}
