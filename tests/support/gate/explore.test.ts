/** `.ci/run explore`, with planted explorations. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { skip, startGate } from './gate.ts';

/** A search that has failed does not run again, so these end long before their time is up. */
const PLANTED = `
  third_fails() { echo >>"$TMPDIR/runs"; [ "$(wc -l <"$TMPDIR/runs")" -lt 3 ]; }
  step_random() {
    search 100 5 rounds false {seed} {count}
    search 100 5 rounds third_fails {seed}
    search 100 5 rounds echo skipped: no privilege
    once echo the fixed part
  }
  step_fixed() { :; }
  EXPLORATIONS=(random fixed) ALONE=(random fixed)`;

test('with a budget, it continues after a failure with new seeds, and reports', { skip }, async () => {
  const { code, output } = await startGate(`${PLANTED}\nmain explore --minutes 10`).ended;
  assert.equal(code, 1, output);
  assert.equal(new Set(output.match(/third_fails \d+/g)).size, 3, output);
  assert.match(output, /=== passed\n +10 rounds +third_fails \{seed\}\n\n/);
  assert.match(output, /=== left out\n.*: fixed\n.*: parts of random\nrandom was skipped: no privilege\n/);
  assert.match(output, /=== failed\n.*replay: false \d+ 5\n.*replay: third_fails \d+\n/s);
});

test('without a budget, everything runs at its full size, also after a failure', { skip }, async () => {
  const { code, output } = await startGate(`${PLANTED}\nmain explore`).ended;
  assert.equal(code, 1, output);
  assert.match(output, /^the fixed part$/m);
  assert.match(
    output,
    /100 rounds +third_fails.*\n\nrandom +\S+ FAILED.*\nreplay: false \d+ 100\nfixed +\S+ ok/,
  );
});

test('a search that hangs fails', { skip }, async () => {
  const script = 'step_hangs() { search 1 1 runs sleep 900; }; main explore --minutes 10 hangs';
  const { code, output } = await startGate(script, { QUOIN_DEADLINE_SECONDS: '1' }).ended;
  assert.equal(code, 1, output);
  assert.match(output, /=== failed\nhangs +\S+ TIMEOUT.*\nreplay: /);
});

test('what does not fit into the budget is left out, and does not count as passed', { skip }, async () => {
  const script = 'step_long() { search 1 1 runs sleep 900; search 1 1 runs sleep 900; }';
  const { code, output } = await startGate(`${script}; work=$TMPDIR; explore_for 2 long`).ended;
  assert.equal(code, 1, output);
  assert.match(output, /no time for long: sleep 900\n.*=== failed\nNo search has passed/s);
});

test('wrong arguments are rejected', { skip }, async () => {
  for (const words of ['--minutes', '--minutes 0', '--minutes=soon', '--hours 1', '--minutes 1 nothing'])
    assert.equal((await startGate(`${PLANTED}\nmain explore ${words}`).ended).code, 2, words);
});
