import type { Socket } from 'node:net';
import { serverWork } from '../runtime/deferred-work.js';

/**
 * Like `socket.on('data', take)`, for a socket without other readers. A flowing stream would only pass the chunk on and
 * schedule a needless read, which is a twentieth of a lone request's cost.
 */
export function takeChunks(socket: Socket, take: (chunk: Buffer) => void): void {
  socket.on('data', take);
  const push = socket.push.bind(socket);
  socket.push = (chunk: Buffer | null): boolean => {
    if (chunk === null || socket.readableFlowing !== true || socket.readableLength > 0) return push(chunk);
    serverWork.handleEvent(take, chunk);
    return true;
  };
}
