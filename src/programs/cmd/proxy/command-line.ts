/** The command lines of `quoin gateway` and `quoin grpc-proxy`: etcd's flags, help, and error messages. */

import { findCommand } from '../../../base/flags/command-tree.ts';
import { type HelpGroup, helpSections } from '../../../base/flags/help-groups.ts';
import {
  parseToolFlags,
  type ToolFlag,
  ToolFlagError,
  type ToolFlagValue,
} from '../../../base/flags/pflag.ts';
import { durationText } from '../../../base/platform/index.ts';

export interface ProxyFlag extends ToolFlag {
  /** A typical value. */
  readonly example: string;
}

export interface ProxyCommand {
  /** `gateway` or `grpc-proxy`. */
  readonly name: string;
  readonly summary: string;
  readonly example: string;
  readonly flags: readonly ProxyFlag[];
}

/** The values of all flags, by their names. */
export class Settings {
  readonly #values: ReadonlyMap<string, ToolFlagValue>;
  /** The flags that the command line has. */
  readonly given: ReadonlySet<string>;

  constructor(values: ReadonlyMap<string, ToolFlagValue>, given: ReadonlySet<string>) {
    this.#values = values;
    this.given = given;
  }

  text(name: string): string {
    return this.#values.get(name) as string;
  }

  /** True for an empty text or list. */
  isEmpty(name: string): boolean {
    return String(this.#values.get(name)) === '';
  }

  isOn(name: string): boolean {
    return this.#values.get(name) as boolean;
  }

  /** Durations are in milliseconds. */
  number(name: string): number {
    return this.#values.get(name) as number;
  }

  list(name: string): readonly string[] {
    return this.#values.get(name) as readonly string[];
  }
}

/** A command line that cannot be run; `message` is for the user. */
export class CommandLineError extends Error {
  override readonly name = 'CommandLineError';
}

export function flag(
  name: string,
  kind: ToolFlag['kind'],
  fallback: ToolFlagValue,
  usage: string,
  example: string,
): ProxyFlag {
  return { name, kind, short: '', default: fallback, usage, example };
}

/**
 * Parses the arguments after the command's name. Returns text if that only needs printing. Throws {@link
 * CommandLineError}.
 */
export function readCommandLine(command: ProxyCommand, argv: readonly string[]): Settings | string {
  const {
    command: start,
    rest,
    unknown,
    suggestion,
  } = findCommand([{ path: ['start'] }], command.flags, argv);
  if (unknown === 'help') return overviewOf(command);
  if (unknown !== undefined) {
    throw new CommandLineError(
      `unknown command ${JSON.stringify(unknown)} for "quoin ${command.name}"${suggestion}`,
    );
  }
  try {
    const { values, given, help } = parseToolFlags(command.flags, rest);
    if (start !== undefined) return help ? helpOf(command) : new Settings(values, given);
    if (help || rest.length === 0) return overviewOf(command);
    throw new CommandLineError(`"quoin ${command.name}" needs the command "start"`);
  } catch (error) {
    if (error instanceof ToolFlagError) throw new CommandLineError(error.message);
    throw error;
  }
}

function overviewOf({ name, summary }: ProxyCommand): string {
  return [
    `${summary}.`,
    `Usage:\n  quoin ${name} start [flags]`,
    `"quoin ${name} start --help" lists the flags.`,
  ].join('\n\n');
}

const HELP_GROUPS: readonly HelpGroup[] = [
  ['Common flags', 'endpoints', 'listen-addr', 'namespace', 'metrics-addr', 'retry-delay'],
  ['Finding the members', 'endpoints-*', '*discovery*'],
  [
    'TLS',
    ...['cacert', 'cert', 'key', 'insecure-*', '*-file', 'auto-tls', 'self-signed-*', 'data-dir'],
    ...['*cipher-suites', 'tls-*'],
  ],
  ['Requests and connections', 'max-*', '*keepalive-*', 'permit-without-stream'],
  ['Registration', 'advertise-client-url', 'resolver-*'],
];

function flagLines(flags: readonly ProxyFlag[]): string {
  const lines = flags.flatMap((each) => [
    `  --${each.name}${each.kind === 'bool' ? '' : ` ${each.kind}`}${defaultOf(each)}`,
    `        ${each.usage}. Example: --${each.name}${each.example === '' ? '' : `=${each.example}`}`,
  ]);
  return lines.join('\n');
}

function helpOf({ name, summary, example, flags }: ProxyCommand): string {
  return [
    `${summary}.`,
    `Usage:\n  quoin ${name} start [flags]`,
    `Example:\n  quoin ${name} start ${example}`,
    helpSections(HELP_GROUPS, flags, (each) => each.name, flagLines),
  ].join('\n\n');
}

function defaultOf({ kind, default: value }: ToolFlag): string {
  if (value === '' || value === false || (Array.isArray(value) && value.length === 0)) return '';
  return ` (default ${kind === 'duration' ? durationText(value as number) : String(value)})`;
}
