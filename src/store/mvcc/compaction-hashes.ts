/**
 * Members compact a revision at different times, and the hash at that revision differs before and after. As in etcd,
 * the hash is therefore computed before each compaction, and the most recent ones are kept for later requests. They are
 * kept only in memory, so a compaction that resumes after a restart has none.
 */
import { HashPass } from './hash-pass.ts';
import { COMPACTION_HASHES_MAX, HASHED_BYTES_MAX } from './limits.ts';
import type { StoreState } from './state.ts';

export interface CompactionHash {
  readonly revision: number;
  /** The revision of the previous compaction, or −1 if there was none. */
  readonly compactRevision: number;
  readonly hash: number;
}

export class CompactionHashes {
  readonly #state: StoreState;
  #kept: CompactionHash[] = [];
  #pass: HashPass | undefined;
  /** The newest compaction that has no hash yet. */
  #waiting: Omit<CompactionHash, 'hash'> | undefined;
  /** Records up to this revision may be removed. */
  passedRevision: number;

  /** Earlier compactions count as hashed. */
  constructor(state: StoreState) {
    this.#state = state;
    this.passedRevision = state.compactedRevision;
  }

  /**
   * Schedules a hash for a compaction at `revision` that follows one at `compactRevision`. It replaces any that is
   * waiting.
   */
  schedule(revision: number, compactRevision: number): void {
    this.#waiting = { revision, compactRevision };
  }

  /** Processes at most `recordsMax` records. Returns true when records up to {@link passedRevision} may be removed. */
  step(recordsMax: number): boolean {
    const pass = this.#pass ?? this.#begin();
    if (pass === undefined) return true;
    const { work } = pass;
    let isComplete: boolean;
    try {
      isComplete = pass.step(recordsMax);
    } finally {
      this.#state.counters.compactionWork += pass.work - work;
    }
    if (!isComplete) return false;
    const { revision, compactRevision, hash } = pass;
    this.#kept.push({ revision, compactRevision, hash });
    if (this.#kept.length > COMPACTION_HASHES_MAX) this.#kept.shift();
    this.#pass = undefined;
    this.passedRevision = revision;
    return true;
  }

  find(revision: number): CompactionHash | undefined {
    return this.#kept.find((kept) => kept.revision === revision);
  }

  /**
   * Returns the compaction that a hash at `revision` accounts for, ignoring one at `revision` that is not hashed yet.
   */
  compactionBefore(revision: number): number {
    const pending = [this.#pass, this.#waiting].find((each) => each?.revision === revision);
    return pending?.compactRevision ?? this.#state.compactedRevision;
  }

  #begin(): HashPass | undefined {
    const waiting = this.#waiting;
    if (waiting === undefined) return undefined;
    this.#waiting = undefined;
    if (this.#state.sizeBytes > HASHED_BYTES_MAX) {
      this.passedRevision = waiting.revision;
      return undefined;
    }
    this.#pass = new HashPass(this.#state, waiting.revision, waiting.compactRevision);
    return this.#pass;
  }
}
