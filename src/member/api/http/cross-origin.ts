/**
 * etcd's CORS headers and host check, which decide from which pages and under which names a browser may reach the
 * server.
 */
import type { HttpResponse } from '../../../base/platform/index.js';
import { TEXT_HEADERS } from './endpoint.js';

export interface HttpOptions {
  /** Allowed origins; `*` for all. */
  readonly cors: readonly string[];
  /** Allowed Host headers on plain HTTP; `*` for all. */
  readonly hostWhitelist: readonly string[];
}

/** The headers that allow a browser's request by its origin: everything from `*`, or from a listed one only. */
export function corsHeaders(options: HttpOptions, origin: string | undefined): Record<string, string> {
  const any = options.cors.length === 0 || options.cors.includes('*');
  if (!any && (origin === undefined || !options.cors.includes(origin))) return {};
  return {
    'Access-Control-Allow-Methods': 'POST, GET, OPTIONS, PUT, DELETE',
    'Access-Control-Allow-Origin': any ? '*' : origin!,
    'Access-Control-Allow-Headers': 'accept, content-type, authorization',
  };
}

/**
 * Browsers send no preflight for a WebSocket, so its page must belong to this server or an allowed origin. Other
 * programs send no origin.
 */
export function isAllowedSocket(
  { cors }: HttpOptions,
  origin: string | undefined,
  host: string | undefined,
): boolean {
  if (origin === undefined || cors.length === 0 || cors.includes('*') || cors.includes(origin)) return true;
  return /^https?:\/\/(.*)$/.exec(origin)?.[1] === host;
}

/** A page that was made to resolve to this server must not talk to it (CVE-2018-5702). */
export function isAllowedHost(options: HttpOptions, host: string | undefined): boolean {
  if (options.hostWhitelist.length === 0 || options.hostWhitelist.includes('*')) return true;
  const name = (host ?? '').replace(/^(?:\[([^\]]*)\]|([^:]*)):\d+$/, '$1$2');
  return options.hostWhitelist.includes(name);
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
