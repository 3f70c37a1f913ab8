/**
 * The certificates of a cluster's three CAs, and those that they issue. ECDSA signs with a random number, so two copies of
 * a CA's certificate differ in their signatures. They have the same name and key, so either verifies what the CA issues.
 */
import { createPublicKey, KeyObject, randomBytes, webcrypto, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { domainToASCII } from 'node:url';
import { canonicalAddress } from '../../base/stdx/index.ts';
import { certificateBlocks } from '../node/tls/pem.ts';
import type { IssuedTls } from '../node/tls/settings.ts';
import { loadX509Library } from '../node/tls/x509-library.ts';
import type { Secrets } from './cluster-file.ts';
import { type Authority, authorityKeyOf, idOf, secretsOf } from './derived.ts';

export type { IssuedTls };

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };

/** No clock can be wrong enough to leave this period. The end means "never" (RFC 5280, 4.1.2.5). */
const ALWAYS = { notBefore: new Date(0), notAfter: new Date('9999-12-31T23:59:59Z') };

const LOOPBACK = ['localhost', '127.0.0.1', '::1'];

async function openAuthority(secret: Buffer, authority: Authority) {
  const x509 = await loadX509Library();
  const { d, ...point } = authorityKeyOf(secret, authority);
  const keys = {
    privateKey: await webcrypto.subtle.importKey('jwk', { ...point, d: d! }, ALGORITHM, false, ['sign']),
    publicKey: await webcrypto.subtle.importKey('jwk', point, ALGORITHM, true, ['verify']),
  };
  const identifier = await x509.SubjectKeyIdentifierExtension.create(keys.publicKey);
  // The names differ between clusters, so that one bundle can hold the CAs of several.
  const name = `CN=Quoin ${authority} CA ${identifier.keyId.slice(0, 16)}`;
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    ...ALWAYS,
    serialNumber: '01',
    name,
    keys,
    signingAlgorithm: ALGORITHM,
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign, true),
      identifier,
    ],
  });
  return { x509, keys, name, keyId: identifier.keyId, pem: `${certificate.toString('pem')}\n` };
}

/** Resolves with the certificates of one CA for all secrets of the file. By default that is the content of `ca.crt`. */
export async function authorityPem(file: Secrets, authority: Authority = 'server'): Promise<string> {
  const opened = await Promise.all(secretsOf(file).map((secret) => openAuthority(secret, authority)));
  return opened.map(({ pem }) => pem).join('');
}

/** True if `pem` has only certificates that this CA of the file's secrets has signed. A CA signs its own. */
export function isAuthorityOf(file: Secrets, pem: string | Buffer, authority: Authority = 'server'): boolean {
  const keys = secretsOf(file).map((secret) =>
    createPublicKey({ format: 'jwk', key: { ...authorityKeyOf(secret, authority) } }),
  );
  try {
    const certificates = certificateBlocks(Buffer.from(pem)).map((block) => new X509Certificate(block));
    return certificates.length > 0 && certificates.every((each) => keys.some((key) => each.verify(key)));
  } catch {
    return false;
  }
}

interface Subject {
  readonly name: string;
  readonly hosts?: readonly string[];
  readonly serialNumber?: string;
}

/** A certificate has neither the zone of an address, nor the final dot of a name. */
function alternativeNames(hosts: readonly string[]) {
  return [...new Set(hosts.map((host) => canonicalAddress(host.replace(/%.*|\.$/, ''))))]
    .map((host) =>
      isIP(host) === 0
        ? ({ type: 'dns', value: domainToASCII(host) } as const)
        : ({ type: 'ip', value: host } as const),
    )
    .filter(({ value }) => value !== '');
}

/** Issues a certificate for a new key. */
async function issue(secret: Buffer, authority: Authority, { name, hosts, ...serial }: Subject) {
  const { x509, ...issuer } = await openAuthority(secret, authority);
  const keys = await webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
  const { serverAuth, clientAuth } = x509.ExtendedKeyUsage;
  const purposes = { server: [serverAuth], peer: [serverAuth, clientAuth], client: [clientAuth] };
  const certificate = await x509.X509CertificateGenerator.create({
    ...ALWAYS,
    ...serial,
    subject: new x509.Name([{ CN: [{ utf8String: name }] }]),
    issuer: issuer.name,
    publicKey: keys.publicKey,
    signingKey: issuer.keys.privateKey,
    signingAlgorithm: ALGORITHM,
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension(purposes[authority]),
      ...(hosts === undefined ? [] : [new x509.SubjectAlternativeNameExtension(alternativeNames(hosts))]),
      // Python's strict verification demands it.
      new x509.AuthorityKeyIdentifierExtension(issuer.keyId),
    ],
  });
  return {
    cert: `${certificate.toString('pem')}\n`,
    key: KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' }).toString(),
  };
}

/** Issues the certificate of a port, for the hosts and for loopback. */
export async function issueTls(
  file: Secrets,
  port: 'server' | 'peer',
  hosts: readonly string[],
): Promise<IssuedTls> {
  const pair = await issue(file.secret, port, { name: `Quoin ${port}`, hosts: [...hosts, ...LOOPBACK] });
  return { ...pair, authority: await authorityPem(file, port === 'peer' ? 'peer' : 'client') };
}

/** The start of the serial numbers that a secret gives to users. The first byte keeps them positive, and of one length. */
export const serialPrefixOf = (secret: Buffer): string => `10${idOf(secret)}`;

/** Issues a user's certificate. During a rotation it is of the new secret. */
export async function issueLogin({ secret, nextSecret = secret }: Secrets, user: string) {
  const serial = serialPrefixOf(nextSecret) + randomBytes(7).toString('hex');
  return { ...(await issue(nextSecret, 'client', { name: user, serialNumber: serial })), serial };
}
