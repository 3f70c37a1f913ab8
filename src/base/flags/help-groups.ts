/** Sorts the flags or commands of a help text under headings. */

/** A heading and the names under it. A name may start or end with `*`, which stands for any text. */
export type HelpGroup = readonly [heading: string, ...names: string[]];

function matches(pattern: string, name: string): boolean {
  return new RegExp(`^${pattern.replaceAll('*', '.*')}$`).test(name);
}

/** Returns the groups that have items. An item is listed once, under the first name that matches it. */
export function groupItems<Item>(
  groups: readonly HelpGroup[],
  items: readonly Item[],
  nameOf: (item: Item) => string,
): { heading: string; taken: Item[] }[] {
  const left = new Set(items);
  const take = (pattern: string): Item[] =>
    [...left].filter((item) => matches(pattern, nameOf(item)) && left.delete(item));
  return [...groups, ['Other', '*'] as const]
    .map(([heading, ...names]) => ({ heading, taken: names.flatMap(take) }))
    .filter(({ taken }) => taken.length > 0);
}

export function helpSections<Item>(
  groups: readonly HelpGroup[],
  items: readonly Item[],
  nameOf: (item: Item) => string,
  linesOf: (items: readonly Item[]) => string,
): string {
  return groupItems(groups, items, nameOf)
    .map(({ heading, taken }) => `${heading}:\n${linesOf(taken)}`)
    .join('\n\n');
}

/** The sections of a tool's overview, with the summaries aligned across all of them. */
export function commandSections(
  groups: readonly HelpGroup[],
  commands: readonly { readonly path: readonly string[]; readonly summary: string }[],
): string {
  const named = commands.map(({ path, summary }) => ({ name: path.join(' '), summary }));
  const width = Math.max(...named.map(({ name }) => name.length));
  return helpSections(
    groups,
    named,
    ({ name }) => name,
    (taken) => taken.map(({ name, summary }) => `  ${name.padEnd(width)}   ${summary}`).join('\n'),
  );
}
