/** Completes the connection's settings from the cluster file. Flags and variables take precedence. */
import { Arguments } from '../../base/flags/arguments.ts';
import type { ParsedCommand } from '../../base/flags/pflag.ts';
import { authorityPem, rootPasswordOf } from '../../host/cluster-file/index.ts';
import { clusterFileOf } from '../tool/cluster-file-flag.ts';
import { CommandError } from '../tool/command-error.ts';
import { DERIVED_CA, usesDerivedPassword } from './connection.ts';

/** `parsed` must have been completed from the environment. Throws CommandError. */
export async function withClusterFile(parsed: ParsedCommand): Promise<ParsedCommand> {
  const { given } = parsed;
  if (!given.has('cluster-file')) return parsed;
  const file = clusterFileOf(new Arguments(parsed), {})!;
  const values = new Map(parsed.values);
  if (!given.has('endpoints')) values.set('endpoints', [...file.endpoints]);
  if (!given.has('cacert')) values.set(DERIVED_CA, await authorityPem(file));
  if (!['user', 'auth-jwt-token', 'cert'].some((flag) => given.has(flag))) values.set('user', 'root');
  if (usesDerivedPassword(parsed)) {
    // With the variable exported, a command that is meant for another server would hand it the password.
    const isPlain = (url: string): boolean => /^\s*(http|unix):/i.test(url) && !file.endpoints.includes(url);
    if ((values.get('endpoints') as readonly string[]).some(isPlain)) {
      throw new CommandError(
        "--endpoints has a URL without TLS, which would reveal the cluster file's root password. Use https, give --user, or leave out the cluster file",
        128,
      );
    }
    values.set('password', rootPasswordOf(file));
  }
  return { ...parsed, values };
}
