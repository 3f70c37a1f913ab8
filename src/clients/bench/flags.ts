/** The command line and the help text of the load tool. The grammar is that of `quoinctl` and `quoinutl`. */
import {
  findCommand,
  flagLines,
  parseToolFlags,
  type ToolFlag,
  ToolFlagError,
  type ToolFlagValue,
} from '../../base/flags/index.ts';

export interface CommandSpec {
  readonly name: string;
  /** The rest of the usage line after the name, e.g. `KEY [END]`. */
  readonly operands: string;
  readonly operandsMin: number;
  readonly operandsMax: number;
  readonly help: string;
  readonly flags: readonly ToolFlag[];
}

export interface ToolSpec {
  readonly name: string;
  readonly help: string;
  readonly globalFlags: readonly ToolFlag[];
  readonly commands: readonly CommandSpec[];
}

export interface ParsedCommand {
  readonly kind: 'command';
  readonly command: CommandSpec;
  readonly operands: readonly string[];
  /** Has a value for every global flag and every flag of the command. */
  readonly flags: ReadonlyMap<string, ToolFlagValue>;
}

export type ParseOutcome =
  | ParsedCommand
  | { readonly kind: 'help'; readonly command: CommandSpec | undefined }
  | { readonly kind: 'usage-error'; readonly message: string; readonly command: CommandSpec | undefined };

export function parseCommandLine(tool: ToolSpec, args: readonly string[]): ParseOutcome {
  const catalog = tool.commands.map((spec) => ({ ...spec, path: [spec.name] }));
  const everyFlag = [...tool.globalFlags, ...tool.commands.flatMap(({ flags }) => flags)];
  const { command, rest, unknown, suggestion } = findCommand(catalog, everyFlag, args);
  const fail = (message: string): ParseOutcome => ({ kind: 'usage-error', message, command });
  if (unknown === 'help') {
    const topic = findCommand(catalog, [], args.slice(args.indexOf('help') + 1));
    if (topic.unknown === undefined) return { kind: 'help', command: topic.command };
    return fail(`unknown help topic "${topic.unknown}"${topic.suggestion}`);
  }
  if (unknown !== undefined) return fail(`unknown command "${unknown}" for "${tool.name}"${suggestion}`);
  try {
    const parsed = parseToolFlags([...tool.globalFlags, ...(command?.flags ?? [])], rest);
    if (parsed.help || command === undefined) return { kind: 'help', command };
    if (parsed.args.length < command.operandsMin || parsed.args.length > command.operandsMax) {
      return fail(`${command.name} takes ${command.operands === '' ? 'no arguments' : command.operands}`);
    }
    return { kind: 'command', command, operands: parsed.args, flags: parsed.values };
  } catch (error) {
    if (error instanceof ToolFlagError) return fail(error.message);
    throw error;
  }
}

export function usageText(tool: ToolSpec, command: CommandSpec | undefined): string {
  let out = '';
  if (command === undefined) {
    out += `${tool.help}\n\nUsage:\n  ${tool.name} [command] [flags]\n\nCommands:\n`;
    for (const { name, help } of tool.commands) out += `  ${name.padEnd(12)}${help}\n`;
  } else {
    const operands = command.operands === '' ? '' : ` ${command.operands}`;
    out += `${command.help}\n\nUsage:\n  ${tool.name} ${command.name}${operands} [flags]\n`;
    if (command.flags.length > 0) out += `\nFlags:\n${flagLines(command.flags)}\n`;
  }
  return `${out}\nGlobal Flags:\n${flagLines(tool.globalFlags)}\n`;
}
