/** Each incident of the backup's simulation on its own. The simulation compares every restore with its model. */
import assert from 'node:assert/strict';
import { test } from '../../support/fixtures/unhooked-test.ts';
import { simulateBackup } from '../sim/backup/backup-run.ts';
import type { Plan } from '../sim/backup/plan.ts';

const CALM: Plan = {
  size: 1,
  settings: { intervalMs: 500, baseIntervalMs: 12_000, retentionMs: 10_000, verifyIntervalMs: 25_000 },
  bufferBytes: 1 << 20,
  bucket: { latencyMsMax: 30, failureChance: 0, stallChance: 0, pageSize: 20, forbids: 'nothing' },
  ...{ durationMs: 30_000, writePauseMsMax: 750, incidents: [], newHistories: [] },
  ...{ fillsUp: false, hasStandby: true, asksLeader: true, snapshotCount: 8 },
};

/** The title, the plan, and what the run must have counted. */
const SCENARIOS: readonly [string, Partial<Plan>, string][] = [
  ['an outage of the bucket', { incidents: ['outage'] }, 'outage'],
  ['an outage that overflows the buffer', { incidents: ['outage'], bufferBytes: 4096 }, 'outage'],
  ['a full bucket', { incidents: ['full bucket'] }, 'full bucket'],
  ['a bucket that is full of expired objects', { fillsUp: true }, 'bucket full of expired objects'],
  ['a restart of the member', { incidents: ['restart'] }, 'restart'],
  ['a change of leader', { size: 3, incidents: ['leader change'] }, 'leader change'],
  ['a step of the clock', { size: 3, incidents: ['clock step'] }, 'clock step'],
  ['a period without writes', { incidents: ['quiet period'] }, 'quiet period'],
  ['a clone that writes to the same archive', { newHistories: ['clone'] }, 'clone'],
  ['a running copy of the disks', { newHistories: ['disk copy'] }, 'disk copy'],
  ['a rollback of the disks', { newHistories: ['rollback'] }, 'rollback'],
  ['the loss and restore of the cluster', { newHistories: ['succession'] }, 'succession'],
];

for (const [title, plan, counted] of SCENARIOS) {
  test(`restores and the standby are correct after ${title}`, async () => {
    const { violation, log, backup } = await simulateBackup(1, { ...CALM, ...plan });
    assert.equal(violation, undefined, `${log.join('\n')}\n${violation?.stack}`);
    assert.equal(backup[counted], 1);
    assert.ok(backup['restores']! > 0);
  });
}
