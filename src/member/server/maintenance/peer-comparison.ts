/**
 * Compares this member's keys with those of the others, by HashKV on the peer port. The leader asks all members. A follower asks
 * the leader, and all members once it has seen a difference. A member that differs from the majority stops by itself, so that
 * the cluster keeps writing. The leader raises the CORRUPT alarm only against members that do not stop.
 */
import type { Clock, LogSink, Timer } from '../../../base/platform/index.ts';
import { DamageError } from '../../../base/stdx/index.ts';
import { NOBODY } from '../../../raft/index.ts';
import type { StateHash } from '../../../rpc/wire/index.ts';
import type { StateMachine } from '../../../store/state-machine/index.ts';
import type { MemberIncarnation } from '../incarnation/member-incarnation.ts';
import {
  COMPARED_BYTES_MAX,
  COMPARISON_CONNECT_MS,
  COMPARISON_INTERVAL_MS,
  COMPARISON_RECHECK_MS,
} from '../limits.ts';
import type { PeerNetwork } from '../peer-network.ts';
import { judgeHashes, type Report } from './hash-verdict.ts';
import { hashInSlices } from './sliced-hash.ts';

/** The member's keys differ from those of the majority. It must not serve from this data again. */
export class DivergedError extends DamageError {
  override readonly name = 'DivergedError';

  constructor(message: string) {
    super('database', message);
  }
}

export interface PeerComparisonParts {
  readonly memberId: bigint;
  readonly machine: StateMachine;
  readonly clock: Clock;
  readonly sink: LogSink;
  readonly network: Pick<PeerNetwork, 'queries' | 'connectedSince'>;
  readonly incarnation?: Pick<MemberIncarnation, 'peers'> | undefined;
  /** Default: {@link COMPARISON_INTERVAL_MS}, and never for a store of more than {@link COMPARED_BYTES_MAX}. */
  readonly intervalMs?: number | undefined;
  leader(): bigint;
  raiseCorrupt(member: bigint, fields: object): void;
  onDiverged(error: DivergedError): void;
}

/** An early comparison waits this many times as long as the last one took, so that clients cannot keep members hashing. */
const REST_FACTOR = 20;
const CONNECT_POLL_MS = 50;

export class PeerComparison {
  readonly #parts: PeerComparisonParts;
  readonly #intervalMs: number;
  #nextAt: number;
  #earliestAt = 0;
  /** An early comparison is due once the store has reached this revision. */
  #dueAtRevision = Number.POSITIVE_INFINITY;
  /** A revision to ask for again, or 0. A member that has applied one write too many is always ahead of its peers. */
  #unansweredRevision = 0;
  #contestedCount = 0;
  #revokedWithOrphansCount = 0;
  #hasMetEtcd = false;
  /** The last state that was found equal, which is not hashed again. */
  #confirmed: StateHash | undefined;
  /** The last round found a difference. It counts when a second one does: etcd's hash can vary during a compaction. */
  #isSuspicious = false;
  /** When each Quoin member was first found to differ from the majority. */
  #blamedAt = new Map<bigint, number>();
  /** Called at the end of the current round. Undefined between rounds. */
  #waiting: (() => void)[] | undefined;
  #hashing: Timer | undefined;
  /** Until this time, etcd's request for a hash waits for a connection to an etcd member. Its first request sets it. */
  #connectingUntil: number | undefined;
  #isStopped = false;

  constructor(parts: PeerComparisonParts) {
    this.#parts = parts;
    this.#intervalMs = parts.intervalMs ?? COMPARISON_INTERVAL_MS;
    this.#nextAt = parts.clock.now() + this.#intervalMs;
  }

  /** True from a first difference until a second round has shown who is right. */
  get isInDoubt(): boolean {
    return this.#isSuspicious;
  }

  /** Called at each tick of a member that serves. */
  tick(): void {
    const { clock, machine, intervalMs, leader } = this.#parts;
    if (this.#waiting !== undefined || leader() === NOBODY) return;
    this.#noteRisks();
    const { revision, compactedRevision, sizeBytes } = machine.store;
    const now = clock.now();
    const isEarly = (this.#isSuspicious || revision >= this.#dueAtRevision) && now >= this.#earliestAt;
    if (!isEarly && now < this.#nextAt) return;
    this.#nextAt = now + this.#intervalMs;
    const isKnown =
      this.#confirmed?.revision === revision && this.#confirmed.compactRevision === compactedRevision;
    const isTooLarge = intervalMs === undefined && sizeBytes > COMPARED_BYTES_MAX;
    if (this.#isSuspicious || !(isKnown || isTooLarge)) this.#round(() => {});
  }

  /** Compares now. If this member turns out to differ, it is stopped before the callback. */
  check(done: () => void): void {
    this.#round(() => (this.#isSuspicious && !this.#isStopped ? this.#round(done, 0) : done()), 0);
  }

  /**
   * Calls back with whether an etcd member may be given this hash. etcd raises an alarm, or refuses to start, as soon as one peer
   * differs, so a hash that the other etcd members contradict is withheld.
   */
  vouchFor(own: StateHash, done: (isSafe: boolean) => void): void {
    const { clock, machine, network } = this.#parts;
    if (this.#isStopped) return done(false);
    const etcds = this.#others().filter(
      (id) => machine.etcdPeers.has(id) && network.connectedSince(id) !== undefined,
    );
    // After a start, etcd's request can arrive before this member has connected to anyone.
    this.#connectingUntil ??= clock.now() + COMPARISON_CONNECT_MS;
    if (etcds.length === 0 && clock.now() < this.#connectingUntil)
      return void clock.setTimer(CONNECT_POLL_MS, () => this.vouchFor(own, done));
    this.#ask(etcds, own, (reports) => {
      const isInDoubt = this.#isSuspicious || this.#isStopped;
      const isSafe = reports.length === 0 ? !isInDoubt : reports.some(({ hash }) => hash === own.hash);
      this.#isSuspicious ||= !isSafe;
      done(isSafe);
    });
  }

  /** Calls back with whether a peer had the same keys at this member's revision, or with undefined if it cannot tell. */
  compareWith(peer: bigint, done: (isEqual: boolean | undefined) => void): void {
    const { clock, machine } = this.#parts;
    hashInSlices({ clock, isStopped: () => this.#isStopped }, machine.store.hashKv(0), (own) => {
      if (typeof own === 'string') return done(undefined);
      this.#ask([peer], own, ([report]) => done(report && report.hash === own.hash));
    });
  }

  /** Calls back with the hash of any member's keys, or with undefined if it gives none. Revision 0 is its newest. */
  hashOf(id: bigint, revision: number, done: (hash: StateHash | undefined) => void): void {
    const { clock, machine, memberId, network } = this.#parts;
    if (id !== memberId)
      return network.queries ? network.queries.hashKv(id, revision, done) : done(undefined);
    const finish = (own: StateHash | string): void => done(typeof own === 'string' ? undefined : own);
    hashInSlices({ clock, isStopped: () => this.#isStopped }, machine.store.hashKv(revision), finish, 0);
  }

  stop(): void {
    this.#isStopped = true;
    this.#hashing?.cancel();
  }

  /** A difference is most likely after an in-place migration or a join, and after a request that members can apply differently. */
  #noteRisks(): void {
    const { etcdPeers, lessor } = this.#parts.machine;
    if (!this.#hasMetEtcd && etcdPeers.lastRelease !== '') {
      this.#hasMetEtcd = true;
      if (etcdPeers.count > 0) this.#dueAtRevision = 0;
    }
    if (etcdPeers.contestedCount !== this.#contestedCount) {
      this.#contestedCount = etcdPeers.contestedCount;
      this.#compareSoon('applied a request that etcd releases handle differently', {
        'etcd-release': etcdPeers.lastRelease,
      });
    }
    if (lessor.revokedWithOrphansCount !== this.#revokedWithOrphansCount) {
      this.#revokedWithOrphansCount = lessor.revokedWithOrphansCount;
      this.#compareSoon('a lease has ended whose ID was also on keys from before its grant');
    }
  }

  #compareSoon(reason: string, fields?: object): void {
    const { machine, sink } = this.#parts;
    if (this.#dueAtRevision !== Number.POSITIVE_INFINITY) return;
    // A missing write shows in the hash only once a later write has taken its revision.
    this.#dueAtRevision = machine.store.revision + 1;
    sink.log('warn', `${reason}; the members will compare their keys`, {
      index: machine.appliedIndex,
      ...fields,
    });
  }

  #others(): bigint[] {
    const { machine, memberId } = this.#parts;
    return machine.cluster.list().flatMap(({ id }) => (id === memberId ? [] : [id]));
  }

  #round(done: () => void, pauseMs?: number): void {
    if (this.#waiting !== undefined) return void this.#waiting.push(done);
    const { clock, machine, memberId } = this.#parts;
    const leader = this.#parts.leader();
    const asksAll = this.#isSuspicious || leader === memberId || leader === NOBODY;
    const asked = this.#others().filter(
      (id) => (asksAll || id === leader) && this.#parts.incarnation?.peers.admits(id) !== false,
    );
    if (asked.length === 0) return done();
    const waiting = [done];
    this.#waiting = waiting;
    const began = clock.now();
    const finish = (): void => {
      this.#waiting = undefined;
      this.#earliestAt =
        clock.now() +
        Math.max(COMPARISON_RECHECK_MS, this.#isSuspicious ? 0 : REST_FACTOR * (clock.now() - began));
      for (const each of waiting.splice(0)) each();
    };
    const compare = (own: StateHash | string): void => {
      this.#unansweredRevision = 0;
      if (typeof own === 'string') return finish();
      this.#ask(asked, own, (reports) => {
        if (reports.length === 0) this.#unansweredRevision = own.revision;
        else if (!this.#isStopped) this.#conclude(own, reports, asksAll);
        finish();
      });
    };
    this.#hashing = hashInSlices({ clock }, machine.store.hashKv(this.#unansweredRevision), compare, pauseMs);
  }

  /** Calls back with the hashes that can be compared: a member may be behind, or have compacted further. */
  #ask(ids: readonly bigint[], own: StateHash, done: (reports: Report[]) => void): void {
    const { machine, network } = this.#parts;
    const { queries } = network;
    const reports: Report[] = [];
    let left = ids.length;
    if (queries === undefined || left === 0) return done(reports);
    for (const id of ids) {
      queries.hashKv(id, own.revision, (theirs) => {
        if (theirs?.compactRevision === own.compactRevision) {
          reports.push({ id, hash: theirs.hash, isEtcd: machine.etcdPeers.has(id) });
        }
        if (--left === 0) done(reports);
      });
    }
  }

  #conclude(own: StateHash, reports: readonly Report[], hasAskedAll: boolean): void {
    const { machine, memberId, sink } = this.#parts;
    if (own.revision >= this.#dueAtRevision) this.#dueAtRevision = Number.POSITIVE_INFINITY;
    const isEqual = reports.every(({ hash }) => hash === own.hash);
    const isSecondTime = this.#isSuspicious && hasAskedAll;
    this.#isSuspicious = !isEqual && !isSecondTime;
    this.#confirmed = isEqual ? own : undefined;
    if (isEqual) this.#blamedAt.clear();
    if (isEqual || !isSecondTime) return;
    const verdict = judgeHashes(
      { id: memberId, hash: own.hash, isEtcd: false },
      reports,
      machine.confState.voters,
    );
    if (verdict.kind === 'self') return this.#parts.onDiverged(this.#divergence(own, verdict.others));
    const hashes = Object.fromEntries(reports.map(({ id, hash }) => [id.toString(16), hash]));
    sink.log('error', 'members have different keys', {
      revision: own.revision,
      'local-hash': own.hash,
      hashes,
    });
    if (verdict.kind === 'others' && this.#parts.leader() === memberId)
      this.#blame(own, verdict.others, verdict.hasMajority);
  }

  /** A Quoin member gets the time to find the difference itself. */
  #blame(own: StateHash, others: readonly Report[], hasMajority: boolean): void {
    const now = this.#parts.clock.now();
    this.#blamedAt = new Map(others.map(({ id }) => [id, this.#blamedAt.get(id) ?? now]));
    const graceMs = 2 * this.#intervalMs + 10 * COMPARISON_RECHECK_MS;
    for (const { id, hash, isEtcd } of others) {
      const mayStop = hasMajority && !isEtcd && now < this.#blamedAt.get(id)! + graceMs;
      if (!mayStop) this.#parts.raiseCorrupt(id, { member: id, hash, own });
    }
  }

  #divergence({ revision, hash }: StateHash, others: readonly Report[]): DivergedError {
    const { machine } = this.#parts;
    const names = others.map(({ id }) => machine.cluster.get(id)?.name || id.toString(16)).join(', ');
    return new DivergedError(
      `the keys of this member differ from those of ${names} at revision ${revision} (hash ${hash}, theirs ${others[0]!.hash})`,
    );
  }
}
