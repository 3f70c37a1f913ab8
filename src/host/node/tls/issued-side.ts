/** The certificate and the CAs that a port has from a cluster file, and the connections that those CAs have admitted. */
import { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import { certificateBlocks } from './pem.ts';
import type { IssuedTls } from './settings.ts';

const authoritiesOf = ({ authority }: IssuedTls): X509Certificate[] =>
  certificateBlocks(Buffer.from(authority)).map((block) => new X509Certificate(block));

export class IssuedSide {
  current: IssuedTls;
  #authorities: readonly X509Certificate[];
  /** The name of the CA of each connection's other end. */
  readonly #issuers = new Map<Socket, string>();

  constructor(issued: IssuedTls) {
    this.current = issued;
    this.#authorities = authoritiesOf(issued);
  }

  /** True if a present CA has signed the certificate. The socket is then closed when that CA is dropped. */
  admits(socket: Socket, certificate: X509Certificate): boolean {
    const issuer = this.#authorities.find((each) => certificate.checkIssued(each));
    if (issuer === undefined || !certificate.verify(issuer.publicKey)) return false;
    if (!socket.destroyed)
      this.#issuers.set(
        socket.once('close', () => this.#issuers.delete(socket)),
        issuer.subject,
      );
    return true;
  }

  replace(issued: IssuedTls): void {
    this.current = issued;
    this.#authorities = authoritiesOf(issued);
    const names = this.#authorities.map(({ subject }) => subject);
    for (const [socket, issuer] of this.#issuers) if (!names.includes(issuer)) socket.destroy();
  }
}
