/**
 * Finds the members of a stopped etcd as etcd does at a start: from the newest snapshot file and the log entries after it. The
 * `members` bucket of the database is not reliable. etcd 3.5.1 to 3.5.19 never update a record in it, so a promoted member stays
 * a learner there. Restores by etcdctl 3.4 leave the members of the old cluster in it, and an upgrade from 3.4 to 3.5.26 or later
 * can mark present members as removed.
 */

import {
  type ConfChangeStep,
  type ConfState,
  EMPTY_CONF_STATE,
  type Entry,
  EntryKind,
  sameConfState,
} from '../../../raft/index.ts';
import { ClusterVersion, MemberAttributes, RequestKind } from '../../../rpc/wire/index.ts';
import { Cluster } from '../../membership/index.ts';
import { changeMembers } from '../../state-machine/index.ts';
import { clusterEffectOf } from '../entry/cluster-entries.ts';
import { changeOf } from '../entry/effects.ts';
import { EtcdDataError } from './errors.ts';
import type { EtcdDatabase } from './etcd-database.ts';
import type { EtcdLog } from './wal-reader.ts';

export interface EtcdMembership {
  readonly cluster: Cluster;
  /** Raft's configuration. It alone says who votes: the member list can show a learner as a voter. */
  readonly confState: ConfState;
  /** Empty if the members have not agreed on one. */
  readonly clusterVersion: string;
}

/** From 3.7 on etcd takes its members from the database. */
const DATABASE_IS_AUTHORITY_SINCE = 7;

/** The membership as of the database's last entry. Throws {@link EtcdDataError} or MalformedError. */
export function membershipOf(database: EtcdDatabase, log: EtcdLog, path: string): EtcdMembership {
  const { snapFile, firstIndex } = log;
  const from = snapFile?.index ?? 0;
  const isComplete = from === database.index || firstIndex <= from + 1;
  if (!isComplete || (snapFile !== undefined && snapFile.store === undefined)) {
    if (database.minor >= DATABASE_IS_AUTHORITY_SINCE) return membershipInDatabase(database);
    throw new EtcdDataError(
      path,
      `the members are unknown: the snapshot file for entry ${log.snapshot.index} is missing or damaged`,
    );
  }
  // An update of a learner has two outcomes, and a data directory does not record the release that wrote it.
  const older = replay(database, log, true);
  const newer = replay(database, log, false);
  if (sameConfState(older.confState, newer.confState)) return keptLearner(database, older) ? newer : older;
  const saved = [older, newer].find(({ confState }) =>
    sameConfState(confState, { ...confState, voters: database.voters }),
  );
  if (saved !== undefined) return saved;
  throw new EtcdDataError(
    path,
    'the voters in the database differ from those in the log: start etcd once on this data directory, stop it, and try again',
  );
}

function membershipInDatabase({ cluster, clusterVersion }: EtcdDatabase): EtcdMembership {
  const voters = cluster.voters().map(({ id }) => id);
  const learners = cluster.learners().map(({ id }) => id);
  return { cluster, confState: { ...EMPTY_CONF_STATE, voters, learners }, clusterVersion };
}

/** True if the database has the updated record of a member that older releases would list as a voter, and it is a learner. */
function keptLearner({ cluster }: EtcdDatabase, older: EtcdMembership): boolean {
  return older.cluster.voters().some(({ id, name, peerUrls }) => {
    const stored = cluster.get(id);
    const isCurrent = stored?.name === name && String(stored.peerUrls) === String(peerUrls);
    return older.confState.learners.includes(id) && isCurrent && stored.isLearner;
  });
}

function replay(database: EtcdDatabase, log: EtcdLog, updateClearsLearner: boolean): EtcdMembership {
  const { snapFile } = log;
  const cluster = snapFile?.store?.cluster.copy() ?? new Cluster();
  let confState = snapFile?.confState ?? EMPTY_CONF_STATE;
  let clusterVersion = snapFile?.store?.clusterVersion ?? '';
  for (const entry of log.clusterEntries) {
    if (entry.index <= (snapFile?.index ?? 0) || entry.index > database.index) continue;
    if (entry.kind === EntryKind.NORMAL) {
      clusterVersion = publish(cluster, entry) ?? clusterVersion;
      continue;
    }
    const step = changeOf(entry, () => 0).changes[0]!;
    // The limit on learners is a flag of etcd, but the database has a record of every member that was ever added.
    const wasAdded = database.cluster.knows(step.nodeId);
    const change = changeOf(entry, () => (wasAdded ? Number.MAX_SAFE_INTEGER : 1));
    const { refusal } = changeMembers(cluster, change, { voters: confState.voters, updateClearsLearner });
    if (refusal === undefined) confState = changedConfState(confState, step);
  }
  return { cluster, confState, clusterVersion };
}

/** Applies a member's name and client URLs. Returns the cluster version if the entry sets that instead. */
function publish(cluster: Cluster, entry: Entry): string | undefined {
  const effect = clusterEffectOf(entry);
  if (effect === undefined) return undefined;
  const [kind, body] = effect;
  if (kind === RequestKind.CLUSTER_VERSION) return ClusterVersion.decode(body).version;
  const { memberId, name, clientUrls } = MemberAttributes.decode(body);
  if (cluster.get(memberId) !== undefined) cluster.amend(memberId, { name, clientUrls });
  return undefined;
}

/** Raft's configuration after a change that was accepted. Members change one at a time, so it is never joint. */
export function changedConfState(confState: ConfState, { type, nodeId }: ConfChangeStep): ConfState {
  if (type === 'update') return confState;
  const edit = (ids: readonly bigint[], isAdded: boolean): bigint[] =>
    [...ids.filter((id) => id !== nodeId), ...(isAdded ? [nodeId] : [])].sort((a, b) => (a < b ? -1 : 1));
  return {
    ...confState,
    voters: edit(confState.voters, type === 'add-voter'),
    learners: edit(confState.learners, type === 'add-learner'),
  };
}
