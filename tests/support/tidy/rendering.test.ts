/** Parses every page as CommonMark. A wrong indentation ends a code block early, which turns commands into prose. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Parser } from 'commonmark';
import { REPOSITORY_ROOT as root } from '../harness/repository.ts';
import { PAGES } from './pages.ts';

const FENCE = /^[\s>]*(?:```|~~~)/;
const COMMAND = /^[\s>]*\$ /;

/** Returns the numbers of the lines that are not rendered as their author has meant. */
function misplacedLines(text: string): number[] {
  const lines = text.split('\n');
  const inCode = new Set<number>();
  const misplaced: number[] = [];
  const walker = new Parser().parse(text).walker();
  for (let event = walker.next(); event !== null; event = walker.next()) {
    if (event.node.type !== 'code_block') continue;
    const [[first], [last]] = event.node.sourcepos;
    for (let line = first; line <= last; line++) inCode.add(line);
    const isClosed = last > first && /^[\s>]*(?:`{3,}|~{3,})$/.test(lines[last - 1]!);
    if (FENCE.test(lines[first - 1]!) && !isClosed) misplaced.push(first);
  }
  for (const [at, line] of lines.entries())
    if ((COMMAND.test(line) || FENCE.test(line)) && !inCode.has(at + 1)) misplaced.push(at + 1);
  return misplaced;
}

test('every command is in a code block, and every code block ends at its fence', () => {
  const misplaced = PAGES.flatMap((page) =>
    misplacedLines(readFileSync(join(root, page), 'utf8')).map((line) => `${page}:${line}`),
  );
  assert.deepEqual(misplaced, []);
});
