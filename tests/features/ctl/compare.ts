import assert from 'node:assert/strict';
import { ACCEPTED } from './accepted-differences.ts';
import type { Outcome } from './mask.ts';
import { type Line, stepOf } from './script.ts';

/** Fails with every line that is answered in another way, beside what etcdctl says with etcd. */
export function compare(
  lines: readonly Line[],
  expected: readonly Outcome[],
  actual: readonly Outcome[],
  way: string,
): void {
  assert.equal(actual.length, expected.length, 'the kept answers are of other lines: record them anew');
  const differences = lines.flatMap((line, i) => {
    const step = stepOf(line);
    const isSame = JSON.stringify(expected[i]) === JSON.stringify(actual[i]);
    if (isSame || ACCEPTED.has(step.line) || ACCEPTED.has(`${step.line} < ${step.input}`)) return [];
    const shown = [
      `etcdctl with etcd: ${JSON.stringify(expected[i])}`,
      `${way}: ${JSON.stringify(actual[i])}`,
    ];
    return [[`$ ${step.line}`, ...shown].join('\n')];
  });
  assert.ok(differences.length === 0, `\n${differences.join('\n\n')}`);
}
