/**
 * Decides which file is the database when `member/db` and `member/snap/db` are two. `cp -r` stores the content twice, `kubectl cp`
 * leaves one of the names empty, and a restore script for etcd replaces only the second. Nothing is set aside here.
 */
import { linkSync, realpathSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { DamageError, MalformedError } from '../../base/stdx/index.js';
import { hasLastWrite } from '../../member/lifecycle/index.js';
import type { BackendReader } from '../../store/mvcc/index.js';
import { readIdentity, readStatePoint } from '../../store/state-machine/index.js';
import { DataDirError, type Replay, recoverWal, verifiedView } from '../../store/storage/index.js';
import { NODE_CRC32 } from '../node/checksum.js';
import { NodeDisk } from '../node/fs/disk.js';
import { syncFolder } from '../node/fs/publish.js';
import { isUnbegun, LOCK_SUFFIX } from '../node/lmdb/files.js';
import { LmdbFileReader } from '../node/lmdb/reader.js';
import { dataFilesOf, type Folders, SEGMENT_FILE, unusedPath } from './copies/files.js';
import { hasSecondDatabase, linkOf } from './database-link.js';
import { quoted } from './folder-flags.js';
import { isPresent, isQuoinLogFile, namesIn } from './takeover/layout.js';

/**
 * True if `member/db` is empty, or if only `member/snap` and `member/wal` were unpacked. If it is missing beside the member's other
 * files, it was deleted on purpose.
 */
export function isDatabaseOnlyInSnap(folders: Folders): boolean {
  const { memberDir, backendPath } = folders;
  const own = [backendPath, backendPath + LOCK_SUFFIX, join(memberDir, 'history'), join(memberDir, 'copies')];
  return (isUnbegun(backendPath) || !own.some(isPresent)) && hasSecondDatabase(folders);
}

/**
 * Adopts `member/snap/db` if it is the only database. Rejects with DataDirError if it is the only one that fits the log, although
 * `member/db` is intact. If `member/db` is not, its repair goes ahead, and the result gives advice in case that fails.
 */
export async function chooseDatabase(folders: Folders): Promise<(() => string) | undefined> {
  if (isDatabaseOnlyInSnap(folders)) adopt(folders);
  if (!hasSecondDatabase(folders)) return undefined;
  const log = await readLog(folders);
  if (log === undefined) return undefined;
  const { backendPath } = folders;
  const [own, other] = [openRecords(backendPath), openRecords(linkOf(folders))];
  try {
    if (other === undefined || !fits(other, log)) return undefined;
    if (own === undefined) return () => adviceOf(folders);
    // Two histories can have the same indexes and terms, and then the newer file shows whose log this is. If it has compacted
    // the last write of the other, nothing tells them apart, and the operator decides.
    const doesFit = fits(own, log);
    if (doesFit && (own.index > other.index || hasLastWrite(other.records, own.records))) return undefined;
    throw new DataDirError(
      `${backendPath} (index ${own.index}) ${doesFit ? 'may' : 'does'} not belong to the log in ${folders.walDir}, and nothing was changed. ${adviceOf(folders)}`,
    );
  } catch (error) {
    // The start finds the damage again if it is in the member's own file, and repairs it.
    if (error instanceof DamageError) return undefined;
    throw error;
  } finally {
    own?.close();
    other?.close();
  }
}

function adopt(folders: Folders): void {
  const [path, { backendPath }] = [linkOf(folders), folders];
  const draft = join(dirname(backendPath), 'adopted.tmp');
  try {
    rmSync(draft, { force: true });
    linkSync(realpathSync(path), draft);
    renameSync(draft, backendPath);
    syncFolder(dirname(backendPath));
  } catch (error) {
    throw new DataDirError(
      `${path} is the only database here: move it to ${backendPath} (${(error as Error).message})`,
    );
  }
}

/** The index image and the marks describe the database that is replaced, so they move with it. */
function adviceOf(folders: Folders): string {
  const [path, { backendPath }] = [linkOf(folders), folders];
  const kept = quoted(unusedPath(join(dirname(backendPath), 'replaced')));
  const files = dataFilesOf(folders).filter((file) => !SEGMENT_FILE.test(file));
  const steps = [
    ...(files.length === 0 ? [] : [`mkdir ${kept}`, `mv ${files.map(quoted).join(' ')} ${kept}`]),
    `mv ${quoted(path)} ${quoted(backendPath)}`,
  ];
  return `The database ${path} fits the log, as after a restore of member/snap and member/wal. To use it, stop the member and run: ${steps.join(' && ')}`;
}

/** Undefined if the log is missing or damaged, so that it cannot tell. */
async function readLog({ walDir }: Folders): Promise<Replay | undefined> {
  if (!namesIn(walDir).some(isQuoinLogFile)) return undefined;
  try {
    return (await recoverWal(new NodeDisk(), walDir, NODE_CRC32)).replay;
  } catch (error) {
    if (error instanceof DamageError) return undefined;
    throw error;
  }
}

interface Candidate {
  readonly records: BackendReader;
  readonly identity: ReturnType<typeof readIdentity>;
  readonly index: number;
  readonly term: number;
  close(): void;
}

/** Undefined if the file is missing or damaged, or if no entry has been applied to it. */
function openRecords(path: string): Candidate | undefined {
  if (!isPresent(path)) return undefined;
  let file: LmdbFileReader | undefined;
  try {
    file = new LmdbFileReader(path, 'quick');
    const records = verifiedView(file, { checksum: NODE_CRC32, path }).reader;
    const { index = 0, term = 0 } = readStatePoint(records) ?? {};
    if (index > 0)
      return { records, identity: readIdentity(records), index, term, close: file.close.bind(file) };
  } catch (error) {
    if (!(error instanceof DamageError || error instanceof MalformedError)) throw error;
  }
  file?.close();
  return undefined;
}

function fits({ identity, index, term }: Candidate, { metadata, marker, entries }: Replay): boolean {
  const isOwn =
    identity === undefined ||
    (identity.clusterId === metadata?.clusterId && identity.memberId === metadata.memberId);
  const logged = index === marker.index ? marker : entries.find((entry) => entry.index === index);
  return isOwn && logged?.term === term;
}
