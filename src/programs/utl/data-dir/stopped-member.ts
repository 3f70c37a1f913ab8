/**
 * The state of a stopped member as startup would build it: the database, with the later log entries applied.
 * Nothing is written to the data directory.
 */
import { existsSync } from 'node:fs';
import { DiskError } from '../../../base/platform/index.ts';
import { DamageError } from '../../../base/stdx/index.ts';
import { NODE_CRC32 } from '../../../host/node/checksum.ts';
import type { DataDirLock } from '../../../host/node/fs/data-dir-lock.ts';
import { NodeDisk } from '../../../host/node/fs/disk.ts';
import { LmdbFileReader } from '../../../host/node/lmdb/reader.ts';
import { foreignLogText } from '../../../member/lifecycle/index.ts';
import { countWrites, type EntryFormat } from '../../../member/server/index.ts';
import { type ConfState, type Entry, EntryKind } from '../../../raft/index.ts';
import { HeaderEncoder, ReplicatedRequestView } from '../../../rpc/wire/index.ts';
import { changedConfState } from '../../../store/formats/index.ts';
import { Cluster } from '../../../store/membership/index.ts';
import { type BackendReader, Store } from '../../../store/mvcc/index.ts';
import {
  readIdentity,
  readStampedState,
  readStatePoint,
  StateMachine,
} from '../../../store/state-machine/index.ts';
import {
  CorruptWalError,
  MemoryBackend,
  OverlayBackend,
  type Replay,
  recoverWal,
  Wal,
} from '../../../store/storage/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { type Counter, countedStep } from '../../tool/step-progress.ts';
import type { Call } from '../command.ts';
import { entryFormatOf } from '../log/entry-format.ts';
import { lockFolders, type MemberFolders } from './folders.ts';
import { ReadOnlyDisk } from './read-only-disk.ts';
import { recordsOf } from './verified-records.ts';

/**
 * Which entries of the log count: those that are known to be committed, all (as if the member had been elected), or none,
 * and then the log is not read at all.
 */
export type EntryChoice = 'committed' | 'all' | 'none';

type RestoredState = Pick<StoppedMember, 'machine' | 'backend' | 'entriesLeftOut' | 'writesLeftOut'>;

export class StoppedMember {
  readonly machine: StateMachine;
  /** All of the state, as a server's backend would hold it. */
  readonly backend: OverlayBackend;
  /** Entries at the end of the log that are not known to be committed, and are not part of the state. */
  readonly entriesLeftOut: readonly Entry[];
  /** How many of those may change keys, leases or users. */
  readonly writesLeftOut: number;
  /** Undefined if the log was not read. */
  readonly log: Pick<Replay, 'hardState' | 'metadata'> | undefined;
  readonly #file: LmdbFileReader | undefined;
  readonly #lock: DataDirLock | undefined;

  private constructor(
    state: RestoredState,
    log: Replay | undefined,
    file: LmdbFileReader | undefined,
    lock: DataDirLock | undefined,
  ) {
    this.machine = state.machine;
    this.backend = state.backend;
    this.entriesLeftOut = state.entriesLeftOut;
    this.writesLeftOut = state.writesLeftOut;
    this.log = log;
    this.#file = file;
    this.#lock = lock;
  }

  /** Throws CommandError for problems that the operator can fix. */
  static async open(
    folders: MemberFolders,
    call: Call,
    entries: EntryChoice = 'committed',
  ): Promise<StoppedMember> {
    const lock = await lockFolders(folders, call, { isReader: true });
    const onRead = countedStep(call.log.progress, 'reading the data directory');
    return StoppedMember.read(folders, entries, onRead, lock).finally(() => call.log.progress?.clear());
  }

  /**
   * As `open`, for a caller that has locked the directories. A `lock` that is given is released with the
   * member.
   */
  static async read(
    folders: MemberFolders,
    entries: EntryChoice,
    onRead?: Counter,
    lock?: DataDirLock,
  ): Promise<StoppedMember> {
    let file: LmdbFileReader | undefined;
    try {
      const log = entries === 'none' ? undefined : await readLog(folders);
      file = openDatabase(folders.backendPath, log?.marker.index ?? 0);
      const records = file === undefined ? new MemoryBackend() : recordsOf(file);
      refuseForeignLog(folders, log, records);
      const state = await restoreState(records, log, entries, onRead);
      return new StoppedMember(state, log, file, lock);
    } catch (error) {
      file?.close();
      await lock?.release();
      throw error instanceof DamageError || error instanceof DiskError
        ? new CommandError(error.message)
        : error;
    }
  }

  async close(): Promise<void> {
    this.#file?.close();
    await this.#lock?.release();
  }
}

export function refuseForeignLog(
  folders: MemberFolders,
  log: Replay | undefined,
  records: BackendReader,
): void {
  if (log?.isForeignTo(readStampedState(records)) === true)
    throw new CommandError(foreignLogText(folders.backendPath, folders.walDir));
}

async function readLog({ walDir, segmentSuffix }: MemberFolders): Promise<Replay> {
  return (await recoverWal(new ReadOnlyDisk(new NodeDisk(), segmentSuffix), walDir, NODE_CRC32)).replay;
}

export interface IntactLog {
  /** The log up to any damage. Undefined if there is none. */
  readonly intact: Replay | undefined;
  readonly state: 'sound' | 'damaged' | 'missing';
}

export async function readIntactLog(folders: MemberFolders): Promise<IntactLog> {
  const disk = new ReadOnlyDisk(new NodeDisk(), folders.segmentSuffix);
  if (!(await Wal.exists(disk, folders.walDir))) return { intact: undefined, state: 'missing' };
  try {
    return { intact: await readLog(folders), state: 'sound' };
  } catch (error) {
    if (!(error instanceof CorruptWalError)) throw error;
    return { intact: error.intactPart, state: 'damaged' };
  }
}

/** A snapshot from the leader may have arrived completely, with the crash coming before it was installed. */
function openDatabase(path: string, markerIndex: number): LmdbFileReader | undefined {
  const file = existsSync(path) ? new LmdbFileReader(path) : undefined;
  const staged = `${path}.staged`;
  const isBehind = (file === undefined ? 0 : appliedIndexOf(file)) < markerIndex;
  if (!isBehind || !existsSync(staged)) return file;
  const arrived = new LmdbFileReader(staged);
  if (appliedIndexOf(arrived) !== markerIndex) {
    arrived.close();
    return file;
  }
  file?.close();
  return arrived;
}

function appliedIndexOf(file: LmdbFileReader): number {
  return readStatePoint(recordsOf(file))?.index ?? 0;
}

/** Throws CommandError if the log begins after the end of `base`. */
export async function restoreState(
  base: BackendReader,
  log: Replay | undefined,
  choice: EntryChoice,
  onRead?: Counter,
): Promise<RestoredState> {
  const backend = new OverlayBackend(base);
  const store = new Store(backend, { hashSeed: 1 });
  store.restore(store.builder(), onRead);
  const identity = log?.metadata ?? readIdentity(base) ?? { clusterId: 0n, memberId: 0n };
  const header = new HeaderEncoder(identity.clusterId, identity.memberId);
  const machine = new StateMachine(store, new Cluster(), header, log?.metadata?.protocol ?? 'quoin');
  machine.restore(backend);
  if (log === undefined) return { machine, backend, entriesLeftOut: [], writesLeftOut: 0 };
  if (machine.identity === undefined) machine.claim(identity);
  if (machine.appliedIndex < log.marker.index) {
    throw new CommandError(
      `database file (index ${machine.appliedIndex}) does not match with snapshot (index ${log.marker.index}) of the log`,
    );
  }
  const entries = log.entries.filter(({ index }) => index > machine.appliedIndex);
  const format = entryFormatOf(log.metadata!, () => machine.version.minor, machine.protocol);
  const applier = new Applier(machine, format);
  let applied = 0;
  for (const entry of entries) {
    const isCommitted =
      entry.index <= log.hardState.commit || isOnlyVoter(machine.confState, identity.memberId);
    if (choice !== 'all' && !isCommitted) break;
    applier.apply(entry);
    applied++;
  }
  await store.flush((tx) => machine.persist(tx));
  const entriesLeftOut = entries.slice(applied);
  const writesLeftOut = countWrites(entriesLeftOut, format);
  return { machine, backend, entriesLeftOut, writesLeftOut };
}

/** A sole voter is its own majority, so every durable entry is committed. */
function isOnlyVoter({ voters, votersOutgoing }: ConfState, memberId: bigint): boolean {
  return voters.length === 1 && voters[0] === memberId && votersOutgoing.length === 0;
}

class Applier {
  readonly #machine: StateMachine;
  readonly #format: EntryFormat;
  readonly #request = new ReplicatedRequestView();

  constructor(machine: StateMachine, format: EntryFormat) {
    this.#machine = machine;
    this.#format = format;
  }

  apply(entry: Entry): void {
    const machine = this.#machine;
    if (entry.kind !== EntryKind.NORMAL) {
      machine.applyConfChange(entry, this.#format.decodeChange(entry), ({ changes }) =>
        changes.reduce(changedConfState, machine.confState),
      );
    } else if (
      entry.data.length === 0 ||
      !this.#format.decodeRequest(entry, this.#request) ||
      machine.skips(this.#request)
    ) {
      machine.applyEmpty(entry);
    } else {
      machine.apply(entry, this.#request, undefined);
      while (machine.isBusy) machine.resume(undefined);
    }
  }
}
