/** What `init` and `join` need to know about an archive. */
import { setTimeout as sleep } from 'node:timers/promises';
import { backupKeysOf, type ClusterFile } from '../../../host/cluster-file/index.ts';
import type { RestoreConfig } from '../../../host/config/backup.ts';
import { type Location, LocationError, parseLocation } from '../../../host/node/backup/location.ts';
import { openArchive } from '../../../host/node/backup/open-archive.ts';
import {
  type Archive,
  BackupError,
  isRecent,
  REVISION_STEP,
  restoredRevision,
  summarizeAll,
} from '../../../member/backup/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { bumpTo } from '../../utl/commands/backup-bump.ts';
import { statusOfFile } from '../../utl/commands/snapshot-status.ts';
import type { Host } from './host.ts';

/** A busy cluster uploads every second. */
const GROWTH_MS = 4000;

export function locationOf(url: string, flag: string): Location {
  try {
    return parseLocation(url, process.env);
  } catch (error) {
    throw error instanceof LocationError ? new CommandError(`--${flag} ${error.message}`) : error;
  }
}

type Source = Pick<RestoreConfig, 'location' | 'keyFile'>;

async function withArchive<T>(
  { location, keyFile }: Source,
  file: ClusterFile,
  work: (archive: Archive) => Promise<T>,
): Promise<T> {
  const archive = await openArchive(location, keyFile, { isPatient: false, keys: backupKeysOf(file) });
  return work(archive).finally(() => archive.store.close());
}

/** Lists the archive and writes to it, as the member's user. Resolves with the number of its timelines. */
export async function tryBackup(file: ClusterFile, { service }: Host): Promise<number> {
  if (file.backupUrl === undefined) return 0;
  const trial = async (archive: Archive): Promise<number> => {
    const name = `write-test-${crypto.randomUUID()}`;
    await archive.store.put(name, new Uint8Array(1));
    // A bucket may forbid deleting, and then keeps its backups for ever.
    await archive.store
      .delete(name)
      .catch((error: Error) => console.error(`warning: old backups cannot be deleted: ${error.message}`));
    return (await archive.timelineIds()).length;
  };
  const location = locationOf(file.backupUrl, 'backup-url');
  if (location.kind === 'folder') service?.refuseHidden(location.path);
  return withArchive(
    { location, keyFile: '' },
    file,
    (archive) => service?.asItsUser(() => trial(archive)) ?? trial(archive),
  ).catch((error: unknown) => {
    if (!(error instanceof BackupError)) throw error;
    const user = service === undefined ? '' : ' by the user quoin';
    const remedy =
      location.kind === 's3'
        ? 'Check the URL and --backup-credentials, which takes one variable on each line, and quotes around a value with "#"'
        : 'Check that the directory is writable';
    throw new CommandError(`the backup cannot be written${user}: ${error.message}. ${remedy}`);
  });
}

/** Resolves with the bump that takes a snapshot above every revision in the old cluster's backup, or undefined if that cannot tell. */
export async function bumpAboveBackup(
  snapshot: string,
  old: ClusterFile,
  keyFile: string,
): Promise<number | undefined> {
  if (old.backupUrl === undefined) return undefined;
  const summaries = await withArchive(
    { location: locationOf(old.backupUrl, 'backup-url'), keyFile },
    old,
    summarizeAll,
  ).catch((error: unknown) => {
    // The loss of the backup may be the reason for this restore.
    if (!(error instanceof BackupError)) throw error;
    console.error(`warning: the old backup cannot be read: ${error.message}`);
    return [];
  });
  if (summaries.length === 0) return undefined;
  return Math.max(REVISION_STEP, bumpTo(restoredRevision(summaries), statusOfFile(snapshot, {}).revision));
}

export async function refuseGrowingArchive(source: Source, file: ClusterFile): Promise<void> {
  await withArchive(source, file, async (archive) => {
    const ends = async () =>
      (await summarizeAll(archive))
        .filter((each) => isRecent(each, Date.now()))
        .map(({ id, last }) => `${id} ${last.index}`);
    const before = await ends();
    if (before.length === 0) return;
    await sleep(GROWTH_MS);
    if ((await ends()).some((end) => !before.includes(end)))
      throw new CommandError(
        `${archive.store.url} still grows, so the old cluster is running, and nothing is restored. Stop all its members first`,
      );
  });
}
