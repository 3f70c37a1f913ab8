/**
 * Accepts the connections that wait in a listener's backlog. Node.js accepts one in each event-loop iteration, so a busy member would
 * need seconds for a crowd, and a health probe would wait behind it.
 */

import { type Server, Socket } from 'node:net';
import { bindLibc } from '../runtime/libc.ts';

/** So many take a few milliseconds. */
const ACCEPTED_AT_ONCE = 64;
/** Linux's SOCK_NONBLOCK and SOCK_CLOEXEC. */
const FLAGS = 0o4000 | 0o2000000;

/** Returns a negative number if no connection waits, or if the process has no descriptor left. */
type Accept = (listener: number, address: null, length: null, flags: number) => number;

function loadAccept(): Accept | undefined {
  if ('bun' in process.versions || 'deno' in process.versions) return undefined;
  return bindLibc((libc) => libc.func('int accept4(int, void *, void *, int)'));
}

/** Follows each connection that Node.js accepts with those behind it. They are paused, and have no Nagle delay. */
export function acceptBacklog(server: Server, onSocket: (socket: Socket) => void): void {
  const accept = loadAccept();
  if (accept === undefined) return;
  server.on('connection', () => {
    for (let count = 1; count < ACCEPTED_AT_ONCE; count++) {
      const { _handle: handle } = server as { _handle?: { fd: number } | null };
      const fd = handle ? accept(handle.fd, null, null, FLAGS) : -1;
      if (fd < 0) return;
      const options = { fd, readable: true, writable: true, pauseOnCreate: true };
      onSocket(new Socket(options).setNoDelay());
    }
  });
}
