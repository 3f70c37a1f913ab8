/**
 * Quoin 0.2 migrated from etcd by renaming whole directories. This completes or discards an in-place migration that it
 * left unfinished.
 */
import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { isEtcdLogFile } from '../../../store/formats/index.ts';
import { DataDirError } from '../../../store/storage/index.ts';
import { makeFolder } from '../../node/fs/make-folder.ts';
import { syncDirOf } from '../../node/fs/publish.ts';
import { holdsRecords, isOldTakeoverDecided } from './contents.ts';
import { isPresent, isQuoinLogFile, type Layout, misplacedLogOf, namesIn, OLD_NAMES } from './layout.ts';

export function settleOldTakeover(layout: Layout): void {
  const { dataDir, memberDir, snapDir, walDir } = layout;
  const leaving = join(dataDir, OLD_NAMES.leaving);
  const staged = join(dataDir, OLD_NAMES.staged);
  if (!isOldTakeoverDecided(layout)) {
    const paths = [join(walDir, OLD_NAMES.stagedLog), staged];
    for (const path of paths.filter(isPresent)) rmSync(path, { recursive: true });
    return;
  }
  if (holdsRecords(layout.backendPath)) {
    throw new DataDirError(
      `etcd was started on ${dataDir} during an unfinished in-place migration and has written to ${snapDir}; ` +
        'replace this member, or move away the files that etcd has created since',
    );
  }
  if (!isPresent(join(memberDir, 'db'))) {
    // All that can be there is what a failed start of etcd has left.
    if (isPresent(memberDir)) rename(memberDir, join(isPresent(staged) ? staged : leaving, 'failed-start'));
    rename(isPresent(staged) ? staged : leaving, memberDir);
  }
  if (!isPresent(join(memberDir, 'db'))) return;
  if (isPresent(leaving)) rename(leaving, join(memberDir, 'etcd'));
  for (const stagedLog of [join(walDir, OLD_NAMES.stagedLog), misplacedLogOf(layout)]) {
    if (isPresent(stagedLog)) installLog(stagedLog, walDir);
  }
}

function installLog(stagedLog: string, walDir: string): void {
  const kept = join(walDir, 'etcd');
  const oldFiles = namesIn(walDir).filter(isEtcdLogFile);
  makeFolder(oldFiles.length > 0 ? kept : walDir, 0o700);
  syncDirOf(walDir);
  // The new files come first: etcd would start a new cluster in a directory without a log.
  for (const name of namesIn(stagedLog).filter(isQuoinLogFile))
    rename(join(stagedLog, name), join(walDir, name));
  for (const name of oldFiles) rename(join(walDir, name), join(kept, name));
  rmSync(stagedLog, { recursive: true });
  syncDirOf(stagedLog);
}

function rename(from: string, to: string): void {
  renameSync(from, to);
  syncDirOf(to);
  syncDirOf(from);
}
