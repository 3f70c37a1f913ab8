/** Which command a command line means: words between flags, each of which may be cut short while it is clear. */
import { parseToolFlags, ToolFlagError } from '../flags/pflag.js';
import { commandSuggestion } from '../flags/suggestions.js';
import type { Command } from './command.js';
import { GLOBAL_FLAGS } from './global-flags.js';

export interface Listed {
  readonly path: readonly string[];
  /** One line for the overview. */
  readonly summary: string;
  readonly load: () => Promise<Command>;
}

export interface Found {
  /** Undefined if the line names a group of commands, or nothing. */
  readonly command?: Listed;
  /** The words of the group. */
  readonly group: readonly string[];
  /** The command line without the command's words. */
  readonly rest: readonly string[];
  readonly problem?: string;
}

export function findCommand(program: string, catalog: readonly Listed[], argv: readonly string[]): Found {
  const rest = [...argv];
  const path: string[] = [];
  let at = 0;
  for (;;) {
    at = nextWord(rest, at);
    const word = rest[at];
    if (word === undefined) return { group: path, rest, ...flagProblem(rest) };
    if (word === 'help' && path.length === 0) return findForHelp(program, catalog, rest, at);
    const names = new Set(
      catalog.filter((each) => startsWith(each.path, path)).map((each) => each.path[path.length]!),
    );
    const name = complete([...names], word);
    if (name === undefined) {
      const group = [program, ...path].join(' ');
      const problem = `unknown command ${JSON.stringify(word)} for "${group}"${commandSuggestion(word, names)}`;
      return { group: path, rest, problem };
    }
    path.push(name);
    rest.splice(at, 1);
    const command = catalog.find((each) => each.path.length === path.length && startsWith(each.path, path));
    if (command !== undefined) return { command, group: path, rest };
  }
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

/** `help get` is `get --help`. */
function findForHelp(
  program: string,
  catalog: readonly Listed[],
  argv: readonly string[],
  at: number,
): Found {
  const words = argv.slice(at + 1);
  const found = findCommand(program, catalog, words);
  if (found.problem !== undefined && found.group.length === 0)
    return { ...found, problem: `unknown help topic ${JSON.stringify(words[0])}` };
  return found.command === undefined ? found : { ...found, rest: ['--help'] };
}

function startsWith(path: readonly string[], start: readonly string[]): boolean {
  return start.every((word, i) => path[i] === word);
}

function complete(names: readonly string[], word: string): string | undefined {
  if (names.includes(word)) return word;
  const matches = names.filter((name) => name.startsWith(word));
  return matches.length === 1 && word !== '' ? matches[0] : undefined;
}

/** Skips flags, and what belongs to them. */
function nextWord(argv: readonly string[], from: number): number {
  for (let at = from; at < argv.length; at++) {
    const word = argv[at]!;
    if (word === '--') return argv.length;
    if (!word.startsWith('-') || word === '-') return at;
    if (takesNextWord(word)) at++;
  }
  return argv.length;
}

function takesNextWord(word: string): boolean {
  if (word.includes('=') || word === '-h' || word === '--help') return false;
  const flag = word.startsWith('--')
    ? GLOBAL_FLAGS.find(({ name }) => name === word.slice(2))
    : GLOBAL_FLAGS.find(({ short }) => short === word[1]);
  return word.startsWith('--') ? flag?.kind !== 'bool' : word.length === 2 && flag?.kind !== 'bool';
}
