/** Compares the database of a snapshot with the message that announced it. */

import { MalformedError } from '../../../base/stdx/index.ts';
import type { Snapshot } from '../../../raft/index.ts';
import type { EtcdDatabase } from '../../../store/formats/index.ts';
import type { Cluster } from '../../../store/membership/index.ts';
import type { DatabaseAhead } from '../../../store/state-machine/index.ts';

/** Returns how far the database is ahead of the message, if it is. `members` are those of the message. Throws MalformedError. */
export function checkDatabase(
  { index, term, cluster }: EtcdDatabase,
  members: Cluster,
  announced: Snapshot,
  ownIndex: number,
): DatabaseAhead | undefined {
  const isAhead = index > announced.index && term >= announced.term;
  if (!isAhead && (index !== announced.index || term !== announced.term)) {
    throw new MalformedError(
      `the database is at entry ${index} of term ${term}, but the snapshot is at entry ${announced.index} of term ${announced.term}`,
    );
  }
  // Clients may have seen the revisions of an earlier snapshot that was further ahead.
  if (index < ownIndex)
    throw new MalformedError(`the database is at entry ${index}, but this member's is at entry ${ownIndex}`);
  const includesMembers = isAhead && outlineOf(members) === outlineOf(cluster);
  const ids = [...announced.confState.voters, ...announced.confState.learners];
  const matches = includesMembers
    ? ids.every((id) => members.knows(id))
    : ids.length === members.list().length && ids.every((id) => members.get(id) !== undefined);
  if (!matches) throw new MalformedError("the snapshot's member list does not match its Raft configuration");
  return isAhead ? { index, term, includesMembers } : undefined;
}

/** What changes of membership affect. A missing name reveals the stale records of etcd 3.5.1 to 3.5.19, which miss promotions. */
function outlineOf(cluster: Cluster): string {
  const members = cluster
    .list()
    .map(({ id, isLearner, peerUrls, name }) => [id, isLearner, peerUrls, name === '']);
  return `${members} ${cluster.removedIds().map(String).sort()}`;
}
