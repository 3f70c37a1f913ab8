/**
 * An etcd member that has crashed can lead while its commit index is behind its database. The database in its snapshot then
 * contains entries after the message's index. Raft still delivers those entries, and the state machine must not apply them twice.
 */

import type { ConfChangeStep, ConfState } from '../../raft/index.ts';
import type { Cluster } from '../membership/index.ts';

export interface DatabaseAhead {
  /** The last entry that the database contains. */
  readonly index: number;
  readonly term: number;
  /** True if the member list contains that entry too, as from etcd 3.6 on. etcd 3.5 sends the list at the message's index. */
  readonly includesMembers: boolean;
}

/**
 * True if Raft must receive a change that the member list already contains. The change cannot be validated again, so the list
 * shows whether it was accepted. From 3.7 on etcd announces the configuration of the list itself, and Raft needs no change.
 */
export function isNeededByRaft({ type, nodeId }: ConfChangeStep, list: Cluster, conf: ConfState): boolean {
  const isCurrent =
    conf.voters.length + conf.learners.length === list.list().length &&
    list.list().every(({ id, isLearner }) => (isLearner ? conf.learners : conf.voters).includes(id));
  if (isCurrent || type === 'update' || !list.knows(nodeId)) return false;
  if (type === 'remove') return list.isRemoved(nodeId);
  return type === 'add-learner' ? !conf.voters.includes(nodeId) : list.get(nodeId)?.isLearner !== true;
}
