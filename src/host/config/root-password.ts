/** The root password with which a member turns authentication on. */
import { readFileSync } from 'node:fs';
import { ConfigError } from './config-error.js';
import { type Environment, emptyVariable, type ResolvedFlags, variableValue } from './resolved-flags.js';

/** bcrypt ignores the rest. */
const PASSWORD_BYTES_MAX = 72;

function refuse(message: string): never {
  throw new ConfigError(message, 1);
}

function readPasswordFile(path: string): string {
  try {
    return readFileSync(path, 'utf8').replace(/(\r?\n)+$/, '');
  } catch (error) {
    refuse(`--root-password-file: ${(error as Error).message}`);
  }
}

/** An empty setting asks for authentication too, unless the variable of Bitnami's image says that none is wanted. */
function refuseEmptySetting(flags: ResolvedFlags, environment: Environment): void {
  if (/^(yes|true|1)$/i.test(environment['ALLOW_NONE_AUTHENTICATION'] ?? '')) return;
  const empty =
    emptyVariable(environment, 'root-password') ??
    emptyVariable(environment, 'root-password-file') ??
    (flags.isSet('root-password-file') ? '--root-password-file' : undefined);
  if (empty === undefined) return;
  refuse(
    `${empty} is set but empty. Give root a password. To start without one, remove the setting or set ALLOW_NONE_AUTHENTICATION=yes`,
  );
}

/**
 * Undefined if none is given. Unlike all others, these variables also count beside a configuration file, because
 * ignoring them would leave the store open. Throws {@link ConfigError}.
 */
function readRootPassword(flags: ResolvedFlags, environment: Environment): string | undefined {
  const given = variableValue(environment, 'root-password');
  const path =
    (flags.value('root-password-file') as string) || variableValue(environment, 'root-password-file');
  if (given !== undefined && path !== undefined) {
    refuse('ETCD_ROOT_PASSWORD and --root-password-file cannot both be set');
  }
  const password = path === undefined ? given : readPasswordFile(path);
  if (password === undefined) refuseEmptySetting(flags, environment);
  if (password === '') refuse(`--root-password-file: ${path} is empty`);
  if (password !== undefined && Buffer.byteLength(password) > PASSWORD_BYTES_MAX) {
    refuse(`the root password must have at most ${PASSWORD_BYTES_MAX} bytes`);
  }
  return password;
}

export interface RootConfig {
  readonly rootPassword: string | undefined;
  readonly resetRootPasswordAt: number;
}

/** Throws {@link ConfigError}. */
export function readRootConfig(flags: ResolvedFlags, environment: Environment): RootConfig {
  const rootPassword = readRootPassword(flags, environment);
  const resetRootPasswordAt = flags.value('reset-root-password-at') as number;
  if (rootPassword === undefined && resetRootPasswordAt !== 0) {
    refuse('--reset-root-password-at needs --root-password-file or ETCD_ROOT_PASSWORD');
  }
  return { rootPassword, resetRootPasswordAt };
}
