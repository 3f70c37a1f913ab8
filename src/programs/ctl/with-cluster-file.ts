/** Completes the connection's settings from the cluster file, or from an access file. Flags and variables take precedence. */
import { Arguments } from '../../base/flags/arguments.ts';
import type { ParsedCommand } from '../../base/flags/pflag.ts';
import { authorityPem, readFormerPassword, rootPasswordOf } from '../../host/cluster-file/index.ts';
import { toolFileOf } from '../tool/cluster-file-flag.ts';
import { CommandError } from '../tool/command-error.ts';
import { ACCESS_PAIR, DERIVED_CA, FORMER_PASSWORD, usesFileLogin } from './connection.ts';

/** `parsed` must have been completed from the environment. Throws CommandError. */
export async function withClusterFile(parsed: ParsedCommand): Promise<ParsedCommand> {
  const { given } = parsed;
  if (!given.has('cluster-file')) return parsed;
  const { cluster: file, access } = toolFileOf(new Arguments(parsed));
  const source = file ?? access;
  // A backup file matters only to the commands that read the archive.
  if (source === undefined)
    return given.has('endpoints')
      ? parsed
      : { ...parsed, values: new Map(parsed.values).set('endpoints', []) };
  const values = new Map(parsed.values);
  if (!given.has('endpoints')) values.set('endpoints', [...source.endpoints]);
  if (!given.has('cacert')) values.set(DERIVED_CA, access?.ca ?? (await authorityPem(file!)));
  if (file === undefined) {
    if (usesFileLogin(parsed)) values.set(ACCESS_PAIR, [access!.cert, access!.key]);
    return { ...parsed, values };
  }
  if (!['user', 'auth-jwt-token', 'cert'].some((flag) => given.has(flag))) values.set('user', 'root');
  if (usesFileLogin(parsed)) {
    // With the variable exported, a command that is meant for another server would hand it the password.
    const isPlain = (url: string): boolean => /^\s*(http|unix):/i.test(url) && !file.endpoints.includes(url);
    if ((values.get('endpoints') as readonly string[]).some(isPlain)) {
      throw new CommandError(
        "--endpoints has a URL without TLS, which would reveal the cluster file's root password. Use https, give --user, or leave out the cluster file",
        128,
      );
    }
    values.set('password', rootPasswordOf(file));
    const former = await readFormerPassword(values.get('cluster-file') as string);
    if (former !== undefined) values.set(FORMER_PASSWORD, former);
  }
  return { ...parsed, values };
}
