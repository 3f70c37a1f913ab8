/** The text of `--help`. */
import { flagLines } from '../../base/flags/flag-lines.ts';
import { commandSections, type HelpGroup, helpSections } from '../../base/flags/help-groups.ts';
import type { Command } from './command.ts';
import type { Listed } from './find-command.ts';
import { GLOBAL_FLAGS } from './global-flags.ts';

const COMMAND_GROUPS: readonly HelpGroup[] = [
  ['Keys', 'get', 'put', 'del', 'ls', 'find', 'du', 'txn', 'watch', 'history', 'undo', 'export', 'import'],
  ['Health', 'doctor', 'top', 'console', 'endpoint *', 'alarm *', 'check *'],
  ['Leases, locks and elections', 'lease *', 'lock', 'elect'],
  ['Members', 'member *', 'cluster-file', 'move-leader', 'preflight', 'downgrade *'],
  ['Snapshots and maintenance', 'snapshot *', 'compaction', 'defrag', 'make-mirror'],
  ['Users and roles', 'auth *', 'user *', 'cert *', 'role *'],
];

const COMMON_OPTIONS: HelpGroup = [
  'Common options',
  'endpoints',
  'cluster-file',
  'write-out',
  'user',
  'command-timeout',
];

const OPTION_GROUPS: readonly HelpGroup[] = [
  COMMON_OPTIONS,
  ['TLS', 'cacert', 'cert', 'key', 'insecure-transport', 'insecure-skip-tls-verify'],
  ['Authentication', 'password', 'auth-*'],
  ['Connection', 'dial-*', 'keepalive-*', 'max-*', '*discovery*'],
];

function optionSections(flags: typeof GLOBAL_FLAGS): string {
  return helpSections(OPTION_GROUPS, flags, ({ name }) => name, flagLines);
}

const hintOf = (program: string): string => `Use "${program} options" for a list of the global options.`;

export function overview(program: string, catalog: readonly Listed[], group: readonly string[]): string {
  const listed = catalog.filter(({ path }) => group.every((word, i) => path[i] === word));
  const usage = [program, ...group, '<command> [options]'].join(' ');
  return [
    'A command-line client for Quoin and etcd.',
    `Usage:\n  ${usage}`,
    commandSections(COMMAND_GROUPS, listed),
    optionSections(GLOBAL_FLAGS.filter(({ name }) => COMMON_OPTIONS.includes(name))),
    `Use "${program} <command> --help" for more information about a command.\n${hintOf(program)}`,
  ].join('\n\n');
}

export function commandHelp(
  program: string,
  { path, summary }: Listed,
  { operands, example, flags = [] }: Command,
): string {
  const name = path.join(' ');
  const usage = [program, name, '[options]', operands].filter((word) => word !== '').join(' ');
  const own = flags.length === 0 ? [] : [`Options:\n${flagLines(flags)}`];
  return [
    `${summary}.`,
    `Usage:\n  ${usage}`,
    `Example:\n  ${program} ${example.replaceAll('quoinctl', program)}`,
    ...own,
    hintOf(program),
  ].join('\n\n');
}

export function globalHelp(): string {
  return `The following options can be passed to any command:\n\n${optionSections(GLOBAL_FLAGS)}`;
}
