/** The members behind a gateway, and which of them the next connection goes to. */
import type { Random } from '../../../base/platform/index.ts';

export interface Target {
  readonly host: string;
  readonly port: number;
  /** As in DNS (RFC 2782): the lowest priority that can be reached takes all, in proportion to the weights. */
  readonly priority: number;
  readonly weight: number;
}

/** One of a hundred connections goes to a target without weight if others have one. */
const UNWEIGHTED_SHARE = 0.01;

export class Targets {
  readonly all: readonly Target[];
  readonly #random: Random;
  readonly #failed = new Set<Target>();
  #next = 0;

  constructor(all: readonly Target[], random: Random) {
    this.all = all;
    this.#random = random;
  }

  /** Those that could not be reached when they were last tried. */
  get failed(): ReadonlySet<Target> {
    return this.#failed;
  }

  /** Returns true if the target was not already marked as failed. */
  noteFailed(target: Target): boolean {
    const isNews = !this.#failed.has(target);
    this.#failed.add(target);
    return isNews;
  }

  /** Returns true if the target was marked as failed. */
  noteReached(target: Target): boolean {
    return this.#failed.delete(target);
  }

  /** A target that is not in `tried`; one that has failed only if there is no other. */
  pick(tried: ReadonlySet<Target>): Target | undefined {
    const left = this.all.filter((target) => !tried.has(target));
    const working = left.filter((target) => !this.#failed.has(target));
    const candidates = working.length > 0 ? working : left;
    const priority = Math.min(...candidates.map((target) => target.priority));
    return this.#pickByWeight(candidates.filter((target) => target.priority === priority));
  }

  #pickByWeight(candidates: readonly Target[]): Target | undefined {
    const weighted = candidates.filter(({ weight }) => weight > 0);
    const unweighted = candidates.filter(({ weight }) => weight === 0);
    const isTurnOfUnweighted = weighted.length === 0 || this.#random.float() < UNWEIGHTED_SHARE;
    if (unweighted.length > 0 && isTurnOfUnweighted) return unweighted[this.#next++ % unweighted.length];
    const total = weighted.reduce((sum, { weight }) => sum + weight, 0);
    let at = this.#random.float() * total;
    return weighted.find(({ weight }) => (at -= weight) < 0) ?? weighted.at(-1);
  }
}
