/** Words beyond a command's operands: some name endpoints, and under the name `etcdctl` some are only warned of. */
import type { ParsedCommand } from '../../base/flags/pflag.ts';
import type { Call } from './command.ts';
import { ENDPOINT_WORDS, listedEndpoints, SKIPS_DISCOVERY } from './connection.ts';

/** The commands that change nothing, each with its greatest number of operands. `watch` counts its own. */
export const READING_COMMANDS: ReadonlyMap<string, number> = new Map(
  [
    [
      ...['alarm list', 'auth status', 'lease list', 'member list', 'role list', 'user list'],
      ...['endpoint hashkv', 'endpoint health', 'endpoint status'],
      ...['cluster-file', 'doctor', 'options', 'preflight', 'top', 'version'],
    ],
    [
      ...['completion', 'downgrade validate', 'du', 'export', 'lease timetolive', 'ls'],
      ...['cert list', 'role get', 'snapshot status', 'user get'],
    ],
    ['find', 'get', 'history'],
  ].flatMap((names, operands) => names.map((name) => [name, operands] as const)),
);

/** A URL, or a host with a port. A bare host cannot be told from a stray word such as `table`. */
const ENDPOINT = /^(?:https?:\/\/|unixs?:|(?:\[[^\]]+\]|[\w.-]+):\d+$)/i;

export const ENDPOINTS_ADVICE = 'Name the members by URLs, with --endpoints, or with --cluster.';

type Caller = Pick<Call, 'program' | 'terminal'>;

/** Under the name `etcdctl`, returns the first `max` words. The warning shows none, because they may be the rest of a password. */
export function withoutSurplus(
  { program, terminal }: Caller,
  words: readonly string[],
  max: number,
): readonly string[] {
  const surplus = words.length - max;
  if (program !== 'etcdctl' || surplus <= 0) return words;
  const subject = surplus === 1 ? 'argument is' : `${surplus} arguments are`;
  terminal.note(
    `Warning: the last ${subject} ignored. Options are written as --name=value, and an argument that contains a space needs quotes.`,
  );
  return words.slice(0, max);
}

/** The same for a whole command line. A command that may change something keeps its words, and refuses them itself. */
export function withOperandsOnly(caller: Caller, command: string, parsed: ParsedCommand): ParsedCommand {
  const max = READING_COMMANDS.get(command);
  return max === undefined ? parsed : { ...parsed, args: withoutSurplus(caller, parsed.args, max) };
}

/**
 * Makes endpoints of the URLs among the words of `defrag` and the `endpoint` commands. They add to the endpoints that the
 * command line has `typed` flags for, and replace all others.
 */
export function withEndpointWords(
  command: string,
  settled: ParsedCommand,
  typed: ReadonlySet<string>,
): ParsedCommand {
  const takesUrls =
    command === 'defrag' ? settled.values.get('data-dir') === '' : command.startsWith('endpoint ');
  const itemsOf = (word: string): string[] => listedEndpoints(word.split(','));
  const isUrls = (word: string): boolean => itemsOf(word).some((item) => ENDPOINT.test(item));
  const urls = settled.args.filter(isUrls).flatMap(itemsOf);
  if (!takesUrls || urls.length === 0) return settled;
  const listed = typed.has('endpoints') ? listedEndpoints(settled.values.get('endpoints') as string[]) : [];
  const values = new Map(settled.values)
    .set('endpoints', [...new Set([...listed, ...urls])])
    .set(ENDPOINT_WORDS, urls)
    .set(SKIPS_DISCOVERY, !typed.has('discovery-srv'));
  const args = settled.args.filter((word) => !isUrls(word));
  return { ...settled, values, args, given: new Set(settled.given).add('endpoints') };
}
