/** Collects the peers that lost a message, and reports them once per event-loop iteration. */
import type { Clock } from '../../base/platform/index.ts';

export class LostPeers {
  readonly #clock: Clock;
  readonly #report: (peer: bigint) => void;
  readonly #lost = new Set<bigint>();
  readonly #reportAll = (): void => {
    const peers = [...this.#lost];
    this.#lost.clear();
    for (const peer of peers) this.#report(peer);
  };

  constructor(clock: Clock, report: (peer: bigint) => void) {
    this.#clock = clock;
    this.#report = report;
  }

  add(peer: bigint): void {
    if (this.#lost.size === 0) this.#clock.defer(this.#reportAll);
    this.#lost.add(peer);
  }
}
