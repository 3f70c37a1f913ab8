/** Makes requests to a bucket: signs them, follows redirects, repeats them, and notes what the responses reveal. */
import { readFileSync } from 'node:fs';
import { BackupError, RefusedError } from '../../../member/backup/index.js';
import type { BucketLocation } from './location.js';
import { addressOf, type BucketAddress, DEFAULT_REGION, withProfile } from './s3-address.js';
import { type CredentialSource, credentialSourceOf } from './s3-credential-sources.js';
import { S3Credentials } from './s3-credentials.js';
import { type Failure, failureOf } from './s3-failure.js';
import { type HttpResponse, NetworkError, S3Network } from './s3-network.js';
import { Retries, type RetryOptions, type Timing } from './s3-retries.js';
import { type Credentials, contentHeadersOf, escaped, queryOf, signedHeadersOf } from './s3-signing.js';

const REDIRECTS_MAX = 3;

/** A message keeps its figure for the clock's offset until that changes by this much, so that rounding cannot flicker. */
const OFFSET_STEP_MS = 60_000;

/** The `Date` header is cut to whole seconds. */
const HALF_SECOND_MS = 500;

export interface S3Request {
  readonly method: 'GET' | 'PUT' | 'DELETE';
  /** Empty for the bucket itself. */
  readonly key: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
}

interface ClientParts {
  readonly location: BucketLocation;
  readonly isRegionFromProfile: boolean;
  readonly network: S3Network;
  readonly source: CredentialSource;
  readonly options: RetryOptions;
  readonly timing: Timing;
}

export class S3Client {
  clockOffsetMs: number | undefined;
  isVersioned = false;
  readonly #parts: ClientParts;
  readonly #credentials: S3Credentials;
  readonly #authorities: Buffer | undefined;
  #address: BucketAddress;
  #mayChangeRegion: boolean;
  #statedOffsetMs: number | undefined;
  #hasResponded = false;
  #hasSucceeded = false;

  private constructor(parts: ClientParts) {
    this.#parts = parts;
    this.#address = addressOf(parts.location);
    this.#mayChangeRegion = parts.isRegionFromProfile;
    this.#authorities = this.origin.startsWith('https:') ? readAuthorities() : undefined;
    this.#credentials = new S3Credentials(parts.source, this.#address.region, parts.timing);
  }

  /** Makes no request. Rejects with a BackupError. */
  static async open(given: BucketLocation, options: RetryOptions, timing: Timing): Promise<S3Client> {
    const network = new S3Network();
    const source = credentialSourceOf(given, network);
    const location = await withProfile(given, source.isProfile === true);
    const isRegionFromProfile = location.region !== given.region;
    return new S3Client({ location, isRegionFromProfile, network, source, options, timing });
  }

  get origin(): string {
    return new URL(this.#address.baseUrl).origin;
  }

  /** Resolves with the body, or with undefined if the object does not exist. `subject` begins the message of an error. */
  async call(subject: string, given: S3Request): Promise<Buffer | undefined> {
    const { network, options, timing } = this.#parts;
    const request = { ...given, headers: { ...given.headers, ...(await contentHeadersOf(given.body)) } };
    const retries = new Retries(options, timing);
    while (!network.signal.aborted) {
      const address = this.#address;
      const outcome = await unlessAborted(this.#attempt(request, address), network.signal);
      if (outcome === undefined) break;
      if (Buffer.isBuffer(outcome)) return outcome;
      const { kind, text } = outcome;
      if (kind === 'missing' && request.method !== 'PUT' && request.key !== '') return undefined;
      if (kind === 'misdirected') this.#changeRegion(outcome.region);
      if (this.#address !== address) continue;
      const message = `${subject}: ${text}`;
      if (request.method !== 'GET' && (kind === 'refused' || kind === 'full'))
        throw new RefusedError(message, kind === 'full');
      if (kind !== 'transient' && kind !== 'expired') throw new BackupError(message);
      const pauseMs = retries.pauseAfter(
        message,
        kind === 'expired' ? this.#hasSucceeded : this.#hasResponded,
      );
      if (pauseMs === undefined) throw new BackupError(message);
      await timing.pause(pauseMs, network.signal).catch(() => {});
    }
    throw new BackupError(`${subject}: the connection is closed`);
  }

  close(): void {
    this.#parts.network.close();
  }

  /** A profile's region was not chosen for this bucket, so the server may correct it once. */
  #changeRegion(region = DEFAULT_REGION): void {
    if (this.#mayChangeRegion) this.#address = addressOf({ ...this.#parts.location, region });
    this.#mayChangeRegion = false;
  }

  async #attempt(request: S3Request, address: BucketAddress): Promise<Buffer | Failure> {
    let credentials: Credentials;
    let response: HttpResponse;
    try {
      credentials = await this.#credentials.get();
      response = await this.#follow(request, address, credentials);
    } catch (error) {
      // The sources make their own retries, which are enough unless credentials have been found before.
      if (error instanceof BackupError)
        return { kind: this.#hasResponded ? 'transient' : 'final', text: error.message };
      if (error instanceof NetworkError)
        return { kind: error.isFinal ? 'final' : 'transient', text: error.message };
      throw error;
    }
    this.#observe(response);
    const { status, body } = response;
    // A server that has already sent status 200 can report an error only in the body.
    const isObject = request.method === 'GET' && request.key !== '';
    if (status >= 200 && status < 300 && (isObject || !body.includes('<Error>'))) {
      this.#hasSucceeded = true;
      return body;
    }
    const clockOffsetMs = this.#statedOffsetMs;
    const failure = failureOf(response, { ...address, key: request.key, credentials, clockOffsetMs });
    if (failure.kind === 'expired') this.#credentials.drop(credentials);
    else if (status >= 400 && status <= 403) this.#credentials.doubt();
    return failure;
  }

  /** Amazon sends a 307 while a new bucket's name spreads. It is temporary, so the other host is not remembered. */
  async #follow(request: S3Request, address: BucketAddress, credentials: Credentials): Promise<HttpResponse> {
    const { method, key, query = {}, body } = request;
    let { origin, pathname: path } = new URL(address.baseUrl);
    path += key.split('/').map(escaped).join('/');
    let { region } = address;
    for (let redirects = 0; ; redirects++) {
      const unsigned = { method, origin, path, region, query, headers: request.headers ?? {} };
      const headers = await signedHeadersOf(unsigned, credentials);
      const target = path + queryOf(query);
      const authorities = this.#authorities;
      const response = await this.#parts.network.send({ origin, method, target, headers, body, authorities });
      const next = redirects < REDIRECTS_MAX ? redirectOf(response, origin) : undefined;
      if (next === undefined) return response;
      ({ origin, pathname: path } = next);
      region = response.headers['x-amz-bucket-region']?.toString() ?? region;
    }
  }

  #observe({ headers, time }: HttpResponse): void {
    this.#hasResponded = true;
    const version = headers['x-amz-version-id'];
    if ((version && version !== 'null') || headers['x-amz-delete-marker'] === 'true') this.isVersioned = true;
    const offsetMs = time - Date.parse(headers.date ?? '') - HALF_SECOND_MS;
    this.clockOffsetMs = Number.isNaN(offsetMs) ? undefined : offsetMs;
    const isNear = Math.abs(offsetMs - (this.#statedOffsetMs ?? Number.NaN)) < OFFSET_STEP_MS;
    if (!isNear) this.#statedOffsetMs = this.clockOffsetMs;
  }
}

/** A request that was encrypted is never repeated in the clear. */
function redirectOf({ status, headers: { location } }: HttpResponse, origin: string): URL | undefined {
  if ((status !== 307 && status !== 308) || !location || !URL.canParse(location, origin)) return undefined;
  const url = new URL(location, origin);
  return url.protocol === 'https:' || url.protocol === new URL(origin).protocol ? url : undefined;
}

function readAuthorities(): Buffer | undefined {
  const path = process.env['AWS_CA_BUNDLE'];
  try {
    return path ? readFileSync(path) : undefined;
  } catch (error) {
    throw new BackupError(`cannot read AWS_CA_BUNDLE ${path}: ${(error as NodeJS.ErrnoException).code}`);
  }
}

/** Resolves with undefined as soon as the signal is aborted, because a source of credentials cannot be interrupted. */
function unlessAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const stop = (): void => resolve(undefined);
    signal.addEventListener('abort', stop);
    void work.then(resolve, reject).finally(() => signal.removeEventListener('abort', stop));
  });
}
