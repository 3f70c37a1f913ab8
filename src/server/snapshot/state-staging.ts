/**
 * The staging of another member's state: in a staged backend, and in a store that is built beside the one that serves,
 * a little at a time. The record that makes the state whole comes last, when all else is checked and durable: a state
 * without it after a crash was never complete.
 */
import type { BackendTransaction, StagedBackend, StoreBuilder, Table } from '../../mvcc/index.js';
import type { Clock } from '../../platform/index.js';
import { type Snapshot, sameConfState } from '../../raft/index.js';
import { type Identity, readStatePoint } from '../../state-machine/index.js';
import { assert, MalformedError } from '../../stdx/index.js';
import {
  SNAPSHOT_COMMIT_BYTES,
  SNAPSHOT_COMMIT_GROWTH_MAX,
  SNAPSHOT_COMMIT_RECORDS,
  SNAPSHOT_COMMIT_SHARE,
  SNAPSHOT_COMMITS_MAX,
  SNAPSHOT_LOAD_SLICE_MS,
} from '../limits.js';

interface StagedRecord {
  readonly table: Table;
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/** A whole state that waits to be put in place. */
export interface StagedState {
  /** The announcement to raft. */
  readonly snapshot: Snapshot;
  readonly staged: StagedBackend;
  readonly builder: StoreBuilder;
}

export interface SnapshotIntakeParts {
  /** As announced by the sender. */
  readonly snapshot: Snapshot;
  readonly identity: Identity;
  readonly clock: Clock;
  /** Begins to stage; called once. */
  stage(): Promise<StagedBackend>;
  readonly builder: StoreBuilder;
  /** All is there and durable. What it throws is what `finish` rejects with. */
  onComplete(state: StagedState): void;
  /** It came to nothing, and nothing is left of it; `error` is why, if it was not given up by the sender. */
  onDropped(error: Error | undefined): void;
}

/** How much larger than the first transactions the next one of a state is of which so much is staged. */
export function commitGrowth(stagedBytes: number): number {
  const growth = (stagedBytes * SNAPSHOT_COMMIT_SHARE) / SNAPSHOT_COMMIT_BYTES;
  return Math.min(Math.max(growth, 1), SNAPSHOT_COMMIT_GROWTH_MAX);
}

export class StateStaging {
  readonly #parts: SnapshotIntakeParts;
  readonly #staging: Promise<StagedBackend>;
  #batch: StagedRecord[] = [];
  #batchBytes = 0;
  #stagedBytes = 0;
  readonly #commits: Promise<void>[] = [];
  #state: 'open' | 'complete' | 'dropped' = 'open';

  constructor(parts: SnapshotIntakeParts) {
    this.#parts = parts;
    this.#staging = parts.stage();
    this.#staging.catch(() => {});
  }

  /** Does a part of the work, unless it was given up meanwhile; gives up if it fails. */
  async attempt(work: () => Promise<void>): Promise<void> {
    try {
      this.#assertOpen();
      await work();
    } catch (error) {
      await this.#drop(error as Error);
      throw error;
    }
  }

  /** Takes a record for the backend; it must not change any more. */
  put(table: Table, key: Uint8Array, value: Uint8Array): void {
    this.#batch.push({ table, key, value });
    this.#batchBytes += key.length + value.length;
  }

  /** Commits what is gathered if it is enough for a transaction. Waits while too many are under way. */
  commitGathered(): Promise<void> {
    const growth = commitGrowth(this.#stagedBytes);
    return this.#commitAbove(SNAPSHOT_COMMIT_BYTES * growth, SNAPSHOT_COMMIT_RECORDS * growth);
  }

  /** Commits the rest; all records are durable, and can be read, when it resolves. */
  async settle(): Promise<StagedBackend> {
    await this.#commitAbove(0, 0);
    const staged = await this.#staging;
    await Promise.all(this.#commits.splice(0));
    return staged;
  }

  /** Lets others have their turn. Throws if this was given up meanwhile. */
  async nextTurn(): Promise<void> {
    await new Promise<void>((resolve) => this.#parts.clock.defer(resolve));
    this.#assertOpen();
  }

  /** Loads the index in slices, once the builder has all records. */
  async load(): Promise<void> {
    const { builder, clock } = this.#parts;
    for (let isMore = true; isMore; ) {
      await this.nextTurn();
      const began = clock.now();
      do isMore = builder.load();
      while (isMore && clock.now() - began < SNAPSHOT_LOAD_SLICE_MS);
    }
  }

  /** Makes the state whole with what `fill` writes: it must be the one of `snapshot` then. */
  async complete(snapshot: Snapshot, fill: (tx: BackendTransaction) => void): Promise<void> {
    const staged = await this.#staging;
    await staged.commit(fill);
    this.#assertOpen();
    const point = readStatePoint(staged);
    assert(point !== undefined, 'what was committed is there');
    const isSame = point.index === snapshot.index && point.term === snapshot.term;
    if (!isSame || !sameConfState(point.confState, snapshot.confState)) {
      throw new MalformedError('the records of the snapshot are of another state than its header says');
    }
    this.#state = 'complete';
    this.#parts.onComplete({ snapshot, staged, builder: this.#parts.builder });
  }

  abort(): void {
    void this.#drop(undefined);
  }

  #assertOpen(): void {
    if (this.#state !== 'open') throw new Error('the snapshot was given up');
  }

  async #commitAbove(bytesMax: number, recordsMax: number): Promise<void> {
    if (this.#batchBytes <= bytesMax && this.#batch.length <= recordsMax) return;
    const staged = await this.#staging;
    this.#assertOpen();
    const batch = this.#batch;
    this.#stagedBytes += this.#batchBytes;
    this.#batch = [];
    this.#batchBytes = 0;
    const commit = staged.commit((tx) => {
      for (const { table, key, value } of batch) tx.put(table, key, value);
    });
    commit.catch(() => {});
    this.#commits.push(commit);
    if (this.#commits.length > SNAPSHOT_COMMITS_MAX) await this.#commits.shift();
  }

  async #drop(error: Error | undefined): Promise<void> {
    if (this.#state !== 'open') return;
    this.#state = 'dropped';
    this.#batch = [];
    try {
      const staged = await this.#staging;
      await Promise.allSettled(this.#commits.splice(0));
      await staged.discard();
    } catch {
      // The next staging meets the same trouble, and reports it.
    }
    this.#parts.onDropped(error);
  }
}
