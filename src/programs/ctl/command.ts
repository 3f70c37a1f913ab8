/** A command of the tool, and its arguments when it runs. */

import { Arguments } from '../../base/flags/arguments.ts';
import type { ParsedCommand, ToolFlag } from '../../base/flags/pflag.ts';
import type { HttpClient } from '../../base/platform/index.ts';
import type { Client } from '../../clients/client/index.ts';
import type { RpcClient } from '../../host/node/client/rpc-client.ts';
import { CommandError } from '../tool/command-error.ts';
import { Output } from '../tool/output.ts';
import type { Connection } from './connection.ts';
import { orFail } from './failures.ts';
import { variablesSetFor } from './global-flags.ts';
import { type Format, printView, type View } from './print/view.ts';
import type { Terminal } from './terminal.ts';

export interface Command {
  /** The operands after its name: `<key> [range_end]`. */
  readonly operands: string;
  /** A command line that works as it is written, without the program's name. */
  readonly example: string;
  readonly flags?: readonly ToolFlag[];
  /** Gives a global flag another meaning, before the connection reads it. */
  reinterpret?(parsed: ParsedCommand): ParsedCommand;
  run(call: Call): Promise<void>;
}

/** This program's name and path, and the flags by which it reaches the cluster. */
export interface Program {
  readonly name: string;
  readonly path: string;
  readonly words: readonly string[];
}

/** One run of a command: its arguments and flags, the cluster, and where results go. */
export class Call extends Arguments {
  readonly terminal: Terminal;
  readonly output: Output;
  readonly #connection: Connection;
  readonly #program: Program;

  constructor(parsed: ParsedCommand, connection: Connection, terminal: Terminal, program: Program) {
    super(parsed);
    this.#program = program;
    this.terminal = terminal;
    this.output = new Output(terminal.output);
    this.#connection = connection;
  }

  get format(): Format {
    return this.text('write-out') as Format;
  }

  /** The name that the program was called by. */
  get program(): string {
    return this.#program.name;
  }

  get programPath(): string {
    return this.#program.path;
  }

  /** Another command of this program as it is to be typed, for the same cluster. */
  lineOf(command: string): string {
    const { name, words } = this.#program;
    const flags = [...command.replace(/\$?'[^']*'/g, '').matchAll(/ --([\w-]+)=/g)].map(([, flag]) => flag!);
    // DNS discovery would override the command's own endpoints.
    if (flags.includes('endpoints')) flags.push('discovery-srv');
    const own = words.filter((word) => !flags.some((flag) => word.startsWith(`--${flag}=`)));
    // A flag and its environment variable must not both be set.
    const cleared = flags.flatMap((flag) => variablesSetFor(flag, this.terminal.environment));
    return [...cleared.map((variable) => `${variable}=`), name, ...own, command].join(' ');
  }

  /** For the pages that members serve in addition to gRPC. */
  http(): Promise<HttpClient> {
    return this.#connection.http();
  }

  /** The first call validates the connection settings. The first request connects. */
  connect(): Promise<RpcClient> {
    return this.#connection.client();
  }

  /** Returns the full client, which includes locks and elections. */
  connectWhole(): Promise<Client> {
    return this.#connection.wholeClient();
  }

  /** Aborted when the command ends, whatever is still pending. */
  get ending(): AbortSignal {
    return this.#connection.ending;
  }

  /** The endpoints as they were given; or, with `isCluster`, those that the members advertise. */
  async endpoints(isCluster: boolean): Promise<readonly string[]> {
    if (!isCluster) return this.#connection.endpoints;
    const client = await this.connect();
    const request = client.rpc.cluster.memberList({ linearizable: true });
    const sentence = (message: string): string =>
      `failed to fetch endpoints from etcd cluster member list: ${message}`;
    const { members } = await orFail(request, 1, sentence);
    return members.flatMap((member) => member.clientUrls);
  }

  /** Resolves with a test of whether the credentials may be sent to a URL that a member advertises. */
  mayAsk(): Promise<(url: string) => boolean> {
    return this.#connection.mayAsk();
  }

  /** Options of a request to one endpoint alone. */
  only(endpoint: string): { readonly endpoint: string } {
    return { endpoint: this.#connection.addressOf(endpoint) };
  }

  /** Prints a result as `--write-out` says. */
  print(view: View): void {
    printView(this.format, this.is('hex'), view, this.output);
    this.output.flush();
  }

  /** One line of plain text, whatever the format. */
  say(line: string): void {
    this.output.line(line);
    this.output.flush();
  }
}

/** Arguments that the command cannot take. */
export function badArguments(message: string): CommandError {
  return new CommandError(message, 128);
}

/** Refuses a likely mistake. Under the name `etcdctl` it only warns, because scripts rely on what etcdctl accepts. */
export function refuseOrWarn({ program, terminal }: Call, refusal: string, warning = refusal): void {
  if (program !== 'etcdctl') throw badArguments(refusal);
  terminal.note(`Warning: ${warning}`);
}

/** Refuses more than `max` arguments. The error does not show them, because they may be the rest of a password. */
export function refuseSurplus({ args }: Pick<Arguments, 'args'>, max: number, advice?: string): void {
  if (args.length <= max) return;
  const limit = max === 0 ? 'none' : `at most ${max}`;
  const usual =
    max === 0 ? 'Options are written as --name=value.' : 'Quote an argument that contains a space.';
  throw badArguments(
    `too many arguments: the command takes ${limit}, and got ${args.length}. ${advice ?? usual}`,
  );
}

/** A flag with one name. */
export function option(
  name: string,
  kind: ToolFlag['kind'],
  fallback: ToolFlag['default'],
  usage: string,
  short = '',
): ToolFlag {
  return { name, kind, short, default: fallback, usage };
}
