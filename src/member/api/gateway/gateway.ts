/**
 * Serves the v3 API as JSON over HTTP (`POST /v3/...`) for clients without gRPC. The paths are etcd's. The gateway only
 * translates, and calls the same services as gRPC does.
 */
import type { Clock, HttpRequest, Respond } from '../../../base/platform/index.ts';
import {
  type CallCounters,
  type MethodCounters,
  type MethodHandler,
  type ServiceTable,
  type SlowCalls,
  Status,
  type UnsentBytes,
} from '../../../rpc/transport/index.ts';
import { RPC_METHODS, type RpcMethod } from '../../../rpc/wire/index.ts';
import { type Endpoint, TEXT_HEADERS } from '../http/endpoint.ts';
import { type Caller, callerOf } from './caller.ts';
import { GatewayCall } from './gateway-call.ts';
import { JsonRequests, type RequestLimits } from './json-requests.ts';
import { respondStatus, StreamResponse, UnaryResponse } from './json-response.ts';
import { TIMEOUT_MS_MIN } from './limits.ts';

export interface GatewayOptions extends RequestLimits {
  readonly services: ServiceTable;
  readonly clock: Clock;
  readonly counters: CallCounters;
  /** Is told about long responses. */
  readonly unsent?: UnsentBytes;
  readonly slowCalls?: SlowCalls;
  readonly isAuthEnabled: () => boolean;
  /** True while clients should connect to another member. */
  readonly isSendingAway?: () => boolean;
  readonly onHandlerError: (error: unknown, path: string) => void;
}

interface Route {
  readonly method: RpcMethod;
  readonly handler: MethodHandler;
  readonly counters: MethodCounters;
}

/** etcd's error text. A caller that relies on its certificate would be anonymous here. */
const NAME_IGNORED =
  'CommonName of client sending a request against gateway will be ignored and not used as expected\n';

export const GATEWAY_ROOT = '/v3/';
export const BETA_ROOT = '/v3beta/';

function routesOf({ services, counters }: GatewayOptions): ReadonlyMap<string, Route> {
  const routes = new Map<string, Route>();
  for (const method of RPC_METHODS) {
    const handler = services.get(method.path);
    if (handler === undefined) continue;
    const route = { method, handler, counters: counters.of(method.path) };
    for (const path of method.gatewayPaths) routes.set(path, route);
  }
  return routes;
}

/** Normalizes a path by decoding escapes and replacing the beta prefix. */
function meantPath(path: string): string {
  let plain = path;
  try {
    plain = decodeURIComponent(path);
  } catch {
    // An invalid escape is part of a name that no resource has.
  }
  return plain.startsWith(BETA_ROOT) ? GATEWAY_ROOT + plain.slice(BETA_ROOT.length) : plain;
}

export function gatewayEndpoints(options: GatewayOptions): Endpoint[] {
  const routes = routesOf(options);
  const response = (request: HttpRequest, respond: Respond): void => {
    if (request.certificateName !== '' && options.isAuthEnabled()) {
      return respond({ status: 400, headers: TEXT_HEADERS, body: NAME_IGNORED });
    }
    const route = routes.get(request.path) ?? routes.get(meantPath(request.path));
    if (route === undefined) return respondStatus(respond, Status.NOT_FOUND, 'Not Found');
    if (request.method !== 'POST') {
      return respondStatus(respond, Status.UNIMPLEMENTED, 'Method Not Allowed');
    }
    const caller = callerOf(request);
    if (typeof caller === 'string') return respondStatus(respond, Status.INVALID_ARGUMENT, caller);
    begin(options, route, caller, request, respond);
  };
  return [
    [GATEWAY_ROOT, response],
    [BETA_ROOT, response],
  ];
}

function begin(
  options: GatewayOptions,
  { method, handler, counters }: Route,
  caller: Caller,
  request: HttpRequest,
  respond: Respond,
): void {
  const { clock, slowCalls, onHandlerError } = options;
  const isUnary = method.kind === 'unary';
  const answer = isUnary
    ? new UnaryResponse(method.response, respond, options)
    : new StreamResponse(method.response, respond, options);
  const { path } = method;
  const client = options.counters.client(handler.kind, caller.metadata('client-api-version'));
  const call = new GatewayCall({
    path,
    handler,
    caller,
    counters,
    client,
    clock,
    answer,
    slowCalls,
    onHandlerError,
  });
  if (answer instanceof StreamResponse) answer.onDrain = () => call.drained();
  request.onGone = () => {
    call.cancel();
    answer.abandon();
  };
  if (caller.timeoutMs < TIMEOUT_MS_MIN)
    return call.fail(Status.DEADLINE_EXCEEDED, 'context deadline exceeded');
  call.open();
  if (call.finished) return;
  const refuse = (code: number, message: string): void => {
    call.cancel();
    respondStatus(respond, code, message);
  };
  new JsonRequests(call, method, options, refuse).begin(request);
}
