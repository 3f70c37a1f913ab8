/**
 * Distinguishes HTTP/2 from HTTP/1.1 by the first bytes: a connection that begins with the HTTP/2 preface
 * (RFC 9113, section 3.4) is HTTP/2, everything else is left to an HTTP/1.1 server, which is given the socket
 * as if it had accepted it itself. A connection that sends nothing for `silenceMs` is closed, unless that is 0.
 */
import type { Socket } from 'node:net';
import type { ByteStream, ClientCertificate } from '../../../base/platform/index.ts';
import { rememberCertificate } from '../net/certified-socket.ts';
import { SocketStream } from '../net/socket-stream.ts';

export interface ConnectionHandlers {
  /** Called before anything is read from the socket. */
  onSocket?(socket: Socket): void;
  onHttp2(stream: ByteStream, socket: Socket): void;
  /** `server.emit('connection', socket)` of a `node:http` server; what was read is back in the socket. */
  onHttp1(socket: Socket): void;
}

/** Enough to decide: no HTTP/1.1 request line begins with `PRI * `. */
const PREFACE_START = Buffer.from('PRI * HTTP/2.0');

/** The first byte of a connection by TLS: a record of its handshake (RFC 8446, section 5.1). */
const TLS_HANDSHAKE = 0x16;

/** Waits for the first byte on a port that serves both plain text and TLS. Exactly one callback is called. */
export function chooseSecurity(
  socket: Socket,
  silenceMs: number,
  { onPlain, onSecure, onGone }: { onPlain(): void; onSecure(): void; onGone(): void },
): void {
  const giveUp = (): void => void socket.destroy();
  const onData = (chunk: Buffer): void => {
    socket.off('data', onData);
    socket.off('end', giveUp);
    socket.off('close', onGone);
    socket.setTimeout(0, giveUp);
    socket.off('timeout', giveUp);
    socket.pause();
    socket.unshift(chunk);
    if (chunk[0] === TLS_HANDSHAKE) onSecure();
    else onPlain();
  };
  socket.setTimeout(silenceMs, giveUp);
  socket.on('error', giveUp);
  socket.on('end', giveUp);
  socket.once('close', onGone);
  socket.on('data', onData);
}

/**
 * Waits for the first bytes and hands the socket over. `onDecided` is called once, when the protocol is known
 * or the socket closes. `certificate` is the one by which the peer logs in, if any.
 */
export function chooseProtocol(
  socket: Socket,
  silenceMs: number,
  handlers: ConnectionHandlers,
  onDecided: () => void,
  certificate?: ClientCertificate,
): void {
  handlers.onSocket?.(socket);
  let head: Buffer = Buffer.alloc(0);
  const giveUp = (): void => {
    socket.destroy();
  };
  const onData = (chunk: Buffer): void => {
    head = head.length === 0 ? chunk : Buffer.concat([head, chunk]);
    const known = Math.min(head.length, PREFACE_START.length);
    const isHttp2 = head.compare(PREFACE_START, 0, known, 0, known) === 0;
    if (isHttp2 && known < PREFACE_START.length) return;
    onDecided();
    socket.off('data', onData);
    socket.off('end', giveUp);
    socket.setTimeout(0, giveUp);
    socket.off('timeout', giveUp);
    socket.pause();
    if (isHttp2) {
      handlers.onHttp2(new SocketStream(socket, head, certificate), socket);
    } else {
      if (certificate !== undefined) rememberCertificate(socket, certificate);
      socket.unshift(head);
      // Left paused: its new owner resumes it.
      handlers.onHttp1(socket);
    }
    // The listener that stays would keep the first chunk for the life of the connection.
    head = Buffer.alloc(0);
  };
  socket.setTimeout(silenceMs, giveUp);
  // This listener is never removed, because an unhandled socket error would crash the process.
  socket.on('error', giveUp);
  socket.on('end', giveUp);
  socket.once('close', onDecided);
  socket.on('data', onData);
}
