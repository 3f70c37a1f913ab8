/** Makes requests to a bucket: gets their credentials, follows redirects, repeats them, and notes what the responses reveal. */
import { readFileSync } from 'node:fs';
import { BackupError, RefusedError } from '../../../member/backup/index.ts';
import type { BucketLocation } from './location.ts';
import { addressOf, type BucketAddress, DEFAULT_REGION, withProfile } from './s3-address.ts';
import { type CredentialSource, type Credentials, credentialSourceOf } from './s3-credential-sources.ts';
import { S3Credentials } from './s3-credentials.ts';
import { type Failure, failureOf, faultOf } from './s3-failure.ts';
import { type HttpRequest, type HttpResponse, NetworkError, S3Network } from './s3-network.ts';
import { Retries, type RetryOptions, type Timing } from './s3-retries.ts';
import { type Exchange, exchange, type S3Request, type Target } from './s3-sdk.ts';

const REDIRECTS_MAX = 3;

/** A message keeps its figure for the clock's offset until that changes by this much, so that rounding cannot flicker. */
const OFFSET_STEP_MS = 60_000;

/** The `Date` header is cut to whole seconds. */
const HALF_SECOND_MS = 500;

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
    const source = await credentialSourceOf(given, network);
    const location = await withProfile(given, source.isProfile === true);
    const isRegionFromProfile = location.region !== given.region;
    return new S3Client({ location, isRegionFromProfile, network, source, options, timing });
  }

  get origin(): string {
    return new URL(this.#address.baseUrl).origin;
  }

  /** Resolves with undefined if the object does not exist. `subject` begins the message of an error. */
  async call<T>(subject: string, request: S3Request<T>): Promise<Exchange<T> | undefined> {
    const { network, options, timing } = this.#parts;
    const retries = new Retries(options, timing);
    const began = timing.now();
    while (!network.signal.aborted) {
      const address = this.#address;
      const outcome = await unlessAborted(this.#attempt(request, address), network.signal);
      if (outcome === undefined) break;
      if ('response' in outcome) return outcome;
      const { kind, text } = outcome;
      if (kind === 'missing' && request.method !== 'PUT' && request.key !== '') return undefined;
      if (kind === 'misdirected') this.#changeRegion(outcome.region);
      if (this.#address !== address) continue;
      const message = `${subject}: ${text}`;
      if (request.method !== 'GET' && (kind === 'refused' || kind === 'full'))
        throw new RefusedError(message, kind === 'full');
      const fault = request.method === 'GET' ? faultOf(outcome) : undefined;
      if (kind !== 'transient' && kind !== 'expired') throw new BackupError(message, fault);
      const pauseMs = retries.pauseAfter(
        message,
        kind === 'expired' ? this.#hasSucceeded : this.#hasResponded,
      );
      if (pauseMs === undefined) throw new BackupError(message, fault, timing.now() - began);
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

  async #attempt<T>(request: S3Request<T>, address: BucketAddress): Promise<Exchange<T> | Failure> {
    let credentials: Credentials;
    let result: Exchange<T>;
    try {
      credentials = await this.#credentials.get();
      result = await this.#follow(request, address, credentials);
    } catch (error) {
      // The sources make their own retries, which are enough unless credentials have been found before.
      if (error instanceof BackupError)
        return { kind: this.#hasResponded ? 'transient' : 'final', text: error.message, fault: error.fault };
      if (!(error instanceof NetworkError)) throw error;
      const detail = /^E[A-Z_]+$/.exec(error.code ?? '')?.[0];
      return { kind: error.isFinal ? 'final' : 'transient', detail, text: error.message };
    }
    const { response, error } = result;
    this.#observe(request, response);
    if (error === undefined) {
      this.#hasSucceeded = true;
      return result;
    }
    const clockOffsetMs = this.#statedOffsetMs;
    const failure = failureOf(response, error, { ...address, key: request.key, credentials, clockOffsetMs });
    if (failure.kind === 'expired') this.#credentials.drop(credentials);
    else if (failure.kind !== 'cold' && response.status >= 400 && response.status <= 403)
      this.#credentials.doubt();
    return failure;
  }

  /** Amazon sends a 307 while a new bucket's name spreads. It is temporary, so the other host is not remembered. */
  async #follow<T>(request: S3Request<T>, first: Target, credentials: Credentials): Promise<Exchange<T>> {
    const send = (built: HttpRequest) =>
      this.#parts.network.send({ ...built, authorities: this.#authorities });
    for (let [target, redirects] = [first, 0]; ; redirects++) {
      const result = await exchange(request, target, credentials, send);
      const { response } = result;
      const next =
        redirects < REDIRECTS_MAX ? redirectOf(response, new URL(target.baseUrl).origin) : undefined;
      if (next === undefined) return result;
      const region = response.headers['x-amz-bucket-region']?.toString() ?? target.region;
      target = { baseUrl: next.origin, path: next.pathname, region };
    }
  }

  #observe({ method }: S3Request<unknown>, { headers, time }: HttpResponse): void {
    this.#hasResponded = true;
    // Cloudflare R2 keeps no versions, but names one in its response to an upload.
    const version = method === 'PUT' ? undefined : headers['x-amz-version-id'];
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
