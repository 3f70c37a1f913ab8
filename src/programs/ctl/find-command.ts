/** Finds the command that a command line of `quoinctl` names. */
import { type FoundCommand, findCommand as find, firstWordAt } from '../../base/flags/command-tree.ts';
import { parseToolFlags, type ToolFlag, ToolFlagError } from '../../base/flags/pflag.ts';
import type { Command } from './command.ts';
import { GLOBAL_FLAGS } from './global-flags.ts';

export interface Listed {
  readonly path: readonly string[];
  /** One line for the overview. */
  readonly summary: string;
  readonly load: () => Promise<Command>;
}

export interface Found extends FoundCommand<Listed> {
  readonly problem?: string;
}

/** The group `endpoint` has this flag, so it may precede a subcommand. */
const CLUSTER: ToolFlag = { name: 'cluster', kind: 'bool', short: '', default: false, usage: '' };

export function findCommand(program: string, catalog: readonly Listed[], argv: readonly string[]): Found {
  const at = firstWordAt(GLOBAL_FLAGS, argv);
  // `help get` is `get --help`.
  const isHelp = argv[at] === 'help';
  const words = isHelp ? argv.slice(at + 1) : argv;
  if (isHelp && words[0] === 'help') return findCommand(program, catalog, words);
  const found = find(catalog, [...GLOBAL_FLAGS, CLUSTER], words);
  const { command, group, rest, unknown, suggestion } = found;
  if (command !== undefined) return isHelp ? { ...found, rest: ['--help'] } : found;
  if (unknown === undefined) return { ...found, ...flagProblem(rest) };
  const word = JSON.stringify(unknown);
  const what = isHelp ? `help topic ${word}` : `command ${word} for "${[program, ...group].join(' ')}"`;
  return { ...found, problem: `unknown ${what}${suggestion}` };
}

/** A mistyped flag may have swallowed the command's name, and must not pass for a request for help. */
function flagProblem(argv: readonly string[]): Pick<Found, 'problem'> {
  try {
    parseToolFlags(GLOBAL_FLAGS, argv);
    return {};
  } catch (error) {
    if (!(error instanceof ToolFlagError)) throw error;
    return { problem: error.message };
  }
}
