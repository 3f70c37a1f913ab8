/**
 * Lets a leader drop the batches that a follower has sent again although they had arrived (docs/decisions/0025-a-broken-link.md).
 * Only one process ever leads in a term, so its memory is enough.
 */
import type { ProposeMessage } from '../../../raft/index.ts';

export class SeenBatches {
  #term = 0;
  /** The highest number of each run of each member. A late message may come from a run that has ended. */
  readonly #highest = new Map<bigint, Map<number, number>>();

  /** Returns false if the batch must not be appended, because it or a later one has been received, or because its term is over. */
  admits({ from, boundTerm, serial }: ProposeMessage, term: number): boolean {
    if (serial === undefined) return true;
    if (boundTerm !== term) return false;
    if (term !== this.#term) this.#highest.clear();
    this.#term = term;
    let runs = this.#highest.get(from);
    if (runs === undefined) this.#highest.set(from, (runs = new Map()));
    if (serial.number <= (runs.get(serial.run) ?? 0)) return false;
    runs.set(serial.run, serial.number);
    return true;
  }
}
