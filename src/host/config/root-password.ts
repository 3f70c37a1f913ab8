/** The root password with which a member turns authentication on. */
import { readFileSync } from 'node:fs';
import type { ParsedFlags } from '../../base/flags/go-flags.js';
import { printable } from '../../base/stdx/index.js';
import { decodeText, TextError } from '../node/text.js';
import { ConfigError } from './config-error.js';
import {
  type ConfigNote,
  type Environment,
  emptyVariable,
  ignoredNote,
  type ResolvedFlags,
  variableValue,
} from './resolved-flags.js';

/** bcrypt ignores the rest. */
const PASSWORD_BYTES_MAX = 72;

type CommandLine = ParsedFlags['given'];
type Warn = (message: string) => void;

function refuse(message: string): never {
  throw new ConfigError(message, 1);
}

/** UTF-32 and binary data can pass for UTF-16, and so can a file that was cut within a character. */
function decodePassword(content: Buffer): string {
  const text = decodeText(content);
  if (/[\0\p{Cs}]/u.test(text) || (content.includes(0) && content.length % 2 === 1))
    throw new TextError('it is neither UTF-8 nor UTF-16', 1);
  return text.replace(/\n+$/, '');
}

function readPasswordFile(path: string, warn: Warn): string {
  let content: Buffer;
  try {
    content = readFileSync(path);
  } catch (error) {
    refuse(`--root-password-file: ${(error as Error).message}`);
  }
  try {
    return decodePassword(content);
  } catch (error) {
    if (!(error instanceof TextError)) throw error;
    // Release 0.6 started with such a file. The error's text would show a byte of the password.
    warn('the root password file is neither UTF-8 nor UTF-16, so the password may not be the intended one');
    return content.toString('utf8').replace(/(\r?\n)+$/, '');
  }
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
): string | undefined {
  const given = variableValue(environment, 'root-password');
  const variablePath = variableValue(environment, 'root-password-file');
  const path = (flags.value('root-password-file') as string) || variablePath;
  if (given !== undefined && path !== undefined) {
    refuse('ETCD_ROOT_PASSWORD and --root-password-file cannot both be set');
  }
  if (variablePath !== undefined && variablePath !== path)
    notes.push(ignoredNote('ETCD_ROOT_PASSWORD_FILE', 'the configuration file has root-password-file'));
  const fields = path === undefined ? { variable: 'ETCD_ROOT_PASSWORD' } : { 'root-password-file': path };
  const warn: Warn = (message) => void notes.push({ level: 'warn', message, fields });
  const password = path === undefined ? given : readPasswordFile(path, warn);
  if (password === undefined) return undefined;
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
  readonly rootPassword: string | undefined;
  readonly resetRootPasswordAt: number;
}

/** `commandLine` has the flags that were given, even if a file overrules them. Throws {@link ConfigError}. */
export function readRootConfig(
  flags: ResolvedFlags,
  environment: Environment,
  commandLine: CommandLine,
): RootConfig & { readonly notes: readonly ConfigNote[] } {
  const notes: ConfigNote[] = [];
  const rootPassword = readRootPassword(flags, environment, notes);
  if (rootPassword === undefined) refuseMissingPassword(flags, environment, commandLine);
  const resetRootPasswordAt = flags.value('reset-root-password-at') as number;
  if (rootPassword === undefined && resetRootPasswordAt !== 0) {
    refuse('--reset-root-password-at needs --root-password-file or ETCD_ROOT_PASSWORD');
  }
  return { rootPassword, resetRootPasswordAt, notes };
}
