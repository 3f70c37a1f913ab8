/**
 * Maintains the state after entries are applied. It commits the backend, releases the log entries that the backend
 * covers, and removes compacted revisions.
 */

import type { Clock } from '../../../base/platform/index.ts';
import { assert } from '../../../base/stdx/index.ts';
import type { Entry, MemoryStorage, RaftNode } from '../../../raft/index.ts';
import type { StateMachine } from '../../../store/state-machine/index.ts';
import type { SnapshotMarker, Wal } from '../../../store/storage/index.ts';
import type { MemberIncarnation } from '../incarnation/member-incarnation.ts';
import type { FollowerPosition } from '../log/absences.ts';
import { LogRetention, type RetentionOptions } from '../log/log-retention.ts';
import type { MemberCounters } from '../member-counters.ts';
import { BackendFlusher } from './backend-flusher.ts';
import { type CompactionContinuation, Compactor, type CompactorOptions } from './compactor.ts';
import { Defragmenter, type DefragmenterParts } from './defragmenter.ts';
import { MaintenanceLog, type MaintenanceLogParts } from './maintenance-log.ts';
import type { MemoryBudget } from './memory-budget.ts';
import type { Pacing } from './pacing.ts';
import { RevisionSamples } from './revision-samples.ts';

export interface StateMaintenanceOptions extends RetentionOptions, CompactorOptions {
  readonly backendBatchMs: number;
  readonly backendTrickleMs?: number | undefined;
  readonly backendBatchLimit: number;
  readonly retention?: RetentionOptions;
}

export interface MaintenanceParts extends MaintenanceLogParts {
  readonly machine: StateMachine;
  readonly node: Pick<RaftNode, 'stableIndex'>;
  readonly log: MemoryStorage;
  readonly wal: MarkedLog & Pick<Wal, 'changeProtocol'>;
  readonly counters: MemberCounters;
  readonly pacing: Pacing;
  readonly backend: DefragmenterParts['backend'];
  readonly memory: Pick<MemoryBudget, 'plan' | 'isDefragmenting'>;
  readonly incarnation?: MemberIncarnation | undefined;
}

export interface MaintenanceOwner {
  /** Returns none unless this member leads. */
  followers(): readonly FollowerPosition[];
  /** Tells a follower that every member has the log up to this index. */
  announceReplicated(to: bigint, index: number): void;
  /** The backend is durable up to this index. */
  onDurable(index: number): void;
  isReceivingSnapshot(): boolean;
  isDiskStalled(): boolean;
  /** A compaction or a defragmentation has made progress, so proposals that it held back may be free. */
  onProgress(): void;
  /** The backend is broken. */
  onFailure(error: Error): void;
}

type MarkedLog = Pick<Wal, 'saveSnapshotMarker' | 'releaseTo'>;

function timedMarkers(wal: MarkedLog, clock: Clock, { markerSeconds }: MemberCounters): MarkedLog {
  return {
    saveSnapshotMarker(marker, done) {
      const began = clock.now();
      wal.saveSnapshotMarker(marker, (error) => {
        markerSeconds.observe((clock.now() - began) / 1000);
        done?.(error);
      });
    },
    releaseTo: (index) => wal.releaseTo(index),
  };
}

export class StateMaintenance {
  readonly pacing: Pacing;
  readonly samples: RevisionSamples;
  readonly defragmenter: Defragmenter;
  readonly #flusher: BackendFlusher;
  readonly #retention: LogRetention;
  readonly #compactor: Compactor;
  readonly #node: MaintenanceParts['node'];
  readonly #owner: MaintenanceOwner;

  constructor(options: StateMaintenanceOptions, parts: MaintenanceParts, owner: MaintenanceOwner) {
    const { machine, clock, log, wal, counters } = parts;
    this.#node = parts.node;
    this.#owner = owner;
    this.pacing = parts.pacing;
    this.samples = new RevisionSamples(clock);
    const maintenanceLog = new MaintenanceLog(parts);
    this.#retention = new LogRetention(options.retention ?? options, {
      log,
      wal: timedMarkers(wal, clock, counters),
      clock,
      followers: () => owner.followers(),
      announceReplicated: (to, index) => owner.announceReplicated(to, index),
      onCut: (index, compactIndex) => maintenanceLog.logCut(index, compactIndex),
      stateBytes: () => machine.store.sizeBytes,
      plan: () => parts.memory.plan,
    });
    const flush = {
      batchLimit: options.backendBatchLimit,
      batchMs: options.backendBatchMs,
      trickleMs: options.backendTrickleMs,
      loggedIndex: () => parts.node.stableIndex,
      get backlogBytesMax(): number {
        return parts.memory.plan.backlogBytes;
      },
    };
    this.#flusher = new BackendFlusher(
      machine,
      clock,
      flush,
      (marker) => {
        assert(marker.index <= machine.appliedIndex, 'the backend is never ahead of the state');
        // Peers take a log that begins within term 1 for a restored one, and would not go on bootstrapping the cluster.
        if (marker.term > 1 || parts.incarnation === undefined) this.#retention.noteDurable(marker);
        this.#dropOldEntries(parts, marker.index, owner);
        this.#compactor.noteCommitted();
        owner.onDurable(marker.index);
      },
      (error) => owner.onFailure(error),
      counters,
    );
    this.defragmenter = new Defragmenter({
      ...parts,
      ...owner,
      store: machine.store,
      pace: this.pacing.newPace(),
      needsCommit: () => this.#flusher.backlogShare > 3 / 4,
    });
    this.#compactor = this.#newCompactor(options, parts, owner, maintenanceLog);
  }

  #newCompactor(
    options: CompactorOptions,
    { machine, clock, counters }: MaintenanceParts,
    owner: MaintenanceOwner,
    maintenanceLog: MaintenanceLog,
  ): Compactor {
    return new Compactor(
      machine.store,
      clock,
      { ...options, isHeld: () => this.defragmenter.holdsWrites },
      this.pacing.newPace(),
      () => {
        this.#flusher.noteChanges();
        if (!this.#compactor.isWorking) this.#flusher.hurry();
        owner.onProgress();
      },
      counters,
      {
        onBegan: (revision) => maintenanceLog.compactionBegan(revision),
        onFinished: (revision, tookMs) =>
          maintenanceLog.compactionFinished(revision, tookMs, machine.store.compactionHash(revision)),
      },
    );
  }

  /**
   * Drops the entries in format 1 once the log has switched to etcd's format and the backend covers them, because etcd
   * members cannot read them. They are kept while a follower is still receiving them. Other followers get a snapshot.
   */
  #dropOldEntries(
    { machine, log, wal }: MaintenanceParts,
    durableIndex: number,
    owner: MaintenanceOwner,
  ): void {
    const { changedAt } = machine.protocol;
    if (changedAt === 0 || durableIndex < changedAt) return;
    wal.changeProtocol('etcd');
    if (changedAt < log.firstIndex()) return;
    if (owner.followers().every(({ has, isReachable }) => !isReachable || has >= changedAt))
      log.compact(changedAt);
  }

  /** See {@link LogRetention.noteReplicated}. */
  noteReplicated(index: number): void {
    this.#retention.noteReplicated(index);
  }

  /** Returns whether proposals should wait, because the writes have outrun the backend, a defragmentation or a compaction. */
  holdsProposals(): boolean {
    if (this.#flusher.isBehind || this.defragmenter.holdsWrites) return true;
    // A pause cannot help a compaction that waits for a stalled disk.
    return this.#compactor.isBehind && !this.#owner.isDiskStalled() && this.#compactor.holdsProposals();
  }

  /** See {@link BackendFlusher.undurableBytes}. */
  get undurableBytes(): number {
    return this.#flusher.undurableBytes;
  }

  /** That size as a share of the one at which a leader holds proposals back. */
  get backlogShare(): number {
    return this.#flusher.backlogShare;
  }

  /** See {@link BackendFlusher.stalledMs}. */
  stalledMs(now: number): number {
    return this.#flusher.stalledMs(now);
  }

  /** The bytes of applied changes that are not durable in the backend yet. */
  get backlogBytes(): number {
    return this.#flusher.backlogBytes;
  }

  /** True while few changes arrive, but steadily. */
  get isTrickle(): boolean {
    return this.#flusher.isTrickle;
  }

  /** Bytes of applied entries in memory. */
  get keptLogBytes(): number {
    return this.#retention.keptBytes;
  }

  noteApplied(entries: readonly Entry[]): void {
    this.#flusher.noteChanges(this.#retention.noteApplied(entries, this.#node.stableIndex));
    this.#compactor.noteChanges();
    this.defragmenter.noteChanges();
  }

  /** More of the log is durable. */
  noteLogged(): void {
    this.#flusher.noteLogged();
  }

  /** See {@link LogRetention.releaseCommitted}. */
  noteLogDiskFull(): void {
    this.#retention.releaseCommitted();
  }

  /** A snapshot at this index is about to replace the log. Its marker is being written. */
  noteReplacing(index: number): void {
    this.#retention.noteReplacing(index);
  }

  /** Log, backend and state have been replaced by the snapshot. */
  noteReplaced(index: number): void {
    this.#retention.noteReplaced(index);
    this.#flusher.noteReplaced();
    this.#compactor.noteReplaced();
    this.defragmenter.noteReplaced();
  }

  /** Calls back once the removal of what was compacted below `revision` is finished and committed. */
  whenCompacted(revision: number, done: CompactionContinuation): void {
    this.#compactor.whenFinished(revision, done);
  }

  /** Releases the log up to `marker`, which the backend has reached, without waiting until enough has gathered. */
  releaseLog(marker: SnapshotMarker): void {
    this.#retention.releaseNow(marker);
  }

  /** Commits the backend without waiting for the batch interval. */
  commitBackend(): void {
    this.#flusher.flush();
  }

  /** A snapshot waits for the next commit of the backend. */
  noteSnapshotWanted(): void {
    this.#flusher.hurry();
  }

  /** Stops starting new work. */
  quiesce(): void {
    this.#compactor.stop();
    this.defragmenter.stop();
  }

  /** Brings the backend up to date. Nothing is committed, or reported, afterwards. */
  stop(): Promise<void> {
    this.#retention.stop();
    return this.#flusher.stop();
  }

  /** Stops all commits, because the state may be inconsistent. */
  abandon(): void {
    this.#retention.stop();
    this.#flusher.abandon();
  }
}
