/** A snapshot file as the state from which a new cluster starts. */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import type { LogSink } from '../../../base/platform/index.ts';
import {
  BackupError,
  pointText,
  readOwnArchive,
  SERVER_WORDING,
  type Wording,
} from '../../../member/backup/index.ts';
import type { FirstStart } from '../../../member/lifecycle/index.ts';
import { BoltFile } from '../../../store/bolt/index.ts';
import { readCluster } from '../../../store/formats/index.ts';
import type { DataDir } from '../../../store/storage/index.ts';
import type { ArchiveConfig, RestoreConfig } from '../../config/backup.ts';
import { restoreFolder } from '../../data-dir/backup/folders.ts';
import { type ImportedFile, importFile } from '../../data-dir/backup/import-file.ts';
import { openDatabase } from '../../data-dir/database.ts';
import { installRestored } from '../../data-dir/restored-log.ts';
import { FileBoltSource } from '../../node/fs/bolt-source.ts';
import { openConfigured } from './existing-backup.ts';

const HASH_BYTES = 32;

interface FileRestore {
  readonly restore: RestoreConfig;
  readonly backup: ArchiveConfig | undefined;
  readonly wording?: Wording;
}

/** Resolves with the file's hash, or rejects with a BackupError if the file must not be restored. */
export async function checkSnapshotFile(
  path: string,
  { restore, backup, wording = SERVER_WORDING }: FileRestore,
): Promise<string> {
  if (restore.target.kind !== 'latest' || restore.timelineId !== '') {
    throw new BackupError(
      `${path} is a snapshot file, which holds a single state, so no time, revision or timeline can be chosen`,
    );
  }
  // A snapshot has no time to compare, and the flag may be left from an earlier restore.
  const archive = backup && (await openConfigured(backup));
  const [own] =
    archive === undefined ? [] : await readOwnArchive(archive).finally(() => archive.store.close());
  if (own !== undefined) {
    throw new BackupError(
      `nothing is restored, because --backup-url may be newer than ${path}: timeline ${own.id} ends at ${pointText(own.last)}. ` +
        `To restore that backup, ${wording.retryWith} --restore-from=${backup?.url}. To restore the snapshot, use a new --backup-url`,
    );
  }
  const source = new FileBoltSource(path);
  try {
    const contentBytes = source.sizeBytes - HASH_BYTES;
    const hash = createHash('sha256');
    if (contentBytes > 0)
      for await (const chunk of createReadStream(path, { end: contentBytes - 1 })) hash.update(chunk);
    const digest = hash.digest();
    if (contentBytes > 0 && digest.equals(source.read(contentBytes, HASH_BYTES)))
      return digest.toString('hex');
  } finally {
    source.close();
  }
  throw new BackupError(
    `${path} does not end with its hash, so it is damaged, incomplete or not a snapshot. To restore a copy of a database file, use "quoinutl snapshot restore --skip-hash-check"`,
  );
}

export function peerUrlsOfSnapshot(path: string): string[] {
  const source = new FileBoltSource(path);
  try {
    return readCluster(new BoltFile(source))
      .list()
      .flatMap(({ peerUrls }) => peerUrls);
  } finally {
    source.close();
  }
}

/** Builds the database in the restore directory, which must exist. The log is created last. */
export async function installSnapshotFile(
  path: string,
  folders: DataDir,
  start: FirstStart,
  bump: number | undefined,
  log: LogSink,
): Promise<number> {
  const databasePath = join(restoreFolder(folders), 'db');
  const options = {
    folders,
    start,
    bump,
    bumpFlags: (amount: number) => `--restore-bump-revision=${amount}`,
    log,
  };
  const source = new FileBoltSource(path);
  let imported: ImportedFile;
  try {
    const file = new BoltFile(source);
    for (const _ of file.check());
    const backend = await openDatabase(databasePath, { mayPack: true });
    imported = await importFile(file, backend, options).finally(() => backend.close());
  } finally {
    source.close();
  }
  await installRestored(folders, databasePath, start, imported.term);
  return imported.revision;
}
