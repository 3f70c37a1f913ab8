/** An archive in a folder. Every call is asynchronous, so a network file system that hangs does not block the member. */

import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs/promises';
import { dirname, join } from 'node:path';
import {
  BackupError,
  type ObjectStore,
  RefusedError,
  type StoredObject,
} from '../../../member/backup/index.js';
import { threadPool } from '../thread-pool.js';

/** Objects are written here and then renamed. */
const UNFINISHED = '.unfinished';
const UNFINISHED_AGE_MS = 3_600_000;

const FULL_CODES = ['ENOSPC', 'EDQUOT'];
const REFUSAL_CODES = ['EACCES', 'EPERM', 'EROFS'];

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

async function syncFolder(path: string): Promise<void> {
  if (process.platform === 'win32') return;
  const handle = await fs.open(path, 'r');
  await handle.sync().finally(() => handle.close());
}

/** Writes a file durably, by way of the file `temporary`. */
export async function replaceFile(
  path: string,
  temporary: string,
  content: Uint8Array | string,
): Promise<void> {
  try {
    await inFolder(dirname(temporary), () => fs.writeFile(temporary, content, { mode: 0o600, flush: true }));
    await inFolder(dirname(path), () => fs.rename(temporary, path));
  } catch (error) {
    await fs.rm(temporary, { force: true }).catch(() => {});
    throw error;
  }
  await syncFolder(dirname(path));
}

/** Runs an operation that creates something in `folder`, and creates the folder if that is what it lacks. */
async function inFolder(folder: string, create: () => Promise<unknown>): Promise<void> {
  try {
    await create();
  } catch (error) {
    if (codeOf(error) !== 'ENOENT' || dirname(folder) === folder) throw error;
    const make = (): Promise<void> =>
      fs
        .mkdir(folder, 0o700)
        .catch((reason) => (codeOf(reason) === 'EEXIST' ? undefined : Promise.reject(reason)));
    await inFolder(dirname(folder), make);
    await syncFolder(dirname(folder));
    await create();
  }
}

export class FolderStore implements ObjectStore {
  readonly url: string;
  #isTidied = false;
  #isClosed = false;

  constructor(path: string) {
    this.url = path;
  }

  put(name: string, bytes: Uint8Array): Promise<void> {
    return this.#run('write to', async () => {
      if (!this.#isTidied) await this.#tidy();
      await replaceFile(join(this.url, name), join(this.url, UNFINISHED, randomUUID()), bytes);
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
      await ifPresent(fs.unlink(join(this.url, name)));
      try {
        for (let folder = dirname(name); folder !== '.'; folder = dirname(folder))
          await fs.rmdir(join(this.url, folder));
      } catch {
        // The folder is not empty.
      }
    });
  }

  close(): void {
    this.#isClosed = true;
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
      const code = codeOf(error);
      if (code === undefined) throw error;
      // The rest of the message names a temporary file, and would make each retry look like a new error.
      const message = `cannot ${action} ${this.url}: ${(error as Error).message.split(',')[0]}`;
      if (FULL_CODES.includes(code)) throw new RefusedError(message, true);
      throw REFUSAL_CODES.includes(code) ? new RefusedError(message, false) : new BackupError(message);
    }
  }
}
