/** Maps gRPC codes to HTTP statuses with grpc-gateway's table. */
import { Status } from '../../../rpc/transport/index.ts';

const HTTP_STATUS: Readonly<Record<number, number>> = {
  [Status.OK]: 200,
  [Status.CANCELLED]: 499,
  [Status.INVALID_ARGUMENT]: 400,
  [Status.DEADLINE_EXCEEDED]: 504,
  [Status.NOT_FOUND]: 404,
  [Status.ALREADY_EXISTS]: 409,
  [Status.PERMISSION_DENIED]: 403,
  [Status.RESOURCE_EXHAUSTED]: 429,
  [Status.FAILED_PRECONDITION]: 400,
  [Status.ABORTED]: 409,
  [Status.OUT_OF_RANGE]: 400,
  [Status.UNIMPLEMENTED]: 501,
  [Status.UNAVAILABLE]: 503,
  [Status.UNAUTHENTICATED]: 401,
};

export function httpStatusOf(code: number): number {
  return HTTP_STATUS[code] ?? 500;
}

const HTTP_STATUS_TEXT: Readonly<Record<number, string>> = {
  400: 'Bad Request',
  401: 'Unauthorized',
  403: 'Forbidden',
  404: 'Not Found',
  409: 'Conflict',
  429: 'Too Many Requests',
  499: 'Client Closed Request',
  500: 'Internal Server Error',
  501: 'Not Implemented',
  503: 'Service Unavailable',
  504: 'Gateway Timeout',
};

/** The body of an error: google.rpc.Status without details, and etcd 3.5's `error`, which Patroni reads. */
export function statusJson(code: number, message: string): string {
  return JSON.stringify({ code, message, error: message });
}

/** The last line of a stream that fails, also with the fields of etcd 3.5, which APISIX reads. */
export function streamErrorLine(code: number, message: string): string {
  const status = httpStatusOf(code);
  const older = `"grpc_code":${code},"http_code":${status},"http_status":"${HTTP_STATUS_TEXT[status]}"`;
  return `{"error":{"code":${code},"message":${JSON.stringify(message)},${older}}}\n`;
}
