/** An archive in a bucket. It needs only PutObject, GetObject, ListObjectsV2 and DeleteObject, without conditions. */
import { createHash, createHmac, type Hash, type Hmac, subtle } from 'node:crypto';
import { readFileSync } from 'node:fs';
import * as http from 'node:http';
import * as https from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import { SignatureV4 } from '@smithy/signature-v4';
import { BackupError, type ObjectStore, type StoredObject } from '../../backup/index.js';
import type { BucketLocation } from './location.js';
import { S3Credentials } from './s3-credentials.js';

/** A request fails after this long without any traffic. */
const SILENCE_MS = 10_000;

/** The pauses before the retries of a request that failed on the way, or with a server error. */
const RETRY_PAUSES_MS = [100, 400];

/** Shorter than the time after which servers close an idle connection. */
const IDLE_CONNECTION_MS = 4000;

const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };

interface S3Request {
  readonly method: 'GET' | 'PUT' | 'DELETE';
  /** Empty for the bucket itself. */
  readonly key: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
}

interface S3Response {
  readonly status: number;
  readonly headers: http.IncomingHttpHeaders;
  readonly body: Buffer;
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
function escaped(text: string): string {
  return encodeURIComponent(text).replace(
    /[!'()*]/g,
    (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`,
  );
}

/** The texts of the elements with this name. S3's responses need no more of XML. */
function elements(xml: Buffer, name: string): string[] {
  return [...xml.toString().matchAll(new RegExp(`<${name}>([^<]*)</${name}>`, 'g'))].map(([, text]) =>
    text!.replace(/&(#?)(\w+);/g, (whole, isNumber: string, entity: string) =>
      isNumber ? String.fromCodePoint(Number(`0${entity}`)) : (ENTITIES[entity] ?? whole),
    ),
  );
}

function authoritiesOf(path: string | undefined): { ca?: Buffer } {
  try {
    return path ? { ca: readFileSync(path) } : {};
  } catch (error) {
    throw new BackupError(`cannot read AWS_CA_BUNDLE ${path}: ${(error as NodeJS.ErrnoException).code}`);
  }
}

export class S3Store implements ObjectStore {
  readonly url: string;
  readonly #prefix: string;
  readonly #base: URL;
  readonly #agent: http.Agent;
  readonly #credentials: S3Credentials;
  readonly #signer: SignatureV4;
  #isClosed = false;

  constructor(location: BucketLocation) {
    const { bucket, prefix, region, baseUrl } = location;
    this.url = `s3://${bucket}/${prefix}`.slice(0, -1);
    this.#prefix = prefix;
    this.#base = new URL(baseUrl);
    const options = { keepAlive: true, timeout: IDLE_CONNECTION_MS };
    this.#agent =
      this.#base.protocol === 'https:'
        ? new https.Agent({ ...options, ...authoritiesOf(process.env['AWS_CA_BUNDLE']) })
        : new http.Agent(options);
    this.#credentials = new S3Credentials(location);
    const credentials = () => this.#credentials.get();
    this.#signer = new SignatureV4({
      service: 's3',
      region,
      credentials,
      sha256: SignerHash,
      uriEscapePath: false,
    });
  }

  async put(name: string, body: Uint8Array): Promise<void> {
    await this.#call('write to', { method: 'PUT', key: this.#prefix + name, body });
  }

  async get(name: string): Promise<Uint8Array | undefined> {
    return (await this.#call('read', { method: 'GET', key: this.#prefix + name }))?.body;
  }

  async *list(folder: string, after = ''): AsyncGenerator<string> {
    for await (const { name } of this.sizes(folder, after)) yield name;
  }

  async *sizes(folder: string, after = ''): AsyncGenerator<StoredObject> {
    const first = { 'list-type': '2', prefix: this.#prefix + folder };
    let query: Record<string, string> =
      after === '' ? first : { ...first, 'start-after': this.#prefix + after };
    for (;;) {
      const body = (await this.#call('list', { method: 'GET', key: '', query }))?.body;
      // Any other page would look like an empty archive.
      if (body?.includes('<ListBucketResult') !== true) {
        throw new BackupError(
          `cannot list ${this.url}: ${this.#base.origin} does not respond like an S3 server`,
        );
      }
      const sizes = elements(body, 'Size');
      for (const [i, key] of elements(body, 'Key').entries()) {
        if (!key.endsWith('/')) yield { name: key.slice(this.#prefix.length), bytes: Number(sizes[i] ?? 0) };
      }
      if (elements(body, 'IsTruncated')[0] !== 'true') return;
      query = { ...query, 'continuation-token': elements(body, 'NextContinuationToken')[0] ?? '' };
    }
  }

  async delete(name: string): Promise<void> {
    await this.#call('delete from', { method: 'DELETE', key: this.#prefix + name });
  }

  close(): void {
    this.#isClosed = true;
    this.#agent.destroy();
  }

  /** Resolves with undefined if the object does not exist. */
  async #call(action: string, request: S3Request): Promise<S3Response | undefined> {
    for (let retries = 0; ; retries++) {
      const response = await this.#send(request);
      let problem: string;
      if (response instanceof Error) {
        problem = `${this.#base.origin}: ${(response as NodeJS.ErrnoException).code ?? response.message}`;
      } else {
        const { status, headers, body } = response;
        if (status >= 200 && status < 300) return response;
        // Only the code is shown, because the rest of an error response can quote the credentials.
        const code = /^\w{1,64}$/.exec(elements(body, 'Code')[0] ?? '')?.[0] ?? '';
        if (code === 'NoSuchKey' && request.method !== 'PUT') return undefined;
        if (status === 400 || status === 403) this.#credentials.forget();
        const region = status < 403 ? headers['x-amz-bucket-region'] : undefined;
        problem =
          `HTTP ${status} ${code}`.trim() + (region ? ` (the bucket is in the region ${region})` : '');
      }
      const isTransient = response instanceof Error || response.status >= 500 || response.status === 429;
      if (!isTransient || this.#isClosed || retries === RETRY_PAUSES_MS.length) {
        throw new BackupError(`cannot ${action} ${this.url}: ${problem}`);
      }
      await sleep(RETRY_PAUSES_MS[retries]);
    }
  }

  /** Resolves with an Error if there is no response. */
  async #send({ method, key, query = {}, body = new Uint8Array() }: S3Request): Promise<S3Response | Error> {
    const { protocol, host, hostname, pathname } = this.#base;
    const path = pathname + key.split('/').map(escaped).join('/');
    const digest = Buffer.from(await subtle.digest('SHA-256', body));
    const unsigned: Record<string, string> = { host, 'x-amz-content-sha256': digest.toString('hex') };
    if (method === 'PUT') unsigned['content-length'] = String(body.length);
    const { headers } = await this.#signer.sign({
      method,
      protocol,
      hostname,
      path,
      query,
      headers: unsigned,
    });
    const search = Object.entries(query).map(([name, value]) => `${name}=${escaped(value)}`);
    if (this.#isClosed) return new Error('the connection is closed');
    return new Promise((resolve) => {
      const target = search.length === 0 ? path : `${path}?${search.join('&')}`;
      const options = { method, path: target, headers, agent: this.#agent, timeout: SILENCE_MS };
      const request = (protocol === 'https:' ? https : http).request(this.#base, options, (response) => {
        const chunks: Buffer[] = [];
        response.on('data', (chunk: Buffer) => chunks.push(chunk));
        response.on('error', resolve);
        response.on('end', () =>
          resolve({ status: response.statusCode!, headers: response.headers, body: Buffer.concat(chunks) }),
        );
      });
      request.on('timeout', () => request.destroy(new Error(`no response for ${SILENCE_MS / 1000} s`)));
      request.on('error', resolve);
      request.end(body);
    });
  }
}
