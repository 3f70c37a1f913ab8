/** One listening address for HTTP/2 and HTTP/1.1, in plain text, by TLS, or both. */

import { createServer, type Socket } from 'node:net';
import type { ClientCertificate } from '../../../base/platform/index.ts';
import { type ConnectionHandlers, chooseProtocol, chooseSecurity } from '../http/protocol-choice.ts';
import { TlsAcceptor, type TlsAcceptorOptions } from '../tls/acceptor.ts';
import { acceptBacklog } from './accept-backlog.ts';
import { bind, type ListenTarget } from './bind-address.ts';
import { noteIdle } from './idle-connections.ts';
import type { ConnectionSide } from './open-connections.ts';
import { hostPort } from './socket-address.ts';
import { CLIENT_KEEPALIVE } from './tcp-keepalive.ts';

export interface Listener {
  /** The port in use (0 for a Unix socket). */
  readonly port: number;
  /** `127.0.0.1:2379`, or the path of a socket. */
  readonly address: string;
  /** Stops accepting. Existing connections stay open, except those whose protocol is not yet known. */
  close(): Promise<void>;
}

export interface SecureHandlers extends ConnectionHandlers {
  readonly tls: TlsAcceptorOptions;
}

/** Peers reconnect by themselves, so a silent one is given up sooner than a client. */
const PEER_KEEPALIVE = { enable: true, initialDelay: 30_000, interval: 1000, count: 10 };
/** A peer that connects and sends nothing for this long is disconnected. A client only counts as idle, because its pool may connect early. */
const FIRST_BYTES_MS = 60_000;
/** etcd waits no longer after a TLS handshake. */
const TLS_FIRST_BYTES_MS = 300_000;

/**
 * Serves plain text, TLS, or both, in which case the first byte decides. `admit` is called first. If it returns
 * false, it closes the socket or has it served later. Rejects if the address cannot be bound.
 */
export async function listenClient(
  target: ListenTarget,
  plain: ConnectionHandlers | undefined,
  secure?: SecureHandlers,
  admit: (socket: Socket, serveLater: () => void) => boolean = () => true,
  side: ConnectionSide = 'client',
): Promise<Listener> {
  const silenceMs = side === 'peer' ? FIRST_BYTES_MS : 0;
  const keepAlive = side === 'peer' ? PEER_KEEPALIVE : CLIENT_KEEPALIVE;
  const undecided = new Set<Socket>();
  /** Returns the function to call when the connection has sent something, or has ended. */
  const awaitBytes = (socket: Socket): (() => void) => {
    const timer = setTimeout(noteIdle, FIRST_BYTES_MS, socket).unref();
    undecided.add(socket);
    return () => {
      clearTimeout(timer);
      undecided.delete(socket);
    };
  };
  const choose = (socket: Socket, handlers: ConnectionHandlers, certificate?: ClientCertificate): void => {
    const waitMs = side === 'client' && handlers === secure ? TLS_FIRST_BYTES_MS : silenceMs;
    chooseProtocol(socket, waitMs, handlers, awaitBytes(socket), certificate);
  };
  const acceptor = secure && new TlsAcceptor(secure.tls, (socket, shown) => choose(socket, secure, shown));
  const servePlain = (socket: Socket): void => {
    choose(socket, plain!);
    socket.resume();
  };
  const serve = (socket: Socket): void => {
    if (acceptor === undefined) return servePlain(socket);
    if (plain === undefined) {
      undecided.delete(socket);
      return acceptor.accept(socket);
    }
    const decided = awaitBytes(socket);
    const after = (next: (socket: Socket) => void) => (): void => {
      decided();
      next(socket);
    };
    const [onPlain, onSecure] = [after(servePlain), after((each) => acceptor.accept(each))];
    chooseSecurity(socket, silenceMs, { onPlain, onSecure, onGone: decided });
    socket.resume();
  };
  const take = (socket: Socket): void => {
    socket.setKeepAlive(keepAlive);
    if (admit(socket, () => serve(socket))) serve(socket);
    else if (!socket.destroyed) undecided.add(socket.once('close', () => undecided.delete(socket)));
  };
  // A connection that waits must buffer nothing, and TLS reads the socket itself.
  const server = createServer({ noDelay: true, pauseOnConnect: true }, take);
  acceptBacklog(server, take);
  await bind(server, target).catch((error) => {
    acceptor?.close();
    throw error;
  });
  // A failed accept (no descriptor left) loses that connection, but must not crash the process.
  server.on('error', () => {});
  const bound = server.address();
  const { address, port } =
    typeof bound === 'object' && bound !== null ? bound : { address: bound ?? '', port: 0 };
  return {
    port,
    address: 'path' in target ? target.path : hostPort(address, port),
    close: () => {
      const closed = new Promise<void>((resolve) => server.close(() => resolve()));
      for (const socket of undecided) socket.destroy();
      acceptor?.close();
      return closed;
    },
  };
}
