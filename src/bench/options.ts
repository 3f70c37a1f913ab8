/** The tool's commands and flags, with etcd's names and defaults, and their typed form. */
import type { ToolFlag, ToolFlagValue } from '../flags/index.js';
import { must } from '../stdx/index.js';
import type { CommandSpec, ParsedCommand, ToolSpec } from './flags.js';

function flag(name: string, kind: ToolFlag['kind'], value: ToolFlagValue, usage: string): ToolFlag {
  return { name, kind, short: '', default: value, usage };
}

const GLOBAL_FLAGS: readonly ToolFlag[] = [
  flag('endpoints', 'string', '127.0.0.1:2379', 'servers, separated by commas'),
  flag('conns', 'uint', 1, 'connections'),
  flag('clients', 'uint', 1, 'closed-loop clients, spread over the connections'),
  flag('user', 'string', '', 'NAME:PASSWORD to authenticate with'),
  flag('cacert', 'string', '', 'CA bundle that vouches for the servers (PEM); TLS'),
  flag('cert', 'string', '', 'certificate to show (PEM); TLS'),
  flag('key', 'string', '', 'key of the certificate (PEM); TLS'),
  flag('insecure-skip-tls-verify', 'bool', false, 'take any certificate of a server'),
  flag('dial-timeout', 'duration', 0, 'give up connecting after, e.g. 5s; 0: never'),
  flag('precise', 'bool', false, 'print numbers in full'),
  flag('sample', 'bool', false, 'print latency and throughput of every second'),
  flag('json', 'bool', false, 'print one JSON value instead of the report'),
];

const TOTAL = flag('total', 'uint', 10000, 'requests');
const RATE = flag('rate', 'uint', 0, 'requests per second at most; 0: no limit');
const KEY_SPACE = flag('key-space-size', 'uint', 1, 'different keys');
const SEQUENTIAL = flag('sequential-keys', 'bool', false, 'take the keys in order instead of at random');
const KEY_SIZE = flag('key-size', 'uint', 8, 'bytes of a key');
const VAL_SIZE = flag('val-size', 'uint', 8, 'bytes of a value');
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
      flag('limit', 'uint', 0, 'keys in an answer at most; 0: no limit'),
      flag('count-only', 'bool', false, 'ask for the number of keys only'),
      flag('keys-only', 'bool', false, 'ask for keys without values'),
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
    flags: [TOTAL, RATE, KEY_SIZE, VAL_SIZE, KEY_SPACE, flag('txn-ops', 'uint', 1, 'puts in a transaction')],
  },
  {
    name: 'watch',
    operands: '',
    operandsMin: 0,
    operandsMax: 0,
    help: 'Open watches, then write to the watched keys and time each event from the put to its arrival',
    flags: [
      flag('streams', 'uint', 10, 'watch streams'),
      flag('watch-per-stream', 'uint', 100, 'watches on a stream'),
      flag('watched-key-total', 'uint', 1, 'different watched keys'),
      flag('put-rate', 'uint', 0, 'puts per second at most; 0: no limit'),
      flag('put-total', 'uint', 1000, 'puts'),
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
      flag('total-single', 'uint', 10000, 'requests of the rows with 1 client'),
      flag('total-many', 'uint', 100000, 'requests of the rows with 1000 clients'),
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

/** The objection to the values together, as a sentence for the user; undefined if there is none. */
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
    return `unknown consistency "${options.text('consistency')}": l or s`;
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
  if ((options.text('cert') === '') !== (options.text('key') === '')) return '--cert and --key go together';
  if (has('prefix') && options.enabled('prefix') && options.operands.length > 1)
    return '--prefix takes no END';
  if (has('user') && options.text('user') !== '' && !options.text('user').includes(':')) {
    return '--user takes NAME:PASSWORD';
  }
  return undefined;
}
