/**
 * The name in the peer's certificate. It is stored on the socket, because the HTTP/1.1 server receives
 * nothing else.
 */
import type { Socket } from 'node:net';

const CERTIFIED_NAME = Symbol('certified name');

interface CertifiedSocket extends Socket {
  [CERTIFIED_NAME]?: string;
}

export function rememberCertifiedName(socket: Socket, name: string): void {
  (socket as CertifiedSocket)[CERTIFIED_NAME] = name;
}

/** Undefined unless a client certificate was requested to identify the user. */
export function certifiedNameOf(socket: Socket): string | undefined {
  return (socket as CertifiedSocket)[CERTIFIED_NAME];
}
