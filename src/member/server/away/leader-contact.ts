/**
 * A member's one clock for a missing leader. It counts for how long the member has not heard from its leader, or a leader from a
 * majority. It counts ticks and not the time, because a member that was paused has not listened.
 */
import { type Message, NOBODY, type NodeId, type RaftNode } from '../../../raft/index.ts';
import type { StateMachine } from '../../../store/state-machine/index.ts';
import type { ReadBarrier } from '../read-barrier.ts';
import { CUT_OFF_ELECTIONS, GIVE_UP_ELECTIONS, NO_LEADER_ELECTIONS, OVERDUE_HEARTBEATS } from './limits.ts';

export interface LeaderContactOptions {
  readonly heartbeatMs: number;
  readonly electionMs: number;
  /** See MemberOptions. Such a member never counts as overdue. */
  readonly waitsForTimeouts?: boolean;
}

export interface LeaderContactParts {
  readonly node: Pick<RaftNode, 'id' | 'role' | 'leader' | 'term' | 'step'>;
  readonly machine: Pick<StateMachine, 'confState'>;
  readonly reads: Pick<ReadBarrier, 'spareContext'>;
  /** The intervals without a heartbeat that a resting follower has not ticked yet. */
  sleptTicks(): number;
  /** Schedules the queued proposals. */
  schedule(): void;
}

/**
 * How far the loss of the leader has gone. A member is `leaderless` while an election may still be under way, and `long-cut-off` once
 * etcd would have ended the streams that require a leader. For a member that waits for timeouts, it is always `none`.
 */
export type Absence = 'none' | 'leaderless' | 'cut-off' | 'long-cut-off';

export class LeaderContact {
  readonly #isCounting: boolean;
  readonly #parts: LeaderContactParts;
  readonly #electionTicks: number;
  /** The first tick may follow a message at once, so it does not count. None counts before the first leader. */
  #silentTicks = Number.NEGATIVE_INFINITY;
  #ticksSinceHeartbeat = 0;
  #leaderlessTicks = 0;
  /** At a leader, the other voters that have responded since the last majority did. */
  readonly #heard: NodeId[] = [];
  #isHolding = false;
  /** True from the end of a hold to the next tick, because a rest knows only of heartbeats. */
  #hasResumed = false;

  constructor(options: LeaderContactOptions, parts: LeaderContactParts) {
    this.#parts = parts;
    this.#electionTicks = Math.floor(options.electionMs / options.heartbeatMs);
    this.#isCounting = options.waitsForTimeouts !== true;
  }

  get isOverdue(): boolean {
    if (!this.#isCounting) return false;
    if (this.#silentTicks >= OVERDUE_HEARTBEATS) return true;
    return !this.#hasResumed && this.#parts.sleptTicks() >= OVERDUE_HEARTBEATS;
  }

  get absence(): Absence {
    if (this.#parts.node.leader !== NOBODY || !this.#isCounting) return 'none';
    if (this.silentElections >= NO_LEADER_ELECTIONS) return 'long-cut-off';
    return this.silentElections >= CUT_OFF_ELECTIONS ? 'cut-off' : 'leaderless';
  }

  get isCutOff(): boolean {
    const { absence } = this;
    return absence === 'cut-off' || absence === 'long-cut-off';
  }

  /** True once the open streams that require a leader have waited long enough. Opening them again is expensive. */
  get hasGivenUp(): boolean {
    return this.leaderlessElections >= GIVE_UP_ELECTIONS;
  }

  /** The election timeouts since the last contact. */
  get silentElections(): number {
    return this.#silentTicks / this.#electionTicks;
  }

  /** The election timeouts since Raft last knew a leader, or since the start. */
  get leaderlessElections(): number {
    return this.#leaderlessTicks / this.#electionTicks;
  }

  /** The ticks since a leader's last heartbeat or append. Like Raft's own timeout, this ignores any other contact. */
  get ticksSinceHeartbeat(): number {
    return this.#ticksSinceHeartbeat;
  }

  /** Returns true if new writes must wait, so that they can still be refused safely. They are scheduled when the contact returns. */
  holdsWrites(): boolean {
    if (!this.isOverdue) return false;
    const { node, reads } = this.#parts;
    // A healthy leader may just have a longer heartbeat interval than this member, and then responds to this.
    if (!this.#isHolding && node.role === 'follower')
      node.step({ kind: 'read-index', context: reads.spareContext() });
    this.#isHolding = true;
    return true;
  }

  noteMessage(message: Message): void {
    const { node, machine } = this.#parts;
    const { kind, from } = message;
    if (kind === 'append' || kind === 'heartbeat') {
      if (message.term < node.term) return;
      this.#ticksSinceHeartbeat = 0;
      this.#noteContact();
    } else if (kind === 'read-index-response') {
      if (from === node.leader && !message.reject) this.#noteContact();
    } else if (kind === 'append-response' || kind === 'heartbeat-response') {
      if (node.role !== 'leader' || message.term !== node.term) return;
      if (!this.#heard.includes(from) && machine.confState.voters.includes(from)) this.#heard.push(from);
      if (this.#hasMajority) this.#noteContact();
    }
  }

  /** A new leader has just been heard, or has just heard a majority. */
  noteLeader(leader: NodeId): void {
    if (leader === NOBODY) return;
    this.#leaderlessTicks = 0;
    this.#noteContact();
  }

  tick(count: number): void {
    this.#silentTicks += count;
    this.#ticksSinceHeartbeat += count;
    if (this.#parts.node.leader === NOBODY) this.#leaderlessTicks += count;
    this.#hasResumed = false;
    // A sole voter needs no message.
    if (this.#parts.node.role === 'leader' && this.#hasMajority) this.#noteContact();
  }

  get #hasMajority(): boolean {
    return 2 * (this.#heard.length + 1) > this.#parts.machine.confState.voters.length;
  }

  #noteContact(): void {
    this.#silentTicks = -1;
    while (this.#heard.length > 0) this.#heard.pop();
    if (!this.#isHolding) return;
    this.#isHolding = false;
    this.#hasResumed = true;
    this.#parts.schedule();
  }
}
