/** `verify`: checks a stopped member's data, and reports what is damaged, where, and how to repair it. */

import type { Progress } from '../../../base/platform/index.ts';
import { filesIn, SEGMENT_FILE } from '../../../host/data-dir/copies/files.ts';
import { folderFlagsOf } from '../../../host/data-dir/folder-flags.ts';
import { CommandError } from '../../tool/command-error.ts';
import type { Command } from '../command.ts';
import { FOLDER_FLAGS, lockFolders, type MemberFolders, memberFolders } from '../data-dir/folders.ts';
import { checkFormat } from '../output.ts';
import { checkDatabase, type DatabaseReport, type DatabaseState } from '../verify/check-database.ts';
import { checkLog, type LogReport } from '../verify/check-log.ts';
import type { Damage } from '../verify/damage.ts';
import { remedyFor } from '../verify/remedy.ts';

interface Report {
  readonly isSound: boolean;
  readonly log: ReturnType<typeof logFields>;
  readonly database: ReturnType<typeof databaseFields>;
  readonly damages: readonly (Damage & { readonly remedy: string })[];
}

export const verify: Command = {
  operands: '--data-dir {data dir}',
  example: 'verify --data-dir /var/lib/quoin',
  flags: FOLDER_FLAGS,
  required: ['data-dir'],
  async run(call) {
    checkFormat(call.format);
    if (!['simple', 'json'].includes(call.format)) {
      throw new CommandError(`${call.format} not supported as output format`, 4);
    }
    const folders = await memberFolders(call.text('data-dir'), call.text('wal-dir'));
    const lock = await lockFolders(folders, call, { isReader: true });
    try {
      const { progress } = call.log;
      const log = await checkLog(folders.walDir, progress);
      const report = reportOf(folders, log, databaseFor(log, folders.backendPath, progress));
      progress?.clear();
      if (call.format === 'json') console.log(JSON.stringify(report));
      else printReport(report);
      if (!report.isSound) throw new CommandError('');
    } finally {
      await lock.release();
    }
  },
};

/** A snapshot from the leader may be complete but not yet installed. The next start installs it. */
function databaseFor({ log }: LogReport, path: string, progress?: Progress): DatabaseReport {
  const markerIndex = log?.replay.marker.index ?? 0;
  const database = checkDatabase(path, progress);
  if ((database.state?.appliedIndex ?? 0) >= markerIndex) return database;
  const staged = checkDatabase(`${path}.staged`, progress);
  return staged.state?.appliedIndex === markerIndex ? staged : database;
}

function reportOf(folders: MemberFolders, log: LogReport, database: DatabaseReport): Report {
  const damages = [...log.damages, ...database.damages, ...disagreements(folders, log, database)];
  const replay = log.log?.replay;
  const voters = replay?.marker.confState.voters.length ?? 0;
  const situation = {
    memberCount: database.state?.memberCount ?? (voters > 0 ? voters : undefined),
    isDatabaseSound: database.state !== undefined,
    isLogComplete: replay !== undefined && log.damages.length === 0 && replay.marker.index === 0,
    hasLog: filesIn(folders.walDir, SEGMENT_FILE).length > 0,
    folderFlags: folderFlagsOf(folders),
    backendPath: folders.backendPath,
  };
  return {
    isSound: damages.length === 0,
    log: logFields(log),
    database: databaseFields(database.state),
    damages: damages.map((damage) => ({ ...damage, remedy: remedyFor(damage, situation) })),
  };
}

/** Parts that are each intact may still not match. These are the same checks as at startup. */
function disagreements(
  folders: MemberFolders,
  { log, last }: LogReport,
  { state, exists, damages }: DatabaseReport,
) {
  if (log === undefined || damages.length > 0) return [];
  const { metadata, marker } = log.replay;
  const lastIndex = Math.max(last?.index ?? 0, marker.index);
  const problems: string[] = [];
  const applied = state?.appliedIndex ?? 0;
  if (
    state !== undefined &&
    (state.clusterId !== metadata!.clusterId || state.memberId !== metadata!.memberId)
  ) {
    problems.push(
      `it belongs to member ${hex(state.memberId)} of cluster ${hex(state.clusterId)}, but the log belongs to another member`,
    );
  } else if (state !== undefined && log.replay.isForeignTo(state.stamped)) {
    problems.push(`it was written with another log than the one in ${folders.walDir}`);
  }
  if (applied < marker.index) {
    const found = exists ? `it ends at entry ${applied}` : 'it is missing';
    problems.push(`${found}, and the log starts after entry ${marker.index}`);
  }
  const place = { part: 'database', file: folders.backendPath, offset: undefined, record: '' } as const;
  const found = problems.map((problem): Damage => ({ ...place, problem }));
  const problem = `it ends at entry ${lastIndex}, but the database has entry ${applied}`;
  return applied > lastIndex
    ? [...found, { ...place, part: 'log' as const, file: folders.walDir, problem }]
    : found;
}

const hex = (id: bigint): string => id.toString(16);

function logFields({ log, last }: LogReport) {
  if (log === undefined) return { lastReadableIndex: last?.index ?? 0 };
  const { replay, used, bytesCut } = log;
  return {
    segments: used.length,
    firstIndex: replay.marker.index + 1,
    lastIndex: replay.lastIndex,
    lastTerm: replay.entries.at(-1)?.term ?? replay.marker.term,
    commitIndex: replay.hardState.commit,
    unfinishedBytes: bytesCut,
  };
}

function databaseFields(state: DatabaseState | undefined) {
  if (state === undefined) return undefined;
  const { clusterId, memberId, stamped: _, ...rest } = state;
  return { clusterId: hex(clusterId), memberId: hex(memberId), ...rest };
}

function printReport({ log, database, damages, isSound }: Report): void {
  if ('lastReadableIndex' in log) {
    console.log(`log: damaged; entries up to ${log.lastReadableIndex} can be read`);
  } else {
    const { firstIndex, lastIndex, lastTerm, commitIndex, unfinishedBytes } = log;
    console.log(
      `log: entries ${firstIndex} to ${lastIndex}, the last of term ${lastTerm}; committed up to ${commitIndex}`,
    );
    if (unfinishedBytes > 0) console.log(`log: ends in an unfinished write, which the next start drops`);
  }
  if (database !== undefined) {
    const { appliedIndex, revision, keys, hash } = database;
    console.log(`database: applied up to ${appliedIndex}, revision ${revision}, ${keys} keys, hash ${hash}`);
  }
  for (const { file, offset, record, problem, remedy } of damages) {
    const place = [
      file,
      ...(offset === undefined ? [] : [`offset ${offset}`]),
      ...(record === '' ? [] : [record]),
    ];
    console.log(`damaged: ${place.join(', ')}: ${problem}\n  to repair it, ${remedy}`);
  }
  if (isSound) console.log('sound');
}
