/**
 * The authorities that the machine trusts, found where Go looks for them: `SSL_CERT_FILE` and `SSL_CERT_DIR`, or the places
 * of the common distributions. Elsewhere than on Unix the system is asked.
 */
import { X509Certificate } from 'node:crypto';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { getCACertificates } from 'node:tls';
import { AuthorityPool } from './authority-pool.ts';
import { parseCertificate } from './parsed-certificate.ts';
import { certificateBlocks } from './pem.ts';

/** The first file that exists is used. */
const FILES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/pki/tls/cacert.pem',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/cert.pem',
];
const FOLDERS = ['/etc/ssl/certs', '/etc/pki/tls/certs'];

function read(path: string): Buffer | undefined {
  try {
    return readFileSync(path);
  } catch {
    return undefined;
  }
}

/** Skips symbolic links to files in the same directory. */
function filesIn(folder: string): string[] {
  try {
    return readdirSync(folder, { withFileTypes: true })
      .map((entry) => ({ path: join(folder, entry.name), isLink: entry.isSymbolicLink() }))
      .filter(({ path, isLink }) => !isLink || readlinkSync(path).includes('/'))
      .map(({ path }) => path);
  } catch {
    return [];
  }
}

function* blocksOfUnix(env: NodeJS.ProcessEnv): Generator<string> {
  const { SSL_CERT_FILE: file, SSL_CERT_DIR: folders } = env;
  for (const path of file ? [file] : FILES) {
    const content = read(path);
    if (content === undefined) continue;
    yield* certificateBlocks(content);
    break;
  }
  for (const folder of folders ? folders.split(':') : FOLDERS) {
    for (const path of filesIn(folder)) yield* certificateBlocks(read(path) ?? Buffer.alloc(0));
  }
}

/** The system's authorities in PEM. The same one may come more than once. */
export function systemBlocks(
  env: NodeJS.ProcessEnv = process.env,
  platform: NodeJS.Platform = process.platform,
): Iterable<string> {
  return platform === 'win32' || platform === 'darwin' ? getCACertificates('system') : blocksOfUnix(env);
}

export function readSystemAuthorities(
  env: NodeJS.ProcessEnv = process.env,
  platform: NodeJS.Platform = process.platform,
): AuthorityPool {
  const pool = new AuthorityPool();
  for (const block of systemBlocks(env, platform)) {
    try {
      pool.add(parseCertificate(new X509Certificate(block)));
    } catch {
      // As in Go, a certificate that cannot be parsed is skipped.
    }
  }
  return pool;
}

let known: AuthorityPool | undefined;

/** Read when first asked for, and once, as in Go. */
export function systemAuthorities(): AuthorityPool {
  return (known ??= readSystemAuthorities());
}
