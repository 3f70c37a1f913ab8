/** An archive that holds a timeline shows that members without data are not those of a new cluster. */
import type { Archive } from '../../../member/backup/index.ts';
import type { ArchiveEvidence, Closing } from '../../../member/lifecycle/index.ts';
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

export async function readArchive(backup: ArchiveConfig, closing: Closing): Promise<ArchiveEvidence> {
  const archive = await openConfigured(backup, { isPatient: false });
  const { url } = archive.store;
  const forget = closing.add(() => archive.store.close());
  try {
    return { url, timelines: (await archive.timelineIds()).length };
  } catch (error) {
    return { url, error: (error as Error).message };
  } finally {
    forget();
    archive.store.close();
  }
}
