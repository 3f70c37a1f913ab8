/**
 * One lmdb file, as the backend port sees it. The library gathers all writes of one event-loop iteration in
 * one transaction, which a thread of the pool commits with `fdatasync` before the promise resolves; it takes
 * the address of each value, not a copy. Records are read without the library, which would wait for the disk on this thread.
 *
 * Settings that matter, each measured: `overlappingSync` off and `noSync` only for a draft, for power failures; values
 * go through an encoder that does nothing;
 * `maxReaders` far above the default of 126, since each snapshot takes a slot. No synchronous transaction may
 * run while asynchronous writes are outstanding: the library would commit the first half of a batch to let it
 * in.
 */
import { chmodSync, closeSync, constants, existsSync } from 'node:fs';
import type { Database, DatabaseOptions, RootDatabase, RootDatabaseOptionsWithPath } from 'lmdb';
import { assert, attempt, copyOf } from '../../../base/stdx/index.ts';
import {
  type BackendReader,
  type BackendSize,
  type BackendSnapshot,
  type BackendTransaction,
  TABLES,
  type Table,
} from '../../../store/mvcc/index.ts';
import { openUntimed } from '../fs/open-untimed.ts';
import { createIfMissing } from '../fs/owner.ts';
import { syncDirOf } from '../fs/publish.ts';
import { loadPackage } from '../runtime/load-package.ts';
import { CachedPages } from './cached-pages.ts';
import { checkLmdbFile } from './check.ts';
import { closeLmdbFileOnExec } from './close-on-exec.ts';
import { DatabaseFile } from './database-file.ts';
import { commitFailure, readFailure, toBackendError } from './errors.ts';
import { prepareLmdbFiles, rewriteMetaPages } from './files.ts';
import { withRoomForAnyKey } from './key-buffer.ts';
import { LastCommit, tablesOf } from './last-commit.ts';
import { LastKeys } from './last-keys.ts';
import { withLockInMemory } from './lock-in-memory.ts';
import { commitParts, FinishedReader, removeUnfinished } from './parts.ts';
import { Recorder } from './recorder.ts';
import { RootPages } from './root-pages.ts';
import { LmdbSnapshot } from './snapshot.ts';
import { LmdbTrees } from './trees.ts';

const MAX_READERS = 1024;
const NOTHING = (): void => {};
/** For a key that comes after all others of its table. */
const BEHIND_ALL = { append: true };

/** Parts of the library that its typings leave out. */
type Store = Omit<Database<Uint8Array, Uint8Array>, 'getBinary' | 'put'> & {
  put(key: Uint8Array, value: Uint8Array, options?: { readonly append: boolean }): Promise<boolean>;
  getBinary(key: Uint8Array, options: { transaction: Transaction }): Uint8Array | undefined;
  readKey: (from: Uint8Array, start: number, end: number) => Uint8Array;
};
interface Transaction {
  done(): void;
}
interface EnvironmentStats {
  readonly root: { readonly pageSize: number };
}

/** Passes values through unchanged. */
const ENCODER = { encode: (value: Uint8Array) => value, decode: (value: Uint8Array) => value };
const STORE_OPTIONS = {
  encoding: 'custom',
  encoder: ENCODER,
  keyEncoding: 'binary',
} as unknown as DatabaseOptions;

const ROOT_OPTIONS = {
  ...STORE_OPTIONS,
  noSubdir: true,
  overlappingSync: false,
  // Otherwise the unused parts of pages take freed memory to the disk, which may hold passwords.
  noMemInit: false,
  // A commit changes scattered pages, for which the kernel would read a hundred times as much.
  noReadAhead: true,
  // Each commit verifies the free pages that it has loaded, in a time that grows with the square of their number (decision 21).
  maxFreeSpaceToLoad: 10_000,
  maxFreeSpaceToRetain: 1,
  maxReaders: MAX_READERS,
  maxDbs: TABLES.length + 2,
} as unknown as Omit<RootDatabaseOptionsWithPath, 'path'>;

function openTable(root: RootDatabase<Uint8Array, Uint8Array>, table: Table): Store {
  const store = root.openDB<Uint8Array, Uint8Array>(table, STORE_OPTIONS) as unknown as Store;
  // Return scanned keys as plain bytes instead of the library's Buffers.
  store.readKey = copyOf;
  return store;
}

/**
 * The commits to a `draft` are not synced. A `finished` file is a draft that this process has just written and synced, and needs
 * no check.
 */
export type OpenMode = 'durable' | 'draft' | 'finished';

/** Is told of each write when lmdb gets it, and then of the end of its transaction. */
export interface CommitObserver {
  /** The record's key is greater than any that its table has had. */
  noteAppended(bytes: number): void;
  noteChanged(table: Table, key: Uint8Array): void;
  noteCommitted(): void;
}

/** One open lmdb file. It holds either a backend's current content or its staged content. */
export class LmdbEnvironment {
  readonly file: DatabaseFile;
  readonly cached: CachedPages | undefined;
  observer: CommitObserver | undefined;
  readonly #root: RootDatabase<Uint8Array, Uint8Array>;
  readonly #stores: Record<Table, Store>;
  /**
   * A descriptor for reads, opened early because later the file may be renamed or descriptors may run out.
   */
  readonly #fd: number;
  readonly #snapshots = new Set<LmdbSnapshot>();
  readonly #recorder = new Recorder();
  readonly #lastKeys: LastKeys;
  readonly #rootPages: RootPages;
  #lastCommit: Promise<void> = Promise.resolve();
  /** The number of transactions that are being written, are waiting, or have failed. */
  #uncommitted = 0;
  /** A commit that spans several event-loop iterations. */
  #inParts: Promise<void> | undefined;
  #closed = false;
  #onUnshown: (() => void) | undefined;

  /** It also sees the written parts of an unfinished commit. */
  readonly #committed: LastCommit;

  private constructor(
    path: string,
    root: RootDatabase<Uint8Array, Uint8Array>,
    stores: Record<Table, Store>,
    fd: number,
  ) {
    this.#fd = fd;
    this.cached = CachedPages.of(fd);
    this.file = new DatabaseFile(fd, path, (root.getStats() as EnvironmentStats).root.pageSize, this.cached);
    this.#root = root;
    this.#stores = stores;
    this.#lastKeys = new LastKeys(stores);
    this.#rootPages = new RootPages(this.file);
    this.#committed = new LastCommit(this.file, this.#rootPages.remember());
  }

  /**
   * Opens the database at `path` (a file; lmdb keeps `<path>-lock` next to it), or makes it. Rejects with
   * {@link CorruptBackendError} when the file is damaged.
   */
  static async open(path: string, mode: OpenMode = 'durable'): Promise<LmdbEnvironment> {
    const { open } = loadPackage<typeof import('lmdb')>('lmdb');
    prepareLmdbFiles(path);
    const isNew = !existsSync(path);
    const needsMode = isNew && !createIfMissing(path);
    const metaPages = isNew || mode === 'finished' ? undefined : checkLmdbFile(path);
    let root: RootDatabase<Uint8Array, Uint8Array> | undefined;
    let fd: number;
    const stores: Partial<Record<Table, Store>> = {};
    try {
      if (metaPages !== undefined) rewriteMetaPages(path, metaPages);
      const options = { ...ROOT_OPTIONS, noSync: mode === 'draft' };
      root = withLockInMemory(path, (name) =>
        withRoomForAnyKey(() => open<Uint8Array, Uint8Array>({ path: name, ...options })),
      );
      for (const table of TABLES) stores[table] = openTable(root, table);
      fd = openUntimed(path, constants.O_RDONLY);
    } catch (error) {
      await root?.close();
      throw toBackendError(error, path);
    }
    closeLmdbFileOnExec(fd);
    if (needsMode) {
      chmodSync(path, 0o600);
      chmodSync(`${path}-lock`, 0o600);
    }
    // An existing file may have got its name from a process that was killed before this sync.
    if (mode === 'durable') syncDirOf(path);
    const environment = new LmdbEnvironment(path, root, stores as Record<Table, Store>, fd);
    await removeUnfinished(environment.#committed, (fill) => environment.#commit(fill));
    return environment;
  }

  get(table: Table, key: Uint8Array): Uint8Array | undefined {
    return this.#reader().get(table, key);
  }

  scan(...args: Parameters<BackendReader['scan']>): void {
    this.#reader().scan(...args);
  }

  touch(table: Table, key: Uint8Array): void {
    if (!this.#closed) this.#committed.touch(table, key);
  }

  #reader(): BackendReader {
    assert(!this.#closed, 'read from a closed backend');
    return this.#inParts === undefined ? this.#committed : new FinishedReader(this.#committed);
  }

  commit(fill: (tx: BackendTransaction) => void): Promise<void> {
    if (this.#inParts === undefined) return this.#commit(fill);
    fill({
      put: () => assert(false, 'a commit in parts is alone'),
      delete: () => assert(false, 'a commit in parts is alone'),
    });
    return this.#inParts;
  }

  /** See the port. */
  commitInParts(fill: (tx: BackendTransaction) => boolean): Promise<void> {
    assert(this.#inParts === undefined, 'a commit in parts is alone');
    this.#inParts = commitParts(fill, (part) => this.#commit(part)).finally(() => {
      this.#inParts = undefined;
    });
    return this.#inParts;
  }

  #commit(fill: (tx: BackendTransaction) => void): Promise<void> {
    assert(!this.#closed, 'commit on a closed backend');
    const recorder = this.#recorder;
    recorder.begin();
    const waiting = recorder.count;
    try {
      fill(recorder);
    } catch (error) {
      recorder.cutTo(waiting);
      throw error;
    } finally {
      recorder.end();
    }
    // These changes join the commit that is already waiting, or there is nothing to write.
    if (waiting > 0 || recorder.count === 0) return this.#lastCommit;
    // The library continues after a failed transaction, so the next one would store an applied index without
    // its records.
    this.#lastCommit =
      this.#uncommitted++ === 0
        ? this.#commitRecorded()
        : this.#lastCommit.then(() => this.#commitRecorded());
    this.#lastCommit.catch(NOTHING);
    return this.#lastCommit;
  }

  async #commitRecorded(): Promise<void> {
    const verify = (): void => this.#rootPages.verify();
    for (let loading = attempt(verify); loading !== undefined; loading = attempt(verify)) await loading;
    await this.#write(this.#recorder)?.catch((error: unknown) => commitFailure(error, this.file.path));
    this.#committed.advance(this.#rootPages.remember());
    this.#uncommitted--;
    this.observer?.noteCommitted();
  }

  /** Hands a transaction to the library. Returns its promise; undefined if there was nothing to write. */
  #write(recorder: Recorder): Promise<boolean> | undefined {
    const { tables, keys, values, count } = recorder;
    const lastKeys = this.#lastKeys;
    const { observer } = this;
    const promises: Promise<boolean>[] = [];
    let committed: Promise<boolean> | undefined;
    for (let i = 0; i < count; i++) {
      const store = this.#stores[tables[i]!];
      const key = keys[i]!;
      const value = values[i];
      let promise: Promise<boolean>;
      if (value !== undefined && lastKeys.follows(tables[i]!, key)) {
        promise = store.put(key, value, BEHIND_ALL);
        observer?.noteAppended(key.length + value.length);
      } else {
        promise = value === undefined ? store.remove(key) : store.put(key, value);
        observer?.noteChanged(tables[i]!, key);
      }
      if (promise !== committed) promises.push(promise);
      committed = promise;
    }
    // Each appended record has its own promise, and all fail together, so handlers are attached only on
    // failure.
    committed?.catch(() => {
      for (const promise of promises) promise.catch(NOTHING);
    });
    recorder.cutTo(0);
    lastKeys.keep();
    // At the end of this event-loop iteration the library creates a promise for the batch, without a handler.
    // A failed commit would crash the process with an unhandled rejection before we could report the cause.
    if (count > 0) setImmediate(() => void this.#root.committed.then(NOTHING, NOTHING));
    return committed;
  }

  snapshot(): BackendSnapshot {
    assert(!this.#closed, 'snapshot of a closed backend');
    if (this.#uncommitted === 0) this.#rootPages.verify();
    else this.#rootPages.touch();
    // The shared read transaction may have begun earlier in this event-loop iteration, before the last
    // commit.
    this.#root.resetReadTxn();
    const transaction = this.#reading(() => this.#root.useReadTransaction() as unknown as Transaction);
    const main = this.#root as unknown as Store;
    const trees = new LmdbTrees(this.file);
    try {
      const snapshot = new LmdbSnapshot(
        {
          tables: tablesOf(this.file, (name) => this.#reading(() => main.getBinary(name, { transaction }))),
          close: () => {
            transaction.done();
            this.#snapshots.delete(snapshot);
            if (!this.isShown) this.#onUnshown?.();
          },
        },
        trees,
      );
      this.#snapshots.add(snapshot);
      return snapshot;
    } catch (error) {
      transaction.done();
      throw error;
    }
  }

  size(): BackendSize {
    return this.#committed.size;
  }

  get recordCount(): number {
    return this.#committed.recordCount;
  }

  #reading<T>(read: () => T): T {
    try {
      return read();
    } catch (error) {
      throw readFailure(error, this.file.path);
    }
  }

  get snapshotCount(): number {
    return this.#snapshots.size;
  }

  /** True while snapshots are open. */
  get isShown(): boolean {
    return this.#snapshots.size > 0;
  }

  /** Closes once the last snapshot is closed and what is outstanding has been settled; nothing new may begin. */
  async retire(): Promise<void> {
    if (this.isShown) {
      await new Promise<void>((resolve) => {
        this.#onUnshown = resolve;
      });
    }
    await this.close();
  }

  /** Damage may have ended the work that would have closed them. */
  closeSnapshots(): void {
    for (const snapshot of [...this.#snapshots]) snapshot.close();
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    await this.#inParts?.catch(NOTHING);
    if (this.#closed) return;
    assert(this.#snapshots.size === 0, 'snapshots are closed before their backend');
    this.#closed = true;
    await this.#lastCommit.catch(() => undefined);
    this.#committed.close();
    // A load may hang, and keeps the descriptor until it ends.
    void Promise.resolve(this.cached?.close()).then(() => closeSync(this.#fd));
    await this.#root.close();
  }
}
