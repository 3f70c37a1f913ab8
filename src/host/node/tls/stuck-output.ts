import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { STUCK_OUTPUT_CHECK_MS } from './limits.ts';

interface Handle {
  readonly bytesWritten?: number;
  readonly writeQueueSize?: number;
}

/**
 * Node.js reports no error if it cannot send the last message of a handshake, as after a reset. Later writes then never complete,
 * so the socket would stay open for good. This closes an ended socket whose output neither moves nor waits for the peer.
 */
export function closeIfStuck(raw: Socket, secured: TLSSocket): void {
  secured.once('end', () => {
    if (secured.destroyed) return;
    let written: number | undefined;
    const checks = setInterval(() => {
      const handle = (raw as { _handle?: Handle | null })._handle;
      if (secured.writableEnded && handle?.writeQueueSize === 0 && handle.bytesWritten === written)
        secured.destroy();
      written = handle?.bytesWritten;
    }, STUCK_OUTPUT_CHECK_MS).unref();
    secured.once('close', () => clearInterval(checks));
  });
}
