/** A member that leaks outside its own accounts. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect } from '../../../src/programs/exports/client.ts';
import { eventually, MemberProcess, skipUnless, tempDir } from '../../support/harness/index.ts';
import { metricOf } from '../backup/support.ts';
import { codesOf, doctor, untilFound } from '../ctl/doctor/diagnosis.ts';

const SUSTAINED = 'quoin_anonymous_memory_sustained_bytes';

/** Shortens the interval of the samples, and loses 200 MiB in malloc on SIGUSR2. */
const PRELOAD = `
const every = setInterval;
globalThis.setInterval = (task, ms) => every(task, ms === 10_000 ? 20 : ms);
process.on('SIGUSR2', () => {
  const libc = require(${JSON.stringify(createRequire(import.meta.url).resolve('koffi'))}).load(null);
  libc.func('void *memset(void *, int, size_t)')(libc.func('void *malloc(size_t)')(200 << 20), 1, 200 << 20);
});`;

test('doctor finds a native leak', {
  skip: skipUnless(process.platform === 'linux', 'it needs /proc'),
}, async (t) => {
  const preload = join(tempDir('leak'), 'leak.cjs');
  writeFileSync(preload, PRELOAD);
  const env = { NODE_OPTIONS: `--require ${JSON.stringify(preload)}` };
  const member = await MemberProcess.launch('quoin', { env, flags: ['--memory-limit=256MiB'] });
  t.after(() => member.kill9());
  await eventually(async () => (await metricOf(member, SUSTAINED)) !== undefined);
  assert.ok(!codesOf(await doctor([member.endpoint])).includes('memory-stays-high'));

  process.kill(member.pid, 'SIGUSR2');
  assert.deepEqual(await untilFound([member.endpoint], 'memory-stays-high'), [member.name]);
  await using client = connect(member.endpoint);
  const { members } = await eventually(() => client.rpc.inspection.cluster());
  assert.ok(members[0].report?.metrics.includes(SUSTAINED), 'the console reads this report');
});
