/**
 * Certificate authorities for tests, made by a library and written as PEM files that programs take. Certificates are for
 * server and client alike, and last an hour by default.
 */
import { KeyObject, randomBytes, webcrypto } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import type { Extension, X509Certificate } from '@peculiar/x509';
import { loadX509Library } from '../../../src/host/node/tls/x509-library.ts';
import { tempDir } from './temp-dir.ts';

/** Paths of PEM files. */
export interface CertificateFiles {
  readonly cert: string;
  readonly key: string;
  /** In hexadecimal. */
  readonly serial: string;
}

export interface CertificateOptions {
  readonly commonName?: string;
  /** As a whole; default: `O=test` and the common name. */
  readonly subject?: string;
  /** The usages of the certificate; default: to sign in as client and as server. None of a kind: it does not say. */
  readonly keyUsages?: readonly KeyUsage[];
  readonly extendedUsages?: readonly ExtendedUsage[];
  /** Names and addresses; default: 127.0.0.1 and localhost. */
  readonly hosts?: readonly string[];
  /** Default: this moment. */
  readonly notBefore?: Date;
  readonly notAfter?: Date;
  /** Where to write; default: a new name in the authority's folder. */
  readonly path?: string;
}

export type KeyUsage =
  'digitalSignature' | 'keyEncipherment' | 'dataEncipherment' | 'keyCertSign' | 'cRLSign';
export type ExtendedUsage = 'serverAuth' | 'clientAuth' | 'codeSigning' | 'any';

export interface AuthorityOptions {
  /** The one that vouches for it; default: itself. */
  readonly issuer?: TestAuthority;
  /** Hosts that it may vouch for; default: all. */
  readonly onlyFor?: string;
  /** Default: another one for each. */
  readonly keys?: Keys;
  /** How long it and its certificates last. */
  readonly lifetimeMs?: number;
}

const EXTENDED_USAGES: Readonly<Record<ExtendedUsage, string>> = {
  serverAuth: '1.3.6.1.5.5.7.3.1',
  clientAuth: '1.3.6.1.5.5.7.3.2',
  codeSigning: '1.3.6.1.5.5.7.3.3',
  any: '2.5.29.37.0',
};

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const HOUR_MS = 3_600_000;

type Keys = webcrypto.CryptoKeyPair;

function newKeys(): Promise<Keys> {
  return webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
}

function newSerial(): string {
  const bytes = randomBytes(8);
  bytes[0]! = (bytes[0]! & 0x7f) | 0x40;
  return bytes.toString('hex');
}

/** Clocks that differ a little must not matter. */
function aWhileAgo(): Date {
  return new Date(Date.now() - HOUR_MS);
}

/** A constraint of names, which the library does not make: one permitted host. */
async function permittedHost(host: string): Promise<Extension> {
  const x509 = await loadX509Library();
  const wrap = (tag: number, content: Buffer): Buffer =>
    Buffer.concat([Buffer.of(tag, content.length), content]);
  const subtree = wrap(0x30, wrap(0x82, Buffer.from(host)));
  return new x509.Extension('2.5.29.30', true, wrap(0x30, wrap(0xa0, subtree)));
}

export class TestAuthority {
  readonly folder: string;
  /** Path of the authority's own certificate. */
  readonly ca: string;
  readonly #certificate: X509Certificate;
  readonly keys: Keys;
  readonly #lifetimeMs: number;
  #issued = 0;

  private constructor(folder: string, certificate: X509Certificate, keys: Keys, lifetimeMs: number) {
    this.#lifetimeMs = lifetimeMs;
    this.folder = folder;
    this.#certificate = certificate;
    this.keys = keys;
    this.ca = join(folder, 'ca.pem');
    writeFileSync(this.ca, certificate.toString('pem'));
  }

  /** @param name its common name, or its whole subject. */
  static async make(name: string, options: AuthorityOptions = {}): Promise<TestAuthority> {
    const x509 = await loadX509Library();
    const keys = options.keys ?? (await newKeys());
    const { lifetimeMs = HOUR_MS } = options;
    const subject = name.includes('=') ? name : `CN=${name}`;
    const certificate = await x509.X509CertificateGenerator.create({
      serialNumber: newSerial(),
      subject,
      issuer: options.issuer?.name ?? subject,
      notBefore: aWhileAgo(),
      notAfter: new Date(Date.now() + lifetimeMs),
      signingKey: (options.issuer?.keys ?? keys).privateKey,
      publicKey: keys.publicKey,
      signingAlgorithm: ALGORITHM,
      extensions: [
        new x509.BasicConstraintsExtension(true, undefined, true),
        new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
        ...(options.onlyFor === undefined ? [] : [await permittedHost(options.onlyFor)]),
      ],
    });
    return new TestAuthority(tempDir('pki'), certificate, keys, lifetimeMs);
  }

  /** The authority's own certificate. */
  get pem(): string {
    return this.#certificate.toString('pem');
  }

  get name(): string {
    return this.#certificate.subject;
  }

  /** A certificate and its key. */
  async issue(options: CertificateOptions = {}): Promise<CertificateFiles> {
    const x509 = await loadX509Library();
    const keys = await newKeys();
    const serial = newSerial();
    const { keyUsages = [], extendedUsages = ['serverAuth', 'clientAuth'] } = options;
    const hosts = options.hosts ?? ['127.0.0.1', 'localhost'];
    const names = hosts.map((host) => ({ type: isIP(host) === 0 ? 'dns' : 'ip', value: host }) as const);
    const certificate = await x509.X509CertificateGenerator.create({
      serialNumber: serial,
      subject:
        options.subject ?? (options.commonName === undefined ? 'O=test' : `O=test, CN=${options.commonName}`),
      issuer: this.#certificate.subject,
      notBefore: options.notBefore ?? aWhileAgo(),
      notAfter: options.notAfter ?? new Date(Date.now() + this.#lifetimeMs),
      signingKey: this.keys.privateKey,
      publicKey: keys.publicKey,
      signingAlgorithm: ALGORITHM,
      extensions: [
        ...(keyUsages.length === 0
          ? []
          : [
              new x509.KeyUsagesExtension(
                keyUsages.reduce((bits, each) => bits | x509.KeyUsageFlags[each], 0),
              ),
            ]),
        ...(extendedUsages.length === 0
          ? []
          : [new x509.ExtendedKeyUsageExtension(extendedUsages.map((each) => EXTENDED_USAGES[each]))]),
        ...(names.length === 0 ? [] : [new x509.SubjectAlternativeNameExtension(names)]),
      ],
    });
    const path = options.path ?? join(this.folder, `${options.commonName ?? 'cert'}-${++this.#issued}`);
    const files = { cert: `${path}.pem`, key: `${path}.key`, serial };
    writeFileSync(files.key, KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' }));
    writeFileSync(files.cert, certificate.toString('pem'));
    return files;
  }

  /** Flags of a member that shows a new certificate to the others, and demands one of theirs. */
  async peerFlags(): Promise<string[]> {
    const { cert, key } = await this.issue();
    return [
      `--peer-cert-file=${cert}`,
      `--peer-key-file=${key}`,
      `--peer-trusted-ca-file=${this.ca}`,
      '--peer-client-cert-auth',
    ];
  }

  /** Writes a list that revokes the serial numbers. */
  async revoke(path: string, serials: readonly string[], format: 'pem' | 'der' = 'pem'): Promise<void> {
    const x509 = await loadX509Library();
    const list = await x509.X509CrlGenerator.create({
      issuer: this.#certificate.subject,
      thisUpdate: aWhileAgo(),
      nextUpdate: new Date(Date.now() + HOUR_MS),
      signingKey: this.keys.privateKey,
      signingAlgorithm: ALGORITHM,
      entries: serials.map((serialNumber) => ({ serialNumber, revocationDate: aWhileAgo() })),
    });
    writeFileSync(path, format === 'pem' ? list.toString('pem') : Buffer.from(list.rawData));
  }
}
