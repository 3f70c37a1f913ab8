/** The checksums of an upload to S3, computed without holding up a member's clients. */

import { createHash, type Hash, subtle } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { threadPool } from '../thread-pool.ts';

/** MD5 runs on the main thread. A slice of this size delays a member's clients by about half a millisecond. */
const MD5_SLICE_BYTES = 256 * 1024;

export interface Checksums {
  /** For the signature, in hexadecimal. */
  readonly sha256: string;
  /** A bucket with Object Lock refuses an upload without a checksum of its own. */
  readonly input: { readonly ContentMD5: string } | { readonly ChecksumSHA256: string };
}

export async function checksumsOf(body: Uint8Array): Promise<Checksums> {
  const sha256 = Buffer.from(
    await threadPool.run('compute', () => subtle.digest('SHA-256', body as Uint8Array<ArrayBuffer>)),
  );
  const md5 = await md5Of(body);
  // Every server knows Content-MD5, but not every one knows the newer header.
  const input = md5 ? { ContentMD5: md5 } : { ChecksumSHA256: sha256.toString('base64') };
  return { sha256: sha256.toString('hex'), input };
}

/** Resolves with undefined in FIPS mode, which has no MD5. */
async function md5Of(body: Uint8Array): Promise<string | undefined> {
  let hash: Hash;
  try {
    hash = createHash('md5');
  } catch {
    return undefined;
  }
  for (let at = 0; at < body.length; at += MD5_SLICE_BYTES) {
    if (at > 0) await nextTurn();
    hash.update(body.subarray(at, at + MD5_SLICE_BYTES));
  }
  return hash.digest('base64');
}
