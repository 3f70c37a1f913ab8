/** Keeps AWS credentials, and refreshes them before they expire. */
import { BackupError } from '../../../member/backup/index.ts';
import type { CredentialSource, Credentials } from './s3-credential-sources.ts';
import { NetworkError } from './s3-network.ts';
import type { Timing } from './s3-retries.ts';

/** Credentials are looked up again this long before they expire, and this often if they do not, as files may change. */
const REFRESH_MS = 5 * 60_000;
const REFRESH_MS_MIN = 10_000;

const OUTAGE =
  /TimeoutError|Throttling|Unable to connect|socket hang up|ETIMEDOUT|ECONN|UNREACH|status: (429|5\d\d)/;

export class S3Credentials {
  readonly #source: CredentialSource;
  readonly #region: string;
  readonly #timing: Timing;
  #current: Credentials | undefined;
  #loading: Promise<Credentials> | undefined;
  #refreshAt = 0;

  constructor(source: CredentialSource, region: string, timing: Timing) {
    this.#source = source;
    this.#region = region;
    this.#timing = timing;
  }

  /** Waits for the source only if there are no valid credentials. Rejects with a BackupError. */
  async get(): Promise<Credentials> {
    const current = this.#current;
    if (current !== undefined && this.#timing.now() < this.#refreshAt) return current;
    this.#loading ??= this.#load().finally(() => {
      this.#loading = undefined;
    });
    if (current === undefined || hasExpired(current)) return this.#loading;
    this.#loading.catch(() => {});
    return current;
  }

  /** The server has refused a request, so newer credentials may exist. */
  doubt(): void {
    this.#refreshAt = Math.min(this.#refreshAt, this.#timing.now() + REFRESH_MS_MIN);
  }

  /** The server says that these have expired. A late response must not drop their successors. */
  drop(credentials: Credentials): void {
    if (this.#current === credentials) this.#current = undefined;
  }

  async #load(): Promise<Credentials> {
    try {
      const credentials = await this.#source.load(this.#region);
      const lifeMs = credentials.expiration
        ? credentials.expiration.getTime() - Date.now() - REFRESH_MS
        : REFRESH_MS;
      this.#refreshAt = this.#timing.now() + Math.max(lifeMs, REFRESH_MS_MIN);
      this.#current = credentials;
      return credentials;
    } catch (error) {
      if (this.#current !== undefined && hasExpired(this.#current)) this.#current = undefined;
      this.#refreshAt = this.#timing.now() + REFRESH_MS_MIN;
      // The library's message can quote a file or a response, which may contain a secret.
      const { name, code = name } = error as NodeJS.ErrnoException;
      const problem = error instanceof NetworkError ? error.message : code;
      throw new BackupError(
        `cannot get S3 credentials from ${this.#source.name} (${problem})`,
        isOutage(error) ? { cause: 'unavailable', detail: 'no credentials' } : undefined,
      );
    }
  }
}

/** The providers for containers and instances keep the cause only in their messages. */
function isOutage(error: unknown): boolean {
  if (error instanceof NetworkError) return !error.isFinal;
  const { statusCode, $metadata } = error as { statusCode?: number; $metadata?: { httpStatusCode?: number } };
  const status = statusCode ?? $metadata?.httpStatusCode ?? 0;
  return status === 429 || status >= 500 || OUTAGE.test(String(error));
}

function hasExpired({ expiration }: Credentials): boolean {
  return expiration !== undefined && expiration.getTime() <= Date.now();
}
