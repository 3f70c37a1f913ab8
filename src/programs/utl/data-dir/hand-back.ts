/** The reverse of an in-place migration from etcd: replaces Quoin's files by etcd's in the same directories. */
import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { filesIn, makeFolder } from '../../../host/data-dir/copies/files.ts';
import { contentsOf, FILES, sideFilesOf } from '../../../host/data-dir/takeover/contents.ts';
import { requireBothParts } from '../../../host/data-dir/takeover/etcd-files.ts';
import { isFileProblem, twoLogsError } from '../../../host/data-dir/takeover/inspect.ts';
import { deleteKept, stepsToKeep } from '../../../host/data-dir/takeover/kept-files.ts';
import {
  isPresent,
  type Layout,
  namesIn,
  STAGED_DATABASE_NAME,
  STAGED_LOG_NAME,
} from '../../../host/data-dir/takeover/layout.ts';
import {
  decideSwitch,
  finishSwitch,
  removeIfEmpty,
  type Step,
} from '../../../host/data-dir/takeover/switch.ts';
import { LOG_NOTE_NAME, settleSwitch } from '../../../host/data-dir/takeover/take-over.ts';
import { CommandError } from '../../tool/command-error.ts';
import type { Call } from '../command.ts';
import { lockFolders, type MemberFolders, memberFolders } from './folders.ts';

/** Writes etcd's files, synced, into two directories that exist. The member's directories are locked. */
export type WriteEtcdFiles = (from: MemberFolders, snapDir: string, walDir: string) => Promise<void>;

/** Can be run again after any failure, and does nothing to a directory that is etcd's already. Throws CommandError. */
export async function handBack(layout: Layout, call: Call, write: WriteEtcdFiles): Promise<void> {
  const { dataDir, memberDir, walDir } = layout;
  if (!isPresent(dataDir)) throw new CommandError(`${dataDir} is not a data directory: it does not exist`);
  try {
    const lock = await lockFolders({ path: dataDir, walDir }, call);
    try {
      settleSwitch(layout, call.log);
      const contents = contentsOf(layout);
      if (contents === 'both') throw twoLogsError(layout);
      if (contents === 'none')
        throw new CommandError(`there is no log in ${walDir}; pass the member's --wal-dir`);
      if (contents === 'etcd') requireBothParts(layout);
      const kept = contents === 'quoin' ? await replaceFiles(layout, write) : undefined;
      removeLogNote(layout);
      call.log.log('info', 'the data directory is ready for etcd', {
        path: memberDir,
        ...(kept !== undefined && { 'old-files': kept }),
      });
    } finally {
      await lock.remove();
    }
  } catch (error) {
    if (!isFileProblem(error)) throw error;
    throw new CommandError(`${error.message}; nothing is lost: fix the problem and run the command again`);
  }
}

/** Resolves with the directories in which Quoin's files are kept. */
async function replaceFiles(layout: Layout, write: WriteEtcdFiles): Promise<string> {
  const { dataDir, snapDir, walDir } = layout;
  const stagedSnap = join(snapDir, STAGED_DATABASE_NAME);
  const stagedLog = join(walDir, STAGED_LOG_NAME);
  const stepsToInstall = (staged: string): Step[] =>
    namesIn(staged).map((name) => ({
      action: 'install',
      from: join(staged, name),
      to: join(dirname(staged), name),
    }));
  try {
    for (const dir of [snapDir, stagedSnap, stagedLog]) makeFolder(dir);
    await write(await memberFolders(dataDir, walDir), stagedSnap, stagedLog);
    deleteKept(layout, 'quoin.old');
    // The database makes way for etcd's, and snapshots that do not belong to the new log must not remain next to it.
    const keepSnap = stepsToKeep(layout, 'quoin.old', filesIn(snapDir, FILES.etcdSnap));
    const old = [...filesIn(walDir, FILES.quoinLog), ...sideFilesOf(layout)];
    const keepOld = stepsToKeep(layout, 'quoin.old', old);
    decideSwitch(layout, [
      ...keepSnap,
      ...stepsToInstall(stagedSnap),
      ...stepsToInstall(stagedLog),
      ...keepOld,
    ]);
    return [...new Set(keepOld.map(({ to }) => dirname(to)))].join(', ');
  } finally {
    finishSwitch(layout);
  }
}

function removeLogNote({ memberDir }: Layout): void {
  const note = join(memberDir, 'wal', LOG_NOTE_NAME);
  if (!isPresent(note)) return;
  rmSync(note);
  removeIfEmpty(dirname(note));
}
