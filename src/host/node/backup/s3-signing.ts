/** The checksums and the signature of a request to S3. */

import { createHash, createHmac, type Hash, type Hmac, subtle } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { SignatureV4 } from '@smithy/signature-v4';
import { threadPool } from '../thread-pool.js';

/** MD5 runs on the main thread. A slice of this size delays a member's clients by about half a millisecond. */
const MD5_SLICE_BYTES = 256 * 1024;

export interface Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  readonly expiration?: Date;
}

export interface UnsignedRequest {
  readonly method: string;
  readonly origin: string;
  /** Escaped. */
  readonly path: string;
  readonly region: string;
  readonly query: Readonly<Record<string, string>>;
  readonly headers: Readonly<Record<string, string>>;
}

/** The hash in the shape that the signer expects. */
class SignerHash {
  readonly #hash: Hash | Hmac;

  constructor(secret?: string | ArrayBuffer | ArrayBufferView) {
    this.#hash =
      secret === undefined ? createHash('sha256') : createHmac('sha256', secret as string | Uint8Array);
  }

  update(data: string | ArrayBuffer | ArrayBufferView): void {
    this.#hash.update(data as string | Uint8Array);
  }

  async digest(): Promise<Uint8Array> {
    return this.#hash.digest();
  }
}

/** Percent-encoding as the signature requires it (RFC 3986). */
export function escaped(text: string): string {
  return encodeURIComponent(text).replace(
    /[!'()*]/g,
    (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`,
  );
}

/** Empty, or begins with a question mark. */
export function queryOf(query: Readonly<Record<string, string>>): string {
  const pairs = Object.entries(query).map(([name, value]) => `${name}=${escaped(value)}`);
  return pairs.length === 0 ? '' : `?${pairs.join('&')}`;
}

/** The headers that describe a body. A bucket with Object Lock refuses an upload without a checksum of its own. */
export async function contentHeadersOf(body: Uint8Array | undefined): Promise<Record<string, string>> {
  const sha256 = Buffer.from(
    await threadPool.run('compute', () => subtle.digest('SHA-256', body ?? new Uint8Array())),
  );
  const headers = { 'x-amz-content-sha256': sha256.toString('hex') };
  if (body === undefined) return headers;
  const md5 = await md5Of(body);
  // Every server knows Content-MD5, but not every one knows the newer header.
  const checksum = md5 ? { 'content-md5': md5 } : { 'x-amz-checksum-sha256': sha256.toString('base64') };
  return { ...headers, ...checksum, 'content-length': String(body.length) };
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

/** Signs with the local clock, even if it is known to be wrong: the refusal keeps wrong times out of the archive. */
export async function signedHeadersOf(
  request: UnsignedRequest,
  credentials: Credentials,
): Promise<Record<string, string>> {
  const { method, origin, path, region, query, headers } = request;
  const { protocol, host, hostname } = new URL(origin);
  const signer = new SignatureV4({
    service: 's3',
    region,
    credentials,
    sha256: SignerHash,
    uriEscapePath: false,
  });
  return (await signer.sign({ method, protocol, hostname, path, query, headers: { ...headers, host } }))
    .headers;
}
