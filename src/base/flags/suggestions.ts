/** Finds what a mistyped command or flag may have meant. */

/** The names that are closest to `typed`: a few edits away from it, or beginning with it. */
export function similarNames(typed: string, names: Iterable<string>): string[] {
  const word = typed.toLowerCase();
  const editsMax = word.length <= 4 ? 1 : 2;
  const rated = [...names].map((name) => {
    const isLonger = word.length > 1 && name.startsWith(word);
    return { name, edits: isLonger ? editsMax : editsBetween(word, name) };
  });
  const fewest = Math.min(editsMax, ...rated.map(({ edits }) => edits));
  return rated.filter(({ edits }) => edits <= fewest).map(({ name }) => name);
}

/** Words by which other tools know a command. */
const SYNONYMS = [
  ['put', 'set', 'write', 'create', 'add'],
  ['get', 'cat', 'read', 'show'],
  ['del', 'delete', 'remove', 'revoke', 'rm', 'unset'],
  ['ls', 'list', 'keys', 'tree', 'dir'],
  ['find', 'search', 'grep', 'scan'],
  ['console', 'ui', 'web', 'dashboard'],
];

/** What follows the error about an unknown command, in the form that etcd's tools use; empty if nothing is similar. */
export function commandSuggestion(typed: string, names: readonly string[]): string {
  const synonyms = SYNONYMS.find((words) => words.includes(typed.toLowerCase())) ?? [];
  const meant = names.filter((name) => synonyms.includes(name));
  const similar = meant.length > 0 ? meant : similarNames(typed, names);
  return similar.length === 0
    ? ''
    : `\n\nDid you mean this?\n${similar.map((name) => `\t${name}\n`).join('')}`;
}

/** What follows the error about an unknown flag, on the same line; empty if nothing is similar. */
export function flagSuggestion(typed: string, names: Iterable<string>): string {
  const all = [...names];
  // A listener's flag turns on what the similar flags only configure.
  const listener = all.filter((name) => [`listen-${typed}-urls`, `listen-${typed}`].includes(name));
  const similar = listener.length > 0 ? listener : similarNames(typed, all).slice(0, 3);
  return similar.length === 0 ? '' : ` (did you mean ${similar.map((name) => `--${name}`).join(' or ')}?)`;
}

/** Counts insertions, deletions, replacements and swaps of adjacent characters. */
function editsBetween(a: string, b: string): number {
  const rows = [Array.from({ length: b.length + 1 }, (_, j) => j)];
  for (let i = 1; i <= a.length; i++) {
    const [above, row] = [rows[i - 1]!, [i]];
    for (let j = 1; j <= b.length; j++) {
      const isSwap = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      const replaced = above[j - 1]! + (a[i - 1] === b[j - 1] ? 0 : 1);
      row[j] = Math.min(
        above[j]! + 1,
        row[j - 1]! + 1,
        isSwap ? rows[i - 2]![j - 2]! + 1 : replaced,
        replaced,
      );
    }
    rows.push(row);
  }
  return rows[a.length]![b.length]!;
}
