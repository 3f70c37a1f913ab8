/**
 * The lines that an editor shows for a value, and their conversion back to bytes. A line that is not edited keeps its
 * exact bytes.
 */
import { indentedJson, kindOf } from './formats.ts';
import { type Hunk, hunksOf, withHunks } from './hunks.ts';
import { JSON_STRING } from './json-string.ts';

export interface Layout {
  readonly lines: readonly string[];
  /** Returns the value that has these lines. */
  write(lines: readonly string[]): string;
}

const NAME = new RegExp(`^(${JSON_STRING})(\\s*:\\s*)`);

/** True for JSON on one line, which is hard to edit as it is. */
export function isIndentable(value: string): boolean {
  return kindOf('', value) === 'json' && !/[\r\n]/.test(value.trim());
}

export function layoutOf(value: string, isIndented: boolean): Layout {
  return isIndented && isIndentable(value) ? jsonLayout(value) : textLayout(value);
}

/** A new line ends as the line that it replaces, or else as the one before it. A byte order mark stays in front. */
function textLayout(value: string): Layout {
  const mark = value.startsWith('\ufeff') ? '\ufeff' : '';
  // A carriage return alone ends a line only in a value that has no line feeds.
  const parts = value.slice(mark.length).split(value.includes('\n') ? /(\r?\n)/ : /(\r)/);
  const lines = parts.filter((_, at) => at % 2 === 0);
  const endings = parts.filter((_, at) => at % 2 === 1);
  const endingAt = (at: number): string => endings[Math.max(0, Math.min(at, endings.length - 1))] ?? '\n';
  const isUniform = new Set(endings).size <= 1;
  const write = (edited: readonly string[]): string => {
    if (isUniform) return mark + edited.join(endingAt(0));
    const hunks = hunksOf(lines, edited).map(({ from, to, items }) => ({
      ...{ from, to },
      items: items.map((_, at) => endingAt(Math.min(from + at, to - 1))),
    }));
    const ends = withHunks(
      lines.map((_, at) => endingAt(at)),
      hunks,
    );
    return mark + edited.map((line, at) => (at === edited.length - 1 ? line : line + ends[at])).join('');
  };
  return { lines, write };
}

/** Splits a line of JSON before its last comma and the white space around it, or before the white space at its end. */
function splitEnd(line: string): [string, string] {
  const content = line.trimEnd().replace(/,$/, '').trimEnd();
  return [content, line.slice(content.length)];
}

/** A new line gets the spacing of the value's first colon and comma. */
function jsonLayout(value: string): Layout {
  const body = value.trim();
  const lines = indentedJson(body).split('\n');
  // Indenting changes only white space, so a line's bytes end after as many other characters as the line has.
  const solid = /[^ \t]/g;
  let start = 0;
  const stored = lines.map((line) => {
    solid.lastIndex = start;
    for (let left = line.replace(/[ \t]/g, '').length; left > 0; left--) solid.test(body);
    const from = start;
    start = solid.exec(body)?.index ?? body.length;
    return body.slice(from, start);
  });
  const colon = stored.map((line) => NAME.exec(line)?.[2]).find((gap) => gap !== undefined) ?? ':';
  const comma = stored.map((line) => /,[ \t]*$/.exec(line)?.[0]).find((gap) => gap !== undefined) ?? ',';
  const store = (line: string, replaced = ''): string => {
    const ownColon = NAME.exec(replaced)?.[2] ?? colon;
    const text = line.trim().replace(NAME, (_, name: string) => name + ownColon);
    const [old, oldEnd] = splitEnd(replaced);
    const [own, ownEnd] = splitEnd(text);
    const isAlike = replaced !== '' && ownEnd.includes(',') === oldEnd.includes(',');
    // The editor shows an empty object or list without the white space in it.
    const empty = /(\{[ \t]+\}|\[[ \t]+\])$/.exec(old)?.[0];
    const isStillEmpty = empty !== undefined && own.endsWith(empty.replace(/[ \t]/g, ''));
    return (isStillEmpty ? own.slice(0, -2) + empty : own) + (isAlike ? oldEnd : ownEnd.replace(/,$/, comma));
  };
  const [lead, trail] = [
    value.slice(0, value.length - value.trimStart().length),
    value.slice(value.trimEnd().length),
  ];
  const write = (edited: readonly string[]): string => {
    const hunks = hunksOf(lines, edited).map(({ from, to, items }) => ({
      ...{ from, to },
      items: items.map((line, at) => store(line, from + at < to ? stored[from + at] : '')),
    }));
    return lead + withHunks(stored, hunks).join('') + trail;
  };
  return { lines, write };
}

/** Applies the change from `base` to `mine` to `theirs`. Returns undefined if both have changed the same lines. */
export function merge(base: string, mine: string, theirs: string): string | undefined {
  const all = [base, mine, theirs];
  if (!all.every((value) => ['text', 'json'].includes(kindOf('', value)))) return undefined;
  const isIndented = all.every(isIndentable);
  const [old, own, other] = all.map((value) => layoutOf(value, isIndented)) as [Layout, Layout, Layout];
  const hunks: Hunk[] = [];
  const both = [...hunksOf(old.lines, own.lines), ...hunksOf(old.lines, other.lines)];
  for (const hunk of both.sort((a, b) => a.from - b.from || a.to - b.to)) {
    const last = hunks.at(-1);
    if (JSON.stringify(last) === JSON.stringify(hunk)) continue;
    if (last !== undefined && (hunk.from < last.to || hunk.to === last.from)) return undefined;
    hunks.push(hunk);
  }
  const merged = other.write(withHunks(old.lines, hunks));
  const isJson = (value: string): boolean => kindOf('', value) === 'json';
  return isJson(mine) && isJson(theirs) && !isJson(merged) ? undefined : merged;
}
