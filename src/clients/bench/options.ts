/** The tool's commands and flags, with etcd's names and defaults, and their typed form. */
import type { ToolFlag, ToolFlagValue } from '../../base/flags/index.ts';
import { must } from '../../base/stdx/index.ts';
import type { CommandSpec, ParsedCommand, ToolSpec } from './flags.ts';

function flag(name: string, kind: ToolFlag['kind'], value: ToolFlagValue, usage: string): ToolFlag {
  return { name, kind, short: '', default: value, usage };
}

const GLOBAL_FLAGS: readonly ToolFlag[] = [
  flag('endpoints', 'string', '127.0.0.1:2379', 'comma-separated endpoints of the servers'),
  flag('conns', 'uint', 1, 'number of connections'),
  flag('clients', 'uint', 1, 'number of closed-loop clients, spread over the connections'),
  flag('user', 'string', '', 'NAME:PASSWORD to authenticate with'),
  flag('cacert', 'string', '', 'CA bundle (PEM) used to verify the servers; enables TLS'),
  flag('cert', 'string', '', 'client certificate (PEM); enables TLS'),
  flag('key', 'string', '', 'private key (PEM) for --cert'),
  flag('insecure-skip-tls-verify', 'bool', false, "do not verify the servers' certificates"),
  flag('dial-timeout', 'duration', 0, 'timeout for connecting, such as 5s; 0 means no limit'),
  flag('precise', 'bool', false, 'print numbers with full precision'),
  flag('sample', 'bool', false, 'print the latency and throughput for each second'),
  flag('json', 'bool', false, 'print one JSON value instead of the report'),
];

const TOTAL = flag('total', 'uint', 10000, 'number of requests');
const RATE = flag('rate', 'uint', 0, 'maximum requests per second; 0 means no limit');
const KEY_SPACE = flag('key-space-size', 'uint', 1, 'number of distinct keys');
const SEQUENTIAL = flag('sequential-keys', 'bool', false, 'use the keys in order instead of at random');
const KEY_SIZE = flag('key-size', 'uint', 8, 'key size in bytes');
const VAL_SIZE = flag('val-size', 'uint', 8, 'value size in bytes');
const CONSISTENCY = flag('consistency', 'string', 'l', 'l: linearizable, s: serializable');

const COMMANDS: readonly CommandSpec[] = [
  {
    name: 'range',
    operands: 'KEY [END]',
    operandsMin: 1,
    operandsMax: 2,
    help: 'Read a key or the range [KEY, END)',
    flags: [
      TOTAL,
      RATE,
      CONSISTENCY,
      flag('limit', 'uint', 0, 'maximum number of keys in a response; 0 means no limit'),
      flag('count-only', 'bool', false, 'request only the number of keys'),
      flag('keys-only', 'bool', false, 'request keys without their values'),
      flag('prefix', 'bool', false, 'read all keys that begin with KEY'),
    ],
  },
  {
    name: 'put',
    operands: '',
    operandsMin: 0,
    operandsMax: 0,
    help: 'Write keys',
    flags: [TOTAL, RATE, KEY_SIZE, VAL_SIZE, KEY_SPACE, SEQUENTIAL],
  },
  {
    name: 'txn-put',
    operands: '',
    operandsMin: 0,
    operandsMax: 0,
    help: 'Write keys, several in one transaction',
    flags: [
      TOTAL,
      RATE,
      KEY_SIZE,
      VAL_SIZE,
      KEY_SPACE,
      flag('txn-ops', 'uint', 1, 'number of puts per transaction'),
    ],
  },
  {
    name: 'watch',
    operands: '',
    operandsMin: 0,
    operandsMax: 0,
    help: 'Open watches, write to the watched keys, and measure the time from each put to its event',
    flags: [
      flag('streams', 'uint', 10, 'number of watch streams'),
      flag('watch-per-stream', 'uint', 100, 'number of watches per stream'),
      flag('watched-key-total', 'uint', 1, 'number of distinct watched keys'),
      flag('put-rate', 'uint', 0, 'maximum puts per second; 0 means no limit'),
      flag('put-total', 'uint', 1000, 'number of puts'),
      { ...KEY_SIZE, default: 32 },
      KEY_SPACE,
      SEQUENTIAL,
    ],
  },
  {
    name: 'table',
    operands: '',
    operandsMin: 0,
    operandsMax: 0,
    help: "Run the four read rows of etcd's published figures (8 B key, 256 B value) and print them side by side",
    flags: [
      flag('total-single', 'uint', 10000, 'number of requests for the rows with 1 client'),
      flag('total-many', 'uint', 100000, 'number of requests for the rows with 1000 clients'),
    ],
  },
];

export const TOOL: ToolSpec = {
  name: 'quoin-bench',
  help: "Load generator for Quoin and etcd, with the commands, flags and report of etcd's benchmark tool.",
  globalFlags: GLOBAL_FLAGS,
  commands: COMMANDS,
};

/** Flags by name, typed. Asking for one that the command does not have is a bug. */
export class Options {
  readonly #flags: ReadonlyMap<string, ToolFlagValue>;
  readonly operands: readonly string[];

  constructor(parsed: ParsedCommand) {
    this.#flags = parsed.flags;
    this.operands = parsed.operands;
  }

  text(name: string): string {
    return String(must(this.#flags.get(name), 'the command has no such flag'));
  }

  count(name: string): number {
    return Number(this.text(name));
  }

  enabled(name: string): boolean {
    return this.text(name) === 'true';
  }
}

/** Returns an error message if the values are invalid together, or undefined. */
export function optionsProblem(parsed: ParsedCommand): string | undefined {
  const options = new Options(parsed);
  const has = (name: string): boolean => parsed.flags.has(name);
  for (const name of ['conns', 'clients', 'streams', 'watch-per-stream', 'watched-key-total']) {
    if (has(name) && options.count(name) === 0) return `expected positive --${name}, got (0)`;
  }
  if (has('key-space-size') && options.count('key-space-size') === 0) {
    return 'expected positive --key-space-size, got (0)';
  }
  if (has('consistency') && !['l', 's'].includes(options.text('consistency'))) {
    return `unknown consistency "${options.text('consistency')}": must be l or s`;
  }
  if (has('txn-ops')) {
    const ops = options.count('txn-ops');
    const space = options.count('key-space-size');
    if (ops === 0) return 'expected positive --txn-ops, got (0)';
    if (ops > space) {
      return `expected --txn-ops no larger than --key-space-size, got txn-ops(${ops}) key-space-size(${space})`;
    }
  }
  if (options.count('dial-timeout') < 0) return '--dial-timeout must not be negative';
  if ((options.text('cert') === '') !== (options.text('key') === ''))
    return '--cert and --key must be used together';
  if (has('prefix') && options.enabled('prefix') && options.operands.length > 1)
    return '--prefix cannot be used with END';
  if (has('user') && options.text('user') !== '' && !options.text('user').includes(':')) {
    return '--user takes NAME:PASSWORD';
  }
  return undefined;
}
