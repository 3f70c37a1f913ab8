/**
 * Stages a snapshot from another member: in a staged backend, and in a store that is built incrementally while the live
 * one stays in use. The record that marks the snapshot as complete is written last, when everything else is verified
 * and durable. After a crash, a staged snapshot without that record is incomplete.
 */

import type { Clock } from '../../../base/platform/index.ts';
import { assert, MalformedError } from '../../../base/stdx/index.ts';
import { type Snapshot, sameConfState } from '../../../raft/index.ts';
import type { BackendTransaction, StagedBackend, StoreBuilder, Table } from '../../../store/mvcc/index.ts';
import { type Identity, readStatePoint } from '../../../store/state-machine/index.ts';
import {
  SNAPSHOT_COMMIT_BYTES,
  SNAPSHOT_COMMIT_RECORDS,
  SNAPSHOT_COMMITS_MAX,
  SNAPSHOT_LOAD_SLICE_MS,
} from '../limits.ts';

interface StagedRecord {
  readonly table: Table;
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/** A complete snapshot that is ready to be installed. */
export interface StagedState {
  /** The metadata to announce to Raft. */
  readonly snapshot: Snapshot;
  readonly staged: StagedBackend;
  readonly builder: StoreBuilder;
  readonly leaseCount: number;
}

export interface SnapshotIntakeParts {
  /** The metadata that the sender announced. */
  readonly snapshot: Snapshot;
  readonly identity: Identity;
  /** The last entry that the receiver's database contains. A repair has none to keep. */
  readonly contentIndex?: number;
  readonly clock: Clock;
  /** Creates the staged backend. It is called once. */
  stage(): Promise<StagedBackend>;
  readonly builder: StoreBuilder;
  /** Called when the snapshot is complete and durable. If it throws, `finish` rejects with that error. */
  onComplete(state: StagedState): void;
  /** Called after a failed snapshot was cleaned up. `error` is undefined if the sender aborted. */
  onDropped(error: Error | undefined): void;
}

export class StateStaging {
  readonly #parts: SnapshotIntakeParts;
  readonly #staging: Promise<StagedBackend>;
  #batch: StagedRecord[] = [];
  #batchBytes = 0;
  #leaseCount = 0;
  readonly #commits: Promise<void>[] = [];
  #state: 'open' | 'complete' | 'dropped' = 'open';

  constructor(parts: SnapshotIntakeParts) {
    this.#parts = parts;
    this.#staging = parts.stage();
    this.#staging.catch(() => {});
  }

  /** Runs one step unless staging was aborted, and aborts if the step fails. */
  async attempt(work: () => Promise<void>): Promise<void> {
    try {
      this.#assertOpen();
      await work();
    } catch (error) {
      await this.#drop(error as Error);
      throw error;
    }
  }

  /** Adds a record for the backend. The caller must not modify it afterwards. */
  put(table: Table, key: Uint8Array, value: Uint8Array): void {
    this.#batch.push({ table, key, value });
    if (table === 'lease') this.#leaseCount++;
    this.#batchBytes += key.length + value.length;
  }

  /** Commits the buffered records if they fill a transaction. Waits while too many commits are in progress. */
  commitGathered(): Promise<void> {
    return this.#commitAbove(SNAPSHOT_COMMIT_BYTES, SNAPSHOT_COMMIT_RECORDS);
  }

  /** Commits the rest; all records are durable, and can be read, when it resolves. */
  async settle(): Promise<StagedBackend> {
    await this.#commitAbove(0, 0);
    const staged = await this.#staging;
    await Promise.all(this.#commits.splice(0));
    return staged;
  }

  /** Yields to the event loop. Throws if staging was aborted in the meantime. */
  async nextTurn(): Promise<void> {
    await new Promise<void>((resolve) => this.#parts.clock.defer(resolve));
    this.#assertOpen();
  }

  /** Loads the index in slices, once the builder has all records. */
  async load(): Promise<void> {
    const { builder, clock } = this.#parts;
    for (let isMore = true; isMore;) {
      await this.nextTurn();
      const began = clock.now();
      do isMore = builder.load();
      while (isMore && clock.now() - began < SNAPSHOT_LOAD_SLICE_MS);
    }
  }

  /** Completes the snapshot with the records that `fill` writes. The result must match `snapshot`. */
  async complete(snapshot: Snapshot, fill: (tx: BackendTransaction) => void): Promise<void> {
    const staged = await this.#staging;
    await staged.commit(fill);
    this.#assertOpen();
    const point = readStatePoint(staged);
    assert(point !== undefined, 'a complete snapshot has an applied index');
    const isSame = point.index === snapshot.index && point.term === snapshot.term;
    if (!isSame || !sameConfState(point.confState, snapshot.confState)) {
      throw new MalformedError('the records of the snapshot do not match its header');
    }
    this.#state = 'complete';
    this.#parts.onComplete({ snapshot, staged, builder: this.#parts.builder, leaseCount: this.#leaseCount });
  }

  abort(): void {
    void this.#drop(undefined);
  }

  #assertOpen(): void {
    if (this.#state !== 'open') throw new Error('the snapshot was aborted');
  }

  async #commitAbove(bytesMax: number, recordsMax: number): Promise<void> {
    if (this.#batchBytes <= bytesMax && this.#batch.length <= recordsMax) return;
    const staged = await this.#staging;
    this.#assertOpen();
    const commit = staged.commit((tx) => {
      for (const { table, key, value } of this.#batch) tx.put(table, key, value);
    });
    this.#batch = [];
    this.#batchBytes = 0;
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
      // The next attempt to stage hits the same error and reports it.
    }
    this.#parts.onDropped(error);
  }
}
