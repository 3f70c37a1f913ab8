/** The gate fails on what is planted in it, leaves no process behind, and runs every test file. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { eventually, REPOSITORY_ROOT } from '../harness/index.ts';
import { skip, startGate } from './gate.ts';

/** A detached child, a child without the environment, and a blocked thread that SIGTERM cannot end. */
const HANGS = `step_hangs() {
  echo 'last words'
  setsid sleep 900 & echo $! >>"$TMPDIR/pids"
  env -i sleep 900 & echo $! >>"$TMPDIR/pids"
  node -e 'process.on("SIGTERM", () => {});
    fs.appendFileSync(process.env.TMPDIR + "/pids", String(process.pid));
    fs.writeFileSync(process.env.TMPDIR + "/hangs", "");
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 900000)'
}`;

async function assertEnded(folder: string, count: number): Promise<void> {
  const pids = readFileSync(join(folder, 'pids'), 'utf8').trim().split('\n');
  assert.equal(pids.length, count);
  const states = () => spawnSync('ps', ['-o', 'state=', '-p', pids.join()], { encoding: 'utf8' }).stdout;
  await eventually(() => assert.match(states(), /^[Z\s]*$/));
}

test('a deadline ends every process of a step, and prints its log', { skip }, async () => {
  // The time of a background step counts from the end of the others, so even a deadline of 0 lets it reach its hang.
  const { folder, ended } = startGate(`${HANGS}
    step_waits() { until [ -e "$TMPDIR/hangs" ]; do sleep 0.1; done; }
    deadline_minutes() { if [ "$1" = hangs ]; then echo 0; else echo 5; fi; }
    renice() { :; }
    BACKGROUND=(hangs)
    main hangs waits`);
  const { code, output } = await ended;
  assert.equal(code, 1, output);
  assert.match(output, /why hangs failed\nlast words\n.*sleep 900.*\nhangs +\S+ TIMEOUT.*\nwaits +\S+ ok/s);
  await assertEnded(folder, 3);
});

for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
  test(`${signal} to the gate ends the processes of its steps`, { skip }, async () => {
    const { child, folder, ended } = startGate(`${HANGS}\nmain hangs`);
    await eventually(() => existsSync(join(folder, 'hangs')));
    child.kill(signal);
    assert.notEqual((await ended).code, 0);
    await assertEnded(folder, 3);
  });
}

test('a process that outlives its step is named and ended', { skip }, async () => {
  const { folder, ended } = startGate(`step_leaks() { sleep 900 & echo $! >"$TMPDIR/pids"; }; main leaks`);
  const { code, output } = await ended;
  assert.equal(code, 0, output);
  assert.match(output, /Ending the processes of leaks/);
  await assertEnded(folder, 1);
});

test('the first failed command fails a step in any lane, and each step runs once', { skip }, async () => {
  const { code, output } = await startGate(`
    for each in a b c d e f g; do eval "step_$each() { echo $each >>'$TMPDIR/ran'; false; true; }"; done
    step_shows() { sort "$TMPDIR/ran" | xargs; }
    renice() { :; }
    WIDE=(a b) BACKGROUND=(c) ALONE=(d shows)
    main a b c d e f g shows`).ended;
  assert.equal(code, 1, output);
  assert.match(output, /^a b c d e f g$/m);
  assert.equal(output.match(/^\w +\S+ FAILED/gm)?.length, 7, output);
});

test('a step that has skipped its work is reported, and fails if it was asked for by name', {
  skip,
}, async () => {
  const script = `step_lacks() { echo 'skipped: no privilege'; true; }; GATE=(lacks)`;
  for (const [words, expected] of [
    ['lacks', 1],
    ['', 0],
  ] as const) {
    const { code, output } = await startGate(`${script}; main ${words}`).ended;
    assert.equal(code, expected, output);
    assert.match(output, /^lacks +\S+ SKIPPED/m);
  }
});

const list = (words: string): string[] =>
  execFileSync(process.execPath, ['scripts/test.ts', '--list', ...words.split(' ').filter(Boolean)], {
    cwd: REPOSITORY_ROOT,
    encoding: 'utf8',
  })
    .trim()
    .split('\n');

/** The files that these steps run in full, once for each run. */
async function filesOf(steps: 'GATE' | 'EXTENDED'): Promise<string[]> {
  // Without a PATH, the steps find none of their programs.
  const { output } = await startGate(`
    command_not_found_handle() { [ "$1 \${2-}" != 'npm test' ] || echo "npm test \${*:4}"; }
    work=$TMPDIR
    for each in "\${${steps}[@]}"; do (PATH=$TMPDIR; "step_$each") || true; done`).ended;
  return [...output.matchAll(/^npm test (.*)$/gm)]
    .map(([, words]) => words!)
    .filter((words) => !words.includes('--name'))
    .flatMap((words) => /^(?:--all )?(\S+\.test\.ts)$/.exec(words)?.[1] ?? list(words));
}

test('every test file belongs to a step, and the gate runs none twice', { skip }, async () => {
  const [gate, extended] = [await filesOf('GATE'), await filesOf('EXTENDED')];
  assert.deepEqual(
    list('--all').filter((file) => !gate.includes(file) && !extended.includes(file)),
    [],
  );
  assert.deepEqual(
    gate.filter((file, i) => gate.indexOf(file) !== i),
    [],
  );
});
