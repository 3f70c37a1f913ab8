/** Endpoints that are looked up: when the first request needs them, and again when none of them can be reached. */
import type { Clock } from '../../../base/platform/index.ts';
import { DISCOVERY_PAUSE_MS } from '../limits.ts';
import type { Links } from './links.ts';

/** Rejects, or gives none, if nothing is known. */
export type FindEndpoints = () => Promise<readonly string[]>;

interface Owner {
  readonly links: Links;
  setEndpoints(endpoints: readonly string[]): void;
}

export class Discovery {
  readonly #find: FindEndpoints;
  readonly #owner: Owner;
  readonly #links: Links;
  readonly #clock: Clock;
  #isBusy = false;
  #notBefore = 0;

  constructor(find: FindEndpoints, owner: Owner, clock: Clock) {
    this.#find = find;
    this.#owner = owner;
    this.#links = owner.links;
    this.#clock = clock;
    owner.links.onUnreachable = () => void this.#look();
  }

  async #look(): Promise<void> {
    if (this.#isBusy || this.#clock.now() < this.#notBefore) return;
    this.#isBusy = true;
    try {
      const found = await this.#find();
      if (found.length > 0) this.#owner.setEndpoints(found);
      else this.#links.problem = 'the lookup found no endpoint';
    } catch (error) {
      this.#links.problem = (error as Error).message;
    }
    this.#isBusy = false;
    this.#notBefore = this.#clock.now() + DISCOVERY_PAUSE_MS;
    if (this.#links.all.length === 0) this.#clock.setTimer(DISCOVERY_PAUSE_MS, () => this.#links.retry());
  }
}
