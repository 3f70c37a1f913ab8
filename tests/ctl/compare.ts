import assert from 'node:assert/strict';
import { ACCEPTED } from './accepted-differences.js';
import type { Outcome } from './mask.js';
import { type Line, stepOf } from './script.js';

/** After an error of usage, etcdctl prints its help and repeats the error. The exit code and the error's line must agree. */
function withoutUsage(outcome: Outcome): Outcome {
  const error = /^(Error: .*\n)(?:\n\1|Run '.* --help' for usage\.\n\1?)$/.exec(outcome.stderr)?.[1];
  return error === undefined
    ? outcome
    : { ...outcome, stdout: outcome.stdout.replace('<help>\n', ''), stderr: error };
}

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
    const isSame = JSON.stringify(withoutUsage(expected[i]!)) === JSON.stringify(withoutUsage(actual[i]!));
    if (isSame || ACCEPTED.has(step.line)) return [];
    const shown = [
      `etcdctl with etcd: ${JSON.stringify(expected[i])}`,
      `${way}: ${JSON.stringify(actual[i])}`,
    ];
    return [[`$ ${step.line}`, ...shown].join('\n')];
  });
  assert.ok(differences.length === 0, `\n${differences.join('\n\n')}`);
}
