/** Breaks single links, which members go around. It has its own random numbers, so that it does not shift the other faults of a seed. */
import { Prng } from '../../../base/stdx/index.ts';
import type { EventQueue } from '../event-queue.ts';
import type { SimHost } from '../sim-host.ts';
import { LINK_FAULTS } from '../web/link-faults.ts';
import type { SimWeb } from '../web/sim-web.ts';

/** About as long as a search for a detour, and long enough for other faults to happen during one. */
const BROKEN_MS_MAX = [1000, 8000, 25_000];

export interface LinkNemesisParts {
  readonly seed: number;
  readonly queue: EventQueue;
  readonly web: SimWeb;
  readonly hosts: readonly SimHost[];
}

export class LinkNemesis {
  readonly #parts: LinkNemesisParts;
  readonly #prng: Prng;
  readonly #ends: (() => void)[] = [];
  #active = true;

  constructor(parts: LinkNemesisParts) {
    this.#parts = parts;
    this.#prng = new Prng(parts.seed ^ 0x1b873593);
  }

  start(): void {
    const meanMs = this.#prng.pick([0, 0, 4000, 12_000]);
    if (meanMs > 0 && this.#parts.hosts.length > 1) this.#repeat(meanMs);
  }

  stop(): void {
    this.#active = false;
    for (const end of this.#ends) end();
  }

  #repeat(meanMs: number): void {
    this.#parts.queue.after(-Math.log(1 - this.#prng.float()) * meanMs, 'fault', () => {
      if (!this.#active) return;
      this.#break();
      this.#repeat(meanMs);
    });
  }

  #break(): void {
    const { hosts, web, queue } = this.#parts;
    const prng = this.#prng;
    const present = hosts.filter(({ isAbsent }) => !isAbsent);
    if (present.length < 2) return;
    // Little passes between two followers.
    const one = (prng.chance(0.7) && present.find(({ isLeader }) => isLeader)) || prng.pick(present);
    const other = prng.pick(present.filter((host) => host !== one));
    const [from, to] = prng.chance(0.5) ? [one, other] : [other, one];
    const end = web.breakLink(from.address, to.address, prng.pick(LINK_FAULTS));
    this.#ends.push(end);
    queue.after(prng.pick(BROKEN_MS_MAX) * prng.float(), 'heal', end);
  }
}
