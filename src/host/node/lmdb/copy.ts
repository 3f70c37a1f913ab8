/**
 * Copies an environment into a new one while serving traffic, because lmdb reuses free pages but never
 * shrinks its file. A view is copied in slices. Concurrent commits are recorded, and replayed into the copy
 * in order. New commits are held back while the last batch is written; then the copy takes over.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { assert, EMPTY_BYTES, Slab, successorOf } from '../../../base/stdx/index.js';
import {
  type BackendReader,
  type BackendTransaction,
  TABLES,
  type Table,
} from '../../../store/mvcc/index.js';
import type { LmdbEnvironment } from './environment.js';

/** The size of one commit to the copy. It is read over several event-loop iterations. */
const SLICE_BYTES = 1024 * 1024;
const SLICE_RECORDS = 2000;
const TURN_RECORDS = 500;
const SLAB_SIZES = { first: 64 * 1024, others: SLICE_BYTES, pieceMax: 64 * 1024 };
/** Limit on the changes recorded while the view is copied. A copy that cannot catch up is abandoned. */
const NOTED_BYTES_MAX = 256 * 1024 * 1024;
/** Maximum number of rounds in which recorded changes are written without holding commits back. */
const ROUNDS_MAX = 20;

interface Change {
  readonly table: Table;
  readonly key: Uint8Array;
  /** Undefined: deleted. */
  readonly value: Uint8Array | undefined;
}

interface HeldCommit {
  readonly changes: readonly Change[];
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/** The copy was abandoned, and the original is unchanged. */
export class CopyAbandonedError extends Error {}

export class LmdbCopy {
  readonly #from: LmdbEnvironment;
  readonly #to: LmdbEnvironment;
  readonly #slab = new Slab(SLAB_SIZES);
  #noted: Change[] = [];
  #notedBytes = 0;
  #held: HeldCommit[] | undefined;
  #reason: string | undefined;
  /** Receives the size of each slice of the view that has been copied. */
  onCopied: ((bytes: number) => void) | undefined;

  constructor(from: LmdbEnvironment, to: LmdbEnvironment) {
    this.#from = from;
    this.#to = to;
  }

  /** Replaces the original's `commit` while the copy runs. */
  commit(fill: (tx: BackendTransaction) => void): Promise<void> {
    if (this.#held !== undefined) return this.#hold(this.#held, fill);
    return this.#from.commit((tx) => {
      fill({
        put: (table, key, value) => {
          tx.put(table, key, value);
          // The caller may reuse the bytes after the commit.
          this.#note({ table, key: key.slice(), value: value.slice() });
        },
        delete: (table, key) => {
          tx.delete(table, key);
          this.#note({ table, key: key.slice(), value: undefined });
        },
      });
    });
  }

  /** Cancels the copy. {@link run} settles soon afterwards. */
  abandon(reason: string): void {
    this.#reason ??= reason;
  }

  /**
   * Runs the copy. Once it has every commit, calls `takeOver` to make it the backend's content, and resolves.
   * On an earlier failure it passes held-back commits to the original and rejects. An exception from
   * `takeOver` fails all commits.
   */
  async run(takeOver: () => void): Promise<void> {
    try {
      // Flush the commits submitted before recording began, so that the view includes them.
      await this.#from.commit(() => {});
      this.#check();
      await this.#copyView();
      for (let round = 0; round < ROUNDS_MAX && this.#noted.length > SLICE_RECORDS; round++) {
        await this.#writeNoted();
      }
      this.#held = [];
      await this.#writeNoted();
    } catch (error) {
      this.#release(this.#from);
      throw error;
    }
    try {
      takeOver();
    } catch (error) {
      // A restart could find either file, so no further commit may be acknowledged.
      this.#settleHeld(({ reject }) => reject(error));
      throw error;
    }
    this.#release(this.#to);
  }

  /** The original's content has been replaced: held-back commits do not matter any more. */
  dropHeld(): void {
    this.#settleHeld(({ resolve }) => resolve());
  }

  #check(): void {
    if (this.#reason !== undefined) throw new CopyAbandonedError(this.#reason);
  }

  #note(change: Change): void {
    this.#notedBytes += change.key.length + (change.value?.length ?? 0);
    if (this.#notedBytes > NOTED_BYTES_MAX) this.abandon('writes arrived faster than they could be copied');
    if (this.#reason === undefined) this.#noted.push(change);
    else this.#noted = [];
  }

  #hold(held: HeldCommit[], fill: (tx: BackendTransaction) => void): Promise<void> {
    const changes: Change[] = [];
    fill({
      put: (table, key, value) => void changes.push({ table, key, value }),
      delete: (table, key) => void changes.push({ table, key, value: undefined }),
    });
    return new Promise((resolve, reject) => void held.push({ changes, resolve, reject }));
  }

  #release(target: LmdbEnvironment): void {
    this.#settleHeld(({ changes, resolve, reject }) => {
      target.commit((tx) => write(tx, changes)).then(resolve, reject);
    });
  }

  #settleHeld(settle: (commit: HeldCommit) => void): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const commit of held) settle(commit);
  }

  async #copyView(): Promise<void> {
    const view = this.#from.snapshot();
    try {
      for (const table of TABLES) {
        let from: Uint8Array | undefined = EMPTY_BYTES;
        while (from !== undefined) {
          const slice: Change[] = [];
          from = await this.#readSlice(view, table, from, slice);
          if (slice.length > 0) await this.#to.commit((tx) => write(tx, slice));
          this.onCopied?.(slice.reduce((sum, { key, value }) => sum + key.length + value!.length, 0));
          this.#check();
        }
      }
    } finally {
      view.close();
    }
  }

  /** Fills `slice`, and returns the key to resume from if there may be more. */
  async #readSlice(
    view: BackendReader,
    table: Table,
    first: Uint8Array,
    slice: Change[],
  ): Promise<Uint8Array | undefined> {
    let from = first;
    let bytes = 0;
    while (bytes < SLICE_BYTES && slice.length < SLICE_RECORDS) {
      await nextTurn();
      this.#check();
      const before = slice.length;
      view.scan(table, from, undefined, (key, value) => {
        slice.push({ table, key: this.#keep(key), value: this.#keep(value) });
        bytes += key.length + value.length;
        return bytes < SLICE_BYTES && slice.length - before < TURN_RECORDS;
      });
      if (slice.length === before) return undefined;
      from = successorOf(slice[slice.length - 1]!.key);
    }
    return from;
  }

  #keep(bytes: Uint8Array): Uint8Array {
    this.#slab.begin(bytes.length).raw(bytes);
    return this.#slab.finish();
  }

  async #writeNoted(): Promise<void> {
    const changes = this.#noted;
    this.#noted = [];
    this.#notedBytes = 0;
    if (changes.length > 0) await this.#to.commit((tx) => write(tx, changes));
    this.#check();
  }
}

function write(tx: BackendTransaction, changes: readonly Change[]): void {
  for (const { table, key, value } of changes) {
    assert(key.length > 0, 'records have keys');
    if (value === undefined) tx.delete(table, key);
    else tx.put(table, key, value);
  }
}
