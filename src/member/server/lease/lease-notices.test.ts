import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LeaseDeadlines, Lessor } from '../../../store/lease/index.ts';
import { LeaseNotices } from './lease-notices.ts';

test('hundreds of leases end with one write of the log, also where each takes an entry', () => {
  let now = 0;
  let entries = 0;
  const lessor = new Lessor();
  const deadlines = new LeaseDeadlines(lessor, 1000, () => now);
  const notices = new LeaseNotices(deadlines, () => void entries++);
  notices.begin(3);
  deadlines.promote();
  for (let id = 1n; id <= 5000n; id++) lessor.grant(id, 2);
  now = 2000;
  notices.scan();
  assert.ok(entries >= 200 && entries <= 1000, `${entries} entries`);
});
