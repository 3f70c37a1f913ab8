/**
 * What root creates inside another user's data or log directory gets that user as its owner, so that the member can
 * still start. Anywhere else, and for other users, these functions are the plain calls of `node:fs`.
 *
 * That user can put links into the directory. So a file is created exclusively and changed through its descriptor, and
 * it gets the owner of the directory in which it really is.
 */
import * as fs from 'node:fs';
import { dirname, resolve, sep } from 'node:path';
import { promisify } from 'node:util';
import type { LogSink } from '../../../base/platform/index.ts';

type Content = Uint8Array | string;
type Owner = Pick<fs.Stats, 'uid' | 'gid'>;

interface Directory {
  readonly path: string;
  readonly owner: Owner;
  readonly log: LogSink | undefined;
  hasWarned: boolean;
}

/** The directories of other users in which this process works. It stays empty unless root runs the process. */
const directories = new Map<string, Directory>();

const { O_NOFOLLOW, O_NONBLOCK, O_RDONLY } = fs.constants;
const CAP_DAC_OVERRIDE = 1n << 1n;
const fchown = promisify(fs.fchown);

/** Undefined if the path is root's, or cannot be examined. */
export function otherOwnerOf(path: string): Owner | undefined {
  try {
    const { uid, gid } = fs.statSync(path);
    return uid === 0 ? undefined : { uid, gid };
  } catch {
    return undefined;
  }
}

/** Root may lack this capability in a hardened container, and could then not open what it has given away. */
function hasDacOverride(): boolean {
  try {
    const mask = /^CapEff:\s*(\w+)$/m.exec(fs.readFileSync('/proc/self/status', 'latin1'))?.[1];
    return mask === undefined || (BigInt(`0x${mask}`) & CAP_DAC_OVERRIDE) !== 0n;
  } catch {
    // Only Linux has this file, and capabilities.
    return true;
  }
}

/** Call this before anything is created in a member's directories. One that does not exist yet will stay root's. */
export function keepOwnersIn(dataDir: string, walDir: string | undefined, log: LogSink | undefined): void {
  if (process.geteuid?.() !== 0 || !hasDacOverride()) return;
  const add = (path: string, owner = otherOwnerOf(path)): void => {
    if (owner !== undefined && directories.get(path)?.log === undefined)
      directories.set(path, { path, owner, log, hasWarned: false });
  };
  const memberDir = resolve(dataDir, 'member');
  add(dirname(memberDir));
  if (!directories.has(dirname(memberDir))) add(memberDir);
  if (!walDir || resolve(walDir).startsWith(dirname(memberDir) + sep)) return;
  // The top of the log's volume may be root's, and open to the member's group or to everyone.
  const isShared = ((fs.statSync(walDir, { throwIfNoEntry: false })?.mode ?? 0) & 0o022) !== 0;
  add(resolve(walDir), otherOwnerOf(walDir) ?? (isShared ? otherOwnerOf(memberDir) : undefined));
}

function directoryOf(path: string): Directory | undefined {
  for (const directory of directories.values())
    if (resolve(path).startsWith(directory.path + sep)) return directory;
  return undefined;
}

export const isInOthersDirectory = (path: string): boolean => directoryOf(path) !== undefined;

/** A link in `path` may have been changed since the file was opened. Linux tells where the file is. */
function ownerFor(fd: number, path: string): Owner | undefined {
  const directory = directoryOf(path)!;
  if (dirname(resolve(path)) === directory.path) return directory.owner;
  try {
    return otherOwnerOf(dirname(fs.readlinkSync(`/proc/self/fd/${fd}`)));
  } catch {
    return otherOwnerOf(dirname(path));
  }
}

function warn(path: string, error: unknown): void {
  const directory = directoryOf(path)!;
  if (directory.hasWarned) return;
  directory.hasWarned = true;
  directory.log?.log('warn', 'cannot give new files the owner of their directory', {
    path,
    error: (error as Error).message,
    remedy: "give the member's directories to its user with chown -R before it starts",
  });
}

function adoptOpen(fd: number, path: string): void {
  const owner = ownerFor(fd, path);
  try {
    if (owner !== undefined) fs.fchownSync(fd, owner.uid, owner.gid);
  } catch (error) {
    warn(path, error);
  }
}

/** For a file that has just been created exclusively. */
export async function adoptCreated(fd: number, path: string): Promise<void> {
  const owner = isInOthersDirectory(path) ? ownerFor(fd, path) : undefined;
  if (owner !== undefined) await fchown(fd, owner.uid, owner.gid).catch((error) => warn(path, error));
}

/** For what cannot be created through a descriptor: a directory, a copy or a symbolic link. */
export function adopt(path: string): void {
  if (!isInOthersDirectory(path)) return;
  let fd: number | undefined;
  try {
    if (fs.lstatSync(path).isSymbolicLink()) {
      const owner = otherOwnerOf(dirname(path));
      return owner && fs.lchownSync(path, owner.uid, owner.gid);
    }
    fd = fs.openSync(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
    const stats = fs.fstatSync(fd);
    // A file with a second name is not new.
    if (stats.uid === 0 && (stats.isDirectory() || stats.nlink === 1)) adoptOpen(fd, path);
  } catch (error) {
    warn(path, error);
  } finally {
    if (fd !== undefined) fs.closeSync(fd);
  }
}

/** Opens an empty file for writing, in place of any that has the name. */
export function createFile(path: string, mode = 0o600): number {
  if (!isInOthersDirectory(path)) return fs.openSync(path, 'w', mode);
  fs.rmSync(path, { force: true });
  const fd = fs.openSync(path, 'wx', mode);
  adoptOpen(fd, path);
  return fd;
}

/** For a file that other code creates when it is missing. Returns true if it was created here. */
export function createIfMissing(path: string): boolean {
  if (!isInOthersDirectory(path)) return false;
  let fd: number;
  try {
    fd = fs.openSync(path, 'wx', 0o600);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
  adoptOpen(fd, path);
  fs.closeSync(fd);
  return true;
}

export function writeOwnedFile(path: string, content: Content, { mode = 0o600, flush = false } = {}): void {
  if (!isInOthersDirectory(path)) return fs.writeFileSync(path, content, { mode, flush });
  const fd = createFile(path, mode);
  try {
    fs.writeFileSync(fd, content);
    if (flush) fs.fsyncSync(fd);
  } finally {
    fs.closeSync(fd);
  }
}

/** As {@link writeOwnedFile}, without blocking the event loop. */
export async function writeOwnedFileAsync(
  path: string,
  content: Content,
  { mode = 0o600, flush = false } = {},
): Promise<void> {
  if (!isInOthersDirectory(path)) return fs.promises.writeFile(path, content, { mode, flush });
  await fs.promises.rm(path, { force: true });
  const handle = await fs.promises.open(path, 'wx', mode);
  try {
    await adoptCreated(handle.fd, path);
    await handle.writeFile(content);
    if (flush) await handle.sync();
  } finally {
    await handle.close();
  }
}
