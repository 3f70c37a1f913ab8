/**
 * Implements `--force-new-cluster`: a member that has lost its quorum for good becomes the only member of its cluster
 * and commits the entries in its log. The removal of all other members is then appended as committed entries, which are
 * replayed like any membership change (etcd's restart as a standalone node). The ids do not change, but a new cluster
 * incarnation begins. For a member that is already alone this does nothing.
 */

import type { LogSink, Random } from '../../../base/platform/index.ts';
import { type ConfChangeStep, type Entry, EntryKind, type HardState, NOBODY } from '../../../raft/index.ts';
import { MemberChange } from '../../../rpc/wire/index.ts';
import { Cluster, type Member } from '../../../store/membership/index.ts';
import { changeMembers, type StateMachine } from '../../../store/state-machine/index.ts';
import type { RecoveredWal, Wal } from '../../../store/storage/index.ts';
import type { EntryFormat } from '../../server/index.ts';
import type { Incarnation } from '../incarnation/incarnation.ts';
import { BootstrapError } from './bootstrap-error.ts';

/** Returns the membership at the last committed entry, including changes that the state machine has not applied. */
function membersAt(machine: StateMachine, entries: readonly Entry[], format: EntryFormat): Cluster {
  const cluster = new Cluster();
  for (const member of machine.cluster.list()) cluster.add(member);
  for (const id of machine.cluster.removedIds()) cluster.remove(id);
  for (const entry of entries) {
    if (entry.kind === EntryKind.NORMAL || entry.index <= machine.appliedIndex) continue;
    changeMembers(cluster, format.decodeChange(entry));
  }
  return cluster;
}

/**
 * A leader may have acknowledged writes without telling this member that they were committed, so they are kept, unlike in etcd.
 * The log ends before an uncommitted membership change, which could remove this member or leave nothing to force.
 */
function keptEntries(entries: readonly Entry[], commit: number): readonly Entry[] {
  const end = entries.findIndex(({ index, kind }) => index > commit && kind !== EntryKind.NORMAL);
  return end === -1 ? entries : entries.slice(0, end);
}

interface Step {
  readonly step: ConfChangeStep;
  readonly context: Partial<MemberChange>;
}

/** Returns the changes that make `self` the only member. Its promotion comes first, so there is always a voter. */
function stepsTo(self: Member, members: readonly Member[]): Step[] {
  const promotion: Step = {
    step: { type: 'add-voter', nodeId: self.id },
    context: { ...self, isPromotion: true },
  };
  const removals = members
    .filter(({ id }) => id !== self.id)
    .map(({ id: nodeId }): Step => ({ step: { type: 'remove', nodeId }, context: {} }));
  return self.isLearner ? [promotion, ...removals] : removals;
}

/** Writes the changes to the log and returns the log's new content. */
export async function forceNewCluster(
  wal: Wal,
  recovered: RecoveredWal,
  machine: StateMachine,
  formatOf: (committed: readonly Entry[]) => EntryFormat,
  { sink, random, incarnation }: { sink: LogSink; random: Random; incarnation?: Incarnation | undefined },
): Promise<RecoveredWal> {
  const { memberId, clusterId } = recovered.metadata;
  // The new entries would get indexes that the database skips.
  if (machine.ahead !== undefined) {
    throw new BootstrapError(
      'the log has not caught up with the snapshot that this member received: to use its data, save it with quoinutl export, and restore that snapshot',
    );
  }
  const known = Math.max(recovered.hardState.commit, machine.appliedIndex);
  const kept = keptEntries(recovered.entries, known);
  const commit = Math.max(known, kept.at(-1)?.index ?? 0);
  const dropped = recovered.entries.length - kept.length;
  const format = formatOf(kept);
  const cluster = membersAt(machine, kept, format);
  const self = cluster.get(memberId);
  if (self === undefined) {
    throw new BootstrapError(
      'the member has been permanently removed from the cluster: to use its data, save it with quoinutl export, and restore that snapshot',
    );
  }
  // A new term ensures that no other member ever has different entries with the same index and term.
  const term = recovered.hardState.term + 1;
  // The request ID makes the first entry differ from that of any other start with `--force-new-cluster`.
  const requestId = 1 + Math.floor((random.float() * format.requestIds) / 2);
  const added = stepsTo(self, cluster.list()).map(
    ({ step, context }, i): Entry => ({
      index: commit + 1 + i,
      term,
      kind: EntryKind.CONF_CHANGE,
      data: format.encodeChange(step, MemberChange.create({ ...context, requestId: requestId + i })),
    }),
  );
  if (added.length === 0) return recovered;
  if (commit > known) {
    sink.log('warn', 'committing entries that may not have been acknowledged', {
      'first-index': known + 1,
      'number-of-entries': commit - known,
    });
  }
  if (dropped > 0) sink.log('warn', 'discarding uncommitted WAL entries', { 'number-of-entries': dropped });
  sink.log('warn', 'forcing restart member', {
    'cluster-id': clusterId,
    'local-member-id': memberId,
    'commit-index': commit,
  });
  const hardState: HardState = { term, vote: NOBODY, commit: commit + added.length };
  const write = (): Promise<void> =>
    new Promise((resolve, reject) => {
      wal.append(hardState, added, (error) => (error === undefined ? resolve() : reject(error)));
    });
  const removed = cluster.list().flatMap(({ id }) => (id === memberId ? [] : [id]));
  await (incarnation === undefined ? write() : incarnation.force(added[0]!, removed, write));
  return { ...recovered, hardState, entries: [...kept, ...added] };
}
