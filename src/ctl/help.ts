/** The text of `--help`. */
import { flagLines } from '../flags/flag-lines.js';
import type { Command } from './command.js';
import type { Listed } from './find-command.js';
import { GLOBAL_FLAGS } from './global-flags.js';

const hintOf = (program: string): string => `Use "${program} options" for a list of the global options.`;

export function overview(program: string, catalog: readonly Listed[], group: readonly string[]): string {
  const listed = catalog.filter(({ path }) => group.every((word, i) => path[i] === word));
  const width = Math.max(...listed.map(({ path }) => path.join(' ').length));
  const lines = listed.map(({ path, summary }) => `  ${path.join(' ').padEnd(width)}   ${summary}`);
  const usage = [program, ...group, '<command> [options]'].join(' ');
  return [
    'A command-line client for Quoin and etcd.',
    `Usage:\n  ${usage}`,
    `Commands:\n${lines.join('\n')}`,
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
  return `The following options can be passed to any command:\n\n${flagLines(GLOBAL_FLAGS)}`;
}
