import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { Reason } from '../../../rpc/wire/index.ts';
import { PROMOTION_WAIT_MS } from '../limits.ts';
import { type LearnerProbeParts, probeLearner } from './promotion-check.ts';

/** Probes a learner that has all 100 entries of its leader's log. */
function probe(isBackendStalled = false, result = 'ok') {
  const clock = new ManualClock();
  const learner = { id: 2n, learner: true, match: 100 };
  const node = {
    ...{ role: 'leader', lastIndex: 100, status: () => ({ progress: [learner] }) },
    step(): string {
      if (result === 'ok') node.lastIndex++;
      return result;
    },
  };
  const handovers = { mayTakeOver: () => !isBackendStalled };
  const results: unknown[] = [];
  const parts = { node, clock, handovers, schedule() {} } as unknown as LearnerProbeParts;
  probeLearner(parts, 2n, (refusal) => results.push(refusal));
  return { clock, learner, results };
}

test('a learner may be promoted as soon as it has stored a new entry', () => {
  const { clock, learner, results } = probe();
  clock.advance(500);
  assert.deepEqual(results, []);
  learner.match = 101;
  clock.advance(10);
  assert.deepEqual(results, [undefined]);
});

test('a learner is refused if the leader cannot append an entry for it', () => {
  assert.deepEqual(probe(false, 'transferring').results, [Reason.LEARNER_NOT_READY]);
});

test('a learner whose log or backend hangs is refused, although it had the whole log', () => {
  for (const isBackendStalled of [false, true]) {
    const { clock, learner, results } = probe(isBackendStalled);
    if (isBackendStalled) learner.match = 101;
    clock.advance(2 * PROMOTION_WAIT_MS);
    assert.deepEqual(results, [Reason.LEARNER_NOT_READY]);
  }
});
