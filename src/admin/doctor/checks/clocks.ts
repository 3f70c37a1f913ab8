/** Reports clock skew between members. */
import { type Facts, nameOf } from '../facts.ts';
import type { Finding } from '../finding.ts';

/** Members report only whole seconds. */
const APART_MS_MAX = 2000;

export function checkClocks({ members }: Facts): Finding[] {
  const clocks = members
    .flatMap((member) =>
      member.clockAheadMs === undefined ? [] : [{ name: nameOf(member), aheadMs: member.clockAheadMs }],
    )
    .sort((a, b) => a.aheadMs - b.aheadMs);
  const [first, last] = [clocks[0], clocks.at(-1)];
  if (first === undefined || last === undefined || last.aheadMs - first.aheadMs <= APART_MS_MAX) return [];
  return [
    {
      severity: 'warning',
      code: 'clocks-apart',
      subjects: [first.name, last.name],
      problem: `the clock of ${last.name} is ${Math.round((last.aheadMs - first.aheadMs) / 1000)} s ahead of that of ${first.name}`,
      reason:
        'Members disagree on when certificates and tokens expire, and their logs are hard to correlate.',
      remedy:
        'Synchronize all hosts with the same time servers. Check each host with "chronyc tracking" or "timedatectl".',
      commands: [],
    },
  ];
}
