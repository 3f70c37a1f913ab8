/** A few rows of the sweep in small, with Quoin on both sides. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { findServer, runCommand, skipWithoutServer } from '../../support/harness/index.ts';

test('the sweep checks and counts its rows, and fails above --max', {
  skip: skipWithoutServer('quoin'),
}, async () => {
  const program = fileURLToPath(new URL('../../../bench/sweep.ts', import.meta.url));
  const flags = [
    `--contenders=quoin,again=${findServer('quoin')}`,
    '--only=^(range/plain|proxy/get|ctl/get|store/restart)/',
    ...['--scale=0.01', '--rounds=1', '--round-ms=5', '--max=0.001'],
  ];
  const { code, stdout, stderr } = await runCommand(process.execPath, [program, ...flags], {
    timeoutMs: 240_000,
  });
  assert.match(
    stdout,
    /^All rows: the CPU ratio is at most 0\.5 in \d of 5, and above 1 in \d\.$/m,
    stdout + stderr,
  );
  assert.match(stdout, /^Without ctl\/ and utl\/: .* of 4,/m);
  assert.match(stderr, /above --max: range\/plain\/100, /);
  assert.equal(code, 1);
});
