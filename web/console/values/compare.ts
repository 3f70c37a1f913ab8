/** The rows of a difference. Whole values are compared first, and only then cut around what differs. */
import { hexEscapes, printable } from '../../../src/base/stdx/index.ts';
import { foldManagedFields, indentedJson, kindOf, yamlText } from './formats.ts';
import { equalEnds, hunksOf } from './hunks.ts';
import { JSON_STRING } from './json-string.ts';

const CONTEXT_LINES = 2;
const CONTEXT_CHARACTERS = 60;
/** A longer run of changed characters, or a longer line without a counterpart, is cut until the user asks for all of it. */
const RUN_CHARACTERS_MAX = 600;
/** The time for comparing the words of all hunks. Later hunks mark everything between their equal ends. */
const WORDS_MS_MAX = 300;
const WORD = /[\p{L}\p{N}]{1,32}|./gsu;

export interface Run {
  readonly text: string;
  readonly isChanged: boolean;
}

export type Row =
  | { readonly kind: 'added' | 'removed' | 'same'; readonly runs: readonly Run[] }
  | { readonly kind: 'gap'; readonly lines: number };

export interface Compared {
  readonly rows: readonly Row[];
  /** What also differs, but is not in the rows. */
  readonly hidden?: 'layout' | 'managed-fields' | undefined;
}

/** Undefined stands for a key that does not exist. */
export async function compare(key: string, before?: string, after?: string): Promise<Compared> {
  const present = [before, after].filter((side) => side !== undefined);
  const kinds = present.map((side) => kindOf(key, side));
  const rowsIn = (views: readonly string[]): Row[] =>
    rowsOf(before === undefined ? '' : views[0]!, after === undefined ? '' : views.at(-1)!);
  const differ = (views: readonly string[]): boolean => views.length === 1 || views[0] !== views[1];
  let views = present;
  let hidden: Compared['hidden'];
  if (kinds.includes('kubernetes')) {
    views = await Promise.all(
      present.map((side, at) =>
        kinds[at]!.startsWith('kubernetes') ? yamlText(side).catch(() => side) : side,
      ),
    );
  } else if (kinds.every((kind) => kind.endsWith('json')) && !present.every(hasLines)) {
    views = present.map(indentedJson);
    if (new Set(present.map(spacingOf)).size > 1) hidden = 'layout';
  }
  // Values that differ only in their encoding must not look equal.
  if (!differ(views)) return { rows: rowsIn(present) };
  if (!kinds.every((kind) => kind.startsWith('kubernetes'))) return { rows: rowsIn(views), hidden };
  const folds = views.map(foldManagedFields);
  const folded = folds.map(({ text }) => text);
  if (!differ(folded)) return { rows: rowsIn(views), hidden };
  const hasHidden = new Set(folds.map(({ fields }) => fields)).size > 1;
  return { rows: rowsIn(folded), hidden: hasHidden ? 'managed-fields' : hidden };
}

const hasLines = (text: string): boolean => text.trim().includes('\n');

/** The kinds of white space between the tokens of JSON. */
function spacingOf(json: string): string {
  const bare = json.replace(new RegExp(JSON_STRING, 'g'), '""');
  return [...new Set(bare.match(/[:,]?\s+/g))].sort().join('|');
}

/** Each line keeps its line feed, so that a missing last one is a difference. */
const linesOf = (text: string): string[] => text.match(/[^\n]*\n|[^\n]+/g) ?? [];

export function rowsOf(before: string, after: string): Row[] {
  const old = linesOf(before);
  const hunks = hunksOf(old, linesOf(after));
  const deadline = performance.now() + WORDS_MS_MAX;
  const rows = hunks.flatMap(({ from, to, items }, at) => {
    const [removed, added] = runsOf(old.slice(from, to).join(''), items.join(''), deadline);
    return [
      ...context(old.slice(hunks[at - 1]?.to ?? 0, from), at === 0 ? 0 : CONTEXT_LINES, CONTEXT_LINES),
      ...rowsOfRuns('removed', removed),
      ...rowsOfRuns('added', added),
    ];
  });
  return rows.concat(context(old.slice(hunks.at(-1)?.to ?? 0), hunks.length === 0 ? 0 : CONTEXT_LINES, 0));
}

function context(lines: readonly string[], head: number, tail: number): Row[] {
  const same = (some: readonly string[]) => rowsOfRuns('same', [{ text: some.join(''), isChanged: false }]);
  const hidden = lines.length - head - tail;
  if (hidden <= (head + tail === 0 ? 0 : 1)) return same(lines);
  return [
    ...same(lines.slice(0, head)),
    { kind: 'gap', lines: hidden },
    ...same(lines.slice(lines.length - tail)),
  ];
}

/** Splits both sides of a hunk into equal and changed runs. */
function runsOf(before: string, after: string, deadline: number): [Run[], Run[]] {
  if (before === '' || after === '')
    return [[{ text: before, isChanged: false }], [{ text: after, isChanged: false }]];
  let [head, tail] = equalEnds(before, after);
  // The word that differs is marked whole.
  head = boundary(before, head);
  head -= /[\p{L}\p{N}]*$/u.exec(before.slice(Math.max(0, head - 16), head))![0].length;
  if (boundary(before, before.length - tail) < before.length - tail) tail--;
  tail -= /^[\p{L}\p{N}]*/u.exec(before.slice(before.length - tail).slice(0, 16))![0].length;
  const wordsOf = (text: string): string[] => text.slice(head, text.length - tail).match(WORD) ?? [];
  const words = wordsOf(before);
  const sides: [Run[], Run[]] = [[], []];
  let [equal, at] = [before.slice(0, head), 0];
  for (const { from, to, items } of hunksOf(
    words,
    wordsOf(after),
    Math.max(1, deadline - performance.now()),
  )) {
    const same = { text: equal + words.slice(at, from).join(''), isChanged: false };
    const [removed, added] = distinct(words.slice(from, to).join(''), items.join(''));
    sides[0].push(same, { text: removed, isChanged: true });
    sides[1].push(same, { text: added, isChanged: true });
    [equal, at] = ['', to];
  }
  const text = equal + words.slice(at).join('') + before.slice(before.length - tail);
  for (const side of sides) side.push({ text, isChanged: false });
  return sides;
}

/** Spells out the bytes of two texts that would look the same, such as an accent in its two Unicode forms. */
function distinct(before: string, after: string): [string, string] {
  const look = (text: string): string =>
    printable(text)
      .replace(/\p{DI}/gu, '')
      .normalize();
  const spelt = (text: string): string => text.replace(/[^\p{ASCII}]|\\/gu, hexEscapes);
  return look(before) === look(after) ? [spelt(before), spelt(after)] : [before, after];
}

/** An empty changed run stays, because it is the place at which the other side has something. */
function rowsOfRuns(kind: 'added' | 'removed' | 'same', runs: readonly Run[]): Row[] {
  const lines: Run[][] = [[]];
  for (const { text, isChanged } of runs) {
    for (const part of text === '' && isChanged ? [''] : linesOf(text)) {
      lines.at(-1)!.push({ text: part, isChanged });
      if (part.endsWith('\n')) lines.push([]);
    }
  }
  return lines.filter((line) => line.some(({ text }) => text !== '')).map((line) => ({ kind, runs: line }));
}

/** Moves a position out of the middle of a surrogate pair. */
function boundary(text: string, at: number): number {
  return (text.codePointAt(at - 1) ?? 0) > 0xffff ? at - 1 : at;
}

/** A run as it is shown, or the number of characters that are left out. */
export type Piece = Run | number;

/** Keeps what has changed in a line, and a little of what surrounds it. */
export function piecesOf(row: Exclude<Row, { kind: 'gap' }>, isWhole: boolean): Piece[] {
  const { runs, kind } = row;
  return runs.flatMap(({ text: raw, isChanged }, at): Piece[] => {
    const text = isChanged ? raw : raw.replace(/\n$/, '');
    const isAlone = runs.length === 1;
    const show = (part: string): Run => ({
      text: shownRun(part, isChanged, isAlone && kind !== 'same'),
      isChanged,
    });
    const kept = isChanged || (isAlone && kind !== 'same') ? RUN_CHARACTERS_MAX / 2 : CONTEXT_CHARACTERS;
    const head = at === 0 && !isChanged && !isAlone ? kept / 2 : kept;
    if (isWhole || text.length <= head + kept + CONTEXT_CHARACTERS) return [show(text)];
    const [from, to] = [boundary(text, head), boundary(text, text.length - kept)];
    return [show(text.slice(0, from)), to - from, show(text.slice(to))];
  });
}

const SIGNS: Readonly<Record<string, string>> = { ' ': '·', '\t': '→', '\n': '↵' };

/** White space gets a sign where it could be the whole difference: at the edges of a change, and at the end of a new line. */
function shownRun(text: string, isChanged: boolean, isNewLine: boolean): string {
  const start = isChanged ? text.length - text.trimStart().length : 0;
  const end = isChanged || isNewLine ? Math.max(start, text.trimEnd().length) : text.length;
  const signs = (space: string): string => [...space].map((each) => SIGNS[each] ?? hexEscapes(each)).join('');
  const inner = text.slice(start, end).replace(/[^\t]+/g, printable);
  const marked = isChanged ? inner.replace(/(?! )\p{Zs}/gu, hexEscapes) : inner;
  return signs(text.slice(0, start)) + marked + signs(text.slice(end));
}
