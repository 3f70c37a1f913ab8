/**
 * Defragments an lmdb environment by copying it into a new file while it serves traffic, because lmdb reuses free pages
 * but never shrinks its file. The new file is synced only now and then, and commits are held back only while the last
 * records are copied (decision 22).
 */
import { type FileHandle, open } from 'node:fs/promises';
import { dirname } from 'node:path';
import { bytesText, DiskError } from '../../../base/platform/index.ts';
import type {
  BackendTransaction,
  DefragmentationControl,
  RunningDefragmentation,
} from '../../../store/mvcc/index.ts';
import { diskSpaceOf } from '../fs/disk-space.ts';
import { writeOwnedFileAsync } from '../fs/owner.ts';
import { type Change, CopyReader } from './copy-reader.ts';
import { LmdbEnvironment } from './environment.ts';
import { toDiskError } from './errors.ts';
import { removeLmdbFilesAsync } from './files.ts';

/** Unsynced pages count towards a container's memory, and a long sync delays those of the log. etcd syncs about every 12 MB. */
const SYNC_BYTES = 16 * 1024 * 1024;
/**
 * The defragmentation can finish if writes add at most this much for each byte that it copies, after a head start of
 * this share of the data.
 */
const WRITTEN_PER_COPIED_MAX = 3 / 4;
const HEAD_START_SHARE = 1 / 4;

interface HeldCommit {
  readonly send: () => Promise<void>;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/** The defragmentation was abandoned, and the original is unchanged. */
export class CopyAbandonedError extends Error {}

export class LmdbCopy implements RunningDefragmentation {
  readonly #from: LmdbEnvironment;
  readonly #path: string;
  readonly #control: DefragmentationControl;
  readonly #reader: CopyReader;
  readonly #dataBytes: number;
  #copiedBytes = 0;
  #syncedBytes = 0;
  #held: HeldCommit[] | undefined;
  #reason: string | undefined;

  constructor(from: LmdbEnvironment, path: string, control: DefragmentationControl) {
    this.#from = from;
    this.#path = path;
    this.#control = control;
    this.#dataBytes = from.size().inUseBytes;
    // A slice is held once here, and up to twice in lmdb's pages. The fourth part is for the keys that have changed.
    this.#reader = new CopyReader(from, control.memoryBytes / 4);
  }

  get share(): number {
    return this.#copiedBytes / this.#dataBytes;
  }

  get isOutpaced(): boolean {
    return this.#addedShare > 1 || this.#reader.isFull;
  }

  /** What writes have added, as a share of what they may. */
  get #addedShare(): number {
    const headStartBytes = SYNC_BYTES + this.#dataBytes * HEAD_START_SHARE;
    return this.#reader.addedBytes / (headStartBytes + this.#copiedBytes * WRITTEN_PER_COPIED_MAX);
  }

  get holdsCommits(): boolean {
    return this.#held !== undefined;
  }

  /** Calls `send` when the defragmentation has ended, whatever its outcome. Call this only while {@link holdsCommits}. */
  hold(send: HeldCommit['send']): Promise<void> {
    return new Promise((resolve, reject) => void this.#held!.push({ send, resolve, reject }));
  }

  /** {@link run} rejects soon afterwards. */
  abandon(reason: string): void {
    this.#reason ??= reason;
    this.#from.observer = undefined;
    this.#release();
  }

  /** The original's content has been replaced, so the commits that are held back do not matter any more. */
  dropHeld(): void {
    this.#settleHeld(({ resolve }) => resolve());
  }

  /**
   * Once the new file is durable and has every commit, calls `takeOver` to make it the backend's content. The caller
   * removes what a failure leaves.
   */
  async run(takeOver: (copy: LmdbEnvironment) => void | Promise<void>): Promise<void> {
    let copy: LmdbEnvironment | undefined;
    try {
      await this.#write();
      copy = await LmdbEnvironment.open(this.#path, 'finished');
      this.#check();
      const [copied, expected] = [copy.recordCount, this.#from.recordCount];
      if (copied !== expected)
        throw new CopyAbandonedError(
          `the new file has ${copied} records instead of ${expected}; if that happens again, replace this member`,
        );
      this.#checkRoom(0);
      this.#from.observer = undefined;
      await takeOver(copy);
      this.#release();
    } catch (error) {
      this.abandon('it has failed');
      await copy?.close();
      throw toDiskError(error, this.#path);
    }
  }

  async #write(): Promise<void> {
    await removeLmdbFilesAsync(this.#path);
    this.#checkRoom(this.#control.roomBytes);
    // lmdb creates its files on the main thread, so the disk must first show that it works. An empty file counts as missing.
    await writeOwnedFileAsync(this.#path, '', { flush: true });
    this.#check();
    this.#from.observer = this.#reader;
    const draft = await LmdbEnvironment.open(this.#path, 'draft');
    let file: FileHandle | undefined;
    try {
      // The kernel reports a failed write-back only to descriptors that were open then.
      file = await open(this.#path, 'r+');
      // A commit that began before was not observed.
      await this.#awaitCommits();
      await this.#catchUp(draft, file);
      await this.#sync(file);
      await this.#catchUp(draft, file);
      this.#check();
      this.#held = [];
      await this.#awaitCommits();
      await this.#catchUp(draft, file);
      await this.#sync(file);
    } finally {
      await draft.close();
      await file?.close();
    }
  }

  async #awaitCommits(): Promise<void> {
    this.#check();
    await this.#from.commit(() => {});
  }

  async #catchUp(draft: LmdbEnvironment, file: FileHandle): Promise<void> {
    for (let isDone = false; !isDone;) {
      this.#check();
      const began = performance.now();
      const { changes, bytes, isLast, loading } = this.#reader.read();
      const committing = draft.commit((tx) => writeChanges(tx, changes));
      const workedMs = performance.now() - began;
      await committing;
      await loading;
      this.#copiedBytes += bytes;
      isDone = isLast;
      this.#checkRoom(0);
      // A defragmentation that falls behind the writes syncs less often.
      const isDue = this.#copiedBytes - this.#syncedBytes >= SYNC_BYTES * (this.#addedShare < 1 / 2 ? 1 : 4);
      if (isDue && !this.holdsCommits) await this.#sync(file);
      if (!this.holdsCommits) await this.#control.rest(workedMs);
    }
  }

  async #sync(file: FileHandle): Promise<void> {
    this.#check();
    this.#syncedBytes = this.#copiedBytes;
    await file.datasync();
  }

  #check(): void {
    if (this.#reason !== undefined) throw new CopyAbandonedError(this.#reason);
  }

  #checkRoom(neededBytes: number): void {
    const { spareBytes, keepsRoom } = this.#control;
    if (spareBytes === 0) return;
    const leftBytes = diskSpaceOf(dirname(this.#path)).freeBytes - neededBytes - spareBytes;
    const data = `the new database file (${bytesText(this.#dataBytes)})`;
    if (leftBytes < 0) this.#refuse(`${data} and the log`);
    if (keepsRoom !== true || !this.#from.isShown) return;
    const { allocatedBytes, inUseBytes } = this.#from.size();
    if (leftBytes < allocatedBytes - inUseBytes)
      this.#refuse(`${data} while a snapshot or a backup keeps the old file`);
  }

  #refuse(what: string): never {
    const detail = `no space left on device: the volume has too little free space for ${what}`;
    throw new DiskError('ENOSPC', 'write', this.#path, detail);
  }

  #release(): void {
    this.#settleHeld(({ send, resolve, reject }) => void send().then(resolve, reject));
  }

  #settleHeld(settle: (commit: HeldCommit) => void): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const commit of held) settle(commit);
  }
}

/** Runs `fill` now, and returns what it wrote. */
export function changesOf(fill: (tx: BackendTransaction) => void): Change[] {
  const changes: Change[] = [];
  fill({
    put: (table, key, value) => void changes.push({ table, key, value }),
    delete: (table, key) => void changes.push({ table, key, value: undefined }),
  });
  return changes;
}

export function writeChanges(tx: BackendTransaction, changes: readonly Change[]): void {
  for (const { table, key, value } of changes) {
    if (value === undefined) tx.delete(table, key);
    else tx.put(table, key, value);
  }
}
