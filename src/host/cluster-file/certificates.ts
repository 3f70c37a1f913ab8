/**
 * The certificates of a cluster's two CAs, and those that they issue. ECDSA signs with a random number, so two copies of
 * a CA's certificate differ in their signatures. They have the same name and key, so either verifies what the CA issues.
 */
import { createPublicKey, KeyObject, webcrypto, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { domainToASCII } from 'node:url';
import { canonicalAddress } from '../../base/stdx/index.ts';
import type { IssuedTls } from '../node/tls/settings.ts';
import { loadX509Library } from '../node/tls/x509-library.ts';
import { type Authority, authorityKeyOf, type Secret } from './derived.ts';

export type { IssuedTls };

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };

/** No clock can be wrong enough to leave this period. The end means "never" (RFC 5280, 4.1.2.5). */
const ALWAYS = { notBefore: new Date(0), notAfter: new Date('9999-12-31T23:59:59Z') };

const LOOPBACK = ['localhost', '127.0.0.1', '::1'];

async function openAuthority(file: Secret, authority: Authority) {
  const x509 = await loadX509Library();
  const { d, ...point } = authorityKeyOf(file, authority);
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

/** Resolves with the content of `ca.crt`. */
export async function authorityPem(file: Secret): Promise<string> {
  return (await openAuthority(file, 'server')).pem;
}

/** True if `pem` is a `ca.crt` of this secret. */
export function isAuthorityOf(file: Secret, pem: string | Buffer): boolean {
  const key = createPublicKey({ format: 'jwk', key: { ...authorityKeyOf(file, 'server') } });
  try {
    return new X509Certificate(pem).publicKey.equals(key);
  } catch {
    return false;
  }
}

/** Issues a certificate with a new key, for the hosts and for loopback. Only a peer's can also identify a client. */
export async function issueTls(
  file: Secret,
  authority: Authority,
  hosts: readonly string[],
): Promise<IssuedTls> {
  const { x509, ...issuer } = await openAuthority(file, authority);
  const keys = await webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
  // A certificate has neither the zone of an address, nor the final dot of a name.
  const names = [
    ...new Set([...hosts, ...LOOPBACK].map((host) => canonicalAddress(host.replace(/%.*|\.$/, '')))),
  ]
    .map((host) =>
      isIP(host) === 0
        ? ({ type: 'dns', value: domainToASCII(host) } as const)
        : ({ type: 'ip', value: host } as const),
    )
    .filter(({ value }) => value !== '');
  const { serverAuth, clientAuth } = x509.ExtendedKeyUsage;
  const certificate = await x509.X509CertificateGenerator.create({
    ...ALWAYS,
    subject: `CN=Quoin ${authority}`,
    issuer: issuer.name,
    publicKey: keys.publicKey,
    signingKey: issuer.keys.privateKey,
    signingAlgorithm: ALGORITHM,
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension(authority === 'peer' ? [serverAuth, clientAuth] : [serverAuth]),
      new x509.SubjectAlternativeNameExtension(names),
      // Python's strict verification demands it.
      new x509.AuthorityKeyIdentifierExtension(issuer.keyId),
    ],
  });
  return {
    cert: `${certificate.toString('pem')}\n`,
    key: KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' }).toString(),
    authority: issuer.pem,
  };
}
