/** The metrics of a member's place in its cluster, which etcd does not have. */
import type { Condition, Conflict } from '../../lifecycle/index.js';
import type { Member } from '../../server/index.js';
import { conditionMessage } from '../inspection/condition.js';
import type { Exposition } from './exposition.js';

const PHASES: readonly Condition['phase'][] = ['starting', 'waiting', 'repairing', 'serving'];
const CONFLICT_KINDS: readonly Conflict['kind'][] = ['history', 'cluster', 'twin'];

/** `member` is undefined while it does not run. */
export function writeConditionMetrics(
  out: Exposition,
  condition: Condition,
  member: Member | undefined,
): void {
  const { name, clusterId, history, wantedCount, wantedDigest } = conditionMessage(condition);
  out.series('quoin_member_info', 'gauge', 'The identity of this member. A label is empty while unknown.', [
    [{ name, cluster_id: clusterId, history, wanted_digest: wantedDigest }, 1],
  ]);
  out.series(
    'quoin_member_phase',
    'gauge',
    '1 for the phase that this member is in, and 0 for the others.',
    PHASES.map((phase) => [{ phase }, Number(phase === condition.phase)]),
  );
  if (wantedCount > 0)
    out.gauge('quoin_members_wanted', 'The number of members that the autopilot wants.', wantedCount);
  if (member !== undefined) {
    const voters = member.machine.cluster.list().filter(({ isLearner }) => !isLearner);
    out.gauge('quoin_members_voting', 'The number of voters that this member knows.', voters.length);
  }
  out.series(
    'quoin_conflicts',
    'gauge',
    'The processes that this member has refused to work with in the last minute.',
    CONFLICT_KINDS.map((kind) => [{ kind }, condition.conflicts.filter((each) => each.kind === kind).length]),
  );
  out.gauge('quoin_copies', 'The number of copies in the data directory.', condition.copies.count);
  out.gauge('quoin_copies_bytes', 'The size of the copies in the data directory.', condition.copies.bytes);
  out.gauge(
    'quoin_recoveries',
    'The repairs and new IDs that this member has needed in short succession.',
    condition.recoveries,
  );
  out.gauge(
    'quoin_forced_start',
    '1 if this process was started with --force-new-cluster.',
    Number(condition.isForced),
  );
}
