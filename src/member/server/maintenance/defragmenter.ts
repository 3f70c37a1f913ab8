/**
 * Runs the defragmentations of a member, one at a time (decision 22). A requested one runs at full speed, and holds writes back
 * if they outpace it. An automatic one is background work, and gives up instead.
 */
import type { Clock } from '../../../base/platform/index.ts';
import type { ReplaceableBackend, RunningDefragmentation, Store } from '../../../store/mvcc/index.ts';
import { DEFRAGMENTATION_BYTES_MAX, DEFRAGMENTATION_SPARE_BYTES } from '../limits.ts';
import type { MemberCounters } from '../member-counters.ts';
import type { MemoryBudget } from './memory-budget.ts';
import type { Pace } from './pacing.ts';

export interface DefragmenterParts {
  readonly backend: Pick<ReplaceableBackend, 'defragment' | 'size'>;
  readonly store: Pick<Store, 'finishedCompactRevision'>;
  readonly memory: Pick<MemoryBudget, 'plan' | 'isDefragmenting'>;
  readonly counters: Pick<MemberCounters, 'defragmentsUnderWay' | 'defragmentSeconds'>;
  readonly clock: Clock;
  readonly pace: Pace;
  /** True if writers will soon have to wait for a commit of the backend. */
  needsCommit(): boolean;
  isReceivingSnapshot(): boolean;
  /** Writes that were held back may be free. */
  onProgress(): void;
}

interface Run {
  /** The free space that an automatic run leaves on the disk. Undefined once somebody has requested it. */
  spareBytes: number | undefined;
  /** The last compaction that had finished when it began. The gaps of a later one may be in the new file. */
  readonly compactedRevision: number;
  copy?: RunningDefragmentation;
  hasGivenUp?: boolean;
  /** True if a snapshot has replaced the database, which leaves no gaps either. */
  isNeedless?: boolean;
  done?: Promise<void>;
}

export class Defragmenter {
  readonly #parts: DefragmenterParts;
  #run: Run | undefined;
  #isStopped = false;

  constructor(parts: DefragmenterParts) {
    this.#parts = parts;
  }

  /** True while writes and compactions must wait for a requested defragmentation. */
  get holdsWrites(): boolean {
    return this.#run?.spareBytes === undefined && this.#run?.copy?.isOutpaced === true;
  }

  /** Takes over a run that is in progress, or begins one. A rejection leaves the database unchanged. */
  async request(): Promise<void> {
    const { finishedCompactRevision } = this.#parts.store;
    for (;;) {
      const run = this.#run ?? this.#begin(undefined);
      run.spareBytes = undefined;
      await run.done?.catch((error: unknown) => {
        if (run.hasGivenUp !== true && run.isNeedless !== true) throw error;
      });
      if (run.isNeedless === true) return;
      if (run.hasGivenUp !== true && run.compactedRevision >= finishedCompactRevision) return;
    }
  }

  /** Rejects, with the reason, if it gives up. */
  async tryInBackground(spareBytes: number): Promise<void> {
    await (this.#run ?? this.#begin(spareBytes)).done;
  }

  /** Called after entries were applied. */
  noteChanges(): void {
    const run = this.#run;
    if (run?.copy === undefined || run.spareBytes === undefined) return;
    const { copy } = run;
    let reason: string | undefined;
    if (this.#parts.isReceivingSnapshot()) reason = 'a snapshot is arriving';
    else if (copy.isOutpaced) reason = 'writes arrive faster than they can be copied';
    else if (copy.holdsCommits && this.#parts.needsCommit()) reason = 'writes would have to wait for it';
    if (reason === undefined) return;
    run.hasGivenUp = true;
    copy.abandon(reason);
  }

  noteReplaced(): void {
    if (this.#run !== undefined) this.#run.isNeedless = true;
  }

  stop(): void {
    this.#isStopped = true;
    this.#run?.copy?.abandon('the member is stopping');
  }

  #begin(spareBytes: number | undefined): Run {
    if (this.#isStopped) throw new Error('the member is stopping');
    const run: Run = { spareBytes, compactedRevision: this.#parts.store.finishedCompactRevision };
    this.#run = run;
    run.done = this.#carryOut(run);
    return run;
  }

  async #carryOut(run: Run): Promise<void> {
    const { backend, memory, counters, clock, pace, onProgress } = this.#parts;
    const began = clock.now();
    counters.defragmentsUnderWay++;
    memory.isDefragmenting = true;
    try {
      const { inUseBytes, leafBytes = 0 } = backend.size();
      await backend.defragment?.({
        // Leaves may shrink, and somebody whose disk is nearly full may ask for the attempt.
        roomBytes: run.spareBytes === undefined ? inUseBytes - leafBytes : inUseBytes,
        memoryBytes: Math.min(memory.plan.defragmentationBytes, DEFRAGMENTATION_BYTES_MAX),
        get spareBytes(): number {
          return run.spareBytes ?? Math.min(inUseBytes, DEFRAGMENTATION_SPARE_BYTES);
        },
        get keepsRoom(): boolean {
          return run.spareBytes !== undefined;
        },
        onBegin: (copy) => {
          run.copy = copy;
        },
        rest: (workedMs) => {
          this.noteChanges();
          onProgress();
          const restMs = run.spareBytes === undefined ? 0 : pace(workedMs);
          return new Promise((resolve) => void (restMs === 0 ? resolve() : clock.setTimer(restMs, resolve)));
        },
      });
      counters.defragmentSeconds.observe((clock.now() - began) / 1000);
    } finally {
      counters.defragmentsUnderWay--;
      memory.isDefragmenting = false;
      this.#run = undefined;
      if (run.copy !== undefined) onProgress();
    }
  }
}
