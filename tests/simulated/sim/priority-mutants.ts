/** One breach for each main rule of leader priorities. */
import type { ClusterMutant } from './cluster-mutants.ts';

type Row = readonly [name: string, file: string, find: string, replace: string, scenarios?: string];

const ROWS: readonly Row[] = [
  ['a sick favourite leads', 'follower-health', "if (health !== 'healthy')", 'if (false)'],
  [
    'a favourite need not reach the others',
    'follower-health',
    'connectedVoters < own.connectedVoters',
    'false',
  ],
  ['the leadership moves beside etcd', 'policy', 'if (situation.hasOlderMember)', 'if (false)'],
  ['an arbiter is in no hurry', 'policy', 'isArbiter ? ARBITER_PROBATION_MS :', 'false ? 0 :'],
  ['move-leader ends with the former leader', 'policy', "if (reason === 'move-leader')", 'if (false)'],
  ['failed transfers are repeated without a pause', 'policy', 'pauseMs !== undefined &&', 'false &&'],
  [
    'a restart of the leader resets the limit',
    'handovers',
    'followers?.reportedAttempts(now) ?? 0',
    '0',
    'priority-hours',
  ],
];

export const PRIORITY_MUTANTS: readonly ClusterMutant[] = ROWS.map(
  ([name, file, find, replace, scenarios = 'priority']) => ({
    name: `priority: ${name}`,
    patches: [{ file: `member/server/handover/${file}`, find, replace }],
    scenarios,
  }),
);
