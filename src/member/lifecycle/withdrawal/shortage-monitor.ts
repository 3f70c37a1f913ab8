/**
 * Watches a member's memory. When it runs short, this asks the peers for their limits, and makes the member stop
 * serving if they can do without it.
 */
import { bytesText } from '../../../base/platform/index.ts';
import { AlarmType } from '../../../rpc/wire/index.ts';
import type { Member as ClusterMember } from '../../../store/membership/index.ts';
import {
  type AutomaticActions,
  type Capacity,
  capacityOf,
  type DataSize,
  type Member,
  type MemberIncarnation,
  type ShortageJudge,
  WithdrawalError,
} from '../../server/index.ts';
import { hearsWithout, isServing } from '../start/member-report.ts';
import {
  isRunning,
  type PeerPoller,
  type PeerResponses,
  responseOf,
  withoutForeign,
} from '../start/peer-poller.ts';
import { decideOnShortage, type Shortage, type Voter } from './decisions.ts';
import { ASKING_ELECTIONS, ASKING_SHARE, PATIENCE_ELECTIONS } from './limits.ts';

export interface ShortageMonitorParts {
  readonly member: Member;
  readonly incarnation: MemberIncarnation;
  readonly poller: PeerPoller;
  readonly actions: AutomaticActions;
  /** The peer URLs of the other members according to the settings. A member that joins knows no others yet. */
  readonly listedUrls: readonly string[];
  /** True if the member had stopped serving for lack of memory, and has not served since. */
  readonly isReturning: boolean;
  /** Lets work run until the member is closed. */
  follow(work: Promise<void>): void;
  /** Closes the member in good order. */
  onWithdrawal(error: WithdrawalError): void;
}

export class ShortageMonitor implements ShortageJudge {
  readonly #parts: ShortageMonitorParts;
  #responses: PeerResponses = new Map();
  #askedAt = Number.NEGATIVE_INFINITY;
  #asking: Promise<void> | undefined;
  /** True if the responses were asked for since the member has been full. */
  #areResponsesFresh = false;
  #servingSince: number | undefined;
  #isLifting = false;
  #leaving: WithdrawalError | undefined;

  constructor(parts: ShortageMonitorParts) {
    this.#parts = parts;
  }

  noteServing(): void {
    this.#servingSince = this.#parts.member.clock.now();
  }

  check(): boolean {
    const { member } = this.#parts;
    const { memory } = member.storageChecks;
    if (member.isStopped) return false;
    if (this.#leaving !== undefined) {
      this.#followClosing(this.#leaving);
      return false;
    }
    if (!memory.isFull) this.#areResponsesFresh = false;
    if (memory.dataBytes < memory.limitBytes * ASKING_SHARE) return true;
    const pauseMs = member.options.electionMs * (memory.isFull ? 1 : ASKING_ELECTIONS);
    if (member.clock.now() - this.#askedAt >= pauseMs) this.#ask();
    if (!memory.isFull) return true;
    const size = this.#size();
    const decision = this.#decide(size);
    // The peers may have been shrunk since their last responses.
    if (decision === 'withdraw' && (this.#areResponsesFresh || this.#isAboveCeiling(size)))
      this.#withdraw(size);
    return decision === 'alarm';
  }

  expectSnapshot(): Promise<boolean> {
    this.#ask();
    return this.#asking!.then(
      () => true,
      () => false,
    );
  }

  checkSnapshot(built: DataSize, totalBytes: number): void {
    if (!this.#isAboveCeiling(built)) return;
    if (this.#leaving === undefined && this.#decide(built) !== 'withdraw') return;
    const total = { ...built, dataBytes: totalBytes };
    this.#leaving ??= this.#newWithdrawal(total);
    this.#leaving.withdrawal.own = total;
    throw this.#leaving;
  }

  /** Returns a copy, because a `Withdrawal` must not keep the closed member in memory. */
  #size(): DataSize {
    const { dataBytes, leaseBytes } = this.#parts.member.storageChecks.memory;
    return { dataBytes, leaseBytes };
  }

  #capacityFor(size: DataSize): Capacity {
    return capacityOf(this.#parts.member.storageChecks.memory.plan, size);
  }

  #isAboveCeiling(size: DataSize): boolean {
    return size.dataBytes > this.#capacityFor(size).ceilingBytes;
  }

  #ask(): void {
    const { member, incarnation, poller, listedUrls, follow } = this.#parts;
    if (this.#asking !== undefined) return;
    this.#askedAt = member.clock.now();
    const wasFull = member.storageChecks.memory.isFull;
    const urls = member.machine.cluster
      .voters()
      .flatMap(({ id, peerUrls }) => (member.connectedSince(id) === undefined ? [] : peerUrls));
    const asking =
      this.#servingSince === undefined ? poller.explore([...urls, ...listedUrls]) : poller.ask(urls);
    const note = (responses: PeerResponses): void => {
      this.#asking = undefined;
      this.#responses = withoutForeign(responses, incarnation);
      this.#areResponsesFresh = wasFull;
    };
    this.#asking = asking.then(note);
    follow(this.#asking);
  }

  /** A member that is catching up may not have the current list yet. */
  #members(): readonly ClusterMember[] {
    const { machine, options } = this.#parts.member;
    if (this.#servingSince !== undefined) return machine.cluster.list();
    const view = [...this.#responses.values()]
      .filter(isRunning)
      .find(({ cluster, report }) => cluster.clusterId === options.clusterId && isServing(report));
    return view?.cluster.members ?? machine.cluster.list();
  }

  #decide(size: DataSize): ReturnType<typeof decideOnShortage> {
    const { memberId } = this.#parts.member.options;
    const voters = this.#members().filter(({ isLearner }) => !isLearner);
    return decideOnShortage({
      stage: this.#stage(),
      limitBytes: this.#capacityFor(size).limitBytes,
      isAboveCeiling: this.#isAboveCeiling(size),
      isVoter: voters.some(({ id }) => id === memberId),
      otherVoters: voters.filter(({ id }) => id !== memberId).map((voter) => this.#describe(voter)),
    });
  }

  #stage(): Shortage['stage'] {
    const { member, isReturning } = this.#parts;
    if (this.#servingSince === undefined) return isReturning ? 'returning' : 'starting';
    const hasWaited =
      member.clock.now() - this.#servingSince >= PATIENCE_ELECTIONS * member.options.electionMs;
    return hasWaited && this.#areResponsesFresh ? 'sure' : 'unsure';
  }

  #describe(voter: ClusterMember): Voter {
    const { member } = this.#parts;
    const id = voter.id.toString(16);
    const response = responseOf(this.#responses, member.options.clusterId, voter);
    if (response === undefined || member.connectedSince(voter.id) === undefined)
      return { id, limitBytes: undefined, isServing: false };
    const { report } = response;
    const isEtcd = report === undefined && member.machine.etcdPeers.has(voter.id);
    const limitBytes = isEtcd ? 'etcd' : (report?.memory?.limitBytes ?? 'unreported');
    return {
      id,
      limitBytes,
      isServing: isServing(report),
      hears: hearsWithout(report, member.options.memberId),
    };
  }

  /** An alarm in this member's name would stop the others for good, because nobody else disarms it. */
  #withdraw(size: DataSize): void {
    const { member, onWithdrawal } = this.#parts;
    if (member.machine.alarms.has(member.options.memberId, AlarmType.NOSPACE)) return this.#liftAlarm();
    if (member.storageChecks.isRaisingNoSpace) return;
    this.#leaving = this.#newWithdrawal(size);
    onWithdrawal(this.#leaving);
  }

  #liftAlarm(): void {
    const { member, actions } = this.#parts;
    if (this.#isLifting || !member.hasLeader) return;
    this.#isLifting = true;
    const { memberId } = member.options;
    member.storageChecks.liftNoSpace(memberId, (isLifted) => {
      this.#isLifting = false;
      const text = `disarmed the NOSPACE alarm of member ${memberId.toString(16)}, because it is about to stop serving for lack of memory`;
      if (isLifted) actions.record('disarm-nospace', text);
    });
  }

  #newWithdrawal(own: DataSize): WithdrawalError {
    const { member, actions } = this.#parts;
    const { clusterId, memberId } = member.options;
    const { limitBytes } = this.#capacityFor(own);
    const peerUrls = this.#members().flatMap(({ id, peerUrls }) => (id === memberId ? [] : peerUrls));
    actions.record(
      'withdraw',
      `stopped serving, because the data needs ${bytesText(own.dataBytes)} of memory and this member's limit is ${bytesText(limitBytes)}`,
    );
    return new WithdrawalError({ clusterId, memberId, peerUrls, own });
  }

  /** The member applies entries until its clients have left. It stops at once if these bring more data than it can bear. */
  #followClosing(leaving: WithdrawalError): void {
    const { member } = this.#parts;
    const size = this.#size();
    if (size.dataBytes > leaving.withdrawal.own.dataBytes && this.#isAboveCeiling(size))
      member.clock.defer(() => void (member.isStopped || member.fail(leaving)));
    leaving.withdrawal.own = size;
  }
}
