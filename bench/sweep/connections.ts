/** New connections that make one call each. */
import { KeyObject, webcrypto } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { loadX509Library } from '../../src/host/node/tls/x509-library.ts';
import { TestAuthority, type TlsAccess } from '../../tests/support/harness/index.ts';
import { type Group, READERS, row } from './row.ts';

const RSA = {
  name: 'RSASSA-PKCS1-v1_5',
  hash: 'SHA-256',
  modulusLength: 2048,
  publicExponent: Uint8Array.of(1, 0, 1),
};

function visits(name: string, options: Group['options'] = {}): Group {
  const visit = row(`connect/${name}/1`, READERS, (server) => async () => {
    const client = await server.connect();
    await client.revision().finally(() => client.close());
  });
  return { options, rows: [visit] };
}

async function ecFiles(): Promise<Required<TlsAccess>> {
  const authority = await TestAuthority.make('ca');
  return { ca: authority.ca, ...(await authority.issue({ commonName: 'leaf' })) };
}

/** An authority issues certificates only with P-256 keys, so this one is made again with an RSA key. */
async function rsaFiles(): Promise<Required<TlsAccess>> {
  const { X509Certificate, X509CertificateGenerator } = await loadX509Library();
  const newKeys = () => webcrypto.subtle.generateKey(RSA, true, ['sign', 'verify']);
  const authority = await TestAuthority.make('ca', { keys: await newKeys() });
  const { cert, key } = await authority.issue({ commonName: 'leaf' });
  const { subject, issuer, extensions } = new X509Certificate(readFileSync(cert, 'utf8'));
  const { publicKey, privateKey } = await newKeys();
  const signingKey = authority.keys.privateKey;
  const made = await X509CertificateGenerator.create({ subject, issuer, extensions, publicKey, signingKey });
  writeFileSync(cert, made.toString('pem'));
  writeFileSync(key, KeyObject.from(privateKey).export({ type: 'pkcs8', format: 'pem' }));
  return { ca: authority.ca, cert, key };
}

export async function connectionGroups(): Promise<Group[]> {
  const groups = [visits('plain')];
  for (const [name, files] of Object.entries({ ec: await ecFiles(), rsa: await rsaFiles() })) {
    const { ca, cert, key } = files;
    const flags = [`--cert-file=${cert}`, `--key-file=${key}`];
    const mutual = [...flags, '--client-cert-auth', `--trusted-ca-file=${ca}`];
    groups.push(
      visits(`tls-${name}`, { flags, tls: { clients: { ca } } }),
      visits(`mutual-tls-${name}`, { flags: mutual, tls: { clients: files } }),
    );
  }
  return groups;
}
