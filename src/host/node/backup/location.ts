/** Reads the URL of an archive. Its errors never repeat the URL, which may contain a secret by mistake. */
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

/** What the URL and the environment variables say. Where a setting is undefined, the AWS profile or the default applies. */
export interface BucketLocation {
  readonly kind: 's3';
  readonly bucket: string;
  /** Empty, or ends with a slash. */
  readonly prefix: string;
  readonly region: string | undefined;
  readonly endpoint: string | undefined;
  readonly isPathStyle: boolean | undefined;
  readonly usesFips: boolean | undefined;
  readonly usesDualStack: boolean | undefined;
  readonly usesInstanceMetadata: boolean;
  /** The server-side encryption that each upload asks for. */
  readonly encryption: string | undefined;
  readonly kmsKeyId: string | undefined;
}

export type Location = { readonly kind: 'folder'; readonly path: string } | BucketLocation;

export type Environment = Readonly<Record<string, string | undefined>>;

/** `message` completes the name of the flag. */
export class LocationError extends Error {
  override readonly name = 'LocationError';
}

const OPTIONS = ['endpoint', 'region', 'path-style', 'instance-metadata', 'sse', 'sse-kms-key-id'];
const ENCRYPTIONS = ['AES256', 'aws:kms', 'aws:kms:dsse'];

/** Ceph names another tenant's bucket `tenant:bucket`. Digits after the colon are a port, given by mistake. */
const BUCKET_NAME = /^(?:\w*:(?!\d+$))?\w[\w.-]{1,254}$/;
export const REGION_NAME = /^[\w-]+$/;

const NO_CREDENTIALS =
  'must not contain credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY instead';

/** Throws {@link LocationError}. */
export function parseLocation(given: string, environment: Environment): Location {
  const text = given.trim();
  const scheme = /^([a-z][a-z\d+.-]+):\//i.exec(text)?.[1]?.toLowerCase();
  if (scheme === 's3') return parseBucket(text, environment);
  if (scheme === undefined && text !== '' && !/^s3:/i.test(text))
    return { kind: 'folder', path: resolve(text) };
  if (scheme !== 'file') {
    throw new LocationError(
      'must be a directory or s3://BUCKET/PREFIX; for another S3 server, add ?endpoint=URL',
    );
  }
  try {
    return { kind: 'folder', path: resolve(fileURLToPath(text)) };
  } catch {
    throw new LocationError('must have an absolute path after file://, as in file:///var/backups/quoin');
  }
}

function parseBucket(text: string, environment: Environment): BucketLocation {
  const [, path = '', query = ''] = /^s3:\/\/([^?]*)\??(.*)$/is.exec(text) ?? [];
  if (/^[^/]*[:@]/.test(path) && path.includes('@')) throw new LocationError(NO_CREDENTIALS);
  const [bucket, ...folders] = path.split('/');
  if (!BUCKET_NAME.test(bucket!)) throw new LocationError('needs a bucket name, as in s3://BUCKET/PREFIX');
  if (folders.some((name) => name === '.' || name === '..'))
    throw new LocationError('must not contain . or ..');
  const options = new URLSearchParams(query);
  if ([...options.keys()].some((name) => !OPTIONS.includes(name))) {
    throw new LocationError(`has an unknown option; the options are ${OPTIONS.join(', ')}`);
  }
  const isOn = (name: string): boolean | undefined => {
    const value = options.get(name);
    if (value === null) return undefined;
    if (value !== 'true' && value !== 'false') throw new LocationError(`needs true or false for ${name}`);
    return value === 'true';
  };
  const region =
    options.get('region') || environment['AWS_REGION'] || environment['AWS_DEFAULT_REGION'] || undefined;
  if (region !== undefined && !REGION_NAME.test(region)) throw new LocationError('has an invalid region');
  const endpoint =
    options.get('endpoint') || environment['AWS_ENDPOINT_URL_S3'] || environment['AWS_ENDPOINT_URL'];
  const isPathStyle = isOn('path-style');
  if (isPathStyle === false && bucket!.includes(':'))
    throw new LocationError("cannot have path-style=false with a tenant's bucket");
  return {
    kind: 's3',
    bucket: bucket!,
    prefix: folders.flatMap((name) => (name === '' ? [] : `${name}/`)).join(''),
    region,
    endpoint: endpoint ? parseEndpoint(endpoint) : undefined,
    isPathStyle,
    usesFips: switchOf(environment['AWS_USE_FIPS_ENDPOINT']),
    usesDualStack: switchOf(environment['AWS_USE_DUALSTACK_ENDPOINT']),
    usesInstanceMetadata: isOn('instance-metadata') ?? false,
    ...parseEncryption(options),
  };
}

/** Reads one of AWS's boolean settings. */
export function switchOf(value: string | undefined): boolean | undefined {
  return value ? value.toLowerCase() === 'true' : undefined;
}

function parseEncryption(options: URLSearchParams): Pick<BucketLocation, 'encryption' | 'kmsKeyId'> {
  const kmsKeyId = options.get('sse-kms-key-id') ?? undefined;
  const encryption = options.get('sse') ?? (kmsKeyId === undefined ? undefined : 'aws:kms');
  if (encryption !== undefined && !ENCRYPTIONS.includes(encryption))
    throw new LocationError(`needs one of ${ENCRYPTIONS.join(', ')} for sse`);
  if (kmsKeyId !== undefined && !/^[!-~]+$/.test(kmsKeyId))
    throw new LocationError("needs a key's ID, alias or ARN for sse-kms-key-id");
  if (kmsKeyId !== undefined && encryption === 'AES256')
    throw new LocationError('cannot have sse-kms-key-id with sse=AES256');
  return { encryption, kmsKeyId };
}

/** Throws {@link LocationError}. */
export function parseEndpoint(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || !['http:', 'https:'].includes(url.protocol)) {
    throw new LocationError('needs an endpoint that begins with http:// or https://');
  }
  if (text.includes('@')) throw new LocationError(NO_CREDENTIALS);
  return url.href;
}
