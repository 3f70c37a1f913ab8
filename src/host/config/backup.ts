/** The settings of `backup-flags.ts`. */

import { similarNames } from '../../base/flags/suggestions.ts';
import { parseTime, TimeTextError } from '../../base/platform/index.ts';
import type { BackupSettings, Target } from '../../member/backup/index.ts';
import type { HeldFile } from '../cluster-file/index.ts';
import { CredentialsError, useCredentialsDespiteProblems } from '../node/backup/credentials-file.ts';
import { type Location, LocationError, parseLocation } from '../node/backup/location.ts';
import { ConfigError, SettingError } from './config-error.ts';
import { SERVER_FLAGS } from './flags/server-flags.ts';
import { type Environment, emptyVariable, type ResolvedFlags } from './resolved-flags.ts';
import { NANOSECONDS_PER_MS, wantedForm } from './wanted-form.ts';

export interface ArchiveConfig {
  readonly url: string;
  readonly location: Location;
  /** Empty for none. */
  readonly keyFile: string;
  /** Its keys follow those of `keyFile`. Without either, the archive is not encrypted. */
  readonly clusterFile?: HeldFile | undefined;
  /** Why the commands would refuse the file of `--backup-credentials`. */
  readonly credentialsProblem?: string;
}

export interface RestoreConfig extends ArchiveConfig {
  readonly target: Target;
  /** Empty if the archive decides. */
  readonly timelineId: string;
  readonly isStandby: boolean;
  /** For a snapshot file. Undefined unless the operator has chosen it. */
  readonly bumpRevision: number | undefined;
}

export interface BackupConfig {
  readonly backup: (ArchiveConfig & BackupSettings) | undefined;
  readonly restore: RestoreConfig | undefined;
}

const INTERVAL_MS_MIN = 10;

/** The highest revision that a store can hold is 2^48 - 1, and the cluster needs revisions left for new writes. */
export const REVISION_BUMP_MAX = 2 ** 47;

function fail(message: string): never {
  throw new ConfigError(message, 1);
}

function readCredentials(path: string, urls: readonly string[], environment: Environment) {
  try {
    return path === '' ? undefined : useCredentialsDespiteProblems({ path, urls, environment });
  } catch (error) {
    if (!(error instanceof CredentialsError)) throw error;
    return fail(error.message);
  }
}

export function readBackup(
  flags: ResolvedFlags,
  environment: Environment,
  clusterFile?: HeldFile,
): BackupConfig {
  const urls = {
    'backup-url': flags.isSet('backup-url')
      ? (flags.value('backup-url') as string)
      : (clusterFile?.current.backupUrl ?? ''),
    'restore-from': flags.value('restore-from') as string,
  };
  const credentials = readCredentials(
    flags.value('backup-credentials') as string,
    Object.values(urls),
    environment,
  );
  const archiveOf = (flag: keyof typeof urls): ArchiveConfig | undefined => {
    const url = urls[flag];
    if (url === '') return undefined;
    try {
      return {
        url,
        location: parseLocation(url, { ...environment, ...credentials?.variables }),
        keyFile: flags.value('backup-key-file') as string,
        ...(clusterFile && { clusterFile }),
        ...(credentials?.problem && { credentialsProblem: credentials.problem }),
      };
    } catch (error) {
      if (!(error instanceof LocationError)) throw error;
      return fail(`--${flag} ${error.message}`);
    }
  };
  const backup = archiveOf('backup-url');
  if (backup?.keyFile === '' && clusterFile === undefined) refuseLostKey(flags, environment);
  return {
    backup: backup && { ...backup, ...readSettings(flags) },
    restore: readRestore(flags, archiveOf('restore-from')),
  };
}

/** Whoever names the key's setting wants encryption, and an upload in plain text cannot be taken back. */
function refuseLostKey(flags: ResolvedFlags, environment: Environment): void {
  const flag = 'backup-key-file';
  const start = 'the backup would not be encrypted, because';
  const ignored = flags.ignored.find((setting) => setting.flag === flag)?.name;
  if (ignored !== undefined) {
    fail(
      `${start} ${ignored} is ignored when a configuration file is used. Set ${flag} in that file, or remove ${ignored} for a backup in plain text`,
    );
  }
  const empty = flags.isSet(flag) ? `--${flag}` : emptyVariable(environment, flag);
  if (empty !== undefined)
    fail(`${start} ${empty} is empty. Name the key's file, or remove the setting for a backup in plain text`);
  const variable = Object.keys(environment).find((name) =>
    resemblesKeySetting(/^(?:ETCD|QUOIN)_(.*)/i.exec(name)?.[1] ?? ''),
  );
  const placed = flags.fileKeys?.find(({ key }) =>
    [-1, -2].some((parts) => resemblesKeySetting(key.split('.').slice(parts).join(''))),
  );
  const unknown = placed === undefined ? variable : `${placed.key} (${placed.position})`;
  if (unknown === undefined) return;
  const right = flags.isFromFile
    ? `${flag} at the top level of the configuration file`
    : 'ETCD_BACKUP_KEY_FILE';
  fail(
    `${start} ${unknown} is misspelled or misplaced. Set ${right}, or remove the setting for a backup in plain text`,
  );
}

/** A similar name must have about the same length, because backup scripts have settings such as `BACKUP_S3_KEY_FILE`. */
function resemblesKeySetting(name: string): boolean {
  const plain = name.toLowerCase().replace(/[^a-z0-9]/g, '');
  const right = 'backupkeyfile';
  if (/^(?:etcd|quoin)?backup(?:encryption)?key(?:file|path|$)/.test(plain)) return true;
  return Math.abs(plain.length - right.length) <= 1 && similarNames(plain, [right]).length > 0;
}

function readSettings(flags: ResolvedFlags): BackupSettings {
  const duration = (flag: string, isOptional: boolean): number => {
    const ms = flags.value(flag) as number;
    if (ms >= INTERVAL_MS_MIN || (isOptional && ms === 0)) return ms;
    // A number without a unit is nanoseconds, and was probably meant as seconds.
    const count =
      flags.isFromFile && !Number.isInteger(ms) ? String(Math.round(ms * NANOSECONDS_PER_MS)) : '';
    throw new SettingError(
      `--${flag} must be ${isOptional ? '0 or ' : ''}at least ${INTERVAL_MS_MIN}ms`,
      flag,
      (write) => wantedForm(SERVER_FLAGS.get(flag)!, count, write),
    );
  };
  return {
    intervalMs: duration('backup-interval', false),
    baseIntervalMs: duration('backup-base-interval', false),
    retentionMs: duration('backup-retention', true),
    verifyIntervalMs: duration('backup-verify-interval', true),
  };
}

function readRestore(flags: ResolvedFlags, archive: ArchiveConfig | undefined): RestoreConfig | undefined {
  const given = ['restore-to-time', 'restore-to-revision', 'standby', 'restore-timeline'].filter((name) =>
    flags.value(name),
  );
  if (archive === undefined)
    return given.length === 0 ? undefined : fail(`--${given[0]} needs --restore-from`);
  const [first, second] = given.filter((name) => name !== 'restore-timeline');
  if (second !== undefined) fail(`--${first} and --${second} cannot be set at the same time`);
  const timelineId = flags.value('restore-timeline') as string;
  const bump = flags.value('restore-bump-revision') as number;
  if (bump > REVISION_BUMP_MAX) fail(`--restore-bump-revision must be at most ${REVISION_BUMP_MAX}`);
  const bumpRevision = flags.isSet('restore-bump-revision') ? bump : undefined;
  return { ...archive, target: readTarget(flags), timelineId, isStandby: first === 'standby', bumpRevision };
}

function readTarget(flags: ResolvedFlags): Target {
  const revision = flags.value('restore-to-revision') as number;
  const time = flags.value('restore-to-time') as string;
  if (time === '') return revision === 0 ? { kind: 'latest' } : { kind: 'revision', revision };
  try {
    return { kind: 'time', time: parseTime(time, undefined) };
  } catch (error) {
    if (!(error instanceof TimeTextError)) throw error;
    return fail(`--restore-to-time: ${error.message}`);
  }
}
