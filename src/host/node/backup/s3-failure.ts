/** Says what an error response of S3 means, in words that have no secret and stay the same when it is repeated. */
import type { RestoreFault } from '../../../member/backup/index.ts';
import { REGION_NAME } from './location.ts';
import type { Credentials } from './s3-credential-sources.ts';
import type { HttpResponse } from './s3-network.ts';

/**
 * `expired`: the credentials have to be refreshed. `refused`: the server will not do this to this object.
 * `misdirected`: the region is wrong. `final`: no request would succeed, as with a wrong secret or a wrong clock.
 * `cold`: the object is in a storage class or tier that cannot be read at once.
 */
export type FailureKind =
  'missing' | 'cold' | 'transient' | 'expired' | 'full' | 'refused' | 'misdirected' | 'final';

export interface Failure {
  readonly kind: FailureKind;
  readonly text: string;
  /** The status and the code, or the system's code. */
  readonly detail?: string | undefined;
  /** The bucket's region, if the server has named another. */
  readonly region?: string | undefined;
  /** Set if the kind does not tell what it means for a restore. */
  readonly fault?: RestoreFault | undefined;
}

/** The elements of an error response. It has none if it is not in S3's form. */
export interface ErrorDocument {
  readonly code?: string | undefined;
  readonly message?: string | undefined;
  readonly region?: string | undefined;
  /** Of the request and of the host. */
  readonly ids?: readonly (string | undefined)[];
}

export interface FailedRequest {
  readonly key: string;
  readonly region: string;
  readonly isPathStyle: boolean;
  readonly credentials: Credentials;
  readonly clockOffsetMs: number | undefined;
}

/** Amazon refuses a signature whose time is further off. */
const SKEW_MS = 15 * 60_000;
const MESSAGE_LENGTH_MAX = 400;
const SECRET_LENGTH_MIN = 4;

/** Throttling, timeouts, uploads that were damaged on the way, and two writes to one name at once. */
const TRANSIENT =
  /^(SlowDown.*|.*Throttl.*|TooManyRequests.*|RequestLimitExceeded|RequestTimeout.*|InternalError|BadDigest|IncompleteBody|ClientDisconnect|XAmzContentSHA256Mismatch|OperationAborted|ConditionalRequestConflict)$/;
const EXPIRED = /^(ExpiredToken.*|TokenRefreshRequired|SecurityTokenExpired)$/;
const FULL = /QuotaExceeded|StorageFull|InsufficientStorage|cap_exceeded/;
/** Backblaze and Garage send AccessDenied, so only the message tells. */
const FULL_MESSAGE = /cap exceeded|quota (is )?(exceeded|reached)/i;
const MISDIRECTED =
  /^(PermanentRedirect|AuthorizationHeaderMalformed|InvalidRegion.*|IllegalLocationConstraintException)$/;
const MISCONFIGURED =
  /^(InvalidAccessKeyId|SignatureDoesNotMatch|InvalidToken.*|InvalidSecurity|NoSuchBucket|InvalidBucketName)$/;
const NEEDS_VIRTUAL_HOST = /SecondLevelDomainForbidden|PathStyle|virtual.?host|path.style/i;

export function failureOf(
  { status, headers }: HttpResponse,
  error: ErrorDocument,
  request: FailedRequest,
): Failure {
  const code = /^[\w.]{1,64}$/.exec(error.code ?? '')?.[0] ?? '';
  const message = error.message ?? '';
  const detail = `HTTP ${status} ${code}`.trim();
  const isFarOff = Math.abs(request.clockOffsetMs ?? 0) >= SKEW_MS;
  const blamesTime = status < 404 && !EXPIRED.test(code) && /\b(date|time|expired)\b/i.test(message);
  if (code === 'RequestTimeTooSkewed' || (isFarOff && blamesTime && !TRANSIENT.test(code))) {
    return {
      kind: 'final',
      detail,
      text: `${detail}: ${skewText(request.clockOffsetMs)}; correct the clock`,
    };
  }
  const { accessKeyId, secretAccessKey, sessionToken } = request.credentials;
  const ids = [...(error.ids ?? []), headers['x-amz-request-id']?.toString()];
  const shown = steadyText(message, [sessionToken, secretAccessKey, accessKeyId, request.key, ...ids]);
  const text = shown === '' ? detail : `${detail}: ${shown}`;
  if (request.isPathStyle && status < 500 && NEEDS_VIRTUAL_HOST.test(`${code} ${message}`)) {
    return { kind: 'final', detail, text: `${text} (add path-style=false to the URL)` };
  }
  const named = headers['x-amz-bucket-region']?.toString() ?? error.region ?? '';
  if (
    status < 403 &&
    REGION_NAME.test(named) &&
    named !== request.region &&
    (code === '' || MISDIRECTED.test(code))
  ) {
    return {
      kind: 'misdirected',
      detail,
      text: `${text} (the bucket is in the region ${named})`,
      region: named,
    };
  }
  return { kind: kindOf(status, code, message), detail, text };
}

/** What a failed read means for a restore. */
export function faultOf({ kind, detail = '', fault }: Failure): RestoreFault {
  if (fault !== undefined) return fault;
  if (kind === 'cold') return { cause: 'cold', detail };
  return { cause: kind === 'transient' ? 'unavailable' : 'denied', detail };
}

function kindOf(status: number, code: string, message: string): FailureKind {
  if (code === 'NoSuchKey') return 'missing';
  if (code === 'InvalidObjectState') return 'cold';
  if (EXPIRED.test(code)) return 'expired';
  // This comes first, because a limit on the rate of requests may be called a quota, too.
  if (status === 408 || status === 429 || TRANSIENT.test(code)) return 'transient';
  if (status === 507 || FULL.test(code) || FULL_MESSAGE.test(message)) return 'full';
  if (status >= 500) return status === 501 ? 'final' : 'transient';
  if (status === 301 || MISDIRECTED.test(code)) return 'misdirected';
  return status < 400 || status === 401 || status === 404 || MISCONFIGURED.test(code) ? 'final' : 'refused';
}

/** The server's message without secrets, and without the names, IDs, times and numbers that differ between requests. */
function steadyText(message: string, hidden: readonly (string | undefined)[]): string {
  let text = message.replace(/(AWS4-HMAC|Credential=|Signature=).*/s, '...');
  for (const part of hidden) {
    if (part !== undefined && part.length >= SECRET_LENGTH_MIN) text = text.replaceAll(part, '...');
  }
  const isChanging = (word: string): boolean => /^\d|^(?=.*\d).{8}|^.{40}/.test(word);
  return text
    .replace(/[\s\p{C}]+/gu, ' ')
    .replace(/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/gi, '...')
    .replace(/\b([a-z]{2,4}(?:-[a-z]+)+-\d\b)|[\w+]+/g, (word, region?: string) =>
      region === undefined && isChanging(word) ? '...' : word,
    )
    .replace(/\.{3}([-:./]*\.{3})+/g, '...')
    .trim()
    .replace(/(?<!\.)\.$/, '')
    .slice(0, MESSAGE_LENGTH_MAX);
}

function skewText(offsetMs: number | undefined): string {
  const minutes = Math.round(Math.abs(offsetMs ?? 0) / 60_000);
  if (minutes < 2) return "this host's clock differs too much from the bucket's";
  const hours = Math.round(minutes / 60);
  const amount =
    minutes < 120 ? `${minutes} minutes` : hours < 48 ? `${hours} hours` : `${Math.round(hours / 24)} days`;
  return `this host's clock is about ${amount} ${offsetMs! > 0 ? 'ahead of' : 'behind'} the bucket's`;
}
