/** Finds AWS credentials in the first source that is configured. Instance metadata is queried only if the URL asks for it. */
import { fromEnv } from '@aws-sdk/credential-provider-env';
import { BackupError } from '../../backup/index.js';
import type { BucketLocation } from './location.js';

type Provider = ReturnType<typeof fromEnv>;
type Credentials = Awaited<ReturnType<Provider>>;

/** Credentials are looked up again this long before they expire, and this often if they do not, as files may change. */
const REFRESH_MS = 5 * 60_000;
const REFRESH_MS_MIN = 10_000;
const REQUEST_TIMEOUT_MS = 10_000;

interface CredentialSource {
  readonly name: string;
  readonly isSet: boolean;
  open(): Promise<Provider>;
}

function sourcesOf({ region, usesInstanceMetadata }: BucketLocation): CredentialSource[] {
  const has = (variable: string): boolean => Boolean(process.env[`AWS_${variable}`]);
  const requestHandler = { connectionTimeout: REQUEST_TIMEOUT_MS, socketTimeout: REQUEST_TIMEOUT_MS };
  const clientConfig = { region, requestHandler };
  return [
    {
      name: 'AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY',
      isSet: has('ACCESS_KEY_ID'),
      open: async () => fromEnv(),
    },
    {
      name: 'AWS_WEB_IDENTITY_TOKEN_FILE',
      isSet: has('WEB_IDENTITY_TOKEN_FILE') && !has('PROFILE'),
      open: async () =>
        (await import('@aws-sdk/credential-provider-web-identity')).fromTokenFile({ clientConfig }),
    },
    {
      name: 'the container credentials endpoint',
      isSet: has('CONTAINER_CREDENTIALS_FULL_URI') || has('CONTAINER_CREDENTIALS_RELATIVE_URI'),
      open: async () => (await import('@aws-sdk/credential-provider-http')).fromHttp(),
    },
    {
      name: 'instance metadata',
      isSet: usesInstanceMetadata,
      open: async () => (await import('@smithy/credential-provider-imds')).fromInstanceMetadata(),
    },
    {
      name: 'the AWS credentials file, and AWS_ACCESS_KEY_ID is not set',
      isSet: true,
      open: async () =>
        (await import('@aws-sdk/credential-provider-ini')).fromIni({ clientConfig, ignoreCache: true }),
    },
  ];
}

export class S3Credentials {
  readonly #source: CredentialSource;
  #current: Promise<Credentials> | undefined;
  #refreshAt = 0;

  constructor(location: BucketLocation) {
    this.#source = sourcesOf(location).find(({ isSet }) => isSet)!;
  }

  get(): Promise<Credentials> {
    if (this.#current === undefined || Date.now() >= this.#refreshAt) {
      this.#refreshAt = Number.POSITIVE_INFINITY;
      this.#current = this.#load();
    }
    return this.#current;
  }

  /** The server has refused the credentials, so newer ones may exist. */
  forget(): void {
    this.#refreshAt = Math.min(this.#refreshAt, Date.now() + REFRESH_MS_MIN);
  }

  async #load(): Promise<Credentials> {
    try {
      const credentials = await (await this.#source.open())();
      const lifeMs = credentials.expiration
        ? credentials.expiration.getTime() - Date.now() - REFRESH_MS
        : REFRESH_MS;
      this.#refreshAt = Date.now() + Math.max(lifeMs, REFRESH_MS_MIN);
      return credentials;
    } catch (error) {
      this.#refreshAt = 0;
      // The library's message can quote a file or a response, which may contain a secret.
      const { name, code = name } = error as NodeJS.ErrnoException;
      throw new BackupError(`cannot get S3 credentials from ${this.#source.name} (${code})`);
    }
  }
}
