/** The endpoint type of the router, and responses that many endpoints share. */
import type { HttpRequest, HttpResponse, Respond } from '../../../base/platform/index.ts';

/** One row of the router: a path, or everything below one that ends with a slash. */
export type Endpoint = readonly [path: string, response: (request: HttpRequest, respond: Respond) => void];

/** The headers of every plain text response. */
export const TEXT_HEADERS = {
  'Content-Type': 'text/plain; charset=utf-8',
  'X-Content-Type-Options': 'nosniff',
};

export const METHOD_NOT_ALLOWED: HttpResponse = {
  status: 405,
  headers: { ...TEXT_HEADERS, Allow: 'GET' },
  body: 'Method Not Allowed\n',
};

export const NOT_FOUND: HttpResponse = { status: 404, headers: TEXT_HEADERS, body: '404 page not found\n' };
