/** The metrics of a member's place in its cluster, which etcd does not have. */

import { includesUrl } from '../../../base/stdx/index.ts';
import type { Condition, Conflict } from '../../lifecycle/index.ts';
import type { Member } from '../../server/index.ts';
import { conditionMessage } from '../inspection/condition.ts';
import type { Exposition, Labels } from './exposition.ts';

const PHASES: readonly Condition['phase'][] = ['starting', 'waiting', 'repairing', 'serving'];
const CONFLICT_KINDS: readonly Conflict['kind'][] = ['history', 'cluster', 'twin', 'replaced'];

/** `member` is undefined while it does not run. */
export function writeConditionMetrics(
  out: Exposition,
  condition: Condition,
  member: Member | undefined,
): void {
  const { name, clusterId, history, wantedCount, wantedDigest } = conditionMessage(condition);
  out.series(
    'quoin_member_info',
    'gauge',
    'The identity of this member. A label is empty while its value is unknown. The label history identifies the cluster incarnation. Members with the same list of desired members have the same digest.',
    [[{ name, cluster_id: clusterId, history, wanted_digest: wantedDigest }, 1]],
  );
  out.series(
    'quoin_member_phase',
    'gauge',
    '1 for the phase that this member is in (starting, waiting, repairing or serving), and 0 for the others.',
    PHASES.map((phase) => [{ phase }, Number(phase === condition.phase)]),
  );
  if (wantedCount > 0)
    out.gauge(
      'quoin_members_wanted',
      'The desired number of members, which the autopilot maintains.',
      wantedCount,
    );
  if (member !== undefined) writeMembership(out, member, condition.wanted ?? []);
  out.series(
    'quoin_conflicts',
    'gauge',
    'The number of conflicts with other processes in the last minute, by kind: history (a separate cluster with the same cluster ID), cluster (the address of a desired member belongs to another cluster), twin (two processes use one name or ID) or replaced (the archive records that a restore has replaced this cluster).',
    CONFLICT_KINDS.map((kind) => [{ kind }, condition.conflicts.filter((each) => each.kind === kind).length]),
  );
  out.gauge('quoin_copies', 'The number of preserved data directories, in copies/.', condition.copies.count);
  out.gauge(
    'quoin_copies_bytes',
    'The total size of the preserved data directories, in copies/.',
    condition.copies.bytes,
  );
  out.gauge(
    'quoin_recoveries',
    'The number of times in short succession that this member has repaired its files or rejoined under a new ID.',
    condition.recoveries,
  );
  out.gauge(
    'quoin_withdrawn_memory_needed_bytes',
    'The memory that this member needs in order to serve again, if it has withdrawn (stopped serving for lack of memory). Otherwise 0.',
    condition.memoryNeededBytes ?? 0,
  );
  out.gauge(
    'quoin_forced_start',
    '1 if this process was started with --force-new-cluster.',
    Number(condition.isForced),
  );
}

/** `wanted` has entries of the form `NAME=URL`. */
function writeMembership(out: Exposition, member: Member, wanted: readonly string[]): void {
  const members = member.machine.cluster.list();
  const voters = members.filter(({ isLearner }) => !isLearner);
  out.gauge('quoin_members_voting', 'The number of voters that this member knows.', voters.length);
  out.series(
    'quoin_peer_info',
    'gauge',
    'Always 1; the labels are the ID and the name of each member that has started, including this one.',
    members
      .filter(({ name }) => name !== '')
      .map(({ id, name }): [Labels, number] => [{ Remote: id.toString(16), member: name }, 1]),
  );
  // A voter has no name until it has started.
  const isVoter = (name: string): boolean =>
    voters.some(
      (voter) => voter.name === name || voter.peerUrls.some((url) => includesUrl(wanted, `${name}=${url}`)),
    );
  const names = new Set(wanted.map((each) => each.split('=')[0]!));
  out.series(
    'quoin_wanted_member_missing',
    'gauge',
    '1 for each desired member that is not a voter, and 0 for the others.',
    [...names].map((name) => [{ member: name }, Number(!isVoter(name))]),
  );
}
