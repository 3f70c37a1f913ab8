/**
 * One process per data directory and per log directory. On Linux a file `lock` in `member` and one in the log
 * directory are locked (docs/decisions/0005-locks-of-folders.md), and for the data directory a socket in the
 * abstract namespace is also held, which is the only lock where files cannot be locked. macOS and the BSDs open the file
 * with `O_EXLOCK`; Windows has a named pipe.
 */
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { createServer } from 'node:net';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import type { LogSink } from '../../../base/platform/index.ts';
import { tryLockFile } from './file-lock.ts';
import { createIfMissing, isInOthersDirectory, keepOwnersIn } from './owner.ts';

/** Another process uses the directory. `message` is for the operator. */
export class DataDirInUseError extends Error {
  override readonly name = 'DataDirInUseError';
  /** The other process, if it is known. */
  readonly pid: number | undefined;

  constructor({ kind, path }: Folder, holder: Holder | undefined) {
    const place = holder?.host === undefined || holder.host === hostname() ? '' : ` on ${holder.host}`;
    const pid = holder === undefined ? '' : ` (pid ${holder.pid}${place})`;
    const isOurs = holder?.pid === process.pid && place === '';
    super(
      `${kind} ${path} is in use by ${isOurs ? 'another server in this process' : 'another process'}${pid}`,
    );
    this.pid = holder?.pid;
  }
}

export interface DataDirLockOptions {
  /** Where the log is, if not below the data directory. */
  readonly walDir?: string;
  /** How long to wait for a process that is about to exit. Default: 0. */
  readonly waitLimitMs?: number;
  readonly log?: LogSink;
  /** For readers only: no file is made or written. Default: no. */
  readonly isReader?: boolean;
}

interface Folder {
  readonly kind: 'data directory' | 'log directory';
  readonly path: string;
  readonly file: string;
}

/** The process named in the lock file. Each container has its own pids, so the host name matters. */
interface Holder {
  readonly pid: number;
  readonly host: string | undefined;
}

type Release = () => Promise<void>;

/** `O_EXLOCK` of macOS and the BSDs, which Node does not name. */
const O_EXLOCK = 0x20;
const FILE_NAME = 'lock';
const RETRY_MS = 50;
/** Runtimes differ in how they pad a socket's name, so only a name of the full size is the same in all of them. */
const SOCKET_NAME_BYTES = 108;

export class DataDirLock {
  readonly #folders: readonly Folder[];
  readonly #releases: readonly Release[];

  private constructor(folders: readonly Folder[], releases: readonly Release[]) {
    this.#folders = folders;
    this.#releases = releases;
  }

  /**
   * Locks `dir` and the log's directory, which exist, until `release` or the end of the process. Rejects with
   * {@link DataDirInUseError}.
   */
  static async acquire(dir: string, options: DataDirLockOptions = {}): Promise<DataDirLock> {
    keepOwnersIn(dir, options.walDir, options.log);
    const deadline = performance.now() + (options.waitLimitMs ?? 0);
    for (;;) {
      try {
        const folders = foldersOf(dir, options.walDir);
        await retireOuterFile(folders, options);
        return new DataDirLock(folders, await lockFolders(folders, options));
      } catch (error) {
        if (!(error instanceof DataDirInUseError) || performance.now() >= deadline) throw error;
      }
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }

  /** Releases the directories. The lock is also released when the process exits. */
  async release(): Promise<void> {
    for (const release of this.#releases) await release();
  }

  /** Releases the lock and removes its files, for directories that etcd may use next. Not for readers. */
  async remove(): Promise<void> {
    try {
      for (const { file } of this.#folders) fs.rmSync(file, { force: true });
    } catch {
      // A file that stays does no harm.
    }
    await this.release();
  }
}

/** The file is in `member`, because restore scripts remove that and expect the data directory to be empty. */
function foldersOf(dataDir: string, walDir: string | undefined): Folder[] {
  const memberDir = join(dataDir, 'member');
  const home = fs.existsSync(memberDir) ? memberDir : dataDir;
  const folders: Folder[] = [{ kind: 'data directory', path: dataDir, file: join(home, FILE_NAME) }];
  if (walDir !== undefined && identityOf(walDir) !== identityOf(home)) {
    folders.push({ kind: 'log directory', path: walDir, file: join(walDir, FILE_NAME) });
  }
  return folders;
}

/** A process that found no `member` has its file in the data directory itself. Rejects if it still runs, and otherwise removes the file. */
async function retireOuterFile(folders: readonly Folder[], options: DataDirLockOptions): Promise<void> {
  const { path } = folders[0]!;
  const file = join(path, FILE_NAME);
  if (!isWritable(file) || folders.some((folder) => identityOf(dirname(folder.file)) === identityOf(path)))
    return;
  const releases = await lockFolder({ kind: 'data directory', path, file }, { isReader: true });
  try {
    if (options.isReader !== true && isWritable(path)) fs.rmSync(file, { force: true });
  } finally {
    for (const release of releases) await release();
  }
}

/** Device and inode numbers: the same whatever path leads there. */
function identityOf(path: string): string {
  const { dev, ino } = fs.statSync(path, { bigint: true });
  return `${dev}:${ino}`;
}

async function lockFolders(folders: readonly Folder[], options: DataDirLockOptions): Promise<Release[]> {
  const releases: Release[] = [];
  try {
    for (const folder of folders) releases.push(...(await lockFolder(folder, options)));
    return releases;
  } catch (error) {
    for (const release of releases) await release();
    throw error;
  }
}

async function lockFolder(folder: Folder, options: DataDirLockOptions): Promise<Release[]> {
  const { file } = folder;
  if (process.platform === 'linux') return lockOnLinux(folder, file, options);
  if (process.platform !== 'win32') return lockByOpening(folder, file, options.isReader === true);
  const pipe = createHash('sha256').update(fs.realpathSync(folder.path).toLowerCase()).digest('hex');
  const release = await holdName(`\\\\.\\pipe\\quoin-${pipe}`);
  if (release === undefined) throw new DataDirInUseError(folder, holderOf(file));
  if (options.isReader !== true) fs.writeFileSync(file, signature(), { mode: 0o600 });
  return [release];
}

async function lockOnLinux(folder: Folder, file: string, options: DataDirLockOptions): Promise<Release[]> {
  const isReader = options.isReader === true;
  const fd = isReader && !isWritable(file) ? undefined : openLocked(folder, file, options.log);
  const unlock = async (): Promise<void> => {
    if (fd !== undefined) fs.closeSync(fd);
  };
  try {
    const releases = [unlock];
    if (folder.kind === 'data directory') {
      const socket = await holdName(
        `\0quoin-data-dir:${identityOf(folder.path)}`.padEnd(SOCKET_NAME_BYTES, '\0'),
      );
      if (socket === undefined) throw new DataDirInUseError(folder, holderOf(file));
      releases.push(socket);
    }
    if (fd !== undefined && !isReader) sign(fd);
    return releases;
  } catch (error) {
    await unlock();
    throw error;
  }
}

/** If the file is missing or not writable, no member is running. */
function isWritable(path: string): boolean {
  try {
    fs.accessSync(path, fs.constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/** The file will be overwritten, so root does not follow a link that another user may have made. */
function openLockFile(path: string, flags: number): number {
  const { O_RDWR, O_CREAT, O_NOFOLLOW } = fs.constants;
  createIfMissing(path);
  return fs.openSync(path, flags | O_RDWR | O_CREAT | (isInOthersDirectory(path) ? O_NOFOLLOW : 0), 0o600);
}

/** Opens and locks the file, making it if need be. */
function openLocked(folder: Folder, path: string, log: LogSink | undefined): number {
  for (;;) {
    const fd = openLockFile(path, 0);
    let isHeld = false;
    try {
      const result = tryLockFile(fd);
      if (result === 'in-use') throw new DataDirInUseError(folder, holderOf(path));
      if (result === 'unknown') {
        const reason =
          'this system has no file locks; only processes in the same network namespace are excluded';
        log?.log('warn', 'the directory cannot be locked', { path: folder.path, reason });
      }
      // Another process that removed the file meanwhile may have made a new one, on which others have their lock.
      isHeld = fs.statSync(path, { throwIfNoEntry: false })?.ino === fs.fstatSync(fd).ino;
      if (isHeld) return fd;
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code !== 'ENOLCK' && code !== 'EOPNOTSUPP') throw error;
      throw new Error(
        `cannot lock ${folder.kind} ${folder.path}: its file system does not support locks (${code})`,
      );
    } finally {
      if (!isHeld) fs.closeSync(fd);
    }
  }
}

/** Listens on an exclusive name. Returns undefined if it is taken. */
function holdName(name: string): Promise<Release | undefined> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy());
    server.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EADDRINUSE') resolve(undefined);
      else reject(error);
    });
    server.listen({ path: name, exclusive: true }, () => {
      // The lock must not keep a process alive that has nothing else to do.
      server.unref();
      resolve(() => new Promise((done) => server.close(() => done())));
    });
  });
}

function lockByOpening(folder: Folder, path: string, isReader: boolean): Release[] {
  if (isReader && !isWritable(path)) return [];
  let fd: number;
  try {
    fd = openLockFile(path, fs.constants.O_NONBLOCK | O_EXLOCK);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EAGAIN')
      throw new DataDirInUseError(folder, holderOf(path));
    throw error;
  }
  if (!isReader) sign(fd);
  return [async () => fs.closeSync(fd)];
}

function signature(): string {
  return `${process.pid}\n${hostname()}\n`;
}

/** Writes the owner into the file. */
function sign(fd: number): void {
  try {
    fs.ftruncateSync(fd);
    fs.writeSync(fd, signature(), 0);
  } catch {
    // The owner is only informational, and a full disk must not stop a member from opening its data.
  }
}

function holderOf(path: string): Holder | undefined {
  try {
    const [first, host] = fs.readFileSync(path, 'utf8').split('\n');
    const pid = Number.parseInt(first ?? '', 10);
    if (!Number.isSafeInteger(pid) || pid <= 0) return undefined;
    return { pid, host: host === '' ? undefined : host };
  } catch {
    return undefined;
  }
}
