/** Finds a bucket's host and region, from its location and the AWS profile. */
import { partition } from '@aws-sdk/core/client';
import { getProfileName, parseKnownFiles } from '@smithy/core/config';
import { BackupError } from '../../../member/backup/index.ts';
import { type BucketLocation, LocationError, parseEndpoint, REGION_NAME, switchOf } from './location.ts';

export const DEFAULT_REGION = 'us-east-1';

export interface BucketAddress {
  readonly region: string;
  /** The URL below which the objects are. It ends with a slash. */
  readonly baseUrl: string;
  readonly isPathStyle: boolean;
}

/**
 * Fills in what the location leaves open. The profile's endpoint applies only if the profile was named or gives the
 * credentials, so that a file that is there for other programs cannot move a backup to another server.
 */
export async function withProfile(
  location: BucketLocation,
  givesCredentials: boolean,
): Promise<BucketLocation> {
  const name = getProfileName({});
  const sections = await parseKnownFiles({ ignoreCache: true });
  const profile = sections[name] ?? {};
  const ignoresEndpoint = switchOf(
    process.env['AWS_IGNORE_CONFIGURED_ENDPOINT_URLS'] || profile['ignore_configured_endpoint_urls'],
  );
  const endpoint =
    !ignoresEndpoint && (givesCredentials || process.env['AWS_PROFILE'])
      ? (sections[`services.${profile['services']}`]?.['s3.endpoint_url'] ?? profile['endpoint_url'])
      : undefined;
  try {
    const region = location.region ?? profile['region'];
    if (region !== undefined && !REGION_NAME.test(region)) throw new LocationError('has an invalid region');
    return {
      ...location,
      region,
      endpoint: location.endpoint ?? (endpoint && parseEndpoint(endpoint)),
      usesFips: location.usesFips ?? switchOf(profile['use_fips_endpoint']),
      usesDualStack: location.usesDualStack ?? switchOf(profile['use_dualstack_endpoint']),
    };
  } catch (error) {
    throw error instanceof LocationError
      ? new BackupError(`the AWS profile ${name} ${error.message}`)
      : error;
  }
}

/** Throws BackupError. */
export function addressOf(location: BucketLocation): BucketAddress {
  const { bucket, endpoint, region = DEFAULT_REGION } = location;
  if (endpoint === undefined && bucket.includes(':'))
    throw new BackupError('a bucket name of the form TENANT:BUCKET needs ?endpoint=URL');
  const service = `s3${location.usesFips ? '-fips' : ''}${location.usesDualStack ? '.dualstack' : ''}`;
  const url = new URL(endpoint ?? `https://${service}.${region}.${partition(region).dnsSuffix}`);
  // Amazon's wildcard certificate does not cover a bucket name with dots.
  const isPathStyle = location.isPathStyle ?? (endpoint !== undefined || bucket.includes('.'));
  const root = `${url.protocol}//${isPathStyle ? '' : `${bucket}.`}${url.host}${url.pathname.replace(/\/$/, '')}/`;
  if (!URL.canParse(root)) throw new BackupError('path-style=false needs an endpoint with a host name');
  return { region, isPathStyle, baseUrl: isPathStyle ? `${root}${encodeURIComponent(bucket)}/` : root };
}
