/** The certificate by which the peer logs in. It is stored on the socket, because the HTTP/1.1 server receives nothing else. */

import type { Socket } from 'node:net';
import type { ClientCertificate } from '../../../base/platform/index.ts';

const CERTIFICATE = Symbol('certificate');

interface CertifiedSocket extends Socket {
  [CERTIFICATE]?: ClientCertificate;
}

export function rememberCertificate(socket: Socket, certificate: ClientCertificate): void {
  (socket as CertifiedSocket)[CERTIFICATE] = certificate;
}

export function certificateOf(socket: Socket): ClientCertificate | undefined {
  return (socket as CertifiedSocket)[CERTIFICATE];
}
