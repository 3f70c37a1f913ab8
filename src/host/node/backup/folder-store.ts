/** An archive in a directory. Every call is asynchronous, so a network file system that hangs does not block the member. */

import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs/promises';
import { dirname, join } from 'node:path';
import {
  BackupError,
  type ObjectStore,
  RefusedError,
  type StoredObject,
} from '../../../member/backup/index.ts';
import { publishContent, syncFolderAsync } from '../fs/publish.ts';
import { threadPool } from '../thread-pool.ts';

/** Objects are written here and then renamed. */
const UNFINISHED = '.unfinished';
const UNFINISHED_AGE_MS = 3_600_000;

const FULL_CODES = ['ENOSPC', 'EDQUOT'];
const REFUSAL_CODES = ['EACCES', 'EPERM', 'EROFS'];
const WRONG_TYPE_CODES = ['ENOTDIR', 'EISDIR'];

const codeOf = (error: unknown): string | undefined => (error as NodeJS.ErrnoException).code;

/** Resolves with undefined if the file does not exist. */
async function ifPresent<T>(operation: Promise<T>): Promise<T | undefined> {
  try {
    return await operation;
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return undefined;
    throw error;
  }
}

/** Creates the directory and its missing parents, durably. */
async function makeFolder(folder: string): Promise<void> {
  if ((await ifPresent(fs.stat(folder))) !== undefined || dirname(folder) === folder) return;
  await makeFolder(dirname(folder));
  await fs
    .mkdir(folder, 0o700)
    .catch((error) => (codeOf(error) === 'EEXIST' ? undefined : Promise.reject(error)));
  await syncFolderAsync(dirname(folder));
}

async function syncFoldersBelow(folder: string): Promise<void> {
  for (const entry of await fs.readdir(folder, { withFileTypes: true }))
    if (entry.isDirectory()) await ifPresent(syncFoldersBelow(join(folder, entry.name)));
  await syncFolderAsync(folder);
}

export class FolderStore implements ObjectStore {
  readonly url: string;
  /** The top-level directories whose names are known to be durable. */
  readonly #settled = new Set<string>();
  #isTidied = false;
  #isClosed = false;

  constructor(path: string) {
    this.url = path;
  }

  /** A put that has succeeded has awaited its writes. */
  isDoneWith(): boolean {
    return true;
  }

  put(name: string, bytes: Uint8Array): Promise<void> {
    return this.#run('write to', async () => {
      if (!this.#isTidied) await this.#tidy();
      await this.#settle(name);
      const [path, draft] = [join(this.url, name), join(this.url, UNFINISHED, randomUUID())];
      await publishContent(path, bytes, { draft }).catch(async (error: unknown) => {
        if (codeOf(error) !== 'ENOENT') throw error;
        for (const file of [draft, path]) await makeFolder(dirname(file));
        await publishContent(path, bytes, { draft });
      });
    });
  }

  get(name: string): Promise<Uint8Array | undefined> {
    return this.#run('read', () => ifPresent(fs.readFile(join(this.url, name))));
  }

  async *list(folder: string, after = ''): AsyncGenerator<string> {
    const read = () => ifPresent(fs.readdir(join(this.url, folder), { withFileTypes: true }));
    const entries = (await this.#run('list', read)) ?? [];
    for (const name of entries
      .map((entry) => folder + entry.name + (entry.isDirectory() ? '/' : ''))
      .sort()) {
      if (!name.endsWith('/')) {
        if (name > after) yield name;
      } else if (name > after || after.startsWith(name)) {
        yield* this.list(name, after);
      }
    }
  }

  async *sizes(folder: string, after = ''): AsyncGenerator<StoredObject> {
    for await (const name of this.list(folder, after)) {
      const stats = await this.#run('list', () => ifPresent(fs.stat(join(this.url, name))));
      if (stats !== undefined) yield { name, bytes: stats.size };
    }
  }

  delete(name: string): Promise<void> {
    return this.#run('delete from', async () => {
      await this.#settle(name);
      await ifPresent(fs.unlink(join(this.url, name)));
      try {
        for (let folder = dirname(name); folder !== '.'; folder = dirname(folder))
          await fs.rmdir(join(this.url, folder));
      } catch {
        // The directory is not empty.
      }
    });
  }

  close(): void {
    this.#isClosed = true;
  }

  /**
   * A writer that failed or was killed after a rename leaves a name that a listing shows and a power cut would take away.
   * Nothing may be built on it, or deleted because of it, until it is durable. Its content was synced before the rename.
   */
  async #settle(name: string): Promise<void> {
    const top = name.slice(0, name.indexOf('/') + 1);
    if (this.#settled.has(top)) return;
    if (top !== '') await ifPresent(syncFoldersBelow(join(this.url, top)));
    for (const folder of [this.url, dirname(this.url)]) await ifPresent(syncFolderAsync(folder));
    this.#settled.add(top);
  }

  /** Removes what killed uploaders have left. */
  async #tidy(): Promise<void> {
    const folder = join(this.url, UNFINISHED);
    for (const name of (await ifPresent(fs.readdir(folder))) ?? []) {
      const modifiedAt = (await ifPresent(fs.stat(join(folder, name))))?.mtimeMs ?? Date.now();
      if (Date.now() - modifiedAt > UNFINISHED_AGE_MS) await fs.rm(join(folder, name), { force: true });
    }
    this.#isTidied = true;
  }

  async #run<T>(action: string, operation: () => Promise<T>): Promise<T> {
    if (this.#isClosed) throw new BackupError(`${this.url} is closed`);
    try {
      return await threadPool.run('backup', operation);
    } catch (error) {
      this.#settled.clear();
      const code = codeOf(error);
      if (code === undefined) throw error;
      // The rest of the message names a temporary file, and would make each retry look like a new error.
      const message = `cannot ${action} ${this.url}: ${(error as Error).message.split(',')[0]}`;
      if (action === 'read' || action === 'list') {
        const isDenied = REFUSAL_CODES.includes(code) || WRONG_TYPE_CODES.includes(code);
        throw new BackupError(message, { cause: isDenied ? 'denied' : 'unavailable', detail: code });
      }
      if (FULL_CODES.includes(code)) throw new RefusedError(message, true);
      throw REFUSAL_CODES.includes(code) ? new RefusedError(message, false) : new BackupError(message);
    }
  }
}
