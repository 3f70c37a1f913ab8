/** What `init` and `join` need to know about an archive. */
import { setTimeout as sleep } from 'node:timers/promises';
import { backupKeysOf, type ClusterFile } from '../../../host/cluster-file/index.ts';
import type { RestoreConfig } from '../../../host/config/backup.ts';
import { type Location, LocationError, parseLocation } from '../../../host/node/backup/location.ts';
import { openArchive } from '../../../host/node/backup/open-archive.ts';
import {
  type Archive,
  BackupError,
  headName,
  heartbeatMsOf,
  type Summary,
  summarizeAll,
} from '../../../member/backup/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import type { Host } from './host.ts';

/** An idle cluster writes to its archive once a minute, and may be a quarter of that late. */
const WAIT_MS_MAX = 75_000;
/** With a short --backup-interval, an election or a slow upload outlasts that quarter. */
const LATENESS_MS_MIN = 4000;
const POLL_MS = 2000;

export function locationOf(url: string, flag: string): Location {
  try {
    return parseLocation(url, process.env);
  } catch (error) {
    throw error instanceof LocationError ? new CommandError(`--${flag} ${error.message}`) : error;
  }
}

/** A directory is stored by its absolute path, because the member runs elsewhere. */
export function absoluteUrl(url: string, flag: string): string {
  const location = locationOf(url, flag);
  return location.kind === 'folder' ? location.path : url.trim();
}

type Source = Pick<RestoreConfig, 'location' | 'keyFile'>;

export async function withArchive<T>(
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
        ? 'Check the URL and --backup-credentials'
        : 'Check that the directory is writable';
    throw new CommandError(`the backup cannot be written${user}: ${error.message}. ${remedy}`);
  });
}

/** Resolves with no timelines if the old cluster has no backup that can be read. */
export async function readOldBackup(old: ClusterFile, keyFile: string): Promise<Summary[]> {
  if (old.backupUrl === undefined) return [];
  const location = locationOf(old.backupUrl, 'backup-url');
  return withArchive({ location, keyFile }, old, summarizeAll).catch((error: unknown) => {
    // The loss of the backup may be the reason for this restore.
    if (!(error instanceof BackupError)) throw error;
    console.error(`warning: the old backup cannot be read: ${error.message}`);
    return [];
  });
}

/** Resolves with the time until a running cluster would have written to the timeline again. */
async function overdueInMs({ store }: Archive, { timeline, last, head }: Summary): Promise<number> {
  // The old cluster's clock may have been behind, but the bucket's is known.
  const storedAt = (await store.storedAt?.(headName(timeline.id))) ?? 0;
  const signAt = Math.max(last.time, head?.time ?? 0, storedAt + (store.clockOffsetMs ?? 0));
  const heartbeatMs = heartbeatMsOf(head);
  return signAt + heartbeatMs + Math.max(heartbeatMs / 4, LATENESS_MS_MIN) - Date.now();
}

/** Two clusters with the same CA and passwords would both serve the applications, and the old one may be in another network. */
export async function refuseLivingArchive(url: string, keyFile: string, file: ClusterFile): Promise<void> {
  await withArchive({ location: locationOf(url, 'restore-from'), keyFile }, file, async (archive) => {
    const signOf = ({ id, end }: Summary): string => `${id} ${end.index} ${end.time}`;
    const before = await summarizeAll(archive);
    const waits = await Promise.all(before.map((each) => overdueInMs(archive, each)));
    const waitMs = Math.min(Math.max(...waits), WAIT_MS_MAX);
    if (waitMs <= 0) return;
    console.log(
      `Waiting up to ${Math.ceil(waitMs / 1000)} s for a sign of life from the old cluster in its backup. If you know that all its members are stopped, --no-wait skips this.`,
    );
    for (const end = performance.now() + waitMs; performance.now() < end;) {
      await sleep(Math.max(0, Math.min(POLL_MS, end - performance.now())));
      if ((await summarizeAll(archive)).every((each) => before.map(signOf).includes(signOf(each)))) continue;
      throw new CommandError(
        `${archive.store.url} still grows, so the old cluster is running, and nothing is restored. Stop all its members first`,
      );
    }
  });
}
