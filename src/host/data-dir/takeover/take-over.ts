/** `--data-dir` may hold an etcd member: Quoin converts its files and continues as that member. */
import { existsSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import {
  bytesText,
  durationText,
  type LogSink,
  Notable,
  type Progress,
} from '../../../base/platform/index.ts';
import type { Member } from '../../../store/membership/index.ts';
import { DataDirError } from '../../../store/storage/index.ts';
import { DataDirLock } from '../../node/fs/data-dir-lock.ts';
import { filesIn, makeFolder, writeSmallFile } from '../copies/files.ts';
import { contentsOf, FILES, sideFilesOf } from './contents.ts';
import { writeDatabase, writeLog } from './convert.ts';
import { type EtcdFiles, lockEtcdLog, openEtcdFiles, requireBothParts } from './etcd-files.ts';
import { isFileProblem, type Outlook, outlookOf, twoLogsError } from './inspect.ts';
import { deleteKept, stepsToKeep } from './kept-files.ts';
import { isPresent, type Layout, STAGED_DATABASE_NAME, STAGED_LOG_NAME } from './layout.ts';
import { settleOldTakeover } from './old-takeover.ts';
import { decideSwitch, finishSwitch, type Step } from './switch.ts';

/** In `member/wal` if the log is elsewhere. Without it, etcd started without `--wal-dir` would begin an empty cluster. */
export const LOG_NOTE_NAME = 'log-is-elsewhere.wal';

export interface TakeoverOptions {
  /** How long to wait for the lock. */
  readonly waitLimitMs?: number;
  /** The autopilot brings a member that was removed back into its cluster, so such a member is taken over too. */
  readonly hasAutopilot?: boolean;
  /** The value of etcd's flag, which can allow the loss of v2 keys. */
  readonly v2Deprecation?: string;
  /** Resolves with the reason why Quoin cannot be in a cluster with these members, if there is one. */
  readonly checkPeers?: (others: readonly Member[]) => Promise<string | undefined>;
}

type Fields = Readonly<Record<string, unknown>>;

/**
 * Converts the directories if they hold an etcd member, after finishing any switch that was interrupted. Rejects with
 * DataDirError or DataDirInUseError.
 */
export async function takeOverEtcdData(
  layout: Layout,
  log: LogSink,
  options: TakeoverOptions = {},
): Promise<void> {
  const { waitLimitMs = 0 } = options;
  const { dataDir, walDir } = layout;
  const lock = await DataDirLock.acquire(dataDir, { ...(isPresent(walDir) && { walDir }), waitLimitMs, log });
  try {
    settleSwitch(layout, log);
    const contents = contentsOf(layout);
    if (contents === 'both') throw twoLogsError(layout);
    if (contents === 'etcd') await takeOver(layout, log, options);
  } catch (error) {
    if (!isFileProblem(error) || error instanceof DataDirError) throw error;
    throw new DataDirError(
      `cannot finish the in-place migration of ${dataDir}; the next start continues it: ${error.message}`,
    );
  } finally {
    await lock.remove();
  }
}

/** Finishes a switch that was decided, and discards one that was not. The caller holds the lock. */
export function settleSwitch(layout: Layout, log: LogSink): void {
  if (contentsOf(layout) === 'switching') {
    log.log('info', Notable.FINISHING_SWITCH, { path: layout.memberDir });
  }
  settleOldTakeover(layout);
  finishSwitch(layout);
}

async function takeOver(layout: Layout, log: LogSink, options: TakeoverOptions): Promise<void> {
  requireBothParts(layout);
  const began = performance.now();
  let fields: Fields;
  let unlock = (): void => {};
  try {
    unlock = lockEtcdLog(layout);
    log.log('info', Notable.TAKING_OVER, { path: layout.memberDir });
    fields = await stageAndDecide(layout, log, options);
  } catch (error) {
    finishSwitch(layout);
    if (!isFileProblem(error)) throw error;
    throw new DataDirError(
      `cannot migrate ${layout.dataDir} from etcd, and has not changed it: ${error.message}`,
    );
  } finally {
    unlock();
  }
  finishSwitch(layout);
  const took = durationText(performance.now() - began);
  log.log('info', Notable.TOOK_OVER, { ...fields, took });
}

/** Resolves with the fields for the log line. */
async function stageAndDecide(
  layout: Layout,
  log: LogSink,
  { checkPeers, hasAutopilot = false, v2Deprecation = '' }: TakeoverOptions,
): Promise<Fields> {
  const changedAt = (): bigint => statSync(layout.backendPath, { bigint: true }).mtimeNs;
  const changedBefore = changedAt();
  log.progress?.show("reading etcd's log");
  const files = await openEtcdFiles(layout, hasAutopilot);
  let outlook: Outlook;
  let staged: Staged;
  try {
    const { membership, identity } = files.taken;
    const problem = await checkPeers?.(
      membership.cluster.list().filter(({ id }) => id !== identity.memberId),
    );
    if (problem !== undefined) throw new DataDirError(problem);
    outlook = outlookOf(layout, files, v2Deprecation);
    for (const warning of outlook.warnings) log.log('warn', warning, { path: layout.memberDir });
    staged = await stage(layout, files, outlook, log.progress);
  } finally {
    files.source.close();
  }
  // etcd writes to its database before it tries to lock its log.
  if (changedAt() !== changedBefore)
    throw new DataDirError('etcd was started during the in-place migration; disable etcd and try again');
  const old = [...filesIn(layout.snapDir, FILES.etcdSnap), ...filesIn(layout.walDir, FILES.etcdLog)];
  deleteKept(layout, 'etcd');
  deleteKept(layout, 'quoin.old');
  const keepOld = stepsToKeep(layout, 'etcd', old);
  leaveLogNote(layout);
  decideSwitch(layout, [
    ...stepsToKeep(layout, 'quoin.old', sideFilesOf(layout)),
    ...keepOld,
    ...staged.steps,
  ]);
  return {
    'cluster-id': files.taken.identity.clusterId,
    'local-member-id': files.taken.identity.memberId,
    'applied-index': files.database.index,
    'last-index': files.etcdLog.lastIndex,
    revision: staged.revision,
    'old-files': [...new Set(keepOld.map(({ to }) => dirname(to)))].join(', '),
  };
}

interface Staged {
  readonly revision: number;
  readonly steps: readonly Step[];
}

async function stage(
  layout: Layout,
  files: EtcdFiles,
  { space }: Outlook,
  progress: Progress | undefined,
): Promise<Staged> {
  const { snapDir, backendPath, walDir } = layout;
  const stagedDatabase = join(snapDir, STAGED_DATABASE_NAME);
  const stagedLog = join(walDir, STAGED_LOG_NAME);
  try {
    makeFolder(stagedDatabase);
    files.source.showReads(progress, 'converting the database');
    const revision = await writeDatabase(join(stagedDatabase, 'db'), files);
    makeFolder(stagedLog);
    progress?.show('converting the log');
    await writeLog(stagedLog, files.taken);
    const install = (from: string, to: string): Step => ({ action: 'install', from, to });
    const segments = filesIn(stagedLog, /\.wal$/).map((from) => install(from, join(walDir, basename(from))));
    return { revision, steps: [install(join(stagedDatabase, 'db'), backendPath), ...segments] };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
    const needs = space.map(
      ({ dirs, neededBytes, freeBytes }) =>
        `up to ${bytesText(neededBytes)} in ${dirs[0]}, where ${bytesText(freeBytes)} are free`,
    );
    throw new DataDirError(`no space left on device: the in-place migration needs ${needs.join(', and ')}`);
  }
}

function leaveLogNote(layout: Layout): void {
  const usual = join(layout.memberDir, 'wal');
  const isDeadLink = isPresent(usual) && !existsSync(usual);
  if (isDeadLink || filesIn(usual, /\.wal$/).length > 0) return;
  makeFolder(usual);
  writeSmallFile(join(usual, LOG_NOTE_NAME), `The log of this member is in ${layout.walDir} (--wal-dir).\n`);
}
