/** The flags that every command takes, and the environment variables that can set them. */
import { type ParsedCommand, parseToolValue, type ToolFlag, ToolFlagError } from '../../base/flags/pflag.ts';
import { CommandError } from '../tool/command-error.ts';
import type { Environment } from './terminal.ts';

const flag = (
  name: string,
  kind: ToolFlag['kind'],
  fallback: ToolFlag['default'],
  usage: string,
  short = '',
): ToolFlag => ({ name, kind, short, default: fallback, usage });

export const GLOBAL_FLAGS: readonly ToolFlag[] = [
  flag('endpoints', 'strings', ['127.0.0.1:2379'], 'Comma-separated endpoints of the members'),
  flag(
    'cluster-file',
    'string',
    '',
    'Cluster file or access file, which gives the endpoints, the CA and a login; - is standard input',
  ),
  flag('write-out', 'string', 'simple', 'Output format: fields, json, protobuf, simple or table', 'w'),
  flag('hex', 'bool', false, 'Print byte strings in hexadecimal'),
  flag('user', 'string', '', 'User, as NAME or NAME:PASSWORD; prompts for a missing password'),
  flag('password', 'string', '', 'Password; --user must then be only a name'),
  flag('auth-jwt-token', 'string', '', 'JWT to use instead of a name and password'),
  flag('max-request-bytes', 'int', 0, 'Maximum request size in bytes; 0 leaves the limit to the server'),
  flag('max-recv-bytes', 'int', 0, 'Maximum response size in bytes; 0 means no limit'),
  flag('command-timeout', 'duration', 5000, 'Timeout for short-running commands'),
  flag('dial-timeout', 'duration', 2000, 'Timeout for connecting; 0 means no limit'),
  flag(
    'keepalive-time',
    'duration',
    2000,
    'Idle time before pinging a server; less than 10s counts as 10s, and 0 disables pings',
  ),
  flag('keepalive-timeout', 'duration', 6000, 'Time to wait for the response to a ping'),
  flag('cacert', 'string', '', 'CA bundle (PEM) used to verify the servers'),
  flag(
    'cert',
    'string',
    '',
    'Client certificate (PEM). For user add without --key: the directory for a new certificate',
  ),
  flag('key', 'string', '', 'Private key (PEM) for --cert'),
  flag('insecure-transport', 'bool', true, 'Connect without TLS unless an endpoint or a flag requires it'),
  flag('insecure-skip-tls-verify', 'bool', false, "Do not verify the servers' certificates"),
  flag('discovery-srv', 'string', '', 'Domain whose SRV records list the endpoints', 'd'),
  flag(
    'discovery-srv-name',
    'string',
    '',
    'Suffix of the SRV service name, to select one of several clusters',
  ),
  flag('insecure-discovery', 'bool', true, 'Also accept SRV records of endpoints without TLS'),
  flag('debug', 'bool', false, 'Print the settings in effect'),
];

/** Our own prefix takes precedence. etcdctl's means the same. */
const PREFIXES = ['QUOINCTL_', 'ETCDCTL_'];
/** Known to etcdctl, but not global flags. */
const OTHER_VARIABLES = ['WATCH_KEY', 'WATCH_RANGE_END', 'API', 'CLUSTER'];

/**
 * The command line, completed from the environment. `warn` gets a line for each environment variable that is not
 * recognised, or is ignored. Throws CommandError.
 */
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
          `${variable} and --${global.name} are both set: unset the environment variable or leave out the flag`,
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

/** The flags that another command needs to reach the same cluster. It inherits the environment anyway. */
const CONNECTION_FLAGS = [
  'cluster-file',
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

/** These choose the endpoints, the transport or the identity, so a default must not replace an invalid value. */
const DECISIVE_FLAGS = [...CONNECTION_FLAGS, 'cluster', 'insecure-discovery', 'password', 'auth-jwt-token'];

/** The connection's flags from the command line, to be typed again; without a password. */
export function connectionWords({ values, given }: ParsedCommand): string[] {
  return CONNECTION_FLAGS.filter((name) => given.has(name)).map((name) => {
    const value = String(values.get(name));
    const shown = name === 'user' && !given.has('password') ? value.replace(/:.*/s, '') : value;
    return `--${name}=${/^[\w@%+=:,./-]*$/.test(shown) ? shown : `'${shown.replaceAll("'", "'\\''")}'`}`;
  });
}

/** The environment variables that correspond to a flag and have a value. */
export function variablesSetFor(name: string, environment: Environment): string[] {
  return PREFIXES.map((prefix) => variableOf(prefix, name)).filter((variable) => environment[variable]);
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
    if (DECISIVE_FLAGS.includes(global.name))
      throw new CommandError(`${variable} is invalid, so correct it or unset it: ${error.message}`);
    warn(`${variable} is ignored: ${error.message}`);
    return undefined;
  }
}

/** Reads an environment variable that has no flag, under either prefix. */
export function variable(name: string, environment: Environment): string {
  const found = PREFIXES.map((prefix) => environment[prefix + name]).find((text) => text);
  return found ?? '';
}
