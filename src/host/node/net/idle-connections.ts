/**
 * Clients' connections that have long had no request. They are kept, as in etcd, until memory or descriptors run out. Both belong to
 * the process, and so does this list.
 */
import type { Socket } from 'node:net';

/** With the bytes that each had read. Any further byte means that it is in use again. */
const idle = new Map<Socket, number>();

export function noteIdle(socket: Socket): void {
  if (socket.destroyed) return;
  if (!socket.listeners('close').includes(forget)) socket.once('close', forget);
  idle.set(socket, socket.bytesRead);
}

function forget(this: Socket): void {
  idle.delete(this);
}

/** Returns true if it has closed any. */
export function closeIdle(): boolean {
  const unused = [...idle].filter(([socket, bytesRead]) => socket.bytesRead === bytesRead);
  idle.clear();
  for (const [socket] of unused) socket.destroy();
  return unused.length > 0;
}
