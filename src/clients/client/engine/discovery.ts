/** Endpoints that are looked up: when the first request needs them, and again when none of them can be reached. */
import type { Clock } from '../../../base/platform/index.js';
import { DISCOVERY_PAUSE_MS } from '../limits.js';
import { parseEndpoint } from './endpoint.js';
import type { Links } from './links.js';

/** Rejects, or gives none, if nothing is known. */
export type FindEndpoints = () => Promise<readonly string[]>;

export class Discovery {
  readonly #find: FindEndpoints;
  readonly #links: Links;
  readonly #clock: Clock;
  #isBusy = false;
  #notBefore = 0;

  constructor(find: FindEndpoints, links: Links, clock: Clock) {
    this.#find = find;
    this.#links = links;
    this.#clock = clock;
    links.onUnreachable = () => void this.#look();
  }

  async #look(): Promise<void> {
    if (this.#isBusy || this.#clock.now() < this.#notBefore) return;
    this.#isBusy = true;
    try {
      const found = await this.#find();
      if (found.length > 0) this.#links.setEndpoints(found.map(parseEndpoint));
      else this.#links.problem = 'the lookup found no endpoint';
    } catch (error) {
      this.#links.problem = (error as Error).message;
    }
    this.#isBusy = false;
    this.#notBefore = this.#clock.now() + DISCOVERY_PAUSE_MS;
    if (this.#links.all.length === 0) this.#clock.setTimer(DISCOVERY_PAUSE_MS, () => this.#links.retry());
  }
}
