/** `doctor` says why the voter with the highest priority does not lead. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { diagnose } from '../../../../src/admin/doctor/diagnose.ts';
import { STAY_REASONS } from '../../../../src/member/server/index.ts';
import { FINDINGS } from '../../../../web/console/texts/findings.ts';
import { factsOf, memberWith, metricsWith } from './healthy.ts';

/** Member a leads. Without a reason, it reports neither priorities nor a reason. */
function findingsOf(priorities: readonly number[], reason: string | undefined) {
  const known = Object.fromEntries(
    priorities.map((each, i) => [`quoin_leader_priority{Remote="${i + 1}"}`, each]),
  );
  const own = reason === undefined ? {} : { ...known, [`quoin_leader_misplaced{reason="${reason}"}`]: 1 };
  return diagnose(
    factsOf([1, 2, 3].map((id) => memberWith(id, { metrics: metricsWith(id === 1 ? own : known) }))),
  );
}

test('each reason of the leader has a text in both languages', () => {
  for (const reason of [...STAY_REASONS, undefined]) {
    const [finding, ...others] = findingsOf([1, 0, 2], reason);
    assert.deepEqual([finding?.variant, finding?.subjects, others], [reason ?? 'old-leader', ['c'], []]);
    assert.match(finding!.reason, /a: 1, b: 0, c: 2/);
    assert.ok(`leader-misplaced ${finding!.variant}` in FINDINGS);
  }
});

test('a leader with the highest priority is no finding', () => {
  assert.deepEqual(findingsOf([2, 0, 2], undefined), []);
});
