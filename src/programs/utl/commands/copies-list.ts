/**
 * `copies list`: shows the current data and each preserved data directory. It changes nothing, and works while the
 * member runs.
 */
import { statSync } from 'node:fs';
import type { Progress } from '../../../base/platform/index.ts';
import { bytesText } from '../../../base/platform/index.ts';
import { FileCopies } from '../../../host/data-dir/copies/file-copies.ts';
import { bytesOf, dataFilesOf } from '../../../host/data-dir/copies/files.ts';
import { isFileProblem } from '../../../host/data-dir/takeover/inspect.ts';
import { DataDirInUseError, DataDirLock } from '../../../host/node/fs/data-dir-lock.ts';
import type { Copy } from '../../../member/lifecycle/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { countedStep } from '../../tool/step-progress.ts';
import { renderTable } from '../../tool/table.ts';
import { badArguments, type Command } from '../command.ts';
import { type DataFacts, factsOf, incarnationFileOf } from '../data-dir/copy-facts.ts';
import { FOLDER_FLAGS, type MemberFolders, memberFolders } from '../data-dir/folders.ts';
import { foldersOfCopy } from '../data-dir/with-copies.ts';
import { checkListFormat } from '../output.ts';

/** The log and the database are undefined for a running member, whose files change while they are read. */
type Row = Partial<DataFacts> & Partial<Copy> & Pick<Copy, 'bytes' | 'wallTime'>;

const HEADERS = ['NAME', 'HISTORY', 'MEMBER', 'INDEX', 'REVISION', 'TIME', 'SIZE', 'FILES', 'KEPT', 'REASON'];

export const copiesList: Command = {
  operands: '--data-dir {data dir}',
  example: 'copies list --data-dir /var/lib/quoin',
  flags: FOLDER_FLAGS,
  required: ['data-dir'],
  async run(call) {
    if (call.args.length > 0) throw badArguments('copies list takes no argument: use --data-dir');
    checkListFormat(call.format, ['simple', 'table', 'json']);
    const folders = await memberFolders(call.text('data-dir'), call.text('wal-dir'));
    const { progress } = call.log;
    try {
      const inUse = await rowInUse(folders, progress);
      const copies: Row[] = [];
      for (const copy of await new FileCopies(folders).list()) {
        const onRead = countedStep(progress, `reading copy ${copy.name}`);
        const facts = Object.entries(await factsOf(foldersOfCopy(folders, copy.name), onRead));
        copies.push({ ...copy, ...Object.fromEntries(facts.filter(([, value]) => value !== undefined)) });
      }
      progress?.clear();
      if (call.format === 'json')
        console.log(JSON.stringify({ inUse: inUse ? jsonOf(inUse) : null, copies: copies.map(jsonOf) }));
      else printTable(inUse, copies);
    } catch (error) {
      throw isFileProblem(error) ? new CommandError(error.message) : error;
    }
  },
};

async function rowInUse(folders: MemberFolders, progress: Progress | undefined): Promise<Row | undefined> {
  const files = dataFilesOf(folders);
  if (files.length === 0) return undefined;
  const times = files.map((file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0);
  const row = { bytes: bytesOf(files), wallTime: Math.floor(Math.max(...times)) };
  if (await isRunning(folders)) return { ...row, ...(await incarnationFileOf(folders)) };
  return { ...row, ...(await factsOf(folders, countedStep(progress, 'reading the data in use'))) };
}

/** The lock is released at once, so that a list does not keep a member from starting. */
async function isRunning({ path }: MemberFolders): Promise<boolean> {
  try {
    await (await DataDirLock.acquire(path, { isReader: true })).release();
    return false;
  } catch (error) {
    if (error instanceof DataDirInUseError) return true;
    throw error;
  }
}

function jsonOf({ wallTime, ...rest }: Row): object {
  return { ...rest, time: new Date(wallTime).toISOString() };
}

function printTable(inUse: Row | undefined, copies: readonly Row[]): void {
  const rows = [...(inUse ? [inUse] : []), ...copies].map((row) => [
    row.name ?? '(in use)',
    row.history ?? 'unknown',
    row.memberId ?? '',
    String(row.index ?? ''),
    String(row.revision ?? ''),
    new Date(row.wallTime).toISOString().replace(/\.\d+/, ''),
    bytesText(row.bytes),
    filesText(row),
    row.isKept ? 'yes' : '',
    row.reason ?? '',
  ]);
  if (rows.length > 0) console.log(renderTable(HEADERS, rows));
  if (inUse === undefined) console.log('No data is in use.');
  if (copies.length === 0) console.log('There are no copies.');
}

function filesText({ log, database }: Row): string {
  if (log === undefined) return 'open in a running member';
  const flaws = Object.entries({ database, log }).filter(([, state]) => state !== 'sound');
  return flaws.map(([part, state]) => `${part} ${state}`).join(', ') || 'sound';
}
