/**
 * An in-memory backend for tests, the simulator and the browser. It uses sorted arrays, which a snapshot shares until a
 * commit copies those it changes.
 *
 * It is as strict as the contract allows. A transaction's bytes are read when it commits rather than when it is filled,
 * which exposes callers that reuse a buffer too early. A crash clone keeps a prefix of the transactions in progress.
 */

import type { Prng } from '../../../base/stdx/index.ts';
import { assert } from '../../../base/stdx/index.ts';
import type {
  BackendReader,
  BackendSnapshot,
  BackendTransaction,
  ReplaceableBackend,
  StagedBackend,
  Table,
} from '../../mvcc/index.ts';
import { getFrom, MemoryContent, scanFrom, type TableMap } from './memory-content.ts';

export interface MemoryBackendOptions {
  /** Delivers a commit later; as a microtask by default. A simulator adds its latency here. */
  readonly schedule?: (complete: () => void) => void;
}

export class MemoryBackend implements ReplaceableBackend {
  readonly #schedule: (complete: () => void) => void;
  readonly #options: MemoryBackendOptions;
  #content = new MemoryContent();
  /** The staged content, or what a crash left of it. */
  #staged: MemoryContent | undefined;
  #failure: Error | undefined;
  readonly #snapshots = new Set<BackendSnapshot>();
  #closed = false;
  /** The content that is being written in parts. */
  #inParts: MemoryContent | undefined;

  constructor(options: MemoryBackendOptions = {}) {
    this.#options = options;
    this.#schedule = options.schedule ?? ((complete) => void Promise.resolve().then(complete));
  }

  get snapshotCount(): number {
    return this.#snapshots.size;
  }

  /** Makes all further commits fail with `error`, like a broken disk. Undefined repairs it. */
  failCommits(error: Error | undefined): void {
    this.#failure = error;
  }

  /** Changes or removes a committed record at once, as a faulty disk would. */
  tamper(table: Table, key: Uint8Array, value: Uint8Array | undefined): void {
    this.#content.applyOne({ table, key, value });
  }

  /** Returns the backend as a power failure would leave it: whole transactions, including all acknowledged ones. */
  crashClone(prng: Prng, options = this.#options): MemoryBackend {
    const clone = new MemoryBackend(options);
    clone.#content = this.#content.crashClone(prng);
    clone.#staged = this.#staged?.crashClone(prng);
    return clone;
  }

  get(table: Table, key: Uint8Array): Uint8Array | undefined {
    return getFrom(this.#content.tables, table, key);
  }

  scan(...args: Parameters<BackendReader['scan']>): void {
    scanFrom(this.#content.tables, ...args);
  }

  commit(fill: (tx: BackendTransaction) => void): Promise<void> {
    assert(!this.#closed, 'commit on a closed backend');
    assert(this.#inParts !== this.#content, 'a commit in parts is alone');
    return this.#commitTo(this.#content, fill);
  }

  /** A crash before the last part leaves nothing of the transaction. */
  commitInParts(fill: (tx: BackendTransaction) => boolean): Promise<void> {
    const content = this.#content;
    assert(!this.#closed && this.#inParts !== content, 'a commit in parts is alone');
    this.#inParts = content;
    const parts: ((tx: BackendTransaction) => void)[] = [];
    const record = {
      put: (table: Table, key: Uint8Array, value: Uint8Array) =>
        void parts.push((tx) => tx.put(table, key, value)),
      delete: (table: Table, key: Uint8Array) => void parts.push((tx) => tx.delete(table, key)),
    };
    return new Promise((resolve, reject) => {
      const next = (): void => {
        if (fill(record)) return this.#schedule(next);
        if (this.#inParts === content) this.#inParts = undefined;
        this.#commitTo(content, (tx) => {
          for (const part of parts) part(tx);
        }).then(resolve, reject);
      };
      next();
    });
  }

  #commitTo(content: MemoryContent, fill: (tx: BackendTransaction) => void): Promise<void> {
    const complete = content.begin(fill);
    return new Promise((resolve, reject) => {
      this.#schedule(() => (complete(this.#failure !== undefined) ? resolve() : reject(this.#failure)));
    });
  }

  snapshot(): BackendSnapshot {
    assert(!this.#closed, 'snapshot of a closed backend');
    const snapshot: BackendSnapshot = new MemorySnapshot(this.#content.share(), () =>
      this.#snapshots.delete(snapshot),
    );
    this.#snapshots.add(snapshot);
    return snapshot;
  }

  closeSnapshots(): void {
    for (const snapshot of this.#snapshots) snapshot.close();
  }

  stage(): Promise<StagedBackend> {
    const content = new MemoryContent();
    this.#staged = content;
    return new Promise((resolve) => this.#schedule(() => resolve(this.#stagedAs(content))));
  }

  leftover(): Promise<StagedBackend | undefined> {
    const content = this.#staged;
    return Promise.resolve(content === undefined ? undefined : this.#stagedAs(content));
  }

  #stagedAs(content: MemoryContent): StagedBackend {
    return {
      get: (table, key) => getFrom(content.tables, table, key),
      scan: (...args) => scanFrom(content.tables, ...args),
      commit: (fill) => {
        assert(this.#staged === content, 'only what is staged is written');
        return this.#commitTo(content, fill);
      },
      promote: () => {
        assert(this.#staged === content && !content.isBusy, 'what is staged and committed is promoted');
        this.#staged = undefined;
        this.#content = content;
      },
      discard: () => {
        if (this.#staged === content) this.#staged = undefined;
        return Promise.resolve();
      },
    };
  }

  size(): { readonly allocatedBytes: number; readonly inUseBytes: number } {
    const { allocatedBytes, inUseBytes } = this.#content;
    return { allocatedBytes, inUseBytes };
  }

  defragment(): Promise<boolean> {
    const content = this.#content;
    return new Promise((resolve) => {
      this.#schedule(() => {
        resolve(content.allocatedBytes > content.inUseBytes);
        content.allocatedBytes = content.inUseBytes;
      });
    });
  }

  close(): Promise<void> {
    assert(this.#snapshots.size === 0, 'snapshots are closed before their backend');
    this.#closed = true;
    return this.#content.isBusy ? this.#drained() : Promise.resolve();
  }

  #drained(): Promise<void> {
    return new Promise((resolve) => {
      this.#schedule(() => resolve(!this.#content.isBusy || this.#failure ? undefined : this.#drained()));
    });
  }
}

class MemorySnapshot implements BackendSnapshot {
  readonly #tables: TableMap;
  readonly #onClose: () => void;
  #closed = false;

  constructor(tables: TableMap, onClose: () => void) {
    this.#tables = tables;
    this.#onClose = onClose;
  }

  get(table: Table, key: Uint8Array): Uint8Array | undefined {
    assert(!this.#closed, 'read from a closed snapshot');
    return getFrom(this.#tables, table, key);
  }

  scan(...args: Parameters<BackendReader['scan']>): void {
    assert(!this.#closed, 'read from a closed snapshot');
    scanFrom(this.#tables, ...args);
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#onClose();
  }
}
