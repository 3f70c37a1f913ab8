import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';

const MODULE = new URL('./young-generation.ts', import.meta.url).href;

const MIB = 1024 * 1024;

/** A process that keeps much of what it makes, in many turns; prints how large a half became at most. */
function largestHalf(prepare: string, nodeOptions: readonly string[] = []): number {
  const program = `
    import { boundYoungGeneration, youngHalfBytes } from '${MODULE}';
    ${prepare}
    let kept = [];
    let largest = 0;
    for (let turn = 0; turn < 2000; turn++) {
      for (let i = 0; i < 2000; i++) kept.push({ i });
      if (kept.length > 300_000) kept = [];
      await new Promise((resolve) => setImmediate(resolve));
      largest = Math.max(largest, youngHalfBytes());
    }
    console.log(largest);`;
  const flags = [...nodeOptions, '--input-type=module', '--eval', program];
  const { stdout, stderr, status } = spawnSync(process.execPath, flags, { encoding: 'utf8' });
  assert.equal(status, 0, stderr);
  assert.equal(stderr, '');
  return Number(stdout);
}

test('the young generation grows to its bound and hardly further', () => {
  assert.ok(largestHalf('') >= 16 * MIB, 'without a bound it grows');
  // It may double once more before the process has had a turn to stop it.
  const half = largestHalf(`boundYoungGeneration(() => ${4 * MIB});`);
  assert.ok(half >= 4 * MIB && half <= 8 * MIB, `with a bound of 4 MiB it is ${half} bytes`);
});

test('it stays small while collections are rare', () => {
  const slowly = `const { setImmediate: next } = globalThis;
    let turns = 0;
    globalThis.setImmediate = (resolve) => (++turns % 20 === 0 ? setTimeout(resolve, 40) : next(resolve));`;
  assert.ok(largestHalf(`${slowly} boundYoungGeneration(() => ${16 * MIB});`) <= 8 * MIB);
});

test('a size that was chosen on the command line is kept', () => {
  assert.ok(largestHalf(`boundYoungGeneration(() => ${MIB});`, ['--max-semi-space-size=8']) >= 8 * MIB);
});
