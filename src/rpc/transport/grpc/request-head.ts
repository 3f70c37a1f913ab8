/**
 * A request's header list as the server understands it: which handler, which deadline, or why not (RFC 9113,
 * section 8.3; gRPC over HTTP/2, "Requests"; the error texts are grpc-go's).
 */

import { badBase64At, excerptOf, Status } from '../../../base/stdx/index.ts';
import { ErrorCode } from '../http2/frame.ts';
import type { HeaderField } from '../http2/hpack-table.ts';
import type { MethodHandler, ServiceTable } from './call.ts';
import type { CallCounters, ClientCounter, MethodCounters } from './call-counters.ts';
import { CALL_BYTES, FIELD_BYTES, HTTP_CALL_BYTES, TIMEOUT_MS_MIN } from './limits.ts';
import { decodeBinary, findMetadata, isBinaryKey } from './metadata.ts';
import { parseTimeout } from './timeout.ts';

export const PLAIN_CONTENT_TYPE = 'application/grpc';

/** An error response that is sent instead of starting a call. */
export interface CallRefusal {
  readonly httpStatus: number;
  readonly code: number;
  readonly message: string;
}

export interface RequestHead {
  readonly path: string;
  /** True for a plain HTTP request on a connection that serves those too. */
  readonly isHttp: boolean;
  /** Undefined exactly when there is a refusal or an error code, or the request is not gRPC. */
  readonly handler: MethodHandler | undefined;
  readonly isOpenEnded: boolean;
  readonly timeoutMs: number;
  /** `grpc-encoding`; empty for none. */
  readonly encoding: string;
  /** The response's content type: the request's, without parameters. */
  readonly contentType: string;
  readonly refusal: CallRefusal | undefined;
  /** The HTTP/2 error code for a malformed request; otherwise NO_ERROR. */
  readonly errorCode: number;
  /** True if there were pseudo-header fields: trailers have none. */
  readonly hasPseudo: boolean;
  readonly fields: readonly HeaderField[];
  /** The memory of a call with this head, if it shares no field with another. */
  readonly bytes: number;
  /** The counters for its calls, by method and by the client's reported version. */
  readonly counters: MethodCounters;
  readonly client: ClientCounter | undefined;
  /** Caches the last metadata lookup, since a handler asks for the same key on every request. */
  askedName: string;
  askedValue: string | undefined;
}

/** The part of a server's options that decides what a path means. */
interface Routes {
  readonly services: ServiceTable;
  readonly onHttpCall?: unknown;
  readonly isOpenEnded?: ((path: string) => boolean) | undefined;
}

/** The fields that matter, collected in one pass. */
interface RequestFields {
  method: string | undefined;
  scheme: string | undefined;
  path: string | undefined;
  authority: string | undefined;
  contentType: string;
  timeout: string | undefined;
  encoding: string;
  /** The first `-bin` field that is not valid base64. */
  badBinary: HeaderField | undefined;
  malformed: boolean;
  hasPseudo: boolean;
  bytes: number;
}

export function parseRequestHead(
  fields: readonly HeaderField[],
  overflowed: boolean,
  { services, onHttpCall, isOpenEnded }: Routes,
  counters: CallCounters,
): RequestHead {
  const found = collect(fields);
  const complete = found.method !== undefined && found.scheme !== undefined && found.path !== undefined;
  let errorCode: number = ErrorCode.NO_ERROR;
  if (overflowed) errorCode = ErrorCode.FRAME_SIZE_ERROR;
  else if (found.malformed || !complete || found.path === '') errorCode = ErrorCode.PROTOCOL_ERROR;
  const path = found.path ?? '';
  const isHttp =
    onHttpCall !== undefined && errorCode === ErrorCode.NO_ERROR && !isGrpcContentType(found.contentType);
  const timeout =
    isHttp || found.timeout === undefined ? Number.POSITIVE_INFINITY : parseTimeout(found.timeout);
  const isCall = errorCode === ErrorCode.NO_ERROR && !isHttp;
  const refusal = isCall ? refuse(found, timeout, path, services) : undefined;
  const served = isCall && refusal === undefined;
  const handler = served ? services.get(path) : undefined;
  return {
    path,
    isHttp,
    handler,
    isOpenEnded: isOpenEnded?.(path) === true,
    timeoutMs: typeof timeout === 'number' ? timeout : Number.POSITIVE_INFINITY,
    encoding: found.encoding,
    contentType: responseType(found.contentType),
    refusal,
    errorCode,
    hasPseudo: found.hasPseudo,
    fields,
    bytes: isHttp ? HTTP_CALL_BYTES + 2 * found.bytes : CALL_BYTES + found.bytes,
    counters: handler === undefined ? counters.unserved : counters.of(path),
    client:
      handler === undefined
        ? undefined
        : counters.client(handler.kind, findMetadata(fields, 'client-api-version')),
    askedName: '',
    askedValue: undefined,
  };
}

/**
 * Returns the head of a request that differs from a served one in its timeout alone, as those of Go clients do, or else
 * undefined. Fields from the HPACK table are the same objects.
 */
export function withOtherTimeout(last: RequestHead, fields: readonly HeaderField[]): RequestHead | undefined {
  if (last.handler === undefined || fields.length !== last.fields.length) return undefined;
  let timeoutMs: number | string | undefined;
  for (let i = 0; i < fields.length; i++) {
    const field = fields[i]!;
    const before = last.fields[i]!;
    if (before.name !== 'grpc-timeout') {
      if (field !== before) return undefined;
    } else if (field.name === before.name) timeoutMs = parseTimeout(field.value);
    else return undefined;
  }
  if (typeof timeoutMs !== 'number' || timeoutMs < TIMEOUT_MS_MIN) return undefined;
  return { ...last, timeoutMs, fields, askedName: '', askedValue: undefined };
}

function collect(fields: readonly HeaderField[]): RequestFields {
  const found: RequestFields = {
    method: undefined,
    scheme: undefined,
    path: undefined,
    authority: undefined,
    contentType: '',
    timeout: undefined,
    encoding: '',
    badBinary: undefined,
    malformed: false,
    hasPseudo: false,
    bytes: 0,
  };
  let regular = false;
  for (const field of fields) {
    found.bytes += field.name.length + field.value.length + FIELD_BYTES;
    if (!field.valid) found.malformed = true;
    if (field.name[0] === ':') {
      if (regular || !takePseudo(found, field)) found.malformed = true;
      found.hasPseudo = true;
    } else {
      regular = true;
      takeRegular(found, field);
    }
  }
  return found;
}

/** False for a field that is unknown or given twice. */
function takePseudo(found: RequestFields, field: HeaderField): boolean {
  switch (field.name) {
    case ':method':
      if (found.method !== undefined) return false;
      found.method = field.value;
      return true;
    case ':scheme':
      if (found.scheme !== undefined) return false;
      found.scheme = field.value;
      return true;
    case ':path':
      if (found.path !== undefined) return false;
      found.path = field.value;
      return true;
    case ':authority':
      if (found.authority !== undefined) return false;
      found.authority = field.value;
      return true;
    default:
      return false;
  }
}

function takeRegular(found: RequestFields, field: HeaderField): void {
  switch (field.name) {
    case 'content-type':
      // If the header is repeated, one gRPC content type is enough.
      if (!isGrpcContentType(found.contentType)) found.contentType = field.value;
      break;
    case 'grpc-timeout':
      found.timeout = field.value;
      break;
    case 'grpc-encoding':
      found.encoding = field.value;
      break;
    case 'connection':
    case 'keep-alive':
    case 'proxy-connection':
    case 'transfer-encoding':
    case 'upgrade':
      // Fields of one HTTP/1.1 hop have no place in HTTP/2 (RFC 9113, section 8.2.2).
      found.malformed = true;
      break;
    default:
      if (isBinaryKey(field.name) && found.badBinary === undefined && !isBase64(field))
        found.badBinary = field;
  }
}

/** One byte can refer to a value of kilobytes in the HPACK table, so a long one is checked only once. */
const verdicts = new WeakMap<HeaderField, boolean>();
const RECHECKED_CHARACTERS_MAX = 16;

function isBase64(field: HeaderField): boolean {
  const verdict = verdicts.get(field) ?? decodeBinary(field.value) !== undefined;
  if (field.value.length > RECHECKED_CHARACTERS_MAX) verdicts.set(field, verdict);
  return verdict;
}

function refuse(
  found: RequestFields,
  timeout: number | string,
  path: string,
  services: ServiceTable,
): CallRefusal | undefined {
  return refuseFields(found, timeout) ?? refusePath(excerptOf(path), services) ?? refuseCall(found, timeout);
}

function refuseFields(found: RequestFields, timeout: number | string): CallRefusal | undefined {
  if (!isGrpcContentType(found.contentType)) {
    const message = `invalid gRPC request content-type "${excerptOf(found.contentType)}"`;
    return { httpStatus: 415, code: Status.INVALID_ARGUMENT, message };
  }
  if (typeof timeout === 'string') {
    return {
      httpStatus: 400,
      code: Status.INTERNAL,
      message: `malformed grpc-timeout: ${excerptOf(timeout)}`,
    };
  }
  if (found.badBinary !== undefined) {
    const { name, value } = found.badBinary;
    const why = `illegal base64 data at input byte ${badBase64At(value)}`;
    const message = `malformed binary metadata "${excerptOf(value)}" in header "${excerptOf(name)}": ${why}`;
    return { httpStatus: 400, code: Status.INTERNAL, message };
  }
  if (found.method !== 'POST') {
    const message = `Received a HEADERS frame with :method "${excerptOf(found.method!)}" which should be POST`;
    return { httpStatus: 405, code: Status.INTERNAL, message };
  }
  return undefined;
}

function refusePath(path: string, services: ServiceTable): CallRefusal | undefined {
  if (services.has(path)) return undefined;
  const name = path.startsWith('/') ? path.slice(1) : path;
  const slash = name.lastIndexOf('/');
  let message: string;
  if (slash < 0) {
    message = `malformed method name: "${path}"`;
  } else {
    const service = name.slice(0, slash);
    const known = hasService(services, service);
    const method = name.slice(slash + 1);
    message = known ? `unknown method ${method} for service ${service}` : `unknown service ${service}`;
  }
  return { httpStatus: 200, code: Status.UNIMPLEMENTED, message };
}

/** Rejects a call whose deadline has passed, or whose messages could not be decoded. */
function refuseCall(found: RequestFields, timeout: number | string): CallRefusal | undefined {
  if (typeof timeout === 'number' && timeout < TIMEOUT_MS_MIN) {
    return { httpStatus: 200, code: Status.DEADLINE_EXCEEDED, message: 'context deadline exceeded' };
  }
  if (isKnownEncoding(found.encoding)) return undefined;
  const message = `grpc: Decompressor is not installed for grpc-encoding "${excerptOf(found.encoding)}"`;
  return { httpStatus: 200, code: Status.UNIMPLEMENTED, message };
}

function isKnownEncoding(encoding: string): boolean {
  return encoding === '' || encoding === 'identity' || encoding === 'gzip';
}

function hasService(services: ServiceTable, service: string): boolean {
  const prefix = `/${service}/`;
  for (const path of services.keys()) if (path.startsWith(prefix)) return true;
  return false;
}

function responseType(contentType: string): string {
  if (contentType === PLAIN_CONTENT_TYPE || !isGrpcContentType(contentType)) return PLAIN_CONTENT_TYPE;
  const parameters = contentType.indexOf(';');
  return (parameters < 0 ? contentType : contentType.slice(0, parameters)).toLowerCase();
}

/** `application/grpc`, alone or with a subtype (`+proto`) or parameters. */
export function isGrpcContentType(value: string): boolean {
  const type = PLAIN_CONTENT_TYPE;
  if (value === type) return true;
  if (value === '' || value.slice(0, type.length).toLowerCase() !== type) return false;
  return value.length === type.length || value[type.length] === '+' || value[type.length] === ';';
}
