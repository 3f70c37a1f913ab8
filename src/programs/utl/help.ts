/** The text of `--help`. */
import { flagLines as linesOf } from '../../base/flags/flag-lines.ts';
import { commandSections, type HelpGroup } from '../../base/flags/help-groups.ts';
import type { ToolFlag } from '../../base/flags/pflag.ts';
import type { Command, Listed, ProgramName } from './command.ts';
import { GLOBAL_FLAGS } from './global-flags.ts';

const COMMAND_GROUPS: readonly HelpGroup[] = [
  ['Snapshot files', 'snapshot *', 'hashkv'],
  ['Continuous backup', 'restore', 'backup *', 'standby *'],
  ['A stopped member', 'verify', 'defrag', 'export', 'wal *', 'truncate-log', 'salvage'],
  ['Preserved data directories', 'copies *'],
  ['Moving between etcd and Quoin', 'preflight', 'export-data-dir', 'migrate'],
];

export function usageOf(
  { path }: Listed,
  { operands, example, flags }: Command,
  program: ProgramName,
): string {
  const line = [program, ...path, operands, '[flags]'].filter((word) => word !== '').join(' ');
  // The example has the flags that most uses need.
  const common = flags.filter(({ name }) => example.split(/[ =]/).includes(`--${name}`));
  const ordered = [...new Set([...common, ...flags])];
  const own = flags.length === 0 ? '' : `Flags:\n${flagLines(ordered)}\n\n`;
  return `Usage:\n  ${line}\n\nExample:\n  ${program} ${example}\n\n${own}Global Flags:\n${flagLines(GLOBAL_FLAGS)}\n`;
}

/** Lists the commands of a group, or all commands if the group is empty. */
export function overview(catalog: readonly Listed[], group: readonly string[], program: ProgramName): string {
  const listed = catalog.filter(({ path }) => group.every((word, i) => path[i] === word));
  const usage = [program, ...group, '[command]'].join(' ');
  const hint = `Use "${program} [command] --help" for more information about a command.`;
  return `Usage:\n  ${usage}\n\n${commandSections(COMMAND_GROUPS, listed)}\n\nFlags:\n${flagLines(GLOBAL_FLAGS)}\n\n${hint}`;
}

const flagLines = (flags: readonly ToolFlag[]): string => linesOf(flags, JSON.stringify);
