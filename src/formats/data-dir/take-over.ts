/**
 * The state that a member of Quoin's needs to go on from where a member of etcd's stopped: its database, and the log
 * behind it. Ids, terms, indexes and the vote are kept, so that members that are taken over one by one,
 * each from its own directory, are the cluster that they were: which entries at the end of a log count is for their
 * next election to say, as after any restart.
 */

import { BoltFile, type BoltSource, CorruptBoltError } from '../../bolt/index.js';
import type { Cluster } from '../../membership/index.js';
import type { Backend } from '../../mvcc/index.js';
import {
  type ConfState,
  EMPTY_CONF_STATE,
  type Entry,
  EntryKind,
  type HardState,
  sameConfState,
} from '../../raft/index.js';
import { type Identity, Persisted } from '../../state-machine/index.js';
import { MalformedError } from '../../stdx/index.js';
import type { SnapshotMarker } from '../../storage/index.js';
import { SnapshotError } from '../snapshot/snapshot-error.js';
import { importRecords } from '../snapshot/snapshot-import.js';
import { EtcdDataError } from './errors.js';
import { type EtcdDatabase, readEtcdDatabase, refuseCorruptAlarm, writeAgreement } from './etcd-database.js';
import type { EtcdLog } from './wal-reader.js';

/** Entries that the database has already are kept for members that are behind: as many as etcd keeps, if they are small. */
const ENTRIES_KEPT = 5000;
const BYTES_KEPT = 16 * 1024 * 1024;

/** The log of the new directory. */
export interface TakenLog {
  readonly identity: Identity;
  readonly marker: SnapshotMarker;
  readonly hardState: HardState;
  /** Behind the marker, as they are. */
  readonly entries: readonly Entry[];
}

/** Looks over the whole file and reads what it says of itself. Throws {@link EtcdDataError}. */
export function openEtcdDatabase(
  source: BoltSource,
  path: string,
): { file: BoltFile; database: EtcdDatabase } {
  return explained(path, () => {
    const file = new BoltFile(source);
    for (const _ of file.check());
    const database = readEtcdDatabase(file, path);
    refuseCorruptAlarm(file, path);
    return { file, database };
  });
}

/** The entries up to this one are not needed of a log; a member alone has no follower that is behind. */
export function unneededUpTo({ index, cluster }: EtcdDatabase): number {
  const kept = cluster.list().length > 1 ? ENTRIES_KEPT : 1;
  return Math.max(0, index - kept);
}

/** The log that belongs to the database's state. Throws {@link EtcdDataError} if the two do not belong together. */
export function matchParts(database: EtcdDatabase, log: EtcdLog, path: string): TakenLog {
  return explained(path, () => {
    const confState = confStateOf(database.cluster);
    checkContinuity(database, log, path);
    checkMembers(database, log, confState, path);
    const { index, term } = markerOf(database, log.entries);
    const entries = log.entries.filter((entry) => entry.index > index);
    return {
      identity: { clusterId: log.clusterId, memberId: log.memberId },
      marker: { index, term, confState },
      hardState: { ...log.hardState, commit: Math.max(log.hardState.commit, database.index) },
      entries,
    };
  });
}

/** Fills an empty backend with the state of the database; its revision. Throws {@link EtcdDataError}. */
export async function takeState(
  file: BoltFile,
  backend: Backend,
  database: EtcdDatabase,
  log: TakenLog,
  path: string,
): Promise<number> {
  try {
    const { revision } = await importRecords(file, backend, 0);
    const persisted = new Persisted(database.cluster);
    persisted.identity = log.identity;
    persisted.confState = log.marker.confState;
    await backend.commit((tx) => {
      writeAgreement(tx, database);
      persisted.write(tx, database.index, database.term);
    });
    return revision;
  } catch (error) {
    throw inWords(error, path);
  }
}

function explained<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw inWords(error, path);
  }
}

function inWords(error: unknown, path: string): unknown {
  const isDamage = [CorruptBoltError, MalformedError, SnapshotError].some((type) => error instanceof type);
  return isDamage ? new EtcdDataError(path, (error as Error).message) : error;
}

/** The voters of a cluster of etcd's: there members change one at a time. */
export function confStateOf(cluster: Cluster): ConfState {
  return {
    ...EMPTY_CONF_STATE,
    voters: cluster.voters().map(({ id }) => id),
    learners: cluster.learners().map(({ id }) => id),
  };
}

function checkContinuity({ index, term }: EtcdDatabase, log: EtcdLog, path: string): void {
  if (index > log.lastIndex) {
    throw new EtcdDataError(
      path,
      `the database goes up to entry ${index}, but the log ends at ${log.lastIndex}`,
    );
  }
  const first = log.entries[0]?.index ?? log.lastIndex + 1;
  if (first > index + 1)
    throw new EtcdDataError(path, `entries ${index + 1} to ${first - 1} are missing in the log`);
  const same = log.entries[index - first];
  if (same !== undefined && same.term !== term) {
    throw new EtcdDataError(
      path,
      `entry ${index} is of term ${term} in the database, of ${same.term} in the log`,
    );
  }
}

/** The members of the database must be those of raft's configuration: other files may have been put in its place. */
function checkMembers(
  { index, cluster }: EtcdDatabase,
  log: EtcdLog,
  confState: ConfState,
  path: string,
): void {
  if (cluster.isRemoved(log.memberId))
    throw new EtcdDataError(path, 'the member has been removed from its cluster');
  if (cluster.get(log.memberId) === undefined) {
    throw new EtcdDataError(
      path,
      `member ${log.memberId.toString(16)}, whose log it is, is none of the database`,
    );
  }
  const { snapshot, entries } = log;
  const since = entries.filter((entry) => entry.index > snapshot.index && entry.index <= index);
  const isKnown = snapshot.confState.voters.length > 0 && since.length === index - snapshot.index;
  const isUnchanged = since.every(({ kind }) => kind === EntryKind.NORMAL);
  if (isKnown && isUnchanged && !sameConfState(snapshot.confState, confState)) {
    throw new EtcdDataError(path, 'the members in the database are not those of the log');
  }
}

/** The beginning of the new log: behind it no member changes up to the database's state. */
function markerOf({ index, term }: EtcdDatabase, entries: readonly Entry[]): { index: number; term: number } {
  const applied = entries.filter((entry) => entry.index <= index);
  let bytes = 0;
  const isEnough = ({ kind, data }: Entry): boolean => {
    bytes += data.length;
    return kind !== EntryKind.NORMAL || bytes > BYTES_KEPT;
  };
  return applied[Math.max(applied.findLastIndex(isEnough), 0)] ?? { index, term };
}
