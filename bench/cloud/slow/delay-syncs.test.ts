import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { tempDir } from '../../../tests/support/harness/index.ts';
import { DELAY_SYNCS, seccompObstacle } from '../obstacle.ts';

const DELAY_MS = 200;
const PLAIN_WRITES = 20;
const SCRIPT = `
  const [plain, synced] = ['w', fs.constants.O_WRONLY | fs.constants.O_DSYNC].map((flags) => fs.openSync('file', flags));
  const write = (file) => fs.writeSync(file, 'x', 0);
  const calls = [
    () => Array.from({ length: ${PLAIN_WRITES} }, () => write(plain)),
    () => write(synced),
    () => fs.fsyncSync(plain),
    () => fs.fdatasyncSync(plain),
  ];
  JSON.stringify(calls.map((call) => {
    const beganMs = performance.now();
    call();
    return performance.now() - beganMs;
  }));`;

test('syncs and O_DSYNC writes are delayed, and other writes to the same file are not', {
  skip: seccompObstacle() ?? false,
}, () => {
  const launcher = [DELAY_SYNCS, `${DELAY_MS}`, 'syncs-and-writes'];
  const output = execFileSync(process.execPath, [...launcher, process.execPath, '-p', SCRIPT], {
    cwd: tempDir('delay-syncs'),
    encoding: 'utf8',
  });
  const [plainMs, ...syncsMs] = JSON.parse(output) as [number, ...number[]];
  assert.ok(plainMs < PLAIN_WRITES * DELAY_MS && syncsMs.every((ms) => ms >= DELAY_MS), output);
});
