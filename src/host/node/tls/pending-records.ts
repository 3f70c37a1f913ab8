import type { TLSSocket } from 'node:tls';

/**
 * Lets `node:http` send a request on a TLS socket that it has not opened itself. It resets a request if the kernel has unread bytes
 * for the socket, but those may be the server's part of the handshake, or its session tickets.
 */
export function ignorePendingRecords(socket: TLSSocket): TLSSocket {
  const { _handle: handle } = socket as { _handle?: { hasPendingRead?: () => boolean } | null };
  if (handle) handle.hasPendingRead = () => false;
  return socket;
}
