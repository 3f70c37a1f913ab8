import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../tests/support/fixtures/manual-clock.ts';
import { Reason } from '../../rpc/wire/index.ts';
import { AbandonedRequests } from './abandoned-requests.ts';

test("a client's deadline counts from the headers, or from an earlier arrival", () => {
  const abandoned = new AbandonedRequests(new ManualClock(), 7000);
  const slowBody = { arrivedAt: 900, timeoutMs: 1000, deadlineAt: 1100 };
  const heldAtStart = { arrivedAt: 50, timeoutMs: 1000, deadlineAt: 1100 };
  assert.deepEqual(
    [slowBody, heldAtStart].map((call) => abandoned.clientDeadlineOf(call, 950)),
    [1100, 1050],
  );
  assert.equal(abandoned.refusalOf(slowBody, 1099), undefined);
  assert.equal(abandoned.refusalOf(slowBody, 1100), Reason.DEADLINE_EXCEEDED);
});
