/** An archive that holds a timeline shows that members without data are not those of a new cluster. */
import type { Archive } from '../../../member/backup/index.ts';
import type { Closing } from '../../../member/lifecycle/index.ts';
import type { ArchiveConfig } from '../../config/backup.ts';
import { openArchive } from '../../node/backup/open-archive.ts';
import type { RetryOptions } from '../../node/backup/s3-retries.ts';

/** Opens an archive of the member's settings with all its keys. */
export function openConfigured(
  { location, keyFile, clusterFile }: ArchiveConfig,
  options: RetryOptions = {},
): Promise<Archive> {
  return openArchive(location, keyFile, { ...options, keys: () => clusterFile?.backupKeys });
}

/** Resolves with the reason to create no cluster, or with undefined if the archive is empty. */
export async function findBackup(backup: ArchiveConfig, closing: Closing): Promise<string | undefined> {
  const archive = await openConfigured(backup, { isPatient: false });
  const { url } = archive.store;
  const start = 'no member has data, and this member creates no empty cluster, because';
  const forget = closing.add(() => archive.store.close());
  try {
    if ((await archive.timelineIds()).length === 0) return undefined;
    return `${start} ${url} holds a backup. Mount the volumes, or start the members with --restore-from=${url}. To create an empty cluster, give them another --backup-url`;
  } catch (error) {
    return `${start} it cannot tell whether ${url} holds a backup: ${(error as Error).message}. Correct that error, or start the members once without --backup-url`;
  } finally {
    forget();
    archive.store.close();
  }
}
