/**
 * Converts a stopped etcd member's database, and the log entries after it, into the state of a Quoin member. Ids,
 * terms, indexes and the vote are kept, so members that are migrated in place one by one, each from its own directory,
 * still form the same cluster. As after any restart, the next election decides which uncommitted entries survive.
 */

import { MalformedError } from '../../../base/stdx/index.ts';
import { type Entry, EntryKind, type HardState } from '../../../raft/index.ts';
import { BoltFile, type BoltSource, CorruptBoltError } from '../../bolt/index.ts';
import { UNKNOWN_RELEASE } from '../../membership/index.ts';
import type { Backend } from '../../mvcc/index.ts';
import { EtcdPeers, type Identity, Persisted } from '../../state-machine/index.ts';
import type { SnapshotMarker } from '../../storage/index.ts';
import { SnapshotError } from '../snapshot/snapshot-error.ts';
import { importRecords } from '../snapshot/snapshot-import.ts';
import { EtcdDataError } from './errors.ts';
import {
  type EtcdDatabase,
  MINOR_MIN,
  minorOf,
  readEtcdDatabase,
  refuseCorruptAlarm,
  writeAgreement,
} from './etcd-database.ts';
import { type EtcdMembership, membershipOf } from './membership.ts';
import type { EtcdLog } from './wal-reader.ts';

/** Applied entries are kept for lagging followers: as many as etcd keeps, up to a size limit. */
const ENTRIES_KEPT = 5000;
const BYTES_KEPT = 16 * 1024 * 1024;

/** The log of the new directory. */
export interface TakenLog {
  readonly identity: Identity;
  readonly membership: EtcdMembership;
  readonly marker: SnapshotMarker;
  readonly hardState: HardState;
  /** The entries after the marker, unchanged. */
  readonly entries: readonly Entry[];
}

/** Verifies the whole file and reads its metadata. Throws {@link EtcdDataError}. */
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

/** The entries up to this index are not needed from the log. */
export function unneededUpTo({ index }: EtcdDatabase): number {
  return Math.max(0, index - ENTRIES_KEPT);
}

/**
 * The log that belongs to the database's state. Throws {@link EtcdDataError} if the two do not belong together. `mayBeRemoved`
 * is for a member that can join its cluster again by itself.
 */
export function matchParts(
  database: EtcdDatabase,
  log: EtcdLog,
  path: string,
  mayBeRemoved = false,
): TakenLog {
  return explained(path, () => {
    checkContinuity(database, log, path);
    const membership = membershipOf(database, log, path);
    if (!mayBeRemoved && membership.cluster.isRemoved(log.memberId)) {
      throw new EtcdDataError(
        path,
        'the member has been removed from its cluster; with --autopilot, Quoin migrates the data directory and joins the cluster as a new member',
      );
    }
    checkMembers(database, log, membership, path);
    const { confState } = membership;
    const { index, term } = markerOf(database, log, membership);
    const entries = log.entries.filter((entry) => entry.index > index);
    return {
      identity: { clusterId: log.clusterId, memberId: log.memberId },
      membership,
      marker: { index, term, confState },
      hardState: { ...log.hardState, commit: Math.max(log.hardState.commit, database.index) },
      entries,
    };
  });
}

/** Fills an empty backend from the database and returns its revision. Throws {@link EtcdDataError}. */
export async function takeState(
  file: BoltFile,
  backend: Backend,
  database: EtcdDatabase,
  log: TakenLog,
  path: string,
): Promise<number> {
  try {
    const { revision } = await importRecords(file, backend, { restartsLeases: true });
    const persisted = new Persisted(log.membership.cluster);
    persisted.identity = log.identity;
    persisted.confState = log.marker.confState;
    // The peers may never have seen etcd, although this member has lost its record of the renewals.
    const etcdPeers = new EtcdPeers();
    etcdPeers.noteFormer(UNKNOWN_RELEASE);
    await backend.commit((tx) => {
      etcdPeers.write(tx);
      writeAgreement(tx, database, log.membership.clusterVersion);
      // The marker is the database's last entry unless earlier ones were kept, and has the right term after a restore.
      persisted.write(
        tx,
        database.index,
        log.marker.index === database.index ? log.marker.term : database.term,
      );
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

/** True if no server has run since `snapshot restore`. etcdctl 3.4 leaves the old cluster's term and members in the database. */
function isFreshlyRestored({ index }: EtcdDatabase, { snapshot, lastIndex, hardState }: EtcdLog): boolean {
  return hardState.term === 1 && snapshot.index === index && lastIndex === index;
}

function checkContinuity(database: EtcdDatabase, log: EtcdLog, path: string): void {
  const { index, term } = database;
  if (index > log.lastIndex) {
    throw new EtcdDataError(
      path,
      `the database ends at entry ${index}, but the log ends at ${log.lastIndex}`,
    );
  }
  const first = log.entries[0]?.index ?? log.lastIndex + 1;
  if (first > index + 1)
    throw new EtcdDataError(path, `entries ${index + 1} to ${first - 1} are missing from the log`);
  const same = log.entries[index - first];
  if (same !== undefined && same.term !== term && !isFreshlyRestored(database, log)) {
    throw new EtcdDataError(
      path,
      `entry ${index} has term ${term} in the database, but term ${same.term} in the log`,
    );
  }
}

function checkMembers(database: EtcdDatabase, log: EtcdLog, membership: EtcdMembership, path: string): void {
  // Nothing is applied yet: the members follow from the log.
  if (database.index === 0) return;
  const { cluster, clusterVersion } = membership;
  const member = `member ${log.memberId.toString(16)}`;
  if (!cluster.knows(log.memberId)) {
    throw new EtcdDataError(
      path,
      `${member} has not caught up with its cluster yet: start etcd and wait until it serves`,
    );
  }
  if (!database.cluster.knows(log.memberId) && !isFreshlyRestored(database, log)) {
    throw new EtcdDataError(
      path,
      `the log belongs to ${member}, but the database belongs to another cluster`,
    );
  }
  const minor = minorOf(clusterVersion, path);
  if (minor > 0 && minor < MINOR_MIN && cluster.list().length > 1) {
    throw new EtcdDataError(
      path,
      `the cluster version is ${clusterVersion}: upgrade all members to etcd 3.5 first`,
    );
  }
}

/** Where the new log begins. No member changes between that entry and the database's last one. */
function markerOf(
  database: EtcdDatabase,
  log: EtcdLog,
  { cluster }: EtcdMembership,
): { index: number; term: number } {
  if (isFreshlyRestored(database, log)) return log.snapshot;
  // A single member has no follower to catch up.
  if (cluster.list().length === 1) return database;
  const applied = log.entries.filter((entry) => entry.index <= database.index);
  let bytes = 0;
  const isEnough = ({ kind, data }: Entry): boolean => {
    bytes += data.length;
    return kind !== EntryKind.NORMAL || bytes > BYTES_KEPT;
  };
  return applied[Math.max(applied.findLastIndex(isEnough), 0)] ?? database;
}
