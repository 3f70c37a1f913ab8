/**
 * A log file that is rotated when it grows too large, as lumberjack does for etcd: `x.log` becomes
 * `x-2006-01-02T15-04-05.000.log` in the same directory, and old ones are removed by number and by age, or compressed.
 */

import { close, constants, fchmod, fchown, fstat, fstatSync, open, openSync, type Stats } from 'node:fs';
import { readdir, readFile, rename, stat, unlink } from 'node:fs/promises';
import { basename, dirname, extname, join } from 'node:path';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import type { LogDestination } from '../log-destination.ts';
import { type PoolUse, threadPool } from '../thread-pool.ts';
import { makeFolder } from './make-folder.ts';
import { createIfMissing } from './owner.ts';
import { publishContent } from './publish.ts';

export interface LogRotation {
  readonly bytesMax: number;
  /** Files older than this are removed; 0: never. */
  readonly daysMax: number;
  /** Files that are kept in addition to the one in use; 0: all. */
  readonly backupsMax: number;
  /** Names have the local time instead of UTC. */
  readonly isLocalTime: boolean;
  readonly isCompressed: boolean;
  /** Each new file is for its owner alone. By default it gets the mode, owner and group of the one before. */
  readonly isPrivate?: boolean;
  /** Whose threads remove and compress the old files. Default: those of the server's log. */
  readonly use?: PoolUse;
}

const DAY_MS = 24 * 60 * 60 * 1000;
const COMPRESSED = '.gz';
const STAMP = /^\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d\.\d{3}$/;
const MODE = 0o600;
const fstatOf = promisify(fstat);

const compress = promisify(gzip);

/** `2006-01-02T15-04-05.000`, which sorts as the times do. */
function stampOf(ms: number, isLocalTime: boolean): string {
  const shift = isLocalTime ? new Date(ms).getTimezoneOffset() * 60_000 : 0;
  return new Date(ms - shift).toISOString().slice(0, 23).replaceAll(':', '-');
}

/** Lets those read a new file who could read `model`, such as a log collector. A file system may refuse any of it. */
async function copyAccess({ uid, gid, mode }: Stats, descriptor: number): Promise<void> {
  const ignore = (): void => {};
  // Only root may change the owner, so the group is set by itself.
  await promisify(fchown)(descriptor, -1, gid).catch(ignore);
  await promisify(fchmod)(descriptor, mode & 0o777).catch(ignore);
  await promisify(fchown)(descriptor, uid, -1).catch(ignore);
}

async function compressFile(path: string): Promise<void> {
  const model = await stat(path);
  await publishContent(path + COMPRESSED, await compress(await readFile(path)), { mode: MODE });
  const descriptor = await promisify(open)(path + COMPRESSED, constants.O_RDONLY | constants.O_NOFOLLOW);
  await copyAccess(model, descriptor);
  await promisify(close)(descriptor);
  await unlink(path);
}

interface Backup {
  readonly file: string;
  readonly stamp: string;
  readonly isCompressed: boolean;
}

export class RotatingFile implements LogDestination {
  readonly isNonBlocking = false;
  readonly #path: string;
  readonly #rotation: LogRotation;
  readonly #now: () => number;
  #descriptor: number;
  /** The file of the descriptor, once {@link followPath} has asked. */
  #identity: { readonly ino: number; readonly dev: number } | undefined;
  #bytes: number;
  #tending: Promise<void> = Promise.resolve();
  #lastStamp = '';

  constructor(path: string, rotation: LogRotation, now: () => number = Date.now) {
    this.#path = path;
    this.#rotation = rotation;
    this.#now = now;
    makeFolder(dirname(path));
    createIfMissing(path);
    this.#descriptor = openSync(path, 'a', MODE);
    this.#bytes = fstatSync(this.#descriptor).size;
    this.#tend();
  }

  /** Resolves when the background compression and removal of old files is done. */
  get tended(): Promise<void> {
    return this.#tending;
  }

  get descriptor(): number {
    return this.#descriptor;
  }

  makeRoom(bytes: number): Promise<void> | undefined {
    // If rotation fails, the file keeps growing, which is better than losing lines.
    return this.rotateFor(bytes)?.catch(() => {});
  }

  /** Returns undefined if the bytes fit into the file in use. */
  rotateFor(bytes: number): Promise<void> | undefined {
    return this.#bytes === 0 || this.#bytes + bytes <= this.#rotation.bytesMax ? undefined : this.#rotate();
  }

  /** Opens the path again if the file was deleted or moved. Rejects if that fails. */
  async followPath(): Promise<void> {
    const named = await stat(this.#path).catch(() => undefined);
    this.#identity ??= await fstatOf(this.#descriptor);
    if (named?.ino === this.#identity.ino && named.dev === this.#identity.dev) {
      this.#bytes = named.size;
      return;
    }
    const former = this.#descriptor;
    this.#descriptor = await promisify(open)(this.#path, 'a', MODE);
    this.#identity = undefined;
    await promisify(close)(former);
    const file = await fstatOf(this.#descriptor);
    if ((file.mode & 0o077) !== 0) await promisify(fchmod)(this.#descriptor, MODE);
    this.#bytes = file.size;
  }

  noteWritten(bytes: number): void {
    this.#bytes += bytes;
  }

  close(): void {
    close(this.#descriptor, () => {});
  }

  async #rotate(): Promise<void> {
    let stamp = stampOf(this.#now(), this.#rotation.isLocalTime);
    // Two within a millisecond must not overwrite one another.
    if (stamp <= this.#lastStamp) stamp = nextStamp(this.#lastStamp);
    this.#lastStamp = stamp;
    const extension = extname(this.#path);
    const stem = basename(this.#path, extension);
    const backup = join(dirname(this.#path), `${stem}-${stamp}${extension}`);
    const model = await fstatOf(this.#descriptor);
    await rename(this.#path, backup);
    let fresh: number;
    try {
      fresh = await promisify(open)(this.#path, 'a', MODE);
    } catch (error) {
      // There is no space or descriptor for a new file, so keep the old one under its usual name.
      await rename(backup, this.#path);
      throw error;
    }
    if (this.#rotation.isPrivate !== true) await copyAccess(model, fresh);
    const full = this.#descriptor;
    this.#descriptor = fresh;
    this.#identity = undefined;
    this.#bytes = 0;
    await promisify(close)(full);
    this.#tend();
  }

  #tend(): void {
    // Files that cannot be removed or compressed now are tried again after the next rotation.
    this.#tending = this.#tending
      .then(() => threadPool.run(this.#rotation.use ?? 'log', () => this.#tendBackups()))
      .catch(() => {});
  }

  async #tendBackups(): Promise<void> {
    const { backupsMax, daysMax, isLocalTime, isCompressed } = this.#rotation;
    const folder = dirname(this.#path);
    const oldest = daysMax > 0 ? stampOf(this.#now() - daysMax * DAY_MS, isLocalTime) : '';
    const backups = this.#backupsAmong(await readdir(folder));
    const stamps = [...new Set(backups.map(({ stamp }) => stamp))].sort().reverse();
    const kept = new Set(
      stamps.slice(0, backupsMax > 0 ? backupsMax : undefined).filter((stamp) => stamp >= oldest),
    );
    for (const backup of backups) {
      const path = join(folder, backup.file);
      if (!kept.has(backup.stamp)) {
        await unlink(path);
      } else if (isCompressed && !backup.isCompressed) {
        await compressFile(path);
      }
    }
  }

  #backupsAmong(files: readonly string[]): Backup[] {
    const extension = extname(this.#path);
    const prefix = `${basename(this.#path, extension)}-`;
    const backups: Backup[] = [];
    for (const file of files) {
      const isCompressed = file.endsWith(extension + COMPRESSED);
      const end = isCompressed ? extension + COMPRESSED : extension;
      if (!file.startsWith(prefix) || !file.endsWith(end)) continue;
      const stamp = file.slice(prefix.length, file.length - end.length);
      if (STAMP.test(stamp)) backups.push({ file, stamp, isCompressed });
    }
    return backups;
  }
}

function nextStamp(stamp: string): string {
  const [day, time] = stamp.split('T') as [string, string];
  const ms = Date.parse(`${day}T${time.replace(/-/g, ':')}Z`);
  return stampOf(ms + 1, false);
}
