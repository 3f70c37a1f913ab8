/** The verdicts of scripts/test-batches.ts, on which the gate depends. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { REPOSITORY_ROOT, tempDir } from '../harness/index.ts';

const PASSES = `test('passes', () => {});`;
const FAILS = `test('fails', () => { throw new Error(); });`;
const FAILS_ONCE = `test('fails once', () => { if (mkdirSync(__filename + '.ran', { recursive: true })) throw new Error(); });`;
const LEAKS = `test('leaks', () => void setTimeout(() => {}, 30_000));`;

const GATE = { checksSkips: true };

function run(bodies: string[][], options: object) {
  const cwd = tempDir('batches');
  const batches = bodies.map((batch, i) =>
    batch.map((body, k) => {
      const path = join(cwd, `${i}${k}.cjs`);
      writeFileSync(path, `const test = require('node:test'), { mkdirSync } = require('node:fs'); ${body}`);
      return { name: `file${i}${k}`, path };
    }),
  );
  const module = pathToFileURL(join(REPOSITORY_ROOT, 'scripts/test-batches.ts'));
  const call = `runBatches(...${JSON.stringify([batches, { cwd, ...options }])})`;
  const program = `import(${JSON.stringify(module)}).then((m) => { process.exitCode = m.${call} ? 0 : 3; })`;
  const env = { ...process.env, NODE_TEST_CONTEXT: undefined };
  return spawnSync(process.execPath, ['-e', program], { env, encoding: 'utf8' });
}

test('a process that outlives its tests fails', () => {
  const { status, stdout } = run([[LEAKS], [PASSES, LEAKS]], { exitTimeoutMs: 100 });
  assert.equal(status, 3, stdout);
  assert.match(stdout, /file00 left these open.*file10, file11 left these open/s);
});

test('passing batches pass, and each prints its CPU time', () => {
  const { status, stdout } = run([[PASSES], [PASSES, PASSES]], GATE);
  assert.equal(status, 0, stdout);
  assert.match(stdout, /\d s of CPU time: file00\n.*\d s of CPU time: file10, file11\n/s);
});

test('a name selects tests, and fails if it selects none', () => {
  const batches = [[FAILS], [PASSES, FAILS]];
  assert.equal(run(batches, { namePattern: '^pass' }).status, 0);
  assert.equal(run(batches, { namePattern: 'misspelled' }).status, 3);
});

for (const [what, others] of Object.entries({
  'a failure': [[FAILS]],
  'a failed hook': [[`${PASSES} test.after(() => { throw new Error(); });`]],
  'a late error': [[`test('late', () => void setTimeout(() => { throw new Error(); }, 100));`]],
  'a crash': [[`process.kill(process.pid, 'SIGKILL');`]],
  'an unlisted skip': [[`test('skipped', { skip: 'too hard' });`]],
  'a failure that would not happen again': [[FAILS_ONCE]],
})) {
  test(`${what} fails the run`, () => {
    assert.equal(run([[PASSES], ...others], GATE).status, 3);
  });
}
