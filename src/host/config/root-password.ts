/** The root password with which a member turns authentication on. */
import { readFileSync } from 'node:fs';
import type { ParsedFlags } from '../../base/flags/go-flags.ts';
import { fileText, NOT_TEXT, printable } from '../../base/stdx/index.ts';
import type { HeldFile } from '../cluster-file/index.ts';
import { ConfigError } from './config-error.ts';
import {
  type ConfigNote,
  type Environment,
  emptyVariable,
  ignoredNote,
  type ResolvedFlags,
  variableValue,
} from './resolved-flags.ts';

/** bcrypt ignores the rest. */
const PASSWORD_BYTES_MAX = 72;

type CommandLine = ParsedFlags['given'];

function refuse(message: string): never {
  throw new ConfigError(message, 1);
}

function readPasswordFile(path: string): string | ConfigError {
  let content: Buffer;
  try {
    content = readFileSync(path);
  } catch (error) {
    refuse(`--root-password-file: ${(error as Error).message}`);
  }
  return (
    fileText(content)?.replace(/\n+$/, '') ?? new ConfigError(`--root-password-file: ${path} ${NOT_TEXT}`, 1)
  );
}

/**
 * An empty setting also shows that authentication was intended, unless `ALLOW_NONE_AUTHENTICATION`, from Bitnami's
 * image, says otherwise.
 */
function refuseMissingPassword(
  flags: ResolvedFlags,
  environment: Environment,
  commandLine: CommandLine,
): void {
  // To honour the flag would turn authentication on at an upgrade, and lock the cluster's clients out.
  if (commandLine.get('root-password-file')) {
    refuse(
      '--root-password-file is ignored when a configuration file is used, so authentication would stay off. To turn it on, set root-password-file in that file. Otherwise remove the flag',
    );
  }
  if (/^(yes|true|1)$/i.test(environment['ALLOW_NONE_AUTHENTICATION'] ?? '')) return;
  const empty =
    emptyVariable(environment, 'root-password') ??
    emptyVariable(environment, 'root-password-file') ??
    (flags.isSet('root-password-file') || commandLine.has('root-password-file')
      ? '--root-password-file'
      : undefined);
  if (empty === undefined) return;
  refuse(
    `${empty} is set but empty. Give root a password. To start without one, remove the setting or set ALLOW_NONE_AUTHENTICATION=yes`,
  );
}

/**
 * Undefined if none is given. Unlike all others, these environment variables also apply when a configuration file is
 * used, because ignoring them would leave the store open. Throws {@link ConfigError}.
 */
function readRootPassword(
  flags: ResolvedFlags,
  environment: Environment,
  notes: ConfigNote[],
): RootConfig['rootPassword'] {
  const given = variableValue(environment, 'root-password');
  const variablePath = variableValue(environment, 'root-password-file');
  const path = (flags.value('root-password-file') as string) || variablePath;
  if (given !== undefined && path !== undefined) {
    refuse('ETCD_ROOT_PASSWORD and --root-password-file cannot both be set');
  }
  if (variablePath !== undefined && variablePath !== path)
    notes.push(ignoredNote('ETCD_ROOT_PASSWORD_FILE', 'the configuration file has root-password-file'));
  const fields = path === undefined ? { variable: 'ETCD_ROOT_PASSWORD' } : { 'root-password-file': path };
  const warn = (message: string): void => void notes.push({ level: 'warn', message, fields });
  const password = path === undefined ? given : readPasswordFile(path);
  if (typeof password !== 'string') return password;
  if (password === '') refuse(`--root-password-file: ${path} is empty`);
  if (Buffer.byteLength(password) > PASSWORD_BYTES_MAX) {
    refuse(`the root password must have at most ${PASSWORD_BYTES_MAX} bytes`);
  }
  if (/^\s|\s$/.test(password))
    warn('the root password begins or ends with white space, which is part of it');
  else if (printable(password) !== password)
    warn('the root password has a line break or an invisible character');
  return password;
}

export interface RootConfig {
  /** An error if the file is not text. That stops only a start that would set the password. */
  readonly rootPassword: string | ConfigError | undefined;
  readonly resetRootPasswordAt: number;
}

/** `commandLine` has the flags that were given, even if a file overrules them. Throws {@link ConfigError}. */
export function readRootConfig(
  flags: ResolvedFlags,
  environment: Environment,
  commandLine: CommandLine,
  clusterFile: HeldFile | undefined,
): RootConfig & { readonly notes: readonly ConfigNote[] } {
  const notes: ConfigNote[] = [];
  const rootPassword = readRootPassword(flags, environment, notes);
  const isMissing = rootPassword === undefined && clusterFile === undefined;
  if (isMissing) refuseMissingPassword(flags, environment, commandLine);
  const resetRootPasswordAt = flags.value('reset-root-password-at') as number;
  if (isMissing && resetRootPasswordAt !== 0) {
    refuse('--reset-root-password-at needs --root-password-file or ETCD_ROOT_PASSWORD');
  }
  return { rootPassword, resetRootPasswordAt, notes };
}
