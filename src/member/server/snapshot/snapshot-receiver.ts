/**
 * Receives a snapshot from the leader and installs it. Safety depends on the order: the staged snapshot is complete and
 * durable before Raft sees it, its marker is durable in the log before it is installed, and the installation is atomic.
 * After a crash, `recoverStaged` finds either no marker and discards the staged snapshot, or a marker ahead of the
 * backend and installs it.
 */

import { type Clock, durationText, type LogSink, Notable } from '../../../base/platform/index.ts';
import { assert } from '../../../base/stdx/index.ts';
import type { Snapshot, SnapshotMessage } from '../../../raft/index.ts';
import type { ReplaceableBackend, StoreBuilder } from '../../../store/mvcc/index.ts';
import { type Identity, readStatePoint, type StateMachine } from '../../../store/state-machine/index.ts';
import type { SnapshotMarker } from '../../../store/storage/index.ts';
import { SNAPSHOT_REST_MS, SNAPSHOT_REST_MS_MAX } from '../limits.ts';
import { leaseBytesFor, type MemoryBudget } from '../maintenance/memory-budget.ts';
import type { MemberCounters } from '../member-counters.ts';
import type { MemberEvents } from '../member-parts.ts';
import type { SnapshotWriter } from '../peer-network.ts';
import type { SnapshotFormat, SnapshotSink } from '../protocol.ts';
import type { StagedState } from './state-staging.ts';

export interface SnapshotReceiverParts {
  readonly identity: Identity;
  readonly machine: StateMachine;
  readonly backend: ReplaceableBackend;
  readonly snapshots: SnapshotFormat;
  readonly clock: Clock;
  readonly sink: LogSink;
  readonly counters: Pick<MemberCounters, 'receivedStateSeconds' | 'receivedStateSyncSeconds'>;
  readonly memory?: Pick<MemoryBudget, 'freeBytes' | 'plan'> | undefined;
  readonly events?: Pick<MemberEvents, 'shortageJudge'>;
  /** Raft's commit index. */
  commitIndex(): number;
  /** Steps the message and processes the updates immediately, which may call {@link SnapshotReceiver.accept}. */
  receive(message: SnapshotMessage): void;
}

export class SnapshotReceiver {
  readonly #parts: SnapshotReceiverParts;
  #intake: SnapshotSink | undefined;
  /** The term of the leader that sends the current snapshot. */
  #intakeTerm = 0;
  /** After a local failure, snapshots are rejected until this time. */
  #restUntil = Number.NEGATIVE_INFINITY;
  #restMs = SNAPSHOT_REST_MS;
  /** The complete snapshot that was offered to Raft, until it is installed or discarded. */
  #state: StagedState | undefined;
  /** How much of the snapshot's index has been built. */
  #indexBytes = 0;
  /** True if the leases of the staged snapshot may be too many for the memory. */
  #mayNotFit = false;
  #isAccepted = false;
  #stopped = false;
  /** Resolves when the reception of the current snapshot has ended. */
  #ending: Promise<void> = Promise.resolve();
  installedCount = 0;
  problem: string | undefined;

  constructor(parts: SnapshotReceiverParts) {
    this.#parts = parts;
  }

  get isBusy(): boolean {
    return this.#intake !== undefined || this.#state !== undefined;
  }

  /** Returns undefined while another snapshot is being received, or if Raft does not need this one. */
  begin(message: SnapshotMessage): SnapshotWriter | undefined {
    if (this.#stopped || this.#state !== undefined) return undefined;
    if (this.#intake !== undefined) {
      // A leader sends one snapshot at a time, so the earlier one is dead, even if its connection looks open. The sender will retry.
      if (message.term >= this.#intakeTerm) this.#intake.abort();
      return undefined;
    }
    const { snapshot } = message;
    const { identity, backend, snapshots, clock, sink, counters } = this.#parts;
    if (clock.now() < this.#restUntil) return undefined;
    if (snapshot.index <= this.#parts.commitIndex()) {
      this.#parts.receive(message);
      return undefined;
    }
    const began = clock.now();
    const fields = {
      'remote-snapshot-sender-id': message.from,
      'incoming-snapshot-index': snapshot.index,
      'incoming-snapshot-term': snapshot.term,
    };
    sink.log('info', Notable.RECEIVING_SNAPSHOT, fields);
    const { promise, resolve: ended } = Promise.withResolvers<void>();
    this.#ending = promise;
    const intake = snapshots.sink({
      snapshot,
      identity,
      contentIndex: this.#parts.machine.contentIndex,
      clock,
      builder: this.#newBuilder(),
      stage: () => backend.stage(),
      onComplete: (state) => {
        const { recordCount: records, byteCount: bytes } = intake;
        const tookMs = clock.now() - began;
        counters.receivedStateSeconds.observe(tookMs / 1000);
        counters.receivedStateSyncSeconds.observe(tookMs / 1000);
        const took = durationText(tookMs);
        sink.log('info', 'received and saved database snapshot', { ...fields, records, bytes, took });
        this.#intake = undefined;
        this.#restMs = SNAPSHOT_REST_MS;
        this.problem = undefined;
        void this.#handOver(message, state).finally(ended);
      },
      onDropped: (error) => {
        const reason = error?.message ?? 'the sender aborted it';
        sink.log('warn', 'a snapshot was dropped', { ...fields, records: intake.recordCount, reason });
        this.#intake = undefined;
        if (error !== undefined) this.#rest(error);
        ended();
      },
    });
    this.#intake = intake;
    this.#intakeTerm = message.term;
    return intake;
  }

  /** Without memory for two indexes, the new one is built during the installation, and the member pauses for that time. */
  #newBuilder(): StoreBuilder {
    const { machine, memory, sink, events } = this.#parts;
    const builder = machine.store.builder();
    this.#indexBytes = 0;
    builder.onGrowth = (neededBytes) => {
      this.#indexBytes = neededBytes;
      if (memory === undefined || neededBytes <= memory.freeBytes) return;
      builder.postpone();
      void events?.shortageJudge?.()?.expectSnapshot();
      sink.log(
        'info',
        'memory is short, so the index of the snapshot will be built when it is installed',
        {},
      );
    };
    return builder;
  }

  #rest(error: Error): void {
    const { clock } = this.#parts;
    this.problem = error.message;
    this.#restUntil = clock.now() + this.#restMs;
    this.#restMs = Math.min(2 * this.#restMs, SNAPSHOT_REST_MS_MAX);
  }

  /** Records that Raft has accepted the announced snapshot. */
  accept(snapshot: Snapshot): void {
    assert(this.#state !== undefined && !this.#isAccepted, 'Raft accepts a staged snapshot once');
    assert(this.#state.snapshot.index === snapshot.index, 'Raft accepts the announced snapshot');
    this.#isAccepted = true;
  }

  /** Installs the accepted snapshot. Its marker must be durable in the log. */
  install(): void {
    const state = this.#state;
    assert(state !== undefined && this.#isAccepted, 'only an accepted snapshot is installed');
    const { machine, backend, sink, events } = this.#parts;
    state.staged.promote();
    state.builder.onGrowth = (bytes, records) => {
      const totalBytes = bytes * Math.max(1, (backend.integrity?.revisionCount() ?? 0) / records);
      events?.shortageJudge?.()?.checkSnapshot({ dataBytes: bytes, leaseBytes: 0 }, totalBytes);
    };
    machine.store.replace(state.builder);
    if (this.#mayNotFit) this.#checkLeases(state.leaseCount);
    machine.restore(backend);
    assert(machine.appliedIndex === state.snapshot.index, 'the announced snapshot was installed');
    this.#state = undefined;
    this.#isAccepted = false;
    this.installedCount++;
    const { index, term } = state.snapshot;
    const revision = machine.store.revision;
    sink.log('info', Notable.APPLIED_SNAPSHOT, {
      'snapshot-index': index,
      'consistent-index': machine.contentIndex,
      term,
      'current-rev': revision,
    });
  }

  #checkLeases(count: number): void {
    const { machine, events } = this.#parts;
    let attachedCount = 0;
    machine.store.forEachLeased(() => void attachedCount++);
    const leaseBytes = leaseBytesFor(count, attachedCount);
    const dataBytes = machine.store.neededBytes + leaseBytes;
    events?.shortageJudge?.()?.checkSnapshot({ dataBytes, leaseBytes }, dataBytes);
  }

  /** Aborts the current transfer. A snapshot that Raft has accepted stays staged for the next start. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#intake?.abort();
    await this.#ending;
  }

  /** Offers a staged snapshot to Raft. If Raft rejects it, it is removed before another can be staged. */
  async #handOver(message: SnapshotMessage, state: StagedState): Promise<void> {
    assert(this.#state === undefined && !this.#isAccepted, 'one snapshot is staged at a time');
    this.#state = state;
    const { memory, events } = this.#parts;
    const leaseBytes = leaseBytesFor(state.leaseCount, state.leaseCount);
    this.#mayNotFit =
      memory !== undefined &&
      leaseBytes > 0 &&
      leaseBytes > Math.min(memory.plan.leaseBytes, memory.freeBytes - this.#indexBytes);
    const isReady = !this.#mayNotFit || ((await events?.shortageJudge?.()?.expectSnapshot()) ?? true);
    if (isReady && !this.#stopped) this.#parts.receive({ ...message, snapshot: state.snapshot });
    if (this.#isAccepted) return;
    this.#parts.sink.log('info', 'a snapshot has come too late', { index: state.snapshot.index });
    try {
      await state.staged.discard();
      this.#state = undefined;
    } catch (error) {
      // The next start removes it. Until then no other snapshot can be staged, and this member relies on the log.
      this.#parts.sink.log('warn', 'a snapshot could not be removed', { error: (error as Error).message });
    }
  }
}

/**
 * Installs or discards a snapshot that an earlier run staged, and returns whether the backend's content was replaced.
 * It must be called at startup, before anything but the backend is in use.
 */
export async function recoverStaged(backend: ReplaceableBackend, marker: SnapshotMarker): Promise<boolean> {
  const staged = await backend.leftover();
  if (staged === undefined) return false;
  const own = readStatePoint(backend);
  const point = readStatePoint(staged);
  const isWanted =
    marker.index > (own?.index ?? 0) && point?.index === marker.index && point.term === marker.term;
  if (isWanted) staged.promote();
  else await staged.discard();
  return isWanted;
}
