/** The open connections whose certificates a revocation list may come to name. While there are any, the list is watched. */
import type { Socket } from 'node:net';
import type { LogSink } from '../../../base/platform/index.ts';
import { addressOf } from '../net/socket-address.ts';
import { REVOCATION_CHECK_MS } from './limits.ts';
import type { RevocationList } from './revocation-list.ts';

export class RevocableConnections {
  /** Only the serial numbers are kept, because a parsed certificate is large. */
  readonly #serials = new Map<Socket, readonly string[]>();
  readonly #log: LogSink;
  readonly #refresh: () => void;
  #checks: NodeJS.Timeout | undefined;

  /** `refresh` looks for a new list. */
  constructor(log: LogSink, refresh: () => void) {
    this.#log = log;
    this.#refresh = refresh;
  }

  add(socket: Socket, serials: readonly string[]): void {
    if (socket.destroyed) return;
    this.#serials.set(socket, serials);
    this.#checks ??= setInterval(this.#refresh, REVOCATION_CHECK_MS).unref();
    socket.once('close', () => {
      this.#serials.delete(socket);
      if (this.#serials.size > 0) return;
      clearInterval(this.#checks);
      this.#checks = undefined;
    });
  }

  /** Unsent output is dropped too, because it must not reach the certificate's holder. */
  closeRevoked(revoked: RevocationList): void {
    const closed = new Map<string, { readonly address: string; count: number }>();
    for (const [socket, serials] of this.#serials) {
      const serial = serials.find((each) => revoked.has(each));
      if (serial === undefined || socket.destroyed) continue;
      closed.getOrInsert(serial, { address: addressOf(socket), count: 0 }).count++;
      socket.destroy();
    }
    for (const [serial, { address, count }] of closed) {
      this.#log.log('warn', 'closed the connections of a revoked certificate', {
        serial: serial.toLowerCase(),
        connections: count,
        'remote-addr': address,
      });
    }
  }
}
