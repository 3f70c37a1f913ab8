/** The authorities that a client trusts unless it is given its own: the system's, and those of `NODE_EXTRA_CA_CERTS`. */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { rootCertificates } from 'node:tls';
import { systemClock } from '../clock.ts';
import { AuthorityPool } from '../tls/authority-pool.ts';
import { parseCertificate } from '../tls/parsed-certificate.ts';
import { certificateBlocks } from '../tls/pem.ts';
import { systemBlocks } from '../tls/system-authorities.ts';

/** Parsing all of them takes hundreds of milliseconds, so the event loop gets a turn in between. */
const CERTIFICATES_PER_TURN = 8;

let known: Promise<AuthorityPool> | undefined;

export function defaultAuthorities(): Promise<AuthorityPool> {
  return (known ??= read());
}

async function read(): Promise<AuthorityPool> {
  const system = [...systemBlocks()];
  // Slim container images have no store. Node.js has its own.
  const blocks = new Set([...(system.length > 0 ? system : rootCertificates), ...extraBlocks()]);
  const pool = new AuthorityPool();
  for (const [i, block] of [...blocks].entries()) {
    if (i % CERTIFICATES_PER_TURN === 0) await new Promise<void>((resolve) => systemClock.defer(resolve));
    try {
      pool.add(parseCertificate(new X509Certificate(block)));
    } catch {
      // As in Go, a malformed one is skipped.
    }
  }
  return pool;
}

function extraBlocks(): Iterable<string> {
  const path = process.env['NODE_EXTRA_CA_CERTS'];
  try {
    return path ? certificateBlocks(readFileSync(path)) : [];
  } catch {
    // Node.js has warned about the file already.
    return [];
  }
}
