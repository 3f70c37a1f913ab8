/** Messages of other members, and their network's reports. */
import type { Clock } from '../platform/index.js';
import type { Message, ProposeMessage, RaftNode, SnapshotMessage } from '../raft/index.js';
import type { EtcdPeers, StateMachine } from '../state-machine/index.js';
import type { LeaseResponder } from './lease/lease-forwarder.js';
import { PeerAnswers } from './membership/peer-answers.js';
import type { Reconfiguration } from './membership/reconfiguration.js';
import type { Roster } from './membership/roster.js';
import type { MemberAnswers, PeerReceiver, SnapshotWriter } from './peer-network.js';
import type { Proposals } from './proposals.js';
import type { SnapshotExchange } from './snapshot/snapshot-exchange.js';
import type { PeerComparison } from './upkeep/peer-comparison.js';

export interface PeerIntakeParts {
  readonly node: RaftNode;
  readonly clock: Clock;
  readonly machine: StateMachine;
  readonly proposals: Proposals;
  readonly reconfiguration: Reconfiguration;
  readonly snapshots: SnapshotExchange;
  readonly roster: Roster;
  readonly leases: LeaseResponder;
  readonly comparison: PeerComparison;
  isStopped(): boolean;
  /** Does it, or fails the member. */
  guard(work: () => void): void;
  /** Has what follows from it be done after the input at hand. */
  schedule(): void;
  /** Does what follows from it now. */
  process(): void;
}

export class PeerIntake implements PeerReceiver {
  readonly leases: LeaseResponder;
  readonly answers: MemberAnswers;
  readonly etcdPeers: EtcdPeers;
  readonly #parts: PeerIntakeParts;
  /** For how long it is worth while to pass on what was forwarded to this member: a change of leaders takes that long. */
  readonly #adoptedMs: number;

  constructor({ electionMs }: { readonly electionMs: number }, parts: PeerIntakeParts) {
    this.leases = parts.leases;
    this.answers = new PeerAnswers(parts);
    this.etcdPeers = parts.machine.etcdPeers;
    this.#parts = parts;
    this.#adoptedMs = 2 * electionMs;
  }

  /** All messages of a turn are stepped first; what follows from them is done once. */
  receive(message: Message, isEtcds = false): void {
    const { isStopped, guard, reconfiguration, node, schedule, process } = this.#parts;
    if (isStopped()) return;
    guard(() => {
      const taken = isEtcds ? message : reconfiguration.judgeForwarded(message);
      const result = node.step({ kind: 'receive', message: taken });
      if (message.kind !== 'propose') return;
      if (result !== 'ok') this.#adopt(message, isEtcds);
      // What is relayed was worded for the protocol of this moment, which the next entry that is applied may change.
      else if (node.role !== 'leader') process();
    });
    schedule();
  }

  /**
   * A member that hands its leadership over, or has lost it, is still taken for the leader by others. Their forwarded
   * proposals go on to the next one: they will not send them again, and their callers would wait in vain.
   */
  #adopt({ entries }: ProposeMessage, isEtcds: boolean): void {
    const { proposals, clock } = this.#parts;
    proposals.adopt(entries, clock.now() + this.#adoptedMs, isEtcds);
  }

  beginSnapshot(message: SnapshotMessage): SnapshotWriter | undefined {
    return this.#parts.snapshots.begin(message);
  }

  unreachable(peer: bigint): void {
    const { isStopped, guard, node } = this.#parts;
    if (!isStopped()) guard(() => void node.step({ kind: 'report-unreachable', peer }));
  }

  removed(): void {
    this.#parts.roster.told();
  }
}
