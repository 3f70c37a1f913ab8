/** Simulated members run under the supervisor and with failover, as a server does. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Supervisor } from '../../../src/member/lifecycle/index.ts';
import { Member } from '../../../src/member/server/index.ts';
import { simulate as simulateCluster } from '../../../src/programs/exports/testing.ts';
import { LabRun, labScript } from '../../../src/simulation/lab/index.ts';
import { type SimulationResult, simulate } from '../../../src/simulation/sim/index.ts';
import { environment } from './environment.ts';

/** Returns the switches that any member was started with during `run`. */
async function switchesDuring(t: TestContext, run: () => Promise<unknown>): Promise<string[]> {
  const start = t.mock.method(Member.prototype, 'start');
  const supervise = t.mock.method(Supervisor.prototype, 'start');
  const result = (await run()) as Partial<SimulationResult> | undefined;
  const found: string[] = [];
  // A member that fails over like etcd is a simulated fault.
  const waits = start.mock.calls.some((call) => (call.this as Member).options.waitsForTimeouts);
  if (waits && !result?.faults?.rollbacks) found.push('waitsForTimeouts');
  assert.ok(start.mock.callCount() > 0);
  if (supervise.mock.callCount() === 0) found.push('unsupervised');
  t.mock.restoreAll();
  return found;
}

const runLab = (options: Parameters<typeof labScript>[2]) => async () =>
  (await LabRun.create(labScript(1, 3, options))).runUntil({ ms: 1500 });

test('the simulator, simulate() and the Lab run the member that ships', async (t) => {
  const input = { seed: 1, minutes: 0.01, light: true, ...environment };
  for (const run of [
    () => simulate(input),
    () => simulate({ ...input, autopilot: true }),
    () => simulate({ ...input, mistakes: true }),
    async () => (await simulateCluster(3, { seed: 1 })).close(),
    runLab({}),
  ]) {
    assert.deepEqual(await switchesDuring(t, run), []);
  }
});

test('the Lab can switch failover off', async (t) => {
  assert.deepEqual(await switchesDuring(t, runLab({ failover: false })), ['waitsForTimeouts']);
});
