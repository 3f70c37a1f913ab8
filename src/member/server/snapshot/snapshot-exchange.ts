/** Sends and receives a member's snapshots. */
import type { RaftEvent, Snapshot, SnapshotMessage } from '../../../raft/index.ts';
import type { FollowerPosition } from '../log/absences.ts';
import type { MemoryBudget } from '../maintenance/memory-budget.ts';
import type { StateMaintenance } from '../maintenance/state-maintenance.ts';
import type { MemberCounters } from '../member-counters.ts';
import type { MemberOptions, MemberParts } from '../member-parts.ts';
import { isWithinReach, type PeerNetwork, type SnapshotWriter } from '../peer-network.ts';
import type { SnapshotFormat } from '../protocol.ts';
import { SnapshotReceiver } from './snapshot-receiver.ts';
import { SnapshotSender } from './snapshot-sender.ts';

export interface ExchangeParts
  extends Pick<MemberParts, 'node' | 'log' | 'machine' | 'backend' | 'clock' | 'sink' | 'events'> {
  readonly network: PeerNetwork;
  readonly snapshots: SnapshotFormat;
  readonly counters: Pick<MemberCounters, 'receivedStateSeconds' | 'receivedStateSyncSeconds'>;
  readonly memory: MemoryBudget;
  readonly maintenance: Pick<StateMaintenance, 'keptLogBytes' | 'pacing'>;
}

export class SnapshotExchange {
  readonly #parts: ExchangeParts;
  readonly #memberId: bigint;
  readonly #sender: SnapshotSender;
  readonly #receiver: SnapshotReceiver;

  /** `step` passes an event to Raft and processes the resulting updates immediately. */
  constructor(
    options: Pick<MemberOptions, 'clusterId' | 'memberId'>,
    parts: ExchangeParts,
    step: (event: RaftEvent) => void,
  ) {
    const { clusterId, memberId } = options;
    this.#parts = parts;
    this.#memberId = memberId;
    this.#sender = new SnapshotSender({
      ...parts,
      followerLogBytes: () => parts.memory.plan.followerLogBytes,
      pace: parts.maintenance.pacing.newPace(),
      keptLogBytes: () => parts.maintenance.keptLogBytes,
      // The report is deferred because Raft may still be emitting this very message.
      report: (peer, ok) => parts.clock.defer(() => step({ kind: 'report-snapshot', peer, ok })),
    });
    this.#receiver = new SnapshotReceiver({
      ...parts,
      identity: { clusterId, memberId },
      commitIndex: () => parts.node.commitIndex,
      receive: (message) => step({ kind: 'receive', message }),
    });
    parts.log.setSnapshotSource(() => this.#sender.offer());
  }

  get isReceiving(): boolean {
    return this.#receiver.isBusy;
  }

  /** True if an outgoing snapshot waits for a commit of the backend. */
  get isWaiting(): boolean {
    return this.#sender.isWaiting;
  }

  get isBusy(): boolean {
    return this.isReceiving || this.#sender.sendingCount > 0;
  }

  /** Why the last incoming snapshot could not be stored, until one is. */
  get problem(): string | undefined {
    return this.#receiver.problem;
  }

  /** Returns how much of the log each follower has, or nothing unless this member leads. */
  followers(): FollowerPosition[] {
    const { node, network } = this.#parts;
    if (node.role !== 'leader') return [];
    const others = node.status().progress.filter(({ id }) => id !== this.#memberId);
    return others.map((progress) => {
      const { id, match, next, state, pendingSnapshot } = progress;
      // Pipelined entries may be lost, so only `match` counts. A probe needs the entry at `next`.
      const has = state === 'snapshot' ? pendingSnapshot : state === 'probe' ? next - 1 : match;
      return { id, match, has: Math.max(match, has), isReachable: isWithinReach(network, progress) };
    });
  }

  /** The backend has committed everything up to this index. */
  get durableIndex(): number {
    return this.#sender.durableIndex;
  }

  noteDurable(index: number): void {
    this.#sender.noteDurable(index);
  }

  send(message: SnapshotMessage): void {
    this.#sender.send(message);
  }

  begin(message: SnapshotMessage): SnapshotWriter | undefined {
    return this.#receiver.begin(message);
  }

  accept(snapshot: Snapshot): void {
    this.#receiver.accept(snapshot);
  }

  install(): void {
    this.#receiver.install();
    this.#sender.noteInstalled();
  }

  /** Aborts all transfers in both directions. */
  async stop(): Promise<void> {
    this.#sender.stop();
    await this.#receiver.stop();
  }
}
