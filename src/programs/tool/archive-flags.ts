/** The flags by which both tools name an archive and a point in it. */

import type { Arguments } from '../../base/flags/arguments.ts';
import type { ToolFlag } from '../../base/flags/pflag.ts';
import { parseTime, TimeTextError } from '../../base/platform/index.ts';
import { CredentialsError, useBackupCredentials } from '../../host/node/backup/credentials-file.ts';
import { type Environment, LocationError, parseLocation } from '../../host/node/backup/location.ts';
import { openArchive } from '../../host/node/backup/open-archive.ts';
import { type Archive, BackupError, type Target } from '../../member/backup/index.ts';
import { toolFileOf } from './cluster-file-flag.ts';
import { CommandError } from './command-error.ts';
import { isDiskFailure } from './file-problem.ts';

const BAD_ARGUMENTS = 128;

const text = (name: string, usage: string): ToolFlag => ({
  name,
  kind: 'string',
  short: '',
  default: '',
  usage,
});

export const ARCHIVE_FLAGS: readonly ToolFlag[] = [
  text(
    'from',
    'Directory or s3://BUCKET/PREFIX of the archive (default from --cluster-file, or $ETCD_BACKUP_URL)',
  ),
  text('backup-key-file', "File with the archive's key (default $ETCD_BACKUP_KEY_FILE)"),
  text('backup-credentials', 'File with the AWS_ variables that give access to the bucket'),
  text('timeline', 'Timeline to use, as `quoinutl backup list` shows it'),
];

export const TARGET_FLAGS: readonly ToolFlag[] = [
  text('to-time', 'Time to go back to, such as 2026-12-26T14:02:00+08:00 or "10m ago"'),
  { name: 'to-revision', kind: 'uint', short: '', default: 0, usage: 'Revision to go back to' },
];

/** Returns the time that a flag gives. Throws CommandError. */
export function timeOf(given: Arguments, flag: string): number {
  try {
    return parseTime(given.text(flag), Date.now());
  } catch (error) {
    throw error instanceof TimeTextError
      ? new CommandError(`--${flag}: ${error.message}`, BAD_ARGUMENTS)
      : error;
  }
}

/**
 * Throws CommandError. An empty flag, as from an unset shell variable in a script, is an error, and does not select the
 * latest state.
 */
export function targetOf(given: Arguments): Target {
  if (given.isGiven('to-time') && given.isGiven('to-revision')) {
    throw new CommandError('--to-time and --to-revision cannot be set at the same time', BAD_ARGUMENTS);
  }
  if (given.isGiven('to-time')) return { kind: 'time', time: timeOf(given, 'to-time') };
  if (!given.isGiven('to-revision')) return { kind: 'latest' };
  if (given.number('to-revision') === 0)
    throw new CommandError('--to-revision must be at least 1', BAD_ARGUMENTS);
  return { kind: 'revision', revision: given.number('to-revision') };
}

/** Returns the URL of the archive, or an empty string. The cluster file, and then the server's variable, is the default. */
export function archiveUrlOf(given: Arguments, environment: Environment): string {
  if (given.isGiven('from')) return given.text('from');
  return toolFileOf(given, environment).backup?.url ?? environment['ETCD_BACKUP_URL'] ?? '';
}

/** Runs `work` with the archive that the flags name. Its expected failures become CommandErrors. */
export async function withArchive<T>(
  given: Arguments,
  environment: Environment,
  work: (archive: Archive) => Promise<T>,
): Promise<T> {
  const url = archiveUrlOf(given, environment);
  const problem = toolFileOf(given, environment).access
    ? 'an access file does not open the backup. Name a backup file or the cluster file with --cluster-file'
    : '--from is required: the directory or s3:// URL of the archive';
  if (url === '') throw new CommandError(problem, BAD_ARGUMENTS);
  const keyFile = given.isGiven('backup-key-file')
    ? given.text('backup-key-file')
    : environment['ETCD_BACKUP_KEY_FILE'];
  const keys = toolFileOf(given, environment).backup?.keys;
  let archive: Archive | undefined;
  let hasWarned = false;
  const onRetry = (message: string): void => {
    // A terminal may show a line of progress, which has to be erased first.
    if (!hasWarned) process.stderr.write(`${process.stderr.isTTY ? '\r\x1b[K' : ''}warning: ${message}\n`);
    hasWarned = true;
  };
  try {
    const credentials = given.isGiven('backup-credentials')
      ? useBackupCredentials({ path: given.text('backup-credentials'), urls: [url], environment })
      : {};
    archive = await openArchive(parseLocation(url, { ...environment, ...credentials }), keyFile ?? '', {
      onRetry,
      keys,
    });
    return await work(archive);
  } catch (error) {
    if (error instanceof LocationError) throw new CommandError(`--from ${error.message}`, BAD_ARGUMENTS);
    if (!(error instanceof BackupError || error instanceof CredentialsError || isDiskFailure(error)))
      throw error;
    throw Object.assign(new CommandError(error.message), { cause: error });
  } finally {
    archive?.store.close();
  }
}
