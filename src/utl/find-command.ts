/** Which command a command line means: words between flags, each of which may be cut short while it is clear. */
import { commandSuggestion } from '../flags/suggestions.js';
import type { Listed } from './command.js';
import { GLOBAL_FLAGS } from './global-flags.js';

export interface Found {
  /** Undefined if the line names a group of commands, or nothing. */
  readonly command?: Listed;
  readonly group: readonly string[];
  /** The command line without the command's words. */
  readonly rest: readonly string[];
  /** The word that is no command. */
  readonly unknown?: string;
  readonly suggestion?: string;
}

export function findCommand(catalog: readonly Listed[], argv: readonly string[]): Found {
  const rest = [...argv];
  const path: string[] = [];
  for (;;) {
    const at = nextWordAt(rest);
    const word = rest[at];
    if (word === undefined) return { group: path, rest };
    const below = catalog.filter((each) => path.every((part, i) => each.path[i] === part));
    const names = [...new Set(below.map((each) => each.path[path.length]!))];
    const name = complete(names, word);
    if (name === undefined)
      return { group: path, rest, unknown: word, suggestion: commandSuggestion(word, names) };
    path.push(name);
    rest.splice(at, 1);
    const command = below.find((each) => each.path.length === path.length && each.path.at(-1) === name);
    if (command !== undefined) return { command, group: path, rest };
  }
}

function complete(names: readonly string[], word: string): string | undefined {
  if (names.includes(word)) return word;
  const matches = names.filter((name) => name.startsWith(word));
  return matches.length === 1 && word !== '' ? matches[0] : undefined;
}

/** Skips flags, and what belongs to the global ones. */
function nextWordAt(argv: readonly string[]): number {
  for (let at = 0; at < argv.length; at++) {
    const word = argv[at]!;
    if (word === '--') return argv.length;
    if (!word.startsWith('-') || word === '-') return at;
    const isGlobal = GLOBAL_FLAGS.some(({ name, short }) => word === `--${name}` || word === `-${short}`);
    if (isGlobal) at++;
  }
  return argv.length;
}
