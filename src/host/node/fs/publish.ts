/**
 * How a file or a directory gets its lasting name: it is built as a draft on the same file system, synced and renamed,
 * and then its parent is synced. After a crash the name has the old content or all of the new. Pure code does the same
 * with `storage/publish.ts`, and docs/design/durable-files.md lists every file.
 */
import * as fs from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { writeOwnedFileAsync } from './owner.ts';

/** A directory that may only be written, or whose file system has no such sync, is as durable as it can be made. */
function ignoreUnsyncable(error: unknown): void {
  if (!['EACCES', 'EINVAL', 'ENOTSUP'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
}

function syncPath(path: string, flags: 'r' | 'r+'): void {
  const descriptor = fs.openSync(path, flags);
  try {
    fs.fsyncSync(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
}

async function syncPathAsync(path: string, flags: 'r' | 'r+'): Promise<void> {
  const handle = await fs.promises.open(path, flags);
  await handle.sync().finally(() => handle.close());
}

/** Makes the names in a directory durable. Windows cannot open a directory, and does this by itself. */
export function syncFolder(path: string): void {
  try {
    if (process.platform !== 'win32') syncPath(path, 'r');
  } catch (error) {
    ignoreUnsyncable(error);
  }
}

export async function syncFolderAsync(path: string): Promise<void> {
  if (process.platform !== 'win32') await syncPathAsync(path, 'r').catch(ignoreUnsyncable);
}

export function syncDirOf(path: string): void {
  syncFolder(dirname(path));
}

/** Makes the names that lead to `path` durable, up to the root of its file system. */
export function syncParents(path: string): void {
  const { dev } = fs.statSync(path);
  for (let at = resolve(path); at !== dirname(at) && fs.statSync(dirname(at)).dev === dev; at = dirname(at))
    syncDirOf(at);
}

export function syncTree(path: string): void {
  if (!fs.statSync(path).isDirectory()) return syncPath(path, 'r+');
  for (const name of fs.readdirSync(path)) syncTree(join(path, name));
  syncFolder(path);
}

/** Gives a finished file or directory its name, and replaces a file that has it. */
export function publish(draft: string, path: string): void {
  syncTree(draft);
  fs.renameSync(draft, path);
  syncDirOf(path);
}

/** As {@link publish}, for a file, without blocking the event loop. */
export async function publishAsync(draft: string, path: string): Promise<void> {
  await syncPathAsync(draft, 'r+');
  await fs.promises.rename(draft, path);
  await syncFolderAsync(dirname(path));
}

/** Writes a draft and publishes it. A failure leaves no draft, and one that a crash has left is overwritten. */
export async function publishContent(
  path: string,
  content: Uint8Array | string,
  { mode = 0o600, draft = `${path}.new` } = {},
): Promise<void> {
  try {
    await writeOwnedFileAsync(draft, content, { mode });
    await publishAsync(draft, path);
  } catch (error) {
    await fs.promises.rm(draft, { force: true }).catch(() => {});
    throw error;
  }
}
