/** Lets concurrent scrapes share one response, because each takes milliseconds and a hundred kilobytes. */
import type { HttpRequest, HttpResponse, Respond } from '../../../base/platform/index.ts';
import { TEXT_HEADERS } from './endpoint.ts';
import { compressed, type Gzip, prefersGzip } from './scrape-encoding.ts';

/** Every one of them gets a copy of the response at the same moment. */
export const SCRAPES_MAX = 64;

/** The text of Prometheus's own handler. */
const TOO_MANY: HttpResponse = {
  status: 503,
  headers: TEXT_HEADERS,
  body: `Limit of concurrent requests reached (${SCRAPES_MAX}), try again later.\n`,
};

export class SharedScrapes {
  readonly #scrape: () => Promise<HttpResponse>;
  readonly #gzip: Gzip;
  #waiting: { readonly wantsGzip: boolean; readonly respond: Respond }[] = [];

  /** `scrape` must not reject. */
  constructor(scrape: () => Promise<HttpResponse>, gzip: Gzip) {
    this.#gzip = gzip;
    this.#scrape = scrape;
  }

  get count(): number {
    return this.#waiting.length;
  }

  add(request: Pick<HttpRequest, 'headers'>, respond: Respond): void {
    if (this.#waiting.length >= SCRAPES_MAX) return respond(TOO_MANY);
    if (this.#waiting.push({ wantsGzip: prefersGzip(request), respond }) > 1) return;
    void this.#scrape().then((response) => {
      const waiting = this.#waiting.splice(0);
      const small = waiting.some(({ wantsGzip }) => wantsGzip) ? compressed(response, this.#gzip) : response;
      for (const each of waiting) each.respond(each.wantsGzip ? small : response);
    });
  }
}
