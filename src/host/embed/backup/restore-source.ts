/** The archive or the snapshot file from which the members of a new cluster, or `quoin init`, restore their data. */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { type LogSink, Notable, timeText } from '../../../base/platform/index.ts';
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
  type Wording,
} from '../../../member/backup/index.ts';
import type { FirstStart } from '../../../member/lifecycle/index.ts';
import type { DataDir } from '../../../store/storage/index.ts';
import type { ArchiveConfig, RestoreConfig } from '../../config/backup.ts';
import { restoreFolder } from '../../data-dir/backup/folders.ts';
import { installState } from '../../data-dir/backup/install.ts';
import { NodeWorkspace } from '../../node/backup/workspace.ts';
import { systemClock } from '../../node/clock.ts';
import { openConfigured } from './existing-backup.ts';
import { checkSnapshotFile, installSnapshotFile, peerUrlsOfSnapshot } from './snapshot-file.ts';

/** While the initial members wait for each other, the archive is read again this often, in case it has grown. */
const ORIGIN_AGE_MS_MAX = 3000;

const PROGRESS_INTERVAL_MS = 5000;

export interface SourceParts {
  readonly restore: RestoreConfig;
  /** The new cluster's backup, which must not have a newer state. */
  readonly backup: ArchiveConfig | undefined;
  readonly token: string;
  readonly log: LogSink;
  readonly wording?: Wording;
}

interface Found {
  readonly summary: Summary;
  readonly origin: Origin;
  readonly foundAt: number;
}

/** Rejects if a state whose members had these peer URLs must not be restored. */
type CheckMembers = (peerUrls: readonly string[]) => Promise<void>;

export interface Source {
  /** The state that {@link token} has chosen in an archive. */
  readonly found?: Found | undefined;
  /** The token of the new cluster. It includes the state that this member would restore. */
  token(): Promise<string>;
  /** Creates the member's data, with the help of the restore directory. Resolves with the revision and the time of an archive's state. */
  install(folders: DataDir, start: FirstStart, checkMembers?: CheckMembers): Promise<string | undefined>;
  close(): void;
}

export async function openSource(parts: SourceParts): Promise<Source> {
  const { location } = parts.restore;
  return location.kind === 'folder' && statSync(location.path, { throwIfNoEntry: false })?.isFile()
    ? snapshotSource(parts, location.path)
    : new ArchiveSource(parts, await openConfigured(parts.restore));
}

function snapshotSource(parts: SourceParts, path: string): Source {
  const { token, log } = parts;
  const bump = parts.restore.bumpRevision;
  let hash: string | undefined;
  return {
    async token() {
      hash ??= await checkSnapshotFile(path, parts);
      return `${token} restored from ${hash}${bump === 0 ? '' : ` raised by ${bump ?? REVISION_STEP}`}`;
    },
    async install(folders, start, checkMembers) {
      await checkMembers?.(peerUrlsOfSnapshot(path));
      log.log('info', 'restoring from the snapshot file', { path });
      const revision = await installSnapshotFile(path, folders, start, bump, log);
      log.log('info', 'restored from the snapshot file', { revision });
      return undefined;
    },
    close() {},
  };
}

class ArchiveSource implements Source {
  readonly #parts: SourceParts;
  readonly #restore: RestoreConfig;
  readonly #archive: Archive;
  readonly #warned = new Set<string>();
  #isClosed = false;
  found: Found | undefined;

  constructor(parts: SourceParts, archive: Archive) {
    this.#parts = parts;
    this.#restore = parts.restore;
    this.#archive = archive;
  }

  readonly #warn = (message: string): void => {
    if (!this.#warned.has(message)) this.#parts.log.log('warn', message);
    this.#warned.add(message);
  };

  close(): void {
    this.#isClosed = true;
    this.#archive.store.close();
  }

  async token(): Promise<string> {
    if (this.found === undefined || systemClock.now() - this.found.foundAt > ORIGIN_AGE_MS_MAX) {
      const { backup, wording } = this.#parts;
      const isOther = backup !== undefined && backup.url !== this.#restore.url;
      const archive = isOther ? await openConfigured(backup) : undefined;
      const own = backup && { url: backup.url, archive };
      const request = { ...this.#restore, own, now: Date.now(), warn: this.#warn, wording };
      const chosen = await chooseOrigin(this.#archive, request).finally(() => archive?.store.close());
      this.found = { ...chosen, foundAt: systemClock.now() };
    }
    return tokenFor(this.#parts.token, this.found.origin);
  }

  async install(folders: DataDir, start: FirstStart, checkMembers?: CheckMembers): Promise<string> {
    const { log } = this.#parts;
    const { summary, origin } = must(this.found, 'a founder has read the archive');
    const workspace = new NodeWorkspace(restoreFolder(folders));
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
      if (this.#isClosed) throw new BackupError('the member is stopping');
      if (systemClock.now() - loggedAt < PROGRESS_INTERVAL_MS) return;
      loggedAt = systemClock.now();
      log.log('info', Notable.STILL_RESTORING, { step, percent: Math.floor(100 * share) });
    };
    const parts = { archive: this.#archive, workspace, onProgress, warn: this.#warn };
    const replica = await replayTo(parts, summary, { kind: 'index', index: origin.index });
    await replica.settle();
    await replica.backend.close();
    await checkMembers?.([...replica.peerUrls.values()].flat());
    await installState(folders, join(workspace.path, replica.name, 'db'), origin, start);
    log.log('info', Notable.RESTORED, {
      restored: pointText(replica.point),
      'new-revision': origin.newRevision,
    });
    return pointText(replica.point);
  }
}
