/** Reads the URL of an archive. Its errors never repeat the URL, which may contain a secret by mistake. */
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

export interface BucketLocation {
  readonly kind: 's3';
  readonly bucket: string;
  /** Empty, or ends with a slash. */
  readonly prefix: string;
  readonly region: string;
  /** The URL below which the objects are. It ends with a slash. */
  readonly baseUrl: string;
  readonly usesInstanceMetadata: boolean;
}

export type Location = { readonly kind: 'folder'; readonly path: string } | BucketLocation;

export type Environment = Readonly<Record<string, string | undefined>>;

/** `message` completes the name of the flag. */
export class LocationError extends Error {
  override readonly name = 'LocationError';
}

const OPTIONS = ['endpoint', 'region', 'path-style', 'instance-metadata'];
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
      'must be a folder or s3://BUCKET/PREFIX; for another S3 server, add ?endpoint=URL',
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
  if (!/^[\w][\w.-]{1,254}$/.test(bucket!))
    throw new LocationError('needs a bucket name, as in s3://BUCKET/PREFIX');
  if (folders.some((name) => name === '.' || name === '..'))
    throw new LocationError('must not contain . or ..');
  const options = new URLSearchParams(query);
  if ([...options.keys()].some((name) => !OPTIONS.includes(name))) {
    throw new LocationError(`has an unknown option; the options are ${OPTIONS.join(', ')}`);
  }
  const isOn = (name: string, fallback: boolean): boolean => {
    const value = options.get(name) ?? String(fallback);
    if (value !== 'true' && value !== 'false') throw new LocationError(`needs true or false for ${name}`);
    return value === 'true';
  };
  const region =
    options.get('region') || environment['AWS_REGION'] || environment['AWS_DEFAULT_REGION'] || 'us-east-1';
  if (!/^[\w-]+$/.test(region)) throw new LocationError('has an invalid region');
  const own =
    options.get('endpoint') || environment['AWS_ENDPOINT_URL_S3'] || environment['AWS_ENDPOINT_URL'];
  const url = parseEndpoint(
    own || `https://s3.${region}.amazonaws.com${region.startsWith('cn-') ? '.cn' : ''}`,
  );
  // Amazon's wildcard certificate does not cover a bucket name with dots.
  const isPathStyle = isOn('path-style', Boolean(own) || bucket!.includes('.'));
  const root = `${url.protocol}//${isPathStyle ? '' : `${bucket}.`}${url.host}${url.pathname.replace(/\/$/, '')}/`;
  return {
    kind: 's3',
    bucket: bucket!,
    prefix: folders.flatMap((name) => (name === '' ? [] : `${name}/`)).join(''),
    region,
    baseUrl: isPathStyle ? `${root}${bucket}/` : root,
    usesInstanceMetadata: isOn('instance-metadata', false),
  };
}

function parseEndpoint(text: string): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || !['http:', 'https:'].includes(url.protocol)) {
    throw new LocationError('needs an endpoint that begins with http:// or https://');
  }
  if (url.username !== '' || url.password !== '') throw new LocationError(NO_CREDENTIALS);
  return url;
}
