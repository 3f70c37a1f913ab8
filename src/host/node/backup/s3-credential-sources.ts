/** The sources of AWS credentials. The first that is configured is used, and instance metadata only if the URL asks for it. */
import { state } from '@aws-sdk/core/client';
import { fromEnv } from '@aws-sdk/credential-provider-env';
import { parseKnownFiles } from '@smithy/core/config';
import type { BucketLocation } from './location.ts';
import { requestHandlerOf, type S3Network } from './s3-network.ts';

export interface Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  readonly expiration?: Date;
}

export interface CredentialSource {
  readonly name: string;
  readonly isProfile?: boolean;
  /** `region` is that of the token service. */
  load(region: string): Promise<Credentials>;
}

/** The SDK would print its warnings into a member's log, and they can quote a response with a secret. */
const logger = { debug() {}, info() {}, warn() {}, error() {} };

/** The settings by which a profile gives credentials. One without them may be there for its region or endpoint. */
const CREDENTIAL_SETTING = /^(aws_access_key_id|role_arn|credential_process|login_session|sso_\w+)$/;

async function givesCredentials(profile: string): Promise<boolean> {
  const settings = (await parseKnownFiles({ ignoreCache: true }))[profile] ?? {};
  return Object.keys(settings).some((name) => CREDENTIAL_SETTING.test(name));
}

/**
 * Each load makes a new provider, except for instance metadata. The others would keep the keys of a file for ever, or
 * wait for minutes after a failed refresh. S3Credentials does the caching instead.
 */
export async function credentialSourceOf(
  location: BucketLocation,
  network: S3Network,
): Promise<CredentialSource> {
  // The SDK warns that its later releases need a newer Node.js. That is our concern, because we bundle it.
  state.warningEmitted = true;
  const has = (variable: string): boolean => Boolean(process.env[`AWS_${variable}`]);
  const requestHandler = requestHandlerOf((request) => network.send(request));
  const optionsFor = (region: string) => ({ logger, clientConfig: { region, requestHandler } });
  if (has('ACCESS_KEY_ID'))
    return { name: 'AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY', load: () => fromEnv()() };
  const profile: CredentialSource = {
    name: 'the AWS credentials file, and AWS_ACCESS_KEY_ID is not set',
    isProfile: true,
    load: async (region) =>
      (await import('@aws-sdk/credential-provider-ini')).fromIni({
        ...optionsFor(region),
        ignoreCache: true,
      })(),
  };
  // As in AWS's own chain, a named profile comes before the host's identity, with which it may assume a role.
  if (has('PROFILE') && (await givesCredentials(process.env['AWS_PROFILE']!))) return profile;
  if (has('WEB_IDENTITY_TOKEN_FILE')) {
    return {
      name: 'AWS_WEB_IDENTITY_TOKEN_FILE',
      load: async (region) =>
        (await import('@aws-sdk/credential-provider-web-identity')).fromTokenFile(optionsFor(region))(),
    };
  }
  // The next two are local to the host, so they make their own connections and use no proxy.
  if (has('CONTAINER_CREDENTIALS_FULL_URI') || has('CONTAINER_CREDENTIALS_RELATIVE_URI')) {
    return {
      name: 'the container credentials endpoint',
      load: async () => (await import('@aws-sdk/credential-provider-http')).fromHttp({ logger })(),
    };
  }
  if (location.usesInstanceMetadata) {
    let provider: (() => Promise<Credentials>) | undefined;
    return {
      name: 'instance metadata',
      // While this service is down, Amazon accepts its expired credentials. The provider remembers them for that.
      load: async () => {
        provider ??= (await import('@smithy/credential-provider-imds')).fromInstanceMetadata({ logger });
        return provider();
      },
    };
  }
  return profile;
}
