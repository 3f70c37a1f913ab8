/** The verdicts of scripts/test-batches.mjs, on which the gate depends. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { REPOSITORY_ROOT, tempDir } from './index.js';

const PASSES = `test('passes', () => {});`;
const FAILS = `test('fails', () => { throw new Error(); });`;
const FAILS_ONCE = `test('fails once', () => { if (mkdirSync(__filename + '.ran', { recursive: true })) throw new Error(); });`;
const LEAKS = `test('leaks', () => void setTimeout(() => {}, 30_000));`;

const GATE = { checksSkips: true, retries: true };

function run(bodies: string[][], options: object) {
  const cwd = tempDir('batches');
  const batches = bodies.map((batch, i) =>
    batch.map((body, k) => {
      const path = join(cwd, `${i}${k}.cjs`);
      writeFileSync(path, `const test = require('node:test'), { mkdirSync } = require('node:fs'); ${body}`);
      return { name: `file${i}${k}`, path };
    }),
  );
  const module = pathToFileURL(join(REPOSITORY_ROOT, 'scripts/test-batches.mjs'));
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

test('only the gate retries a batch, and it names that batch', () => {
  assert.equal(run([[FAILS_ONCE]], {}).status, 3);
  const { status, stdout } = run([[PASSES], [PASSES, FAILS_ONCE]], GATE);
  assert.equal(status, 0, stdout);
  assert.deepEqual(stdout.match(/^Flaky.*/gm), ['Flaky, passed on retry: file10, file11']);
});

for (const [what, others] of Object.entries({
  'a failure': [[FAILS]],
  'a failed hook': [[`${PASSES} test.after(() => { throw new Error(); });`]],
  'a late error': [[`test('late', () => void setTimeout(() => { throw new Error(); }, 100));`]],
  'a crash': [[`process.kill(process.pid, 'SIGKILL');`]],
  'an unlisted skip': [[`test('skipped', { skip: 'too hard' });`]],
  'two more flaky batches': [[FAILS_ONCE], [FAILS_ONCE]],
})) {
  test(`a successful retry does not hide ${what}`, () => {
    assert.equal(run([[FAILS_ONCE], ...others], GATE).status, 3);
  });
}
