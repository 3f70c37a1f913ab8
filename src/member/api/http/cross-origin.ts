/**
 * Decides from which pages, and under which names, a browser may reach a member. A browser sends a simple POST without asking
 * for permission, so CORS headers alone would not stop a page from writing. Its `Origin` header is checked instead.
 */
import type { HttpRequest, HttpResponse } from '../../../base/platform/index.ts';
import { TEXT_HEADERS } from './endpoint.ts';

export interface HttpOptions {
  /** The foreign origins that are allowed; `*` for all. */
  readonly cors: readonly string[];
  /** Allowed Host headers on plain HTTP; `*` for all. */
  readonly hostWhitelist: readonly string[];
}

/** No name server can lead these hosts elsewhere. Browsers resolve `localhost` and its subdomains by themselves. */
const FIXED_HOST = /^(?:\d+\.\d+\.\d+\.\d+|\[[^\]]*\]|(?:.*\.)?localhost)$/i;

function hostNameOf(request: HttpRequest): string {
  return (request.header('host') ?? '').replace(/:\d+$/, '');
}

/** True if the host may be another site's name that was made to resolve to this server (DNS rebinding, CVE-2018-5702). */
export function mayBeRebound(request: HttpRequest): boolean {
  return !request.isSecure && !FIXED_HOST.test(hostNameOf(request));
}

/** True if the request comes from a page that neither belongs to this server nor is listed. Other programs send no origin. */
export function isFromForeignPage(request: HttpRequest, cors: readonly string[] = []): boolean {
  const origin = request.header('origin');
  if (origin === undefined || cors.includes('*') || cors.includes(origin)) return false;
  const originHost = /^https?:\/\/(.+)$/.exec(origin.toLowerCase())?.[1];
  return (
    originHost === undefined || originHost !== request.header('host')?.toLowerCase() || mayBeRebound(request)
  );
}

export const FOREIGN_PAGE: HttpResponse = {
  status: 403,
  headers: TEXT_HEADERS,
  body: "This request seems to come from a web page of another origin. To allow it on a member's client port, list its Origin header in --cors. Other programs should send no Origin header.\n",
};

/** The headers that let a listed page read the response. */
export function corsHeaders({ cors }: HttpOptions, request: HttpRequest): Record<string, string> {
  const origin = request.header('origin');
  const allowed = cors.includes('*') ? '*' : cors.find((listed) => listed === origin);
  if (allowed === undefined) return {};
  // A page may name its deadline. Any other gets etcd's list.
  const namesDeadline = request.header('access-control-request-headers')?.includes('grpc-timeout') === true;
  return {
    'Access-Control-Allow-Methods': 'POST, GET, OPTIONS, PUT, DELETE',
    'Access-Control-Allow-Origin': allowed,
    'Access-Control-Allow-Headers': `accept, content-type, authorization${namesDeadline ? ', grpc-timeout' : ''}`,
  };
}

/** etcd's check of the host. With TLS, the certificate proves the host instead. */
export function isAllowedHost({ hostWhitelist }: HttpOptions, request: HttpRequest): boolean {
  if (request.isSecure || hostWhitelist.length === 0 || hostWhitelist.includes('*')) return true;
  const name = (request.header('host') ?? '').replace(/^(?:\[([^\]]*)\]|([^:]*)):\d+$/, '$1$2');
  return hostWhitelist.includes(name);
}

export function misdirected(host: string): HttpResponse {
  const body = [
    'The Host header of this request names a host that this server does not allow.',
    '',
    'Either connect over TLS, where any host is allowed, or allow this host:',
    `  --host-whitelist "${host}"`,
    '',
    'The check protects against DNS rebinding (CVE-2018-5702).',
    '',
  ].join('\n');
  return { status: 421, headers: TEXT_HEADERS, body };
}
