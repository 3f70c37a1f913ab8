/** Gardener's etcd-backup-restore takes Quoin's files for a corrupt etcd, and erases them. */
import { dirname, join } from 'node:path';
import { DataDirError } from '../../../store/storage/index.ts';
import { isPresent, isQuoinLogFile, type Layout, namesIn } from './layout.ts';

/** Throws DataDirError if that program looks after the directory. A member that already has Quoin's log keeps starting. */
export function refuseGardener({ dataDir, walDir }: Layout): void {
  const mark = join(dirname(dataDir), 'safe_guard');
  if (!isPresent(mark) || namesIn(walDir).some(isQuoinLogFile)) return;
  throw new DataDirError(
    `${mark} shows that Gardener's etcd-backup-restore manages ${dataDir}, and it would erase Quoin's files. Remove its sidecar and its "etcdbrctl initialize", and then delete that file`,
  );
}
