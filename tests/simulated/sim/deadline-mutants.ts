/** Breaches of the rules for the deadlines of writes (docs/decisions/0028-deadlines-of-writes.md). */
import type { ClusterMutant } from './cluster-mutants.ts';

const DEADLINES = 'member/server/deadlines/write-deadlines';

export const DEADLINE_MUTANTS: readonly ClusterMutant[] = [
  {
    name: 'deadlines: the leader ignores the deadline of a forwarded write',
    patches: [{ file: DEADLINES, find: 'times.every((time) => now < time)', replace: 'true' }],
  },
  {
    name: 'deadlines: the first append of a term has no timestamp',
    patches: [{ file: 'member/peer/etcd/append-stream', find: 'timestamp?.()', replace: '0' }],
    scenarios: 'deadlines',
  },
  {
    name: 'deadlines: a former leader relays a write without its deadline',
    patches: [{ file: DEADLINES, find: 'deadlines: restated', replace: 'deadlines: undefined' }],
    scenarios: 'deadlines',
  },
];
