/**
 * `--restore-from` for a member without data. If the cluster is running, the member joins it and the archive or
 * snapshot file is not read. Otherwise the initial members agree on a new cluster as usual. Its ID includes the
 * restored state, so they can agree only if they have all found the same one.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { type HttpClient, type LogSink, Notable, timeText } from '../../../base/platform/index.ts';
import { must } from '../../../base/stdx/index.ts';
import {
  type Archive,
  BackupError,
  chooseOrigin,
  isRecent,
  type Origin,
  pointText,
  REVISION_STEP,
  replayTo,
  type Summary,
  tokenFor,
} from '../../../member/backup/index.ts';
import type { Closing, Opening, PeerClient, StartPorts } from '../../../member/lifecycle/index.ts';
import { AbandonedError, type FirstStart, firstStart } from '../../../member/lifecycle/index.ts';
import { fetchRemoteCluster } from '../../../member/server/index.ts';
import type { RestoreConfig } from '../../config/backup.ts';
import type { ServerConfig } from '../../config/server-config.ts';
import {
  clearRestore,
  markRestore,
  removeRestoreFolders,
  restoreFolder,
} from '../../data-dir/backup/folders.ts';
import { installState } from '../../data-dir/backup/install.ts';
import { NodeWorkspace } from '../../node/backup/workspace.ts';
import { systemClock } from '../../node/clock.ts';
import { resolveHost } from '../../node/net/host-resolver.ts';
import type { ReloadingFiles } from '../../node/tls/reloading-files.ts';
import type { MemberStorage } from '../storage.ts';
import { openConfigured } from './existing-backup.ts';
import { sha1 } from './founding.ts';
import { checkSnapshotFile, installSnapshotFile, peerUrlsOfSnapshot } from './snapshot-file.ts';

/** While the initial members wait for each other, the archive is read again this often, in case it has grown. */
const ORIGIN_AGE_MS_MAX = 3000;

const ASK_PEER_MS = 2000;
const PROGRESS_INTERVAL_MS = 5000;

export interface FirstStartParts {
  readonly config: ServerConfig;
  readonly storage: MemberStorage;
  readonly log: LogSink;
  readonly closing: Closing;
  readonly opening: Opening;
  readonly peerClient: PeerClient;
  readonly peerTls: ReloadingFiles;
}

export type OpeningPorts = StartPorts & { readonly http: HttpClient };

type PortsWith = (findToken: () => Promise<string>) => OpeningPorts;

interface Found {
  readonly summary: Summary;
  readonly origin: Origin;
  readonly foundAt: number;
}

/** An archive or a snapshot file. */
interface Source {
  /** The token of the new cluster. It includes the state that this member would restore. */
  token(): Promise<string>;
  /** Creates the member's data, with the help of the restore directory. */
  install(start: FirstStart): Promise<void>;
  close(): void;
}

/** Resolves with the ports for opening the member, whose data has been restored if it is an initial member. */
export async function startFromArchive(
  parts: FirstStartParts,
  restore: RestoreConfig,
  portsWith: PortsWith,
): Promise<OpeningPorts> {
  const { location } = restore;
  const source =
    location.kind === 'folder' && statSync(location.path, { throwIfNoEntry: false })?.isFile()
      ? snapshotSource(parts, location.path, restore.bumpRevision)
      : new ArchiveSource(parts, restore, await openConfigured(restore));
  parts.closing.add(() => source.close());
  try {
    return await startFrom(source, parts, portsWith);
  } catch (error) {
    throw parts.closing.hasBegun ? new AbandonedError() : error;
  } finally {
    source.close();
  }
}

async function startFrom(
  source: Source,
  parts: FirstStartParts,
  portsWith: PortsWith,
): Promise<OpeningPorts> {
  const { opening, storage, closing } = parts;
  clearRestore(storage.folders);
  const ports = portsWith(() => source.token());
  const start = await (ports.enrol?.() ?? withoutAutopilot(source, parts, ports));
  if (start.founders.length === 0) {
    removeRestoreFolders(storage.folders);
    return { ...ports, enrol: async () => start };
  }
  opening.noteWaiting('the member is restoring its data');
  markRestore(storage.folders);
  const installed = source.install(start).then(() => removeRestoreFolders(storage.folders));
  closing.add(async () => {
    source.close();
    await installed.catch(() => {});
  });
  await installed;
  return ports;
}

async function withoutAutopilot(
  source: Source,
  { config, log: sink }: FirstStartParts,
  { http, waiting }: OpeningPorts,
): Promise<FirstStart> {
  const ports = { sha1, clock: systemClock, sink, http, waiting, resolveHost };
  const others = [...config.initialCluster].flatMap(([name, urls]) => (name === config.name ? [] : urls));
  const exists =
    config.initialClusterState === 'existing' ||
    (await fetchRemoteCluster(others, http, ASK_PEER_MS, undefined)) !== undefined;
  if (exists) return firstStart({ ...config, initialClusterState: 'existing' }, ports);
  const initialClusterToken = await source.token();
  await config.setup?.noteToken(initialClusterToken);
  return firstStart({ ...config, initialClusterToken }, ports);
}

function snapshotSource(
  { config, storage, log }: FirstStartParts,
  path: string,
  bump: number | undefined,
): Source {
  let hash: string | undefined;
  return {
    async token() {
      hash ??= await checkSnapshotFile(path, config);
      return `${config.initialClusterToken} restored from ${hash}${bump === 0 ? '' : ` raised by ${bump ?? REVISION_STEP}`}`;
    },
    async install(start) {
      await config.setup?.checkFormerMembers(peerUrlsOfSnapshot(path));
      log.log('info', 'restoring from the snapshot file', { path });
      const revision = await installSnapshotFile(path, storage, start, bump, log);
      log.log('info', 'restored from the snapshot file', { revision });
    },
    close() {},
  };
}

class ArchiveSource implements Source {
  readonly #parts: FirstStartParts;
  readonly #restore: RestoreConfig;
  readonly #archive: Archive;
  readonly #warned = new Set<string>();
  #found: Found | undefined;

  constructor(parts: FirstStartParts, restore: RestoreConfig, archive: Archive) {
    this.#parts = parts;
    this.#restore = restore;
    this.#archive = archive;
  }

  readonly #warn = (message: string): void => {
    if (!this.#warned.has(message)) this.#parts.log.log('warn', message);
    this.#warned.add(message);
  };

  close(): void {
    this.#archive.store.close();
  }

  async token(): Promise<string> {
    if (this.#found === undefined || systemClock.now() - this.#found.foundAt > ORIGIN_AGE_MS_MAX) {
      const { backup } = this.#parts.config;
      const isOther = backup !== undefined && backup.url !== this.#restore.url;
      const archive = isOther ? await openConfigured(backup) : undefined;
      const own = backup && { url: backup.url, archive };
      const request = { ...this.#restore, own, now: Date.now(), warn: this.#warn };
      const chosen = await chooseOrigin(this.#archive, request).finally(() => archive?.store.close());
      this.#found = { ...chosen, foundAt: systemClock.now() };
    }
    return tokenFor(this.#parts.config.initialClusterToken, this.#found.origin);
  }

  async install(start: FirstStart): Promise<void> {
    const { log, storage, closing } = this.#parts;
    const { summary, origin } = must(this.#found, 'a founder has read the archive');
    const workspace = new NodeWorkspace(restoreFolder(storage.folders));
    log.log('info', Notable.RESTORING, {
      url: this.#archive.store.url,
      timeline: origin.timeline,
      revision: origin.revision,
    });
    if (this.#restore.bumpRevision !== undefined) {
      this.#warn('--restore-bump-revision is ignored, because an archive chooses the revision itself');
    }
    if (this.#restore.target.kind === 'latest' && !isRecent(summary, Date.now())) {
      this.#warn(`the backup ends at ${timeText(summary.last.time)}; any later changes are not restored`);
    }
    let loggedAt = systemClock.now();
    const onProgress = (step: string, share: number): void => {
      if (closing.hasBegun) throw new BackupError('the member is stopping');
      if (systemClock.now() - loggedAt < PROGRESS_INTERVAL_MS) return;
      loggedAt = systemClock.now();
      log.log('info', Notable.STILL_RESTORING, { step, percent: Math.floor(100 * share) });
    };
    const parts = { archive: this.#archive, workspace, onProgress, warn: this.#warn };
    const replica = await replayTo(parts, summary, { kind: 'index', index: origin.index });
    await replica.settle();
    await replica.backend.close();
    await this.#parts.config.setup?.checkFormerMembers([...replica.peerUrls.values()].flat());
    await installState(storage.folders, join(workspace.path, replica.name, 'db'), origin, start);
    log.log('info', Notable.RESTORED, {
      restored: pointText(replica.point),
      'new-revision': origin.newRevision,
    });
  }
}
