/** A command of the offline tool, and its arguments when it runs. */
import { Arguments } from '../../base/flags/arguments.ts';
import type { ParsedCommand, ToolFlag } from '../../base/flags/pflag.ts';
import type { LogSink } from '../../base/platform/index.ts';
import { CommandError } from '../tool/command-error.ts';

/** The program uses the name it was invoked by, so that scripts written for etcdutl keep working. */
export type ProgramName = 'quoinutl' | 'etcdutl';

export interface Listed {
  readonly path: readonly string[];
  /** One line for the overview. */
  readonly summary: string;
  readonly load: () => Promise<Command>;
}

export interface Command {
  /** The operands after its name: `<filename>`. */
  readonly operands: string;
  /** A command line that works as it is written, without the program's name. */
  readonly example: string;
  readonly flags: readonly ToolFlag[];
  /** Flags that must be given. */
  readonly required?: readonly string[];
  run(call: Call): Promise<void>;
}

/** One run of a command. */
export class Call extends Arguments {
  readonly program: ProgramName;
  readonly log: LogSink;

  constructor(parsed: ParsedCommand, program: ProgramName, log: LogSink) {
    super(parsed);
    this.program = program;
    this.log = log;
  }

  get format(): string {
    return this.text('write-out');
  }
}

/** Arguments that the command cannot take. */
export function badArguments(message: string): CommandError {
  return new CommandError(message, 128);
}

/** A flag with one name. */
export function flag(
  name: string,
  kind: ToolFlag['kind'],
  fallback: ToolFlag['default'],
  usage: string,
): ToolFlag {
  return { name, kind, short: '', default: fallback, usage };
}
