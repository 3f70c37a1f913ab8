/** Only old links of the Raft Lab select the behaviour of older releases. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { type BootstrapOptions, Supervisor } from '../../../src/member/lifecycle/index.js';
import { Member } from '../../../src/member/server/index.js';
import { simulate as simulateCluster } from '../../../src/programs/exports/testing.js';
import { LabRun, labScript } from '../../../src/simulation/lab/index.js';
import { type SimulationResult, simulate } from '../../../src/simulation/sim/index.js';
import { environment } from './environment.js';

/** From the newest to the oldest. */
const SWITCHES = [
  'behavesAsRelease04',
  'standIns',
  'leavesUnmarked',
  'retriesSnapshotsSteadily',
  'waitsForTimeouts',
  'savesNoWakeUps',
  'writesEachAcknowledgement',
];

/** Returns the switches that any member was started with during `run`. */
async function switchesDuring(t: TestContext, run: () => Promise<unknown>): Promise<string[]> {
  const start = t.mock.method(Member.prototype, 'start');
  const supervise = t.mock.method(Supervisor.prototype, 'start');
  const result = (await run()) as Partial<SimulationResult> | undefined;
  const found = start.mock.calls.flatMap((call) => {
    const options = (call.this as Member).options as unknown as BootstrapOptions;
    const all: Record<string, unknown> = { ...options, leavesUnmarked: options.segments?.leavesUnmarked };
    return SWITCHES.filter((name) => Boolean(all[name]));
  });
  assert.ok(start.mock.callCount() > 0);
  if (supervise.mock.callCount() === 0) found.push('unsupervised');
  t.mock.restoreAll();
  // A rollback to release 0.3 is also a simulated fault.
  const isFault = (name: string): boolean =>
    name === 'waitsForTimeouts' && Boolean(result?.faults?.rollbacks);
  return [...new Set(found)].filter((name) => !isFault(name));
}

const runLab = (options: Parameters<typeof labScript>[2]) => async () =>
  (await LabRun.create(labScript(1, 3, options))).runUntil({ ms: 1500 });

test('the simulator, simulate() and new links run the member that ships', async (t) => {
  const input = { seed: 1, minutes: 0.01, light: true, ...environment };
  for (const run of [
    () => simulate(input),
    () => simulate({ ...input, autopilot: true }),
    () => simulate({ ...input, mistakes: true }),
    () => simulate({ ...input, protocol: 'legacy' }),
    async () => (await simulateCluster(3, { seed: 1 })).close(),
    runLab({}),
  ]) {
    assert.deepEqual(await switchesDuring(t, run), []);
  }
});

test('an old link runs the member of its release', async (t) => {
  assert.deepEqual(await switchesDuring(t, runLab({ linkVersion: 3 })), SWITCHES.slice(0, 2));
  const second = SWITCHES.slice(0, -1);
  assert.deepEqual(await switchesDuring(t, runLab({ linkVersion: 2 })), [...second, 'unsupervised']);
  assert.deepEqual(await switchesDuring(t, runLab({ linkVersion: 1 })), [
    ...second,
    'writesEachAcknowledgement',
    'unsupervised',
  ]);
});
