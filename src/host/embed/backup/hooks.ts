/** The points at which a server's start uses an archive. A server without these flags loads no other backup code. */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { LogSink } from '../../../base/platform/index.ts';
import { shellWord } from '../../../base/stdx/index.ts';
import type { Archive } from '../../../member/backup/index.ts';
import { timingsOf } from '../../../member/backup/write/settings.ts';
import type { Closing, Opening, ReplacementRecords } from '../../../member/lifecycle/index.ts';
import { BootstrapError } from '../../../member/lifecycle/index.ts';
import { obstacleAmong } from '../../../member/server/index.ts';
import { holdsState } from '../../../store/state-machine/index.ts';
import type { ServerConfig } from '../../config/server-config.ts';
import {
  refuseUnfinishedRestore,
  removeRestoreFolders,
  restoreFolder,
} from '../../data-dir/backup/folders.ts';
import type { Audit } from '../audit.ts';
import { peerQueries } from '../peer-network.ts';
import type { MemberStorage } from '../storage.ts';
import type { FirstStartParts, OpeningPorts } from './first-start.ts';
import type { BackupParts, MemberBackup } from './member-backup.ts';

export interface ArchiveStartParts {
  readonly config: ServerConfig;
  readonly storage: MemberStorage;
  readonly log: LogSink;
  readonly closing: Closing;
  readonly audit: Audit | undefined;
  readonly onStandby?: () => void;
  readonly onFailure?: (error: Error) => void;
}

const isOnDisk = ({ image }: MemberStorage): boolean => image !== undefined;

/** Runs the standby, if this is one. Resolves with false if the server was closed in the meantime. */
export async function standBy(parts: ArchiveStartParts): Promise<boolean> {
  const { config, storage, closing, onStandby = () => {}, onFailure: onFatal = () => {} } = parts;
  const { restore } = config;
  if (!isOnDisk(storage)) {
    if (restore !== undefined)
      throw new BootstrapError('--restore-from needs a data directory, but the server is in memory');
    return true;
  }
  if (storage.folders.hasWal) {
    removeRestoreFolders(storage.folders);
    return true;
  }
  refuseUnfinishedRestore(storage.folders, restore);
  if (restore?.isStandby !== true) return true;
  await (await import('./standby.ts')).runStandby({ ...parts, restore, onServing: onStandby, onFatal });
  return !closing.hasBegun;
}

export async function backupOf(
  { backup, setup }: ServerConfig,
  storage: MemberStorage,
  parts: BackupParts,
): Promise<MemberBackup | undefined> {
  if (setup !== undefined) return undefined;
  const memberDir = isOnDisk(storage) ? storage.folders.memberDir : undefined;
  return backup && (await import('./member-backup.ts')).openBackup(backup, memberDir, parts);
}

/** A serving member looks as often as an idle cluster writes its heartbeat. */
export function recordsOf(config: ServerConfig): ((memberDir: string) => ReplacementRecords) | undefined {
  const { backup, clusterFile, settings, setup } = config;
  if (backup === undefined || clusterFile === undefined || setup !== undefined) return undefined;
  const flags = ['cluster-file', 'backup-credentials']
    .filter((name) => settings[name])
    .map((name) => `--${name} ${shellWord(resolve(String(settings[name])))}`);
  return (memberDir) => {
    const load = () => import('./replacement-records.ts');
    let opening: Promise<Archive> | undefined;
    const open = () =>
      (opening ??= import('./existing-backup.ts').then((each) =>
        each.openConfigured(backup, { isPatient: false }),
      ));
    return {
      intervalMs: timingsOf(backup).heartbeatMs,
      withdrawal: `quoinutl backup reinstate ${flags.join(' ')}`,
      look: async () => (await load()).lookForRecords(await open(), clusterFile.current),
      publish: async () => (await load()).publishRecord(await open(), memberDir),
      close: () => void opening?.then(({ store }) => store.close()).catch(() => {}),
    };
  };
}

/** Returns the ports for opening the member. An initial member without data restores it first, if it is told to. */
export async function startPortsOf(parts: FirstStartParts): Promise<OpeningPorts> {
  const { restore, backup } = parts.config;
  const { folders } = parts.storage;
  const isTold = restore !== undefined && !restore.isStandby && !folders.hasWal;
  const portsWith = (archive: Parameters<Opening['startPorts']>[1]): OpeningPorts => ({
    http: peerQueries(parts.peerTls),
    ...parts.opening.startPorts(parts.peerClient, {
      ...archive,
      checkPeers: (running) => obstacleAmong(running, parts.peerClient),
    }),
  });
  if (isTold && !(await hasLostLog(parts.storage))) {
    return (await import('./first-start.ts')).startFromArchive(parts, restore, (findToken) =>
      portsWith({ findToken }),
    );
  }
  const readArchive =
    backup && (async () => (await import('./existing-backup.ts')).readArchive(backup, parts.closing));
  return portsWith({ readArchive });
}

/** A start that only waited for its peers leaves an empty database. Any other is the member's own, and is kept. */
export async function hasLostLog({ folders, openBackend }: MemberStorage): Promise<boolean> {
  if (!existsSync(folders.backendPath) || existsSync(restoreFolder(folders))) return false;
  const backend = await openBackend();
  const hasState = holdsState(backend);
  await backend.close();
  return hasState;
}
