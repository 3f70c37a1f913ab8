/** The certificates that a peer has presented, and their verification. */

import { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import { realWallTime } from '../clock.ts';
import type { AuthorityPool } from './authority-pool.ts';
import { certificatesIn } from './certificate-message.ts';
import { type Expectation, keyProblem, verificationProblem } from './chain.ts';
import { CAN_TAP, type HandshakeTap } from './handshake-tap.ts';
import { PARSED_BYTES_MAX, PARSED_CERTIFICATES_MAX, SHOWN_RSA_BITS_MAX } from './limits.ts';
import { type ParsedCertificate, parseCertificate } from './parsed-certificate.ts';

/** The leaf comes first. Empty if the peer presented none. */
export type ShownCertificates = readonly ParsedCertificate[];

/** OpenSSL's option that asks the peer not to compress its certificates, which Go never does. */
export const NO_CERTIFICATE_COMPRESSION = CAN_TAP ? 2 ** 34 : 0;

/** To be called once, when the handshake is complete. Throws for unreadable certificates. */
export function shownCertificates(socket: TLSSocket, tap: HandshakeTap): ShownCertificates {
  return chainOf(socket, tap).map(parseOnce);
}

/** The same peers connect again and again, and OpenSSL is slow to decode a key. The map has the last used at its end. */
const parsed = new Map<string, ParsedCertificate>();

function parseOnce(raw: Buffer): ParsedCertificate {
  const der = raw.toString('latin1');
  const certificate = parsed.get(der) ?? parseShown(new X509Certificate(pemOf(raw)));
  parsed.delete(der);
  if (der.length <= PARSED_BYTES_MAX) parsed.set(der, certificate);
  if (parsed.size > PARSED_CERTIFICATES_MAX) parsed.delete(parsed.keys().next().value!);
  return certificate;
}

function parseShown(source: X509Certificate): ParsedCertificate {
  const bits = source.publicKey.asymmetricKeyDetails?.modulusLength ?? 0;
  if (bits > SHOWN_RSA_BITS_MAX)
    throw new Error(`tls: certificate contains an RSA key larger than ${SHOWN_RSA_BITS_MAX} bits`);
  try {
    return parseCertificate(source);
  } catch (error) {
    throw new Error(`tls: failed to parse certificate: ${(error as Error).message}`);
  }
}

/**
 * `getPeerX509Certificate()` keeps a long chain in memory for many collections, and `getPeerCertificate(true)` omits some, so those are
 * read from the handshake (decision 4). The leaf always comes from OpenSSL, which has checked that the peer has its key.
 */
function chainOf(socket: TLSSocket, tap: HandshakeTap): Buffer[] {
  const input = tap();
  const others = input && certificatesIn(input, socket.getCipher().standardName)?.slice(1);
  if (others !== undefined && others.length > 0) return [socket.getPeerCertificate().raw, ...others];
  const chain: Buffer[] = [];
  for (let each = socket.getPeerX509Certificate(); each !== undefined; each = each.issuerCertificate)
    chain.push(each.raw);
  return chain;
}

/** Node.js searches its input for PEM first. Given DER, it would return another certificate that the peer had embedded in it. */
function pemOf(der: Buffer): string {
  const lines = der.toString('base64').replace(/.{1,64}/g, '$&\n');
  return `-----BEGIN CERTIFICATE-----\n${lines}-----END CERTIFICATE-----\n`;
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
