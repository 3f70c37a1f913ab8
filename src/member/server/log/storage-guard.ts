/** Monitors this member's storage and memory, and raises a cluster alarm when they are full or the data is corrupt. */

import { bytesText, type Clock, type LogSink } from '../../../base/platform/index.js';
import type { RaftNode } from '../../../raft/index.js';
import { AlarmAction, AlarmRequest, AlarmType, RequestKind, StateHash } from '../../../rpc/wire/index.js';
import type { Backend } from '../../../store/mvcc/index.js';
import type { StateMachine } from '../../../store/state-machine/index.js';
import type { MemberHistory } from '../history/member-history.js';
import type { MemoryBudget } from '../maintenance/memory-budget.js';
import { PeerComparison } from '../maintenance/peer-comparison.js';
import { Quota } from '../maintenance/quota.js';
import { StateComparison } from '../maintenance/state-comparison.js';
import type { MemberEvents } from '../member-parts.js';
import type { PeerNetwork } from '../peer-network.js';
import type { Proposals } from '../proposals.js';

export interface StorageGuardOptions {
  readonly memberId: bigint;
  /** The default is etcd's. A negative value disables the quota. */
  readonly quotaBackendBytes?: number;
  readonly stateComparisonMs?: number | undefined;
}

export interface StorageGuardParts {
  readonly machine: StateMachine;
  readonly backend: Pick<Backend, 'size'>;
  readonly memory: MemoryBudget;
  readonly sink: LogSink;
  readonly clock: Clock;
  readonly history?: MemberHistory | undefined;
  readonly events?: Pick<MemberEvents, 'shortageJudge'>;
  readonly proposals: Pick<Proposals, 'add'>;
  readonly network: Pick<PeerNetwork, 'queries' | 'connectedSince'>;
  readonly node: Pick<RaftNode, 'leader'>;
  /** Stops the member. */
  readonly fail: (error: Error) => void;
  /** Schedules the proposal of the requests that were added. */
  readonly schedule: () => void;
}

export class StorageGuard {
  readonly quota: Quota;
  readonly memory: MemoryBudget;
  readonly comparison: PeerComparison;
  readonly #legacyComparison: StateComparison;
  readonly #memberId: bigint;
  readonly #parts: StorageGuardParts;
  /** The callers that wait for a proposed alarm, by member and alarm type. */
  readonly #raising = new Map<string, (() => void)[]>();
  /** The number of puts and grants at the last check of the memory, or undefined until the member serves. */
  #additions: number | undefined;
  /** False while the member withdraws instead, or may be about to. */
  #raisesForMemory = true;

  constructor(options: StorageGuardOptions, parts: StorageGuardParts) {
    this.#memberId = options.memberId;
    this.#parts = parts;
    this.quota = new Quota(options.quotaBackendBytes, parts.backend, parts.machine, parts.sink);
    const { machine, clock, proposals, schedule } = parts;
    this.memory = parts.memory;
    // With the alarm raised, a restart must not make room.
    if (machine.alarms.list(AlarmType.NOSPACE).length === 0) this.memory.tolerate();
    this.comparison = new PeerComparison({
      ...parts,
      memberId: options.memberId,
      intervalMs: options.stateComparisonMs,
      leader: () => parts.node.leader,
      raiseCorrupt: (member, fields) => this.#raiseCorrupt(member, fields),
      onDiverged: parts.fail,
    });
    this.#legacyComparison = new StateComparison({
      machine,
      clock,
      intervalMs: options.stateComparisonMs,
      announce: (own) => {
        if (machine.protocol.usesEtcdFormat) return;
        const body = StateHash.toBytes(own);
        proposals.add(RequestKind.STATE_HASH, body, 0, body.length, undefined);
        schedule();
      },
      onDifference: (leader, own) => this.#raiseCorrupt(this.#memberId, { leader, own }),
    });
  }

  /** Called at each tick of a member that serves. */
  tick(): void {
    const { machine, node } = this.#parts;
    this.#additions ??= this.#countAdditions();
    this.#checkMemory();
    if (machine.protocol.usesEtcdFormat) this.comparison.tick();
    else this.#legacyComparison.tick(node.leader === this.#memberId);
  }

  /** The backend has committed. Under load that happens more often than a tick. */
  noteCommitted(): void {
    this.quota.noteCommitted();
    this.#checkMemory();
  }

  /** True if a request of this cost may be proposed. One without cost always may. */
  hasRoomFor(costBytes: number): boolean {
    return this.quota.hasRoomFor(costBytes) && (costBytes === 0 || !this.#lacksMemory);
  }

  /** A learner raises no alarm, so that a small one cannot stop the cluster. */
  get #lacksMemory(): boolean {
    const { voters } = this.#parts.machine.confState;
    return this.memory.isFull && this.#raisesForMemory && voters.includes(this.#memberId);
  }

  /** The data also grows by writes through other members. As with the quota, it is a write that raises the alarm. */
  #checkMemory(): void {
    this.memory.update();
    this.#raisesForMemory = this.#parts.events?.shortageJudge?.()?.check() ?? true;
    if (this.#additions === undefined) return;
    const before = this.#additions;
    this.#additions = this.#countAdditions();
    if (this.#additions !== before && this.#lacksMemory) this.raiseNoSpace(() => {});
  }

  #countAdditions(): number {
    const { store, lessor } = this.#parts.machine;
    return store.counters.puts + lessor.count + lessor.revokedCount;
  }

  stop(): void {
    this.#additions = undefined;
    this.comparison.stop();
    this.#legacyComparison.stop();
  }

  /** Raises NOSPACE after a write exceeded the quota or the memory. Calls back when the alarm is applied or its proposal fails. */
  raiseNoSpace(done: () => void): void {
    this.#raise(this.#memberId, AlarmType.NOSPACE, done, () => {
      if (this.#lacksMemory)
        return this.#parts.sink.log(
          'warn',
          'the data has reached the limit of the memory; raising alarm',
          this.memory.fields,
        );
      const fields = { 'quota-size-bytes': this.quota.bytes, 'quota-size': bytesText(this.quota.bytes) };
      this.#parts.sink.log('warn', 'message exceeded backend quota; raising alarm', fields);
    });
  }

  /** True while this member's proposal of NOSPACE is under way. */
  get isRaisingNoSpace(): boolean {
    return this.#raising.has(`${this.#memberId} ${AlarmType.NOSPACE}`);
  }

  /** Disarms the NOSPACE alarm of a member. Calls back when that is applied or its proposal fails. */
  liftNoSpace(memberId: bigint, done: (isLifted: boolean) => void): void {
    const { proposals, schedule } = this.#parts;
    const body = AlarmRequest.toBytes({ action: AlarmAction.DEACTIVATE, memberId, alarm: AlarmType.NOSPACE });
    proposals.add(RequestKind.ALARM, body, 0, body.length, {
      reply: () => done(true),
      finish: () => done(false),
    });
    schedule();
  }

  #raiseCorrupt(memberId: bigint, hashes: object): void {
    const announce = (): void =>
      this.#parts.sink.log('error', "state differs from the leader's; raising alarm", { ...hashes });
    this.#raise(memberId, AlarmType.CORRUPT, () => {}, announce);
  }

  #raise(memberId: bigint, alarm: number, done: () => void, announce: () => void): void {
    const { machine, proposals, schedule } = this.#parts;
    if (machine.alarms.has(memberId, alarm)) return done();
    const key = `${memberId} ${alarm}`;
    const waiting = this.#raising.get(key);
    if (waiting !== undefined) return void waiting.push(done);
    this.#raising.set(key, [done]);
    announce();
    const settle = (): void => {
      const dones = this.#raising.get(key) ?? [];
      this.#raising.delete(key);
      for (const each of dones) each();
    };
    const request = { action: AlarmAction.ACTIVATE, memberId, alarm };
    const body = AlarmRequest.toBytes(request);
    proposals.add(RequestKind.ALARM, body, 0, body.length, {
      reply: settle,
      finish: settle,
    });
    schedule();
  }
}
