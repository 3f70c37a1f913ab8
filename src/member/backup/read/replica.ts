/**
 * A replica of the cluster's state outside any cluster: a base snapshot, with archived entries applied by the real
 * state machine.
 */

import { assert, equalBytes, MalformedError } from '../../../base/stdx/index.ts';
import { type Entry, EntryKind } from '../../../raft/index.ts';
import { HeaderEncoder, MemberChange, ReplicatedRequestView } from '../../../rpc/wire/index.ts';
import { BoltFile, CorruptBoltError } from '../../../store/bolt/index.ts';
import {
  EtcdDataError,
  EtcdEntries,
  importRecords,
  raiseRevision,
  readEtcdDatabase,
  SnapshotError,
  writeAgreement,
} from '../../../store/formats/index.ts';
import { Cluster } from '../../../store/membership/index.ts';
import { type Backend, CorruptStoreError, Store } from '../../../store/mvcc/index.ts';
import { Persisted, StateMachine } from '../../../store/state-machine/index.ts';
import type { Archive } from '../archive.ts';
import { ArchiveDamageError } from '../errors.ts';
import { contradicts, linkAt } from '../format/link.ts';
import { type BaseName, type Point, partName, type SegmentName } from '../format/names.ts';
import type { BaseManifest, RecordedHash, Timeline } from '../format/records.ts';
import { type ApplyRules, type Block, BlockCursor } from '../format/segment.ts';
import { REPLAY_FLUSH_BYTES, REPLAY_FLUSH_RECORDS } from '../limits.ts';
import type { ScratchBackend, ScratchFile, Workspace } from '../ports.ts';
import { prefetched } from './prefetch.ts';

const SHA256_BYTES = 32;
const RECORDS_PER_STEP = 8192;
/** A replay reads few old records, so it keeps few in memory. */
const RING_BYTES = 16 * 1024 * 1024;

/** Returns true if the replay ends before this entry. */
export type StopRule = (entry: BlockCursor, block: Block) => boolean;

/** A state that is only on the disk. */
export interface ShelvedReplica {
  open(): Replica;
  remove(): Promise<void>;
}

interface LoadOptions {
  /** Receives the share that has arrived. */
  readonly onProgress?: (share: number) => void;
  /** How many parts are in memory at once. */
  readonly partsMax?: number;
}

export class Replica {
  readonly machine: StateMachine;
  readonly backend: Backend;
  readonly header: HeaderEncoder;
  /** The request that is being applied. */
  readonly request = new ReplicatedRequestView();
  /** The time of the entry that is being applied, or was applied last. */
  time: number;
  /** The link of the last applied entry. It is empty if it is unknown. */
  link = '';
  /** The peer URLs of the members of the archive's cluster, by ID. A change that the cluster has refused counts too. */
  readonly peerUrls: Map<bigint, readonly string[]>;
  readonly #scratch: ScratchBackend;
  readonly #workspace: Workspace;
  #format: { readonly rules: string; readonly entries: EtcdEntries } | undefined;
  #flush: Promise<void> = Promise.resolve();

  /** Opens the state that the backend holds, which was reached at `time`. */
  constructor(scratch: ScratchBackend, workspace: Workspace, timeline: Timeline, time: number) {
    this.#scratch = scratch;
    this.#workspace = workspace;
    this.time = time;
    this.backend = scratch.backend;
    const store = new Store(this.backend, { hashSeed: workspace.hashSeed, ringBytes: RING_BYTES });
    store.restore();
    this.header = new HeaderEncoder(BigInt(`0x0${timeline.clusterId}`), 0n);
    this.machine = new StateMachine(store, new Cluster(), this.header);
    this.machine.restore(this.backend);
    this.peerUrls = new Map(this.machine.cluster.list().map(({ id, peerUrls }) => [id, peerUrls]));
  }

  /** Downloads a base snapshot. Rejects with an ArchiveDamageError. */
  static async load(
    archive: Archive,
    workspace: Workspace,
    timeline: Timeline,
    base: BaseName,
    options: LoadOptions = {},
  ): Promise<Replica> {
    const file = await workspace.newFile();
    let scratch: ScratchBackend | undefined;
    try {
      await download(archive, base, file, options);
      scratch = await workspace.newBackend();
      await importBase(new BoltFile(file.read()), scratch.backend, base);
      const replica = new Replica(scratch, workspace, timeline, base.time);
      replica.link = base.link;
      if (replica.point.index === base.index && replica.point.revision === base.revision) return replica;
      throw new MalformedError('its state does not match its name');
    } catch (error) {
      await scratch?.remove();
      const kinds = [CorruptBoltError, CorruptStoreError, SnapshotError, EtcdDataError, MalformedError];
      if (!kinds.some((kind) => error instanceof kind)) throw error;
      throw new ArchiveDamageError(base.name, `is damaged: ${(error as Error).message}`);
    } finally {
      await file.remove();
    }
  }

  /** The name of its backend in the workspace. */
  get name(): string {
    return this.#scratch.name;
  }

  get point(): Point {
    return { index: this.machine.appliedIndex, revision: this.machine.store.revision, time: this.time };
  }

  /** Returns the error if the segment belongs to another cluster incarnation than the current state. */
  conflictWith(segment: SegmentName, blocks: readonly Block[]): ArchiveDamageError | undefined {
    if (!contradicts(this.link, linkAt(blocks, this.machine.appliedIndex, segment.linkBefore)))
      return undefined;
    return new ArchiveDamageError(segment.name, 'was written by another cluster than the log before it');
  }

  /**
   * Applies the entries of the segment that follow the current state. Resolves with true if `isBeyond` ended
   * the replay. After a rejection the state is useless.
   */
  async apply(segment: SegmentName, blocks: readonly Block[], isBeyond: StopRule): Promise<boolean> {
    const isStopped = await this.#applyBlocks(segment.name, blocks, isBeyond);
    this.link = linkAt(blocks, this.machine.appliedIndex, this.link);
    return isStopped;
  }

  async #applyBlocks(name: string, blocks: readonly Block[], isBeyond: StopRule): Promise<boolean> {
    const { store } = this.machine;
    for (const block of blocks) {
      if (block.index <= this.machine.appliedIndex) continue;
      if (this.#applyBlock(name, block, isBeyond)) return true;
      if (store.pendingCount >= REPLAY_FLUSH_RECORDS || store.pendingBytes >= REPLAY_FLUSH_BYTES) {
        await this.#flush;
        await this.#compact();
        this.#flush = store.flush((tx) => this.machine.persist(tx));
        // The failure is reported where the flush is awaited.
        this.#flush.catch(() => {});
        if (store.isFlushingInParts) await this.#flush;
        await this.#workspace.pause();
      }
    }
    return false;
  }

  #applyBlock(name: string, block: Block, isBeyond: StopRule): boolean {
    const { machine, request } = this;
    assert(block.firstIndex <= machine.appliedIndex + 1, 'a replay skips no entry');
    const entries = this.#entriesFor(block);
    try {
      for (const entry = new BlockCursor(block); entry.next();) {
        if (entry.index <= machine.appliedIndex) continue;
        if (isBeyond(entry, block)) return true;
        this.time = entry.time;
        // A restored cluster has members of its own, so membership changes are only noted.
        if (entry.kind === EntryKind.CONF_CHANGE) this.#noteChange(entries, entry);
        if (
          entry.kind !== EntryKind.NORMAL ||
          entry.data.length === 0 ||
          !entries.decodeRequest(entry, request)
        ) {
          machine.applyEmpty(entry);
        } else {
          machine.apply(entry, request, undefined);
          while (machine.isBusy) machine.resume(undefined);
        }
        const { revision } = machine.store;
        if (entry.revision === undefined || entry.revision === revision) continue;
        throw new MalformedError(`entry ${entry.index} leads to revision ${revision}, not ${entry.revision}`);
      }
      return false;
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      throw new ArchiveDamageError(name, `does not continue the log before it: ${error.message}`);
    }
  }

  /** A change that cannot be read must not prevent a restore. */
  #noteChange(entries: EtcdEntries, entry: Entry): void {
    try {
      const { changes, context } = entries.decodeChange(entry);
      const { peerUrls } = MemberChange.decode(context);
      for (const { type, nodeId } of changes) {
        if (type === 'remove') this.peerUrls.delete(nodeId);
        else if (peerUrls.length > 0) this.peerUrls.set(nodeId, peerUrls);
      }
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
    }
  }

  #entriesFor({ rules }: Block): EtcdEntries {
    if (this.#format?.rules !== rules) {
      const { leaseTtlMin, etcdPeers } = JSON.parse(rules) as ApplyRules;
      this.machine.etcdPeers.adopt(etcdPeers);
      const { hashPassword } = this.#workspace;
      const entries = new EtcdEntries({ memberId: 0n, leaseTtlMin, learnersMax: () => 0, hashPassword });
      this.#format = { rules, entries };
    }
    return this.#format.entries;
  }

  async #compact(): Promise<void> {
    const { store } = this.machine;
    while (store.compactSome(RECORDS_PER_STEP)) {
      await (store.needsFlush ? store.flush((tx) => this.machine.persist(tx)) : this.#workspace.pause());
    }
  }

  /** Finishes compactions, and commits everything to the backend. */
  async settle(): Promise<void> {
    await this.#flush;
    await this.#compact();
    await this.machine.store.flush((tx) => this.machine.persist(tx));
  }

  /** Settles the backend and gives it a higher revision, marked as compacted. Only the backend is valid afterwards. */
  async raiseTo(revision: number): Promise<void> {
    await this.settle();
    await this.backend.commit((tx) => raiseRevision(tx, revision));
  }

  /** Compares the current state with what the cluster recorded for it, and describes any difference. */
  async compare(recorded: RecordedHash): Promise<string | undefined> {
    const { store, lessor, auth } = this.machine;
    const run = store.hashKv(0);
    while (!run.step(RECORDS_PER_STEP)) await this.#workspace.pause();
    const { hash, hashRevision: revision, compactRevision } = run;
    const found = { revision, compactRevision, hash, leases: lessor.count, authRevision: auth.revision };
    const field = (Object.keys(found) as (keyof typeof found)[]).find((key) => found[key] !== recorded[key]);
    return field && `${field} is ${found[field]} after the replay, and was ${recorded[field]} in the cluster`;
  }

  /** The result does not refer to this replica, which must not be used afterwards. */
  async shelve(timeline: Timeline): Promise<ShelvedReplica> {
    await this.settle();
    return shelved(this.#scratch, this.#workspace, timeline, this.time, this.link);
  }

  /** Removes the state from the disk. */
  async remove(): Promise<void> {
    await this.#flush.catch(() => {});
    await this.#scratch.remove();
  }
}

function shelved(
  scratch: ScratchBackend,
  workspace: Workspace,
  timeline: Timeline,
  time: number,
  link: string,
): ShelvedReplica {
  return {
    open: () => Object.assign(new Replica(scratch, workspace, timeline, time), { link }),
    remove: () => scratch.remove(),
  };
}

async function download(
  archive: Archive,
  { name }: BaseName,
  file: ScratchFile,
  { onProgress, partsMax }: LoadOptions,
): Promise<void> {
  const { parts, bytes } = await archive.readRecord<BaseManifest>(name);
  const names = Array.from({ length: parts }, (_, part) => partName(name, part));
  const digest = archive.newSha256();
  let received = 0;
  for (const [, read] of prefetched(names, (part) => archive.read(part), partsMax)) {
    const content = await read;
    digest.update(content.subarray(0, Math.max(bytes - SHA256_BYTES - received, 0)));
    await file.append(content);
    received += content.length;
    onProgress?.(received / bytes);
  }
  const isWhole = received === bytes && bytes > SHA256_BYTES;
  if (!isWhole || !equalBytes(digest.digest(), file.read().read(bytes - SHA256_BYTES, SHA256_BYTES))) {
    throw new MalformedError('its parts do not match its SHA-256');
  }
}

async function importBase(file: BoltFile, backend: Backend, { name }: BaseName): Promise<void> {
  const database = readEtcdDatabase(file, name);
  await importRecords(file, backend);
  await backend.commit((tx) => {
    writeAgreement(tx, database);
    new Persisted(database.cluster).write(tx, database.index, database.term);
  });
}
