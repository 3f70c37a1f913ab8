/** Finds out what is still intact in the files of a damaged member. It changes nothing. */

import type { Disk } from '../../../base/platform/index.ts';
import { DamageError, MalformedError } from '../../../base/stdx/index.ts';
import { EntryKind } from '../../../raft/index.ts';
import { Cluster, type Member as ClusterMember } from '../../../store/membership/index.ts';
import type { ReplaceableBackend } from '../../../store/mvcc/index.ts';
import { type Identity, Persisted } from '../../../store/state-machine/index.ts';
import {
  type Checksum,
  CorruptWalError,
  type Replay,
  recoverWal,
  Wal,
} from '../../../store/storage/index.ts';
import type { LogPoint } from '../../server/index.ts';

export interface DamagePorts {
  readonly disk: Disk;
  readonly checksum: Checksum;
  /** Rejects with DamageError if the database cannot be opened. */
  openBackend(): Promise<ReplaceableBackend>;
}

export interface DamageReport {
  /** Undefined if neither the log nor the database has it. */
  readonly identity: Identity | undefined;
  /** Undefined if the log may have lost anything. */
  readonly log: Replay | undefined;
  readonly isDatabaseUsable: boolean;
  /** The peer URLs of the other members; undefined if the files do not tell. */
  readonly peerUrls: readonly string[] | undefined;
  /** The members in the database; undefined if it cannot tell. */
  readonly members: readonly ClusterMember[] | undefined;
  /** True if intact files end before the entry that added this member. */
  readonly isJoining: boolean;
  /** True if the database opens, and no entry has been applied to it. */
  readonly isDatabaseEmpty: boolean;
  /** The last entry that the files show to be committed. */
  readonly committed: LogPoint | undefined;
}

/** `damage` is undefined if the files are thought to be intact. */
export async function assessDamage(
  damage: DamageError | undefined,
  walDir: string,
  ports: DamagePorts,
): Promise<DamageReport> {
  const { replay, isIntact } = await readLog(walDir, ports);
  const database = await readDatabase(ports);
  const identity = replay?.metadata ?? database?.persisted.identity;
  const isWhole = isIntact && (database?.persisted.appliedIndex ?? 0) <= replay!.lastIndex;
  const log = isWhole && damage?.part !== 'log' ? replay : undefined;
  const members = database?.cluster.list() ?? [];
  const others = members.flatMap(({ id, peerUrls }) => (id === identity?.memberId ? [] : peerUrls));
  return {
    identity,
    log,
    isDatabaseUsable: database !== undefined && damage?.part !== 'database',
    peerUrls: members.length > 0 || (log !== undefined && isAloneIn(log)) ? others : undefined,
    members: members.length > 0 ? members : undefined,
    isJoining:
      damage === undefined && identity !== undefined && database?.cluster.knows(identity.memberId) === false,
    isDatabaseEmpty: database?.persisted.appliedIndex === 0,
    committed: lastCommitted(replay, database?.persisted),
  };
}

function lastCommitted(replay: Replay | undefined, persisted: Persisted | undefined): LogPoint | undefined {
  const commit = replay?.hardState.commit ?? 0;
  const logged = replay?.entries.findLast(({ index }) => index <= commit) ?? replay?.marker;
  const applied = persisted && { index: persisted.appliedIndex, term: persisted.appliedTerm };
  const last = (applied?.index ?? 0) > (logged?.index ?? 0) ? applied : (logged ?? applied);
  return last && { index: last.index, term: last.term };
}

function isAloneIn({ marker, entries }: Replay): boolean {
  const { voters, learners } = marker.confState;
  return voters.length + learners.length === 1 && entries.every(({ kind }) => kind === EntryKind.NORMAL);
}

async function readLog(
  walDir: string,
  { disk, checksum }: DamagePorts,
): Promise<{ readonly replay: Replay | undefined; readonly isIntact: boolean }> {
  if (!(await Wal.exists(disk, walDir))) return { replay: undefined, isIntact: false };
  try {
    return { replay: (await recoverWal(disk, walDir, checksum)).replay, isIntact: true };
  } catch (error) {
    if (!(error instanceof CorruptWalError)) throw error;
    return { replay: error.intactPart, isIntact: false };
  }
}

async function readDatabase(
  ports: DamagePorts,
): Promise<{ readonly cluster: Cluster; readonly persisted: Persisted } | undefined> {
  let backend: ReplaceableBackend | undefined;
  try {
    backend = await ports.openBackend();
    const cluster = new Cluster();
    const persisted = new Persisted(cluster);
    persisted.restore(backend);
    return { cluster, persisted };
  } catch (error) {
    if (error instanceof DamageError || error instanceof MalformedError) return undefined;
    throw error;
  } finally {
    await backend?.close();
  }
}
