/** Lets concurrent scrapes share one response, because each takes milliseconds and a hundred kilobytes. */
import type { HttpResponse, Respond } from '../../../base/platform/index.js';
import { TEXT_HEADERS } from './endpoint.js';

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
  #waiting: Respond[] = [];

  /** `scrape` must not reject. */
  constructor(scrape: () => Promise<HttpResponse>) {
    this.#scrape = scrape;
  }

  get count(): number {
    return this.#waiting.length;
  }

  add(respond: Respond): void {
    if (this.#waiting.length >= SCRAPES_MAX) return respond(TOO_MANY);
    if (this.#waiting.push(respond) > 1) return;
    void this.#scrape().then((response) => {
      for (const each of this.#waiting.splice(0)) each(response);
    });
  }
}
