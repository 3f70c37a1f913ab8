/** Finds the command that a command line of `quoinctl` names. */
import { type FoundCommand, findCommand as find, firstWordAt } from '../flags/command-tree.js';
import type { Command } from './command.js';
import { GLOBAL_FLAGS } from './global-flags.js';

export interface Listed {
  readonly path: readonly string[];
  /** One line for the overview. */
  readonly summary: string;
  readonly load: () => Promise<Command>;
}

export interface Found extends FoundCommand<Listed> {
  readonly problem?: string;
}

export function findCommand(program: string, catalog: readonly Listed[], argv: readonly string[]): Found {
  const at = firstWordAt(GLOBAL_FLAGS, argv);
  // `help get` is `get --help`.
  const isHelp = argv[at] === 'help';
  const words = isHelp ? argv.slice(at + 1) : argv;
  if (isHelp && words[0] === 'help') return findCommand(program, catalog, words);
  const found = find(catalog, GLOBAL_FLAGS, words);
  if (found.unknown !== undefined && found.group.length === 0) {
    const word = JSON.stringify(found.unknown);
    return {
      ...found,
      problem: isHelp ? `unknown help topic ${word}` : `unknown command ${word} for "${program}"`,
    };
  }
  return isHelp && found.command !== undefined ? { ...found, rest: ['--help'] } : found;
}
