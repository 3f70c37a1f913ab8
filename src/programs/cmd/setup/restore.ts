/** The restore of `quoin init`: what it would restore, why it must not, and the data directory that it writes. */
import { existsSync, statSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import type { Arguments } from '../../../base/flags/arguments.ts';
import { type LogSink, timeText } from '../../../base/platform/index.ts';
import {
  backupKeyOf,
  type ClusterFile,
  droppedSecretRole,
  HeldFile,
  hasDropped,
  secretsOf,
} from '../../../host/cluster-file/index.ts';
import type { RestoreConfig } from '../../../host/config/backup.ts';
import type { ServerConfig } from '../../../host/config/server-config.ts';
import {
  clearRestore,
  markRestore,
  refuseUnfinishedRestore,
  removeRestoreFolders,
} from '../../../host/data-dir/backup/folders.ts';
import { layoutOf } from '../../../host/data-dir/takeover/layout.ts';
import { hasLostLog } from '../../../host/embed/backup/hooks.ts';
import { leaveRecords } from '../../../host/embed/backup/replacement-records.ts';
import { openSource, type Source } from '../../../host/embed/backup/restore-source.ts';
import { openOnDisk } from '../../../host/embed/storage.ts';
import { SYSTEM } from '../../../host/embed/supervision.ts';
import { currentOf, REVISION_STEP, restoredRevision, type Summary } from '../../../member/backup/index.ts';
import { Closing, foundingOf } from '../../../member/lifecycle/index.ts';
import { targetOf } from '../../tool/archive-flags.ts';
import { CommandError } from '../../tool/command-error.ts';
import { StepProgress } from '../../tool/step-progress.ts';
import { linesOf } from '../../tool/terminal-log.ts';
import { bumpTo } from '../../utl/commands/backup-bump.ts';
import { absoluteUrl, locationOf, readOldBackup, refuseLivingArchive, withArchive } from './bucket.ts';
import type { Host } from './host.ts';
import { isAhead, refuseNewerCopy, rolesOfSnapshot, type State, stateOfSnapshot } from './newer-copy.ts';

const WORDING = { retryWith: 'repeat this command with', flagPrefix: '--' };

/** True if the new cluster writes to the archive in which the old one looks for its replacement. */
export function sharesBackup({ backupUrl }: ClusterFile, old: ClusterFile): boolean {
  if (backupUrl === undefined || old.backupUrl === undefined) return false;
  return isDeepStrictEqual(locationOf(backupUrl, 'backup-url'), locationOf(old.backupUrl, 'backup-url'));
}

/** The member uploads the record once it serves. */
export async function recordReplacement(host: Host, file: ClusterFile, old: ClusterFile): Promise<void> {
  const { memberDir } = layoutOf(host.dataDir, '');
  const source = { location: locationOf(old.backupUrl!, 'backup-url'), keyFile: '' };
  host.giveToService(
    await withArchive(source, old, (archive) => leaveRecords(archive, memberDir, old, file)),
  );
}

/** True if the snapshot is of the cluster that wrote the backup, and has all that is in it. */
function continues(snapshot: State, backup: readonly Summary[]): boolean {
  const [current, ...forks] = currentOf(backup);
  if (current === undefined || forks.length > 0) return false;
  const { head, bases, last } = current;
  const isSameLog = [head, ...bases].some(
    (each) => each && snapshot.sharesLogWith({ memberId: each.writer }),
  );
  return isSameLog && !isAhead(last, snapshot) && snapshot.revision < restoredRevision(backup);
}

/** An earlier restore may have raised the old cluster's revision above the snapshot's plus the default. */
function bumpAbove(backup: readonly Summary[], snapshot: State): number | undefined {
  if (backup.length > 0) return Math.max(REVISION_STEP, bumpTo(restoredRevision(backup), snapshot.revision));
  console.error(
    `warning: if the cluster has been restored since this file was saved, its revisions repeat. In that case give --restore-bump-revision=${2 * REVISION_STEP}, and add a billion for each further restore`,
  );
  return undefined;
}

/** A restore with a file from before a rotation would bring back the secret that was dropped. `roles` are those of the data. */
function refuseOutdatedFile(old: ClusterFile, { present }: Host, roles: readonly string[]): void {
  const isDropped = (secret: Buffer): boolean =>
    (present !== undefined && hasDropped(present, secret)) ||
    roles.includes(droppedSecretRole(backupKeyOf(secret)));
  if (!secretsOf(old).some(isDropped)) return;
  throw new CommandError(
    'a secret of this cluster file has been replaced, so nothing is restored. Give the newer file. If that is lost, add --new-secret',
  );
}

/** Shows the progress of a restore, and all its warnings. */
function restoreLog(progress: StepProgress): LogSink {
  return {
    log(level, message, fields = {}) {
      const share = 'percent' in fields ? Number(fields['percent']) / 100 : undefined;
      if (level === 'info') progress.show('restoring the data', share);
      else if (level !== 'debug') progress.warn(linesOf({ message, fields }).join('. '));
    },
  };
}

interface Request {
  readonly given: Arguments;
  readonly host: Host;
  /** The files of the new cluster and, unless that is a copy, of the old one. */
  readonly file: ClusterFile;
  readonly old: ClusterFile | undefined;
}

interface Plan {
  readonly source: Source;
  readonly progress: StepProgress;
  readonly config: RestoreConfig;
  /** Undefined if the source is an archive. */
  readonly snapshot: State | undefined;
  /** The URL of an archive that the old cluster writes to, if one can be read. */
  readonly watched: string | undefined;
}

export class Restore implements Disposable {
  readonly #request: Request;
  readonly #plan: Plan;

  /** Changes nothing. */
  static async open(request: Request): Promise<Restore> {
    const { given, host, file, old } = request;
    const url = absoluteUrl(given.text('restore-from'), 'restore-from');
    const location = locationOf(url, 'restore-from');
    if (location.kind === 'folder' && !existsSync(url))
      throw new CommandError(`--restore-from: ${url} does not exist`);
    const choice = { target: targetOf(given), timelineId: given.text('timeline'), isStandby: false };
    const keyFile = host.backupKeyFile;
    const isFile = location.kind === 'folder' && !statSync(url).isDirectory();
    const snapshot = isFile ? stateOfSnapshot(url) : undefined;
    const backup = snapshot && old && (await readOldBackup(old, keyFile));
    if (old !== undefined && !given.is('new-secret'))
      refuseOutdatedFile(old, host, isFile ? rolesOfSnapshot(url) : []);
    const isBumpGiven = given.isGiven('restore-bump-revision');
    const bumpRevision = isBumpGiven
      ? given.number('restore-bump-revision')
      : snapshot && backup && bumpAbove(backup, snapshot);
    const clusterFile = new HeldFile(host.clusterPath, file);
    // Without the old file there is no key, and an archive can be read only if it is not encrypted.
    const config = { url, location, keyFile, clusterFile: old && clusterFile, ...choice, bumpRevision };
    const isContinued =
      snapshot && backup && old && !isBumpGiven && sharesBackup(file, old) && continues(snapshot, backup);
    const ownUrl = isContinued ? undefined : file.backupUrl;
    const progress = new StepProgress();
    const source = await openSource({
      restore: config,
      backup: ownUrl
        ? { url: ownUrl, location: locationOf(ownUrl, 'backup-url'), keyFile, clusterFile }
        : undefined,
      token: file.token,
      log: restoreLog(progress),
      wording: WORDING,
    });
    const watched = snapshot === undefined ? old && url : backup?.length ? old?.backupUrl : undefined;
    return new Restore(request, { source, progress, config, snapshot, watched });
  }

  private constructor(request: Request, plan: Plan) {
    this.#request = request;
    this.#plan = plan;
  }

  /** Rejects if the host has later data, or if the old cluster still writes its backup. The wait comes last. */
  async check(): Promise<void> {
    const { given, host, file, old } = this.#request;
    const { source, config, snapshot, watched } = this.#plan;
    await source.token();
    const isOnPurpose = given.is('go-back') || config.target.kind !== 'latest';
    await refuseNewerCopy(host, snapshot ?? this.#archivedState(), old, isOnPurpose);
    if (watched !== undefined && !given.is('no-wait'))
      await refuseLivingArchive(watched, config.keyFile, file);
  }

  #archivedState(): State {
    const { summary, origin } = this.#plan.source.found!;
    return { ...origin, sharesLogWith: ({ clusterId }) => clusterId === summary.timeline.clusterId };
  }

  /** Writes the data of the new cluster's only member. `checkMembers` gets the peer URLs of the old one before that is final. */
  async write(config: ServerConfig, checkMembers: (peerUrls: readonly string[]) => Promise<void>) {
    const { host } = this.#request;
    const { source, progress, snapshot } = this.#plan;
    const closing = new Closing();
    try {
      const storage = await openOnDisk(config, { log() {} }, closing);
      const { folders } = storage;
      refuseUnfinishedRestore(folders, this.#plan.config);
      if (folders.hasWal || (await hasLostLog(storage)))
        throw new CommandError(
          `${folders.path} has the database of a member. Set it aside with "quoinutl copies set-aside"`,
        );
      const initialClusterToken = await source.token();
      await host.noteRestoredToken(initialClusterToken);
      clearRestore(folders);
      markRestore(folders);
      const start = foundingOf({ ...config, initialClusterToken }, SYSTEM.sha1);
      const point = await source.install(folders, start, checkMembers);
      removeRestoreFolders(folders);
      progress.clear();
      const { url } = this.#plan.config;
      const state =
        point ??
        `revision ${snapshot!.revision} (the file was written at ${timeText(statSync(url).mtime.getTime())})`;
      console.log(`Restored ${state}. Later changes are not included.`);
    } finally {
      progress.clear();
      await closing.run();
    }
  }

  [Symbol.dispose](): void {
    this.#plan.source.close();
  }
}
