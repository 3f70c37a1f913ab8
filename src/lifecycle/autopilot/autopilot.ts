/**
 * Brings the membership in line with the settings while the member runs. A member changes its own entry: it promotes
 * itself, updates its address, or leaves. It removes another member only if that one is gone and nobody wants it.
 */
import type { Member as ClusterMember, Sha1 } from '../../membership/index.js';
import type { HttpClient, LogSink } from '../../platform/index.js';
import type { AutomaticActions, Member } from '../../server/index.js';
import type { Refusal } from '../../wire/index.js';
import type { OwnReport } from '../start/member-report.js';
import { lists, runningIn } from '../start/never-ran.js';
import { AbandonedError, Patience } from '../start/patience.js';
import { answerAt, answerOf, type PeerAnswers, PeerSurvey } from '../start/peer-survey.js';
import { leaveMajorityBehind } from './departure.js';
import { Durations } from './durations.js';
import { GONE_ELECTIONS, LEADERLESS_ELECTIONS } from './limits.js';
import { isMarked } from './member-id.js';
import {
  type AutopilotSettings,
  hasUrlIn,
  isWanted,
  labelOf,
  type MemberList,
  urlsOf,
  wantedOf,
} from './settings.js';

export interface AutopilotParts {
  readonly member: Member;
  readonly http: HttpClient;
  readonly report: OwnReport;
  readonly actions: AutomaticActions;
  readonly sink: LogSink;
  readonly sha1: Sha1;
  /** Called if the cluster turns out to have removed this member without its knowledge. */
  onRemoved(): void;
  onFatal(error: Error): void;
}

export class Autopilot {
  readonly #settings: AutopilotSettings;
  readonly #parts: AutopilotParts;
  readonly #patience: Patience;
  readonly #survey: PeerSurvey;
  readonly #silent: Durations;
  #leaderSeenAt: number;
  #isLeaving = false;

  constructor(settings: AutopilotSettings, parts: AutopilotParts) {
    const { clock } = parts.member;
    this.#settings = settings;
    this.#parts = parts;
    this.#patience = new Patience(clock, parts.sink);
    this.#survey = new PeerSurvey(parts.http, this.#patience);
    this.#silent = new Durations(clock);
    this.#leaderSeenAt = clock.now();
    parts.report.wanted = () => urlsOf(wantedOf(settings));
  }

  start(): void {
    this.#run().catch((error: unknown) => {
      if (!(error instanceof AbandonedError)) this.#parts.onFatal(error as Error);
    });
  }

  stop(): void {
    this.#patience.stop();
  }

  /** Runs before a graceful stop, which may be part of scaling down. */
  async depart(): Promise<void> {
    this.stop();
    if (this.#settings.size !== undefined) await leaveMajorityBehind(this.#settings, this.#parts);
  }

  async #run(): Promise<void> {
    for (;;) {
      await this.#patience.within(this.#settings.electionMs / 2);
      await this.#round();
    }
  }

  async #round(): Promise<void> {
    const { member, sha1 } = this.#parts;
    const { cluster, protocol } = member.machine;
    const wanted = wantedOf(this.#settings);
    if (!protocol.usesEtcdFormat) return;
    if (!member.hasLeader) return this.#checkMembership(wanted);
    this.#leaderSeenAt = member.clock.now();
    const self = cluster.get(member.options.memberId);
    if (!member.isReady || self === undefined || (self.isLearner && !isMarked(sha1, self.id))) return;
    if (self.isLearner) return wanted.has(this.#settings.name) ? this.#promote(self) : this.#leave(self);
    // A list of one is the default, and says nothing about a larger cluster or about this member's address in it.
    const isDefault = this.#settings.candidates.size === 1 && cluster.voters().length > 1;
    if (!isDefault && self.peerUrls.join() !== this.#settings.peerUrls.join()) return this.#move(self);
    return this.#shrink(wanted, self);
  }

  /** A learner that was removed before it had received the member list has no peer that could tell it. */
  async #checkMembership(wanted: MemberList): Promise<void> {
    const { member, onRemoved } = this.#parts;
    const { clusterId, memberId } = member.options;
    if (member.clock.now() - this.#leaderSeenAt < LEADERLESS_ELECTIONS * this.#settings.electionMs) return;
    const running = runningIn(await this.#survey.ask(urlsOf(wanted)), clusterId);
    const view = await this.#survey.current(running.filter((answer) => !lists(answer, memberId)));
    if (view === undefined || lists(view, memberId)) return;
    this.stop();
    onRemoved();
  }

  /** A learner has caught up if it completes a linearizable read within an election timeout. */
  async #promote(self: ClusterMember): Promise<void> {
    const { member } = this.#parts;
    // A voter must be reachable at its own address, too.
    if (member.connectedSince(member.leader) === undefined || !(await this.#isCurrent())) return;
    await this.#change('promote-learner', `promoted ${labelOf(self)}, because it has caught up`, (done) =>
      member.reconfiguration.promoteSelf(done),
    );
  }

  #move(self: ClusterMember): Promise<void> {
    const { peerUrls } = this.#settings;
    const text = `changed the peer URLs of ${labelOf(self)} from ${self.peerUrls.join()} to ${peerUrls.join()}`;
    return this.#change('update-member', text, (done) =>
      this.#parts.member.reconfiguration.update(self.id, peerUrls, done),
    );
  }

  async #shrink(wanted: MemberList, self: ClusterMember): Promise<void> {
    const { member, sha1 } = this.#parts;
    const { cluster } = member.machine;
    // An operator has added the other learners and the voters without a name, and may still start them.
    const isOurs = ({ id, name, isLearner }: ClusterMember): boolean =>
      isMarked(sha1, id) || (!isLearner && name !== '');
    const absent = cluster
      .list()
      .filter((each) => each.id !== self.id && isOurs(each) && !isWanted(wanted, each))
      .filter(({ id }) => member.connectedSince(id) === undefined);
    const isSurplus = !wanted.has(this.#settings.name);
    if (absent.length === 0 && !isSurplus) return this.#silent.observe([]);
    const others = cluster.list().filter(({ id }) => id !== self.id);
    const answers = await this.#survey.ask(others.flatMap(({ peerUrls }) => peerUrls));
    const { clusterId } = member.options;
    this.#silent.observe(absent.filter((each) => answerOf(answers, clusterId, each) === undefined));
    if (!(await this.#isCurrent()) || !this.#areAllPresent(wanted, answers)) return;
    const gone = absent.find(({ id }) => this.#silent.msOf(id) >= GONE_ELECTIONS * this.#settings.electionMs);
    if (gone !== undefined && this.#isUnanimous(wanted, answers)) {
      const text = `removed member ${labelOf(gone)}, because it is silent and no member's settings list it`;
      return this.#change('remove-member', text, (done) => member.reconfiguration.remove(gone.id, done));
    }
    // If all voters are running, any number of them can leave at the same time.
    if (isSurplus && cluster.voters().every((voter) => this.#responds(answers, voter)))
      await this.#leave(self);
  }

  #responds(answers: PeerAnswers, voter: ClusterMember): boolean {
    const { clusterId, memberId } = this.#parts.member.options;
    return voter.id === memberId || answerOf(answers, clusterId, voter) !== undefined;
  }

  /** Nobody is removed until every wanted member is a running voter, so a successor always comes first. */
  #areAllPresent(wanted: MemberList, answers: PeerAnswers): boolean {
    const live = this.#parts.member.machine.cluster
      .voters()
      .filter((voter) => this.#responds(answers, voter));
    return [...wanted].every(([name, urls]) =>
      live.some((voter) => voter.name === name || hasUrlIn(voter, urls)),
    );
  }

  /** During a rolling update the members disagree, and the longer list may be the newer one. */
  #isUnanimous(wanted: MemberList, answers: PeerAnswers): boolean {
    const own = urlsOf(wanted).join();
    return this.#parts.member.machine.cluster.voters().every((voter) => {
      const answer = answerAt(answers, voter.peerUrls);
      if (answer?.cluster === undefined) return true;
      // A member without an autopilot has no list. If it is not wanted either, the settings are incomplete.
      return answer.report?.wanted === undefined
        ? isWanted(wanted, voter)
        : answer.report.wanted.join() === own;
    });
  }

  /** The action is recorded first, because a member may never apply its own removal. */
  async #leave(self: ClusterMember): Promise<void> {
    const { member, actions } = this.#parts;
    if (!this.#isLeaving)
      actions.record('leave-cluster', `${labelOf(self)} is leaving, because its settings do not list it`);
    this.#isLeaving = true;
    await this.#outcomeOf(member.requestTimeoutMs, (done) => member.reconfiguration.remove(self.id, done));
  }

  #isCurrent(): Promise<boolean> {
    return this.#outcomeOf(this.#settings.electionMs, (done) => this.#parts.member.readBarrier(done));
  }

  async #change(action: string, text: string, begin: Request): Promise<void> {
    const { member, actions } = this.#parts;
    if (await this.#outcomeOf(2 * member.requestTimeoutMs, begin)) actions.record(action, text);
  }

  /** Resolves with whether the request succeeded in time. The next round tries again if it did not. */
  async #outcomeOf(ms: number, begin: Request): Promise<boolean> {
    const request = new Promise<boolean>((resolve) => begin((refusal) => resolve(refusal === undefined)));
    return (await this.#patience.within(ms, request)) === true;
  }
}

type Request = (done: (refusal: Refusal | undefined) => void) => void;
