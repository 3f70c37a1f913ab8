/** The certificates that a peer has presented, and their verification. */

import type { TLSSocket } from 'node:tls';
import { realWallTime } from '../clock.js';
import type { AuthorityPool } from './authority-pool.js';
import { type Expectation, keyProblem, verificationProblem } from './chain.js';
import { SHOWN_RSA_BITS_MAX } from './limits.js';
import { type ParsedCertificate, parseCertificate } from './parsed-certificate.js';

/** The leaf comes first. Empty if the peer presented none. */
export type ShownCertificates = readonly ParsedCertificate[];

/** To be called once for each connection: Node.js forgets the others as it returns them. Throws for unreadable ones. */
export function shownCertificates(socket: TLSSocket): ShownCertificates {
  const shown: ParsedCertificate[] = [];
  let each = socket.getPeerX509Certificate();
  while (each !== undefined) {
    const bits = each.publicKey.asymmetricKeyDetails?.modulusLength ?? 0;
    if (bits > SHOWN_RSA_BITS_MAX) {
      throw new Error(`tls: certificate contains an RSA key larger than ${SHOWN_RSA_BITS_MAX} bits`);
    }
    try {
      shown.push(parseCertificate(each));
    } catch (error) {
      throw new Error(`tls: failed to parse certificate: ${(error as Error).message}`);
    }
    each = each.issuerCertificate;
  }
  return shown;
}

/** Returns Go's error text for an untrusted peer certificate, or undefined if it is trusted. */
export function distrustOf(
  shown: ShownCertificates,
  authorities: AuthorityPool,
  expected: Expectation,
): string | undefined {
  const problem =
    verificationProblem(shown, authorities, expected, realWallTime()) ?? keyProblem(shown[0]!.source);
  return problem === undefined ? undefined : `tls: failed to verify certificate: ${problem}`;
}
