/**
 * Decides which file is the database when `member/db` and `member/snap/db` are two. `cp -r` stores the content twice,
 * `kubectl cp` leaves one of the names empty, and a restore script for etcd replaces only the second. Two cluster
 * incarnations can have the same IDs, indexes and terms, so fitting the log does not prove that a file belongs to it.
 * No file is deleted here.
 */
import { createHash } from 'node:crypto';
import { linkSync, realpathSync, renameSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { LogSink } from '../../base/platform/index.js';
import { DamageError, EMPTY_BYTES, MalformedError } from '../../base/stdx/index.js';
import { hasLastWrite, lastRevision } from '../../member/lifecycle/index.js';
import { type BackendReader, readCompactedRevision, TABLES, type Table } from '../../store/mvcc/index.js';
import { readIdentity, readStatePoint } from '../../store/state-machine/index.js';
import { DataDirError, type Replay, recoverWal, verifiedView } from '../../store/storage/index.js';
import { NODE_CRC32 } from '../node/checksum.js';
import { NodeDisk } from '../node/fs/disk.js';
import { syncFolder } from '../node/fs/publish.js';
import { isUnbegun, LOCK_SUFFIX } from '../node/lmdb/files.js';
import { LmdbFileReader } from '../node/lmdb/reader.js';
import { dataFilesOf, type Folders, makeFolder, moveFile, SEGMENT_FILE, unusedPath } from './copies/files.js';
import { hasOtherFile, hasSecondDatabase, linkOf } from './database-link.js';
import { quoted } from './folder-flags.js';
import { isPresent, isQuoinLogFile, namesIn } from './takeover/layout.js';

/** A member that started empty by mistake may have applied this many entries, for probes and the like, before somebody noticed. */
const EMPTY_START_ENTRIES_MAX = 1000;

/**
 * True if `member/db` is empty, or if only `member/snap` and `member/wal` were unpacked. If it is missing although the
 * member's other files exist, it was deleted on purpose.
 */
export function isDatabaseOnlyInSnap(folders: Folders): boolean {
  const { memberDir, backendPath } = folders;
  const own = [backendPath, backendPath + LOCK_SUFFIX, join(memberDir, 'history'), join(memberDir, 'copies')];
  return (isUnbegun(backendPath) || !own.some(isPresent)) && hasSecondDatabase(folders);
}

/**
 * Adopts `member/snap/db` if it is the only database, or continues `member/db`. Rejects with DataDirError if `member/db` is intact, but
 * may not belong to the log. If it is damaged, its repair goes ahead, and the result gives advice in case that fails.
 */
export async function chooseDatabase(folders: Folders, sink?: LogSink): Promise<(() => string) | undefined> {
  if (isDatabaseOnlyInSnap(folders)) adopt(folders);
  if (!hasOtherFile(folders)) return undefined;
  const log = await readLog(folders);
  if (log === undefined) return undefined;
  const own = openRecords(folders.backendPath);
  const other = hasSecondDatabase(folders) ? openRecords(linkOf(folders)) : undefined;
  let verdict: Verdict;
  try {
    if (other !== undefined && !isOfMember(other, log)) return undefined;
    if (own === undefined || own.index === 0)
      return other !== undefined && other.index > 0 && fits(other, log) ? () => adviceOf(folders) : undefined;
    verdict = judgeOrReplay(own, other, log, hasSecondDatabase(folders));
  } catch (error) {
    // The start finds the damage again if it is in the member's own file, and repairs it.
    if (error instanceof DamageError) return undefined;
    throw error;
  } finally {
    own?.close();
    other?.close();
  }
  // A replay is only a precaution if the database fits, as after `kubectl cp`, so the member keeps its cluster incarnation.
  const keepsHistory = verdict === 'log' && fits(own, log);
  if (verdict === 'other' || verdict === 'log') replaceOwn(folders, verdict, keepsHistory, sink);
  else if (verdict !== 'own') throw new DataDirError(refusalOf(folders, verdict, own.index));
  return undefined;
}

/** `log` is a new database, to which the whole log is applied. With the last four, the operator decides. */
type Verdict =
  | 'own'
  | 'other'
  | 'log'
  | 'only-other-fits'
  | 'both-fit'
  | 'other-is-ahead'
  | 'other-is-damaged';

function judgeOrReplay(
  own: Candidate,
  other: Candidate | undefined,
  log: Replay,
  hasContent: boolean,
): Verdict {
  if (other === undefined) return judgeAlone(own, log, hasContent);
  if (other.index === 0) return judgeAlone(own, log, false);
  try {
    const areEmpty = lastRevision(own.records) === 0 && lastRevision(other.records) === 0;
    return areEmpty && other.index < own.index && canReplay(own, log) ? 'log' : judge(own, other, log);
  } catch (error) {
    if (error instanceof DamageError) return judgeAlone(own, log, true);
    throw error;
  }
}

/** The other file is empty or damaged, so it cannot show whether `own` belongs to the log. A complete log needs neither file. */
function judgeAlone(own: Candidate, log: Replay, isOtherDamaged: boolean): Verdict {
  const mayBeEmptyStart = own.index <= EMPTY_START_ENTRIES_MAX || lastRevision(own.records) === 0;
  const isForeign = (termAt(log, own.index) ?? own.term) !== own.term;
  if (!mayBeEmptyStart && !isForeign) return 'own';
  if (canReplay(own, log)) return 'log';
  return isForeign || isOtherDamaged ? 'other-is-damaged' : 'own';
}

/** A log that ends before the database may lack some of its writes. */
function canReplay(own: Candidate, log: Replay): boolean {
  const isComplete = log.marker.index === 0 && log.entries[0]?.index === 1;
  return isComplete && isOfMember(own, log) && termAt(log, own.index) !== undefined;
}

function judge(own: Candidate, other: Candidate, log: Replay): Verdict {
  if (!fits(other, log)) {
    if (!fits(own, log) || other.index < own.index) return 'own';
    // The files of a running member are copied at different moments. A database without keys shares no write that would show that.
    return lastRevision(own.records) > 0 && hasLastWrite(other.records, own.records)
      ? 'own'
      : 'other-is-ahead';
  }
  if (!fits(own, log)) return 'only-other-fits';
  // A copy of the directory and an interrupted defragmentation leave the same records twice.
  if (own.index === other.index)
    return digestOf(own.records) === digestOf(other.records) ? 'own' : 'both-fit';
  // If both belong to one cluster incarnation, the newer file is as good as the older. Otherwise the log came with
  // `member/snap`.
  if (other.index > own.index) return hasLastWrite(other.records, own.records) ? 'other' : 'both-fit';
  const revision = lastRevision(other.records);
  if (revision === 0)
    return digestOf(other.records, ['auth']) === digestOf(own.records, ['auth']) ? 'own' : 'both-fit';
  return hasLastWrite(own.records, other.records) || revision < readCompactedRevision(own.records)
    ? 'own'
    : 'both-fit';
}

function digestOf(records: BackendReader, tables: readonly Table[] = TABLES): string {
  const hash = createHash('sha256');
  for (const table of tables) {
    records.scan(table, EMPTY_BYTES, undefined, (key, value) => {
      hash.update(`${table} ${key.length} ${value.length}`).update(key).update(value);
      return true;
    });
  }
  return hash.digest('hex');
}

function refusalOf(folders: Folders, verdict: Verdict, index: number): string {
  const [path, { backendPath, walDir }] = [linkOf(folders), folders];
  const head = `${backendPath} (index ${index}) ${verdict === 'only-other-fits' ? 'does' : 'may'} not belong to the log in ${walDir}, and nothing was changed.`;
  if (verdict === 'only-other-fits') return `${head} ${adviceOf(folders)}`;
  const keep = `If ${backendPath} is the correct database, move ${path} to ${unusedPath(`${path}.unused`)}.`;
  if (verdict === 'both-fit') return `${head} ${keep} ${adviceOf(folders)}`;
  if (verdict === 'other-is-damaged')
    return `${head} The database ${path} is empty or damaged. If it came from a backup, restore a complete one. ${keep}`;
  return `${head} The database ${path} has different data, and is newer than the log. ${keep} To use ${path} instead, make a new data directory from it with "quoinutl snapshot restore --skip-hash-check".`;
}

/** The index image and the marks describe the old database, so they leave first. After a kill, the next start decides the same again. */
function replaceOwn(
  folders: Folders,
  by: 'other' | 'log',
  keepsHistory: boolean,
  sink: LogSink | undefined,
): void {
  const { backendPath } = folders;
  const kept = keptFolderOf(folders);
  try {
    makeFolder(kept);
    const staying = [
      backendPath,
      backendPath + LOCK_SUFFIX,
      keepsHistory && join(folders.memberDir, 'history'),
    ];
    for (const from of databaseFilesOf(folders))
      if (!staying.includes(from)) moveFile({ from, to: join(kept, basename(from)) });
    const to = join(kept, basename(backendPath));
    if (by === 'log') {
      moveFile({ from: backendPath, to });
    } else {
      linkSync(backendPath, to);
      syncFolder(kept);
      adopt(folders);
    }
  } catch (error) {
    throw new DataDirError(
      `${backendPath} cannot be replaced (${(error as Error).message}). ${adviceOf(folders)}`,
    );
  }
  const next = by === 'log' ? 'applying the whole log to a new one' : `using ${linkOf(folders)}`;
  sink?.log('warn', 'set aside a database that may not belong to the log', { path: kept, next });
}

const keptFolderOf = ({ backendPath }: Folders): string => unusedPath(join(dirname(backendPath), 'replaced'));
const databaseFilesOf = (folders: Folders): string[] =>
  dataFilesOf(folders).filter((file) => !SEGMENT_FILE.test(file));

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
  const [kept, files] = [quoted(keptFolderOf(folders)), databaseFilesOf(folders)];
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

/** Undefined if the file is missing or damaged. */
function openRecords(path: string): Candidate | undefined {
  if (!isPresent(path)) return undefined;
  let file: LmdbFileReader | undefined;
  try {
    file = new LmdbFileReader(path, 'quick');
    const records = verifiedView(file, { checksum: NODE_CRC32, path }).reader;
    const { index = 0, term = 0 } = readStatePoint(records) ?? {};
    return { records, identity: readIdentity(records), index, term, close: file.close.bind(file) };
  } catch (error) {
    if (!(error instanceof DamageError || error instanceof MalformedError)) throw error;
  }
  file?.close();
  return undefined;
}

function isOfMember({ identity }: Candidate, { metadata }: Replay): boolean {
  return (
    identity === undefined ||
    (identity.clusterId === metadata?.clusterId && identity.memberId === metadata.memberId)
  );
}

function termAt({ marker, entries }: Replay, index: number): number | undefined {
  return (index === marker.index ? marker : entries.find((entry) => entry.index === index))?.term;
}

function fits(candidate: Candidate, log: Replay): boolean {
  return isOfMember(candidate, log) && termAt(log, candidate.index) === candidate.term;
}
