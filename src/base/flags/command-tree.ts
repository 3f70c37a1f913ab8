/**
 * Finds the command that a command line names. Flags may appear between its words, and a word may be an
 * unambiguous prefix.
 */
import type { ToolFlag } from './pflag.ts';
import { commandSuggestion } from './suggestions.ts';

export interface FoundCommand<Command> {
  /** Undefined if the line names a group of commands, or nothing. */
  readonly command?: Command;
  /** The words that were recognized. */
  readonly group: readonly string[];
  /** The command line without those words. */
  readonly rest: readonly string[];
  /** The first word that names no command, and a hint about similar ones. */
  readonly unknown?: string;
  readonly suggestion?: string;
}

export function findCommand<Command extends { readonly path: readonly string[] }>(
  catalog: readonly Command[],
  globalFlags: readonly ToolFlag[],
  argv: readonly string[],
): FoundCommand<Command> {
  const rest = [...argv];
  const group: string[] = [];
  let below = catalog;
  for (;;) {
    const at = firstWordAt(globalFlags, rest);
    const word = rest[at];
    if (word === undefined) return { group, rest };
    const names = [...new Set(below.map(({ path }) => path[group.length]!))];
    const name = complete(names, word);
    if (name === undefined) return { group, rest, unknown: word, suggestion: commandSuggestion(word, names) };
    below = below.filter(({ path }) => path[group.length] === name);
    group.push(name);
    rest.splice(at, 1);
    const command = below.find(({ path }) => path.length === group.length);
    if (command !== undefined) return { command, group, rest };
  }
}

function complete(names: readonly string[], word: string): string | undefined {
  if (names.includes(word)) return word;
  const matches = names.filter((name) => name.startsWith(word));
  return matches.length === 1 && word !== '' ? matches[0] : undefined;
}

/** The position of the first word that is neither a flag nor a flag's value; the length of `argv` if there is none. */
export function firstWordAt(globalFlags: readonly ToolFlag[], argv: readonly string[]): number {
  for (let at = 0; at < argv.length; at++) {
    const word = argv[at]!;
    if (word === '--') break;
    if (!word.startsWith('-') || word === '-') return at;
    if (takesNextWord(globalFlags, word)) at++;
  }
  return argv.length;
}

/** As in Go's cobra, a flag that is not known yet is assumed to take a value. */
function takesNextWord(globalFlags: readonly ToolFlag[], word: string): boolean {
  if (word.includes('=') || word === '-h' || word === '--help') return false;
  if (!word.startsWith('--') && word.length > 2) return false;
  return globalFlags.find(({ name, short }) => word === `--${name}` || word === `-${short}`)?.kind !== 'bool';
}
