/** The flags that every command takes, and the variables that stand for them. */
import { type ParsedCommand, parseToolValue, type ToolFlag, ToolFlagError } from '../flags/pflag.js';
import { CommandError } from '../tool/command-error.js';
import type { Environment } from './terminal.js';

const flag = (
  name: string,
  kind: ToolFlag['kind'],
  fallback: ToolFlag['default'],
  usage: string,
  short = '',
): ToolFlag => ({ name, kind, short, default: fallback, usage });

export const GLOBAL_FLAGS: readonly ToolFlag[] = [
  flag('endpoints', 'strings', ['127.0.0.1:2379'], 'Members to ask, comma-separated'),
  flag('write-out', 'string', 'simple', 'Output format: fields, json, protobuf, simple or table', 'w'),
  flag('hex', 'bool', false, 'Print byte strings in hexadecimal'),
  flag('user', 'string', '', 'NAME or NAME:PASSWORD to log in with; without a password it is asked for'),
  flag('password', 'string', '', 'Password; then --user is the name alone'),
  flag('auth-jwt-token', 'string', '', 'A token to show instead of logging in'),
  flag('max-request-bytes', 'int', 0, 'Largest request that is sent; 0 leaves it to the server'),
  flag('max-recv-bytes', 'int', 0, 'Largest answer that is taken; 0 for any'),
  flag('command-timeout', 'duration', 5000, 'How long a short command may take'),
  flag('dial-timeout', 'duration', 2000, 'How long connecting may take; 0 for no limit'),
  flag('keepalive-time', 'duration', 2000, 'Silence before a server is pinged: 10s at least, 0 for never'),
  flag('keepalive-timeout', 'duration', 6000, 'How long that answer may take'),
  flag('cacert', 'string', '', 'Authorities that vouch for the servers, as a PEM file'),
  flag('cert', 'string', '', "The client's certificate, as a PEM file"),
  flag('key', 'string', '', "The key of the client's certificate, as a PEM file"),
  flag('insecure-transport', 'bool', true, 'Connect without TLS where nothing asks for it'),
  flag('insecure-skip-tls-verify', 'bool', false, 'Encrypt without checking who the server is'),
  flag('discovery-srv', 'string', '', "Domain whose SRV records name the members' addresses", 'd'),
  flag('discovery-srv-name', 'string', '', 'Which of several clusters in that domain'),
  flag('insecure-discovery', 'bool', true, 'Take SRV records of members without TLS, too'),
  flag('debug', 'bool', false, 'Print the settings in effect'),
];

/** Own names first; those of etcdctl mean the same. */
const PREFIXES = ['QUOINCTL_', 'ETCDCTL_'];
/** Known to etcdctl, but not global flags. */
const OTHER_VARIABLES = ['WATCH_KEY', 'WATCH_RANGE_END', 'API', 'CLUSTER'];

/** The command line, completed from the environment. `warn` gets a line for each variable without a meaning. */
export function withEnvironment(
  parsed: ParsedCommand,
  environment: Environment,
  warn: (line: string) => void,
  inherited: readonly ToolFlag[] = [],
): ParsedCommand {
  const values = new Map(parsed.values);
  const given = new Set(parsed.given);
  for (const prefix of PREFIXES) {
    for (const global of [...GLOBAL_FLAGS, ...inherited]) {
      const variable = variableOf(prefix, global.name);
      const text = environment[variable];
      if (text === undefined || text === '') continue;
      if (parsed.given.has(global.name)) {
        throw new CommandError(
          `${variable} and --${global.name} are both set: unset the variable or leave out the flag`,
        );
      }
      if (given.has(global.name)) continue;
      const value = valueIn(global, text, variable, warn);
      if (value === undefined) continue;
      values.set(global.name, value);
      given.add(global.name);
    }
    for (const name of Object.keys(environment)) {
      if (name.startsWith(prefix) && !isKnown(name.slice(prefix.length))) {
        warn(`unrecognized environment variable ${name}`);
      }
    }
  }
  return { ...parsed, values, given };
}

/** Those by which another command reaches the same cluster. What the environment says holds there, too. */
const CONNECTION_FLAGS = [
  'endpoints',
  'cacert',
  'cert',
  'key',
  'insecure-skip-tls-verify',
  'insecure-transport',
  'discovery-srv',
  'discovery-srv-name',
  'user',
];

/** The connection's flags from the command line, to be typed again; without a password. */
export function connectionWords({ values, given }: ParsedCommand): string[] {
  return CONNECTION_FLAGS.filter((name) => given.has(name)).map((name) => {
    const value = String(values.get(name));
    const shown = name === 'user' && !given.has('password') ? value.replace(/:.*/s, '') : value;
    return `--${name}=${/^[\w@%+=:,./-]*$/.test(shown) ? shown : `'${shown.replaceAll("'", "'\\''")}'`}`;
  });
}

export function variableOf(prefix: string, name: string): string {
  return prefix + name.toUpperCase().replaceAll('-', '_');
}

function isKnown(name: string): boolean {
  return (
    OTHER_VARIABLES.includes(name) || GLOBAL_FLAGS.some((global) => variableOf('', global.name) === name)
  );
}

function valueIn(
  global: ToolFlag,
  text: string,
  variable: string,
  warn: (line: string) => void,
): ToolFlag['default'] | undefined {
  try {
    return parseToolValue(global, text);
  } catch (error) {
    if (!(error instanceof ToolFlagError)) throw error;
    warn(`${variable} is ignored: ${error.message}`);
    return undefined;
  }
}

/** A variable that is no flag, under either name. */
export function variable(name: string, environment: Environment): string {
  const found = PREFIXES.map((prefix) => environment[prefix + name]).find((text) => text);
  return found ?? '';
}
