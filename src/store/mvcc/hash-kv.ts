import type { CompactionHashes } from './compaction-hashes.ts';
import { HashPass } from './hash-pass.ts';
import type { RangeStatus } from './range/range-query.ts';
import type { StoreState } from './state.ts';

/** The store's current parts. */
export interface HashedParts {
  readonly state: StoreState;
  readonly hashes: CompactionHashes;
}

/**
 * Serves one hash request. A compaction or a replacement of the store's content restarts the {@link HashPass}, or fails
 * the request if its revision is no longer readable.
 */
export class HashKvRun {
  readonly #current: () => HashedParts;
  readonly #isLasting: boolean;
  #state: StoreState;
  #pass: HashPass | undefined;
  status: RangeStatus = 'ok';
  readonly hashRevision: number;
  /** Valid once {@link step} has returned true with status `ok`, as is {@link compactRevision}. */
  hash = 0;
  /** The compaction that the hash accounts for, or −1 if there is none. */
  compactRevision = -1;

  /**
   * `revision` 0 selects the newest. With `isLasting`, the hash at the revision of a recent compaction is the one saved
   * before that compaction, while it is kept. Otherwise the hash always covers the current records.
   */
  constructor(current: () => HashedParts, revision: number, isLasting: boolean) {
    const { state } = current();
    this.#current = current;
    this.#state = state;
    this.#isLasting = isLasting && revision !== 0;
    this.hashRevision = revision === 0 ? state.revision : revision;
    if (this.hashRevision > state.revision) this.status = 'future';
    else this.#follow();
  }

  /** How far the hash is, from 0 to 1. */
  get share(): number {
    return this.#pass?.share ?? 1;
  }

  /** Processes at most `recordsMax` records. Returns true when the hash is complete or the status reports an error. */
  step(recordsMax: number): boolean {
    if (this.status === 'ok') this.#follow();
    const pass = this.#pass;
    if (pass === undefined) return true;
    if (!pass.step(recordsMax)) return false;
    this.hash = pass.hash;
    return true;
  }

  /** Starts the pass, or restarts it after a compaction or a replacement of the store's content. */
  #follow(): void {
    const { state, hashes } = this.#current();
    const kept = this.#isLasting ? hashes.find(this.hashRevision) : undefined;
    if (kept !== undefined) {
      this.#pass = undefined;
      this.hash = kept.hash;
      this.compactRevision = kept.compactRevision;
      return;
    }
    const compactRevision = this.#isLasting
      ? hashes.compactionBefore(this.hashRevision)
      : state.compactedRevision;
    if (this.#pass !== undefined && state === this.#state && compactRevision === this.compactRevision) return;
    this.#state = state;
    this.compactRevision = compactRevision;
    const isCompacted = this.hashRevision < compactRevision;
    if (isCompacted) this.status = 'compacted';
    this.#pass = isCompacted ? undefined : new HashPass(state, this.hashRevision, compactRevision);
  }
}
