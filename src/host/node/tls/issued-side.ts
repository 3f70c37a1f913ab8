/** The certificate and the CAs that a port has from a cluster file, and the connections that those CAs have admitted. */
import { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import { commonNameOf } from './certificate-names.ts';
import { certificateBlocks } from './pem.ts';
import type { IssuedTls } from './settings.ts';

const authoritiesOf = ({ authority }: IssuedTls): X509Certificate[] =>
  certificateBlocks(Buffer.from(authority)).map((block) => new X509Certificate(block));

export class IssuedSide {
  current: IssuedTls;
  #authorities: readonly X509Certificate[];
  /** The names of each connection's other end, and of its CA. */
  readonly #admitted = new Map<Socket, { readonly name: string; readonly issuer: string }>();

  constructor(issued: IssuedTls) {
    this.current = issued;
    this.#authorities = authoritiesOf(issued);
  }

  /** True if a present CA has signed the certificate. The socket is then closed when that CA is dropped. */
  admits(socket: Socket, certificate: X509Certificate): boolean {
    const issuer = this.#authorities.find((each) => certificate.checkIssued(each));
    if (issuer === undefined || !certificate.verify(issuer.publicKey)) return false;
    const names = { name: commonNameOf(certificate), issuer: issuer.subject };
    if (!socket.destroyed)
      this.#admitted.set(
        socket.once('close', () => this.#admitted.delete(socket)),
        names,
      );
    return true;
  }

  /** Returns those who are connected with a certificate of another CA than the first. */
  namesOfOtherAuthority(): string[] {
    const first = this.#authorities[0]!.subject;
    const others = this.#admitted.values().filter(({ issuer }) => issuer !== first);
    return [...new Set(others.map(({ name }) => name))];
  }

  replace(issued: IssuedTls): void {
    this.current = issued;
    this.#authorities = authoritiesOf(issued);
    const names = this.#authorities.map(({ subject }) => subject);
    for (const [socket, { issuer }] of this.#admitted) if (!names.includes(issuer)) socket.destroy();
  }
}
