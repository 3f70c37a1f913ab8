/**
 * `test` for files that simulate. From its first test on, Node.js's runner has a hook on every promise, and a simulation makes millions:
 * it takes up to seven times as long. So all tests of the file run first, one after the other, and the runner is told their outcomes.
 */
import { test as report } from 'node:test';

const tests: { readonly name: string; readonly body: () => unknown }[] = [];

export function test(name: string, body: () => unknown): void {
  if (tests.length === 0) setImmediate(runAll);
  tests.push({ name, body });
}

async function runAll(): Promise<void> {
  const outcomes: Promise<unknown>[] = [];
  // A test that never ends leaves nothing to report, which must not count as a success.
  process.exitCode = 1;
  for (const { body } of tests) {
    const outcome = Promise.resolve().then(body);
    await outcome.catch(() => {});
    outcomes.push(outcome);
  }
  process.exitCode = undefined;
  for (const [i, { name }] of tests.entries()) report(name, async () => void (await outcomes[i]));
}
