import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../tests/support/fixtures/manual-clock.ts';
import { etcdEntries } from '../../../tests/support/fixtures/server/entry-format.ts';
import { EMPTY_BYTES } from '../../base/stdx/index.ts';
import { Reason, RequestKind } from '../../rpc/wire/index.ts';
import { AbandonedRequests } from './abandoned-requests.ts';
import { Proposals } from './proposals.ts';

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

test('a write whose deadline may have passed during a pause is refused with an error that allows a repeat', () => {
  const clock = new ManualClock();
  const abandoned = new AbandonedRequests(clock, 7000);
  abandoned.follow({ acceptedCount: 0 });
  clock.advance(3000);
  abandoned.noteTick(clock.now(), 2500);
  const readAt = clock.now();
  while (clock.runDeferred());
  clock.advance(1);
  const proposals = new Proposals(0, etcdEntries());
  const errors: string[] = [];
  for (const timeoutMs of [0.5, 2000, 5000]) {
    const call = { finished: false, arrivedAt: readAt, timeoutMs, deadlineAt: readAt + timeoutMs };
    proposals.add(RequestKind.PUT, EMPTY_BYTES, 0, 0, {
      call,
      reply() {},
      finish: (_, text) => errors.push(text),
    });
  }
  const batch = proposals.takeBatch();
  proposals.dropAbandoned(batch, abandoned, clock.now());
  assert.deepEqual(errors, ['context deadline exceeded', 'there is no connection available']);
  assert.deepEqual(
    batch.map(({ deadline }) => deadline),
    [readAt - 2500 + 5000],
  );
});

test('a client may repeat a write that the leader has dropped early, unless a later leader may have it', () => {
  const abandoned = new AbandonedRequests(new ManualClock(), 7000);
  const proposals = new Proposals(0, etcdEntries());
  const call = { finished: false, arrivedAt: 0, timeoutMs: 2000, deadlineAt: 2000 };
  const errors: string[] = [];
  for (const [at, mayBeRepeated] of [false, true].entries()) {
    proposals.add(RequestKind.PUT, EMPTY_BYTES, 0, 0, {
      call,
      reply() {},
      finish: (_, text) => errors.push(text),
    });
    proposals.failLate(at + 1, mayBeRepeated, abandoned, 1500);
  }
  assert.deepEqual(errors, ['there is no connection available', 'etcdserver: request timed out']);
});
