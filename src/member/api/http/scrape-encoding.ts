/** Compresses the response to a scrape when Prometheus's Go client would. */
import type { HttpRequest, HttpResponse } from '../../../base/platform/index.ts';

export type Gzip = (content: string | Uint8Array) => Uint8Array;

const CODING = /^([^\s;]+)\s*(?:;\s*q=([01](?:\.\d*)?))?$/;

/** True if gzip weighs more than no compression, so `*` alone is not enough. A header is read up to its first invalid element. */
export function prefersGzip({ headers }: Pick<HttpRequest, 'headers'>): boolean {
  let [gzip, identity] = [0, 0];
  for (const [name, value] of headers) {
    if (name.toLowerCase() !== 'accept-encoding') continue;
    for (const element of value.split(',')) {
      const [, coding, weight = '1'] = CODING.exec(element.trim()) ?? [];
      if (coding === undefined) break;
      if (coding === 'gzip' || coding === '*') gzip = Math.max(gzip, Number(weight));
      if (coding === 'identity' || coding === '*') identity = Math.max(identity, Number(weight));
    }
  }
  return gzip > identity;
}

/** An error stays as it is. */
export function compressed(response: HttpResponse, gzip: Gzip): HttpResponse {
  const { status, headers, body } = response;
  if (status !== 200 || typeof body === 'function') return response;
  return { status, headers: { ...headers, 'Content-Encoding': 'gzip' }, body: gzip(body) };
}
