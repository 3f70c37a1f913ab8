/**
 * Tracks which member leads and since when, and runs leadership transfers (thesis 3.10).
 *
 * It also chooses the error for a request that timed out, as etcd does: the leader changed in the meantime, or the
 * leader is unreachable.
 */
import { durationText, type LogSink } from '../../base/platform/index.ts';
import { NOBODY, type NodeId, type RaftNode } from '../../raft/index.ts';
import { Reason, type Refusal } from '../../rpc/wire/index.ts';
import type { Handovers } from './handover/handovers.ts';
import type { HandoverReason } from './handover/policy.ts';
import type { MemberCounters } from './member-counters.ts';
import type { PeerNetwork } from './peer-network.ts';

export type TransferContinuation = (refusal: Refusal | undefined) => void;

interface Transfer {
  readonly reason: HandoverReason;
  readonly to: NodeId;
  readonly since: number;
  readonly done: TransferContinuation;
}

export interface LeadershipOptions {
  readonly heartbeatMs: number;
  readonly electionMs: number;
}

export interface LeadershipParts {
  readonly node: RaftNode;
  readonly network: PeerNetwork;
  readonly counters: MemberCounters;
  readonly sink: LogSink;
}

/** A timeout without a leader is reported as an expiry of the client's own deadline. */
export class Leadership {
  readonly #node: RaftNode;
  readonly #network: PeerNetwork;
  readonly #options: LeadershipOptions;
  readonly #counters: MemberCounters;
  readonly #sink: LogSink;
  readonly #handovers: Handovers;
  #leader: NodeId = NOBODY;
  /** When this member learned of the current leader, or −Infinity before the first one. */
  #electedAt = Number.NEGATIVE_INFINITY;
  /** When this member last lost its leader. */
  #lostAt = Number.NEGATIVE_INFINITY;
  #transfers: Transfer[] = [];
  /** When this member last ticked as the leader. */
  #ledAt = Number.POSITIVE_INFINITY;

  constructor(
    options: LeadershipOptions,
    { node, network, counters, sink }: LeadershipParts,
    handovers: Handovers,
  ) {
    this.#handovers = handovers;
    this.#node = node;
    this.#network = network;
    this.#options = options;
    this.#counters = counters;
    this.#sink = sink;
  }

  /** Records the current leader. Returns whether there is a new leader. */
  note(leader: NodeId, now: number): boolean {
    if (leader === this.#leader) return false;
    this.#log(this.#leader, leader);
    this.#leader = leader;
    if (leader === NOBODY) {
      this.#lostAt = now;
      return false;
    }
    this.#counters.leaderChanges++;
    this.#electedAt = now;
    this.#settle(leader);
    return true;
  }

  /** Logs a leader change with the lines that etcd's operators and tests look for. */
  #log(before: NodeId, leader: NodeId): void {
    const { id, term } = this.#node;
    const [self, from, to] = [id, before, leader].map((each) => each.toString(16));
    const change =
      leader === NOBODY
        ? `lost leader ${from}`
        : before === NOBODY
          ? `elected leader ${to}`
          : `changed leader from ${from} to ${to}`;
    this.#sink.log('info', `raft.node: ${self} ${change} at term ${term}`, {}, 'raft');
  }

  /** Returns the error for a request that was made at `since` and has timed out (etcd's parseProposeCtxErr). */
  timeoutReason(since: number): Refusal {
    const { leader } = this.#node;
    const lostAt = this.#electedAt - 2 * this.#options.electionMs;
    if (since > lostAt && since < this.#electedAt) return Reason.TIMEOUT_LEADER_FAILED;
    // A request made without a leader has waited for one, and was never proposed.
    if (leader === NOBODY) return since < this.#lostAt ? Reason.TIMEOUT : Reason.DEADLINE_EXCEEDED;
    const isConnected =
      leader === this.#node.id ? this.#hasQuorumSince(since) : this.#isConnectedSince(leader, since);
    return isConnected ? Reason.TIMEOUT : Reason.TIMEOUT_CONNECTION_LOST;
  }

  #isConnectedSince(peer: NodeId, time: number): boolean {
    const since = this.#network.connectedSince(peer);
    return since !== undefined && since <= time;
  }

  #hasQuorumSince(time: number): boolean {
    const { voters } = this.#node.status().confState;
    const connected = voters.filter((id) => id === this.#node.id || this.#isConnectedSince(id, time));
    return connected.length > voters.length / 2;
  }

  /** Transfers leadership for an operator, and calls back when this member sees `to` lead. Fails on a non-leader. */
  transfer(to: NodeId, now: number, done: TransferContinuation): void {
    const { confState } = this.#node.status();
    if (this.#node.role !== 'leader') return done(Reason.NOT_LEADER);
    if (to === this.#node.id) {
      this.#handovers.noteConfirmed();
      return done(undefined);
    }
    if (!confState.voters.includes(to)) return done(Reason.BAD_TRANSFEREE);
    this.#start('move-leader', to, now, done);
  }

  #start(reason: HandoverReason, to: NodeId, now: number, done: TransferContinuation): void {
    this.#transfers.push({ reason, to, since: now, done });
    this.#sink.log('info', 'leadership transfer starting', this.#transferFields(to));
    this.#handovers.begin(reason, to);
  }

  #transferFields(to: NodeId): Readonly<Record<string, unknown>> {
    return {
      'local-member-id': this.#node.id,
      'current-leader-member-id': this.#node.leader,
      'transferee-member-id': to,
    };
  }

  /** Before a stop, a leader transfers leadership. Returns false if it has no successor, and never calls back then. */
  handOver(now: number, done: TransferContinuation): boolean {
    this.#handovers.noteStopping();
    const successor = this.#node.role === 'leader' ? this.#handovers.successor('stop') : NOBODY;
    if (successor !== NOBODY) {
      this.#start('stop', successor, now, done);
      return true;
    }
    const why =
      this.#node.role !== 'leader'
        ? '; local server is not leader'
        : this.#node.status().confState.voters.length > 1
          ? '; no other voter is reachable'
          : ' for single voting member cluster';
    this.#sink.log('info', `skipped leadership transfer${why}`, {
      'local-member-id': this.#node.id,
      'current-leader-member-id': this.#node.leader,
    });
    return false;
  }

  /** A leader that must stop at once tells its best follower to campaign, so that nobody waits for a timeout. */
  abdicate(): void {
    const { role, id, term } = this.#node;
    const to = role === 'leader' ? this.#handovers.successor('damage') : NOBODY;
    if (to === NOBODY) return;
    this.#handovers.announce('damage', to);
    this.#network.send({ kind: 'timeout-now', from: id, to, term });
  }

  /** Called at each tick. Fails the transfers that were requested more than `ageMs` before `now`. */
  tick(now: number, ageMs: number): void {
    this.#countLateHeartbeats(now);
    this.#handovers.chooseAgain();
    if (this.#transfers.length === 0) return;
    const late = this.#transfers.filter(({ since }) => since <= now - ageMs);
    this.#transfers = this.#transfers.filter(({ since }) => since > now - ageMs);
    for (const { to, done } of late) {
      const { message } = Reason.TIMEOUT_TRANSFER;
      this.#sink.log('warn', 'leadership transfer failed', { ...this.#transferFields(to), error: message });
      done(Reason.TIMEOUT_TRANSFER);
    }
  }

  /** Fails all pending transfers when the member stops. */
  failAll(refusal: Refusal): void {
    const transfers = this.#transfers;
    this.#transfers = [];
    for (const { done } of transfers) done(refusal);
  }

  /** A late tick on the leader means late heartbeats. Like etcd, this tolerates twice the heartbeat interval. */
  #countLateHeartbeats(now: number): void {
    const leads = this.#node.role === 'leader';
    if (leads && now - this.#ledAt > 2 * this.#options.heartbeatMs) {
      const others = this.#node.status().progress.length - 1;
      this.#counters.lateHeartbeats += others;
      if (others > 0) this.#warnOfLateHeartbeat(now - this.#ledAt);
    }
    this.#ledAt = leads ? now : Number.POSITIVE_INFINITY;
  }

  #warnOfLateHeartbeat(intervalMs: number): void {
    const { heartbeatMs } = this.#options;
    const text =
      'leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk';
    this.#sink.log('warn', text, {
      'heartbeat-interval': durationText(heartbeatMs),
      'expected-duration': durationText(2 * heartbeatMs),
      'exceeded-duration': durationText(intervalMs - 2 * heartbeatMs),
    });
  }

  #settle(leader: NodeId): void {
    if (this.#transfers.length === 0) return;
    // Any other leader will do for a member that stops.
    const arrived = this.#transfers.filter(
      ({ reason, to }) => to === leader || (reason === 'stop' && leader !== this.#node.id),
    );
    this.#transfers = this.#transfers.filter((each) => !arrived.includes(each));
    for (const { since, done } of arrived) {
      const took = durationText(this.#electedAt - since);
      this.#sink.log('info', 'leadership transfer finished', { ...this.#transferFields(leader), took });
      done(undefined);
    }
  }
}
