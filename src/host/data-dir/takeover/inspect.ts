/**
 * Reports what the in-place migration of an etcd data directory would do, what it needs and what blocks it. It changes
 * nothing.
 */
import { statSync } from 'node:fs';
import { DiskError } from '../../../base/platform/index.ts';
import { MalformedError } from '../../../base/stdx/index.ts';
import { CorruptBoltError } from '../../../store/bolt/index.ts';
import { countContents, EtcdDataError, type StoreCounts, v2KeysOf } from '../../../store/formats/index.ts';
import { DataDirError } from '../../../store/storage/index.ts';
import { SEGMENT_BYTES_FIRST, SEGMENT_GROWTH } from '../../../store/storage/wal/limits.ts';
import { diskSpaceOf } from '../../node/fs/disk-space.ts';
import { type Contents, contentsOf } from './contents.ts';
import { type EtcdFiles, lockEtcdLog, openEtcdFiles, requireBothParts } from './etcd-files.ts';
import { refuseGardener } from './gardener.ts';
import { type Layout, layoutOf } from './layout.ts';

export interface SpaceNeed {
  /** The directories that share this file system. */
  readonly dirs: readonly string[];
  /** An estimate that errs on the high side. etcd's files are kept, so none of their space is freed. */
  readonly neededBytes: number;
  readonly freeBytes: number;
}

/** What the migration of intact files would do. */
export interface Outlook {
  /** The size of etcd's database. */
  readonly databaseBytes: number;
  readonly warnings: readonly string[];
  /** One for each file system that is written to. */
  readonly space: readonly SpaceNeed[];
}

export interface Inspection {
  readonly layout: Layout;
  /** Undefined if the directories cannot be read. Only `etcd` is taken over. */
  readonly contents: Contents | undefined;
  /** Why the migration would be refused now; empty if it would not. */
  readonly blockers: readonly string[];
  /** etcd holds the directory. That is one of the blockers, and its files were not read, since they change. */
  readonly isEtcdRunning: boolean;
  /** Present if etcd's files were read and belong together. */
  readonly etcd?: Outlook &
    Pick<EtcdFiles, 'database' | 'etcdLog' | 'taken'> & { readonly counts: StoreCounts };
}

/** lmdb's pages are filled less tightly than bbolt's can be, and a commit copies those it changes. */
const DATABASE_GROWTH = 1.5;
const DATABASE_SPARE_BYTES = 1024 * 1024;

/** An empty `walDir` stands for the default. */
export async function inspectTakeover(
  dataDir: string,
  walDir = '',
  hasAutopilot = false,
  v2Deprecation = '',
): Promise<Inspection> {
  const layout = layoutOf(dataDir, walDir);
  let contents: Contents | undefined;
  let isEtcdRunning = false;
  try {
    contents = contentsOf(layout);
    if (contents === 'both') throw twoLogsError(layout);
    if (contents !== 'etcd') return { layout, contents, blockers: [], isEtcdRunning };
    requireBothParts(layout);
    refuseGardener(layout);
    isEtcdRunning = isLockedByEtcd(layout);
    if (isEtcdRunning) throw new DataDirError(`etcd is running on ${layout.dataDir}: stop it first`);
    const files = await openEtcdFiles(layout, hasAutopilot);
    const counts = countAndClose(files);
    const { database, etcdLog, taken } = files;
    const etcd = { ...outlookOf(layout, files, v2Deprecation), database, etcdLog, taken, counts };
    return { layout, contents, blockers: [], isEtcdRunning, etcd };
  } catch (error) {
    if (!isFileProblem(error)) throw error;
    return { layout, contents, blockers: [error.message], isEtcdRunning };
  }
}

function countAndClose({ file, source, path }: EtcdFiles): StoreCounts {
  try {
    return countContents(file);
  } catch (error) {
    if (!(error instanceof CorruptBoltError || error instanceof MalformedError)) throw error;
    throw new EtcdDataError(path, error.message);
  } finally {
    source.close();
  }
}

/** The lock is released at once, so that an inspection does not keep etcd from starting. */
function isLockedByEtcd(layout: Layout): boolean {
  try {
    lockEtcdLog(layout)();
    return false;
  } catch (error) {
    // A read-only copy can be inspected, too.
    if ((error as NodeJS.ErrnoException).code === 'EROFS') return false;
    if (error instanceof DataDirError) return true;
    throw error;
  }
}

/** True for what the operator can put right, false for a bug. */
export function isFileProblem(error: unknown): error is Error {
  if ([DataDirError, EtcdDataError, DiskError].some((type) => error instanceof type)) return true;
  return error instanceof Error && (error as NodeJS.ErrnoException).syscall !== undefined;
}

export function twoLogsError({ walDir }: Layout): DataDirError {
  return new DataDirError(
    `${walDir} holds both an etcd log (NUMBER-NUMBER.wal) and a Quoin log (NUMBER.wal); move away the one that is out of date`,
  );
}

/** The values of `--v2-deprecation` with which etcd itself deletes v2 keys. */
const DROPS_V2_KEYS = ['write-only-drop-data', 'gone'];

/** Throws DataDirError if the migration would drop v2 keys unasked. */
export function outlookOf(
  layout: Layout,
  { source, etcdLog, taken }: EtcdFiles,
  v2Deprecation: string,
): Outlook {
  const { snapDir, walDir } = layout;
  const entryBytes = taken.entries.reduce((sum, { data }) => sum + data.length, 0);
  const needs = [
    [snapDir, Math.ceil(source.sizeBytes * DATABASE_GROWTH) + DATABASE_SPARE_BYTES],
    // The log allocates its next segment ahead of time.
    [walDir, (SEGMENT_BYTES_FIRST + entryBytes) * (1 + SEGMENT_GROWTH)],
  ] as const;
  const v2Keys = v2KeysOf(etcdLog);
  if (v2Keys > 0 && !DROPS_V2_KEYS.includes(v2Deprecation)) {
    throw new DataDirError(
      `Quoin has no v2 API, so ${v2Keys} v2 keys would be lost. Move their clients to the v3 API, and then pass --v2-deprecation=write-only-drop-data`,
    );
  }
  const v2Warning = `Quoin has no v2 API: ${v2Keys} v2 keys are not taken over, and remain only in etcd's old files`;
  return {
    databaseBytes: source.sizeBytes,
    warnings: v2Keys > 0 ? [v2Warning] : [],
    space: byFileSystem(needs),
  };
}

function byFileSystem(needs: readonly (readonly [dir: string, bytes: number])[]): SpaceNeed[] {
  const byDevice = new Map<number, SpaceNeed>();
  for (const [dir, bytes] of needs) {
    const { dev } = statSync(dir);
    const { freeBytes } = diskSpaceOf(dir);
    const { dirs = [], neededBytes = 0 } = byDevice.get(dev) ?? {};
    byDevice.set(dev, { dirs: [...dirs, dir], neededBytes: neededBytes + bytes, freeBytes });
  }
  return [...byDevice.values()];
}
