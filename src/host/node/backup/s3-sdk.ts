/** Has the AWS SDK build and sign a request to S3 and parse the response, without its own addresses, connections and retries. */
import { Readable } from 'node:stream';
import { S3ServiceException, S3Client as Sdk } from '@aws-sdk/client-s3';
import type { HttpRequest as SdkRequest } from '@smithy/core/protocols';
import { DEFAULT_REGION } from './s3-address.ts';
import type { Credentials } from './s3-credential-sources.ts';
import type { ErrorDocument } from './s3-failure.ts';
import { type HttpRequest, type HttpResponse, requestHandlerOf } from './s3-network.ts';

/** The SDK requires a bucket in each command, but the target's URL names the real one. */
export const ANY_BUCKET = { Bucket: 'bucket' };

export interface S3Request<T> {
  readonly method: 'GET' | 'PUT' | 'DELETE';
  /** Empty for the bucket itself. */
  readonly key: string;
  /** The body's hash in hexadecimal, which the SDK would compute on the main thread. */
  readonly sha256?: string;
  send(sdk: Sdk): Promise<T>;
}

export interface Target {
  readonly baseUrl: string;
  readonly region: string;
  /** Replaces the path of the bucket and the key, after a redirect. */
  readonly path?: string;
}

export interface Exchange<T> {
  readonly response: HttpResponse;
  /** Undefined if the SDK could not parse the response, or it is an error. */
  readonly output?: T;
  readonly error?: ErrorDocument | undefined;
}

/** What is left out here, the SDK takes from the host's environment variables and files. */
const SETTINGS = {
  // The mode `auto` would query instance metadata.
  defaultsMode: 'legacy',
  // The SDK refuses some names of regions that other servers have, so the signature's region comes with the endpoint.
  region: DEFAULT_REGION,
  ignoreConfiguredEndpointUrls: true,
  useFipsEndpoint: false,
  useDualstackEndpoint: false,
  useArnRegion: false,
  disableS3ExpressSessionAuth: true,
  retryMode: 'standard',
  maxAttempts: 1,
  // The refusal of a wrong clock keeps wrong times out of the archive.
  disableClockSkewCorrection: true,
  // Many servers reject the SDK's default checksums.
  requestChecksumCalculation: 'WHEN_REQUIRED',
  responseChecksumValidation: 'WHEN_REQUIRED',
  expectContinueHeader: false,
  userAgentAppId: 'quoin',
  defaultUserAgentProvider: async () => [],
} as const;

/** Makes one request, and rejects as `send` does. It has a client of its own, because a client keeps its first credentials. */
export async function exchange<T>(
  request: S3Request<T>,
  { baseUrl, region, path }: Target,
  credentials: Credentials,
  send: (request: HttpRequest) => Promise<HttpResponse>,
): Promise<Exchange<T>> {
  let response: HttpResponse | undefined;
  let isError = false;
  const sdk = new Sdk({
    ...SETTINGS,
    credentials: { ...credentials },
    authSchemePreference: [],
    sigv4aSigningRegionSet: [],
    endpointProvider: () => ({
      url: new URL(baseUrl.replace(/\/$/, '')),
      properties: {
        authSchemes: [{ name: 'sigv4', signingName: 's3', signingRegion: region, properties: {} }],
      },
    }),
    requestHandler: requestHandlerOf(async (outgoing) => {
      response = await send(outgoing);
      isError = !isSuccess(request, response);
      // The SDK would fail on a malformed header, although none is needed.
      const isListing = request.key === '' && !isError;
      const body = isListing ? withoutUnused(response.body) : response.body;
      return { status: isError ? 500 : 200, headers: {}, body: Readable.from(body) };
    }),
  });
  sdk.middlewareStack.add(
    (next) => (args) => {
      const built = args.request as SdkRequest;
      // Google's servers reject this parameter.
      delete built.query['x-id'];
      if (request.sha256 !== undefined) built.headers['x-amz-content-sha256'] = request.sha256;
      built.path = path ?? built.path;
      return next(args);
    },
    { step: 'build' },
  );
  try {
    const output = await request.send(sdk);
    return { output, response: response! };
  } catch (error) {
    if (response === undefined) throw error;
    return { response, error: isError ? documentOf(error) : undefined };
  }
}

/** The SDK would spend most of a listing's CPU time on these, and fail on a byte-order mark or an unusual date. */
function withoutUnused(listing: Buffer): Buffer {
  return Buffer.from(
    listing
      .toString()
      .replace(/^\ufeff|<(LastModified|ETag)>[^<]*<\/\1>|<StorageClass>STANDARD<\/StorageClass>/g, ''),
  );
}

/** A server that has already sent status 200 can report an error only in the body. */
function isSuccess({ method, key }: S3Request<unknown>, { status, body }: HttpResponse): boolean {
  const isObject = method === 'GET' && key !== '';
  return status >= 200 && status < 300 && (isObject || !body.includes('<Error>'));
}

/** The SDK copies the elements of the response into its error, and makes up a message if there is none. */
function documentOf(error: unknown): ErrorDocument {
  if (!(error instanceof S3ServiceException)) return {};
  const textOf = (name: string): string | undefined => {
    const value: unknown = Reflect.get(error, name);
    return typeof value === 'string' && value !== 'UnknownError' ? value : undefined;
  };
  const [code, message, region] = ['Code', 'message', 'Region'].map(textOf);
  return { code, message, region, ids: ['RequestId', 'HostId'].map(textOf) };
}
