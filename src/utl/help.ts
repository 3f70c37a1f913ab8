/** The text of `--help`. */
import { flagLines as linesOf } from '../flags/flag-lines.js';
import type { ToolFlag } from '../flags/pflag.js';
import type { Command, Listed, ProgramName } from './command.js';
import { GLOBAL_FLAGS } from './global-flags.js';

export function usageOf(
  { path }: Listed,
  { operands, example, flags }: Command,
  program: ProgramName,
): string {
  const line = [program, ...path, operands, '[flags]'].filter((word) => word !== '').join(' ');
  const own = flags.length === 0 ? '' : `Flags:\n${flagLines(flags)}\n\n`;
  return `Usage:\n  ${line}\n\nExample:\n  ${program} ${example}\n\n${own}Global Flags:\n${flagLines(GLOBAL_FLAGS)}\n`;
}

/** Lists the commands of a group, or all commands if the group is empty. */
export function overview(catalog: readonly Listed[], group: readonly string[], program: ProgramName): string {
  const listed = catalog.filter(({ path }) => group.every((word, i) => path[i] === word));
  const width = Math.max(...listed.map(({ path }) => path.join(' ').length));
  const lines = listed.map(({ path, summary }) => `  ${path.join(' ').padEnd(width)}   ${summary}`);
  const usage = [program, ...group, '[command]'].join(' ');
  const hint = `Use "${program} [command] --help" for more information about a command.`;
  return `Usage:\n  ${usage}\n\nAvailable Commands:\n${lines.join('\n')}\n\nFlags:\n${flagLines(GLOBAL_FLAGS)}\n\n${hint}`;
}

const flagLines = (flags: readonly ToolFlag[]): string => linesOf(flags, JSON.stringify);
