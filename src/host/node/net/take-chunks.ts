import type { Socket } from 'node:net';
import { serverWork } from '../runtime/deferred-work.ts';
import { clientInputOf } from './client-input.ts';

/**
 * Like `socket.on('data', take)`, for a socket without other readers. A flowing stream would only pass the chunk on and
 * schedule a needless read, which is a twentieth of a lone request's cost.
 */
export function takeChunks(socket: Socket, read: (chunk: Buffer) => void): void {
  const input = clientInputOf(socket);
  const take = (chunk: Buffer): void => {
    read(chunk);
    input?.note();
  };
  socket.on('data', take);
  const stream: Pick<Socket, 'push'> = input ?? socket;
  const push = stream.push.bind(stream);
  stream.push = (chunk: Buffer | null): boolean => {
    if (chunk === null || socket.readableFlowing !== true || socket.readableLength > 0) return push(chunk);
    serverWork.handleEvent(take, chunk);
    return true;
  };
}
