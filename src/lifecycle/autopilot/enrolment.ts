/**
 * The first start under the autopilot. A member without data creates the cluster if every wanted member confirms that
 * it is new. Otherwise it has its former id removed, and adds itself as a learner.
 *
 * It sends these changes to a voter's peer port, as the proposals that a follower would forward. They are the entries
 * of etcd's MemberRemove and MemberAdd, so they need neither a user nor a Quoin member on the other side. Each round
 * starts from what the peers say and stores nothing, so the process may be killed at any step.
 */
import { EtcdEntries } from '../../formats/index.js';
import type { Member as ClusterMember } from '../../membership/index.js';
import type { Random } from '../../platform/index.js';
import { type ConfChangeStep, EntryKind, type ProposedEntry } from '../../raft/index.js';
import type { AutomaticActions } from '../../server/index.js';
import { MemberChange } from '../../wire/index.js';
import { BootstrapError } from '../start/bootstrap-error.js';
import {
  type FirstStart,
  type FirstStartPorts,
  foundingOf,
  joiningOf,
  unlistedName,
  type Waiting,
} from '../start/first-start.js';
import {
  hasHistory,
  type Identity,
  judgeId,
  quorumOf,
  unconfirmed,
  type Verdict,
  votersOf,
  waitingForFounders,
} from '../start/never-ran.js';
import { answerAt, answerOf, isRunning, type PeerAnswers, type RunningAnswer } from '../start/peer-survey.js';
import { Durations } from './durations.js';
import { GONE_ELECTIONS, LEARNER_ATTEMPTS_MAX, LEARNER_TURN_MS, PROPOSAL_RETRY_MS } from './limits.js';
import { isMarked, newMemberId } from './member-id.js';
import { type AutopilotSettings, hasUrlIn, labelOf, type MemberList, urlsOf, wantedOf } from './settings.js';

export interface ProposalTarget extends Identity {
  readonly url: string;
}

/** Resolves with the reason if the target did not accept the message. Acceptance does not mean that it has an effect. */
export type SendProposal = (
  target: ProposalTarget,
  from: bigint,
  entry: ProposedEntry,
) => Promise<string | undefined>;

export interface EnrolmentParts extends FirstStartPorts {
  readonly waiting: Waiting;
  readonly random: Random;
  readonly actions: AutomaticActions;
  readonly sendProposal: SendProposal;
  /** Replaces the token of the settings. It is called only while no cluster is running, and its result may change. */
  readonly findToken?: (() => Promise<string>) | undefined;
}

/** Either the member can start, or it waits for this reason. */
type Outcome = FirstStart | string;

/** The state of a cluster with a leader. */
interface Situation {
  readonly wanted: MemberList;
  readonly answers: PeerAnswers;
  readonly view: RunningAnswer;
  /** The voters that have responded. */
  readonly live: readonly ClusterMember[];
}

const NO_MAJORITY =
  'the cluster has no working majority; if a majority is lost for good, restore a snapshot or use --force-new-cluster';

export class Enrolment {
  readonly #settings: AutopilotSettings;
  readonly #parts: EnrolmentParts;
  readonly #silent: Durations;
  readonly #learning: Durations;
  /** The proposed removals, each with its text for the record. */
  readonly #removals = new Map<bigint, string>();
  readonly #proposedIds = new Set<bigint>();
  #proposed = { what: '', at: 0, attempts: 0 };
  /** The member that last had this member's peer URL. */
  #former: ClusterMember | undefined;
  /** The token of the cluster that this member would create, once it is known. */
  #token: string | undefined;

  constructor(settings: AutopilotSettings, parts: EnrolmentParts) {
    this.#settings = settings;
    this.#parts = parts;
    if (parts.findToken === undefined) this.#token = settings.token;
    this.#silent = new Durations(parts.clock);
    this.#learning = new Durations(parts.clock);
  }

  /** `emptyLog` has the ids of a log that was created but never written, which proves that they are safe to use. */
  async run(emptyLog?: Identity): Promise<FirstStart> {
    for (;;) {
      const outcome = await this.#round(emptyLog);
      if (typeof outcome !== 'string') return outcome;
      await this.#parts.waiting.patience.waitBecause(outcome);
    }
  }

  async #round(emptyLog: Identity | undefined): Promise<Outcome> {
    const { name, peerUrls, mayFound } = this.#settings;
    const token = this.#token;
    const { survey, report } = this.#parts.waiting;
    const wanted = wantedOf(this.#settings);
    if (!this.#settings.candidates.has(name)) throw unlistedName(name);
    if (!wanted.has(name)) {
      report.founds = undefined;
      return `${name} is not among the wanted members ${[...wanted.keys()].join(', ')}`;
    }
    const founding = foundingOf(
      { name, initialCluster: wanted, initialClusterToken: token ?? '' },
      this.#parts.sha1,
    );
    report.founds = mayFound && token !== undefined ? founding.metadata.clusterId : undefined;
    const answers = await survey.explore(urlsOf(wanted));
    const own = answerAt(answers, peerUrls);
    if ((own?.report ?? own?.cluster) !== undefined && own?.report?.instance !== report.instance) {
      return `another process responds at this member's peer URL ${peerUrls.join()}`;
    }
    const running = [...answers.values()].filter(isRunning).filter(hasHistory);
    if (running.length === 0) {
      if (mayFound) this.#token = (await this.#parts.findToken?.()) ?? token;
      return this.#token === token
        ? this.#found(founding, answers)
        : 'the founders must agree on the state to restore';
    }
    const clusterIds = new Set(running.map(({ cluster }) => cluster.clusterId.toString(16)));
    if (clusterIds.size > 1) return `the peers belong to different clusters: ${[...clusterIds].join(', ')}`;
    if (emptyLog !== undefined) return this.#take(emptyLog.memberId, running[0]!, answers);
    // The others may have elected a leader in the moment since this process confirmed that the cluster is new.
    const isCofounder = ({ cluster, report: theirs }: RunningAnswer): boolean =>
      cluster.clusterId === founding.metadata.clusterId &&
      theirs?.foundedWith?.includes(report.instance) === true;
    if (running.some(isCofounder)) return founding;
    const view = await survey.current(running);
    return view === undefined ? this.#withoutLeader(running, answers) : this.#enter(wanted, answers, view);
  }

  /** A majority is not enough here. The silent member may be the only one that still has its data. */
  #found(founding: FirstStart, answers: PeerAnswers): Outcome {
    if (!this.#settings.mayFound) {
      return 'no member of the cluster is running, and this member creates no new cluster, because it has set data aside or --initial-cluster-state is "existing"';
    }
    const { metadata, founders } = founding;
    const missing = unconfirmed(founders, answers, metadata, this.#parts.waiting.report.instance);
    if (missing.length > 0) {
      return waitingForFounders(this.#parts.waiting.survey, answers, metadata, founders.length, missing);
    }
    const reports = [...answers.values()].flatMap(({ report }) => report ?? []);
    if (reports.some(({ heardFrom }) => heardFrom?.includes(metadata.memberId.toString(16)))) {
      return 'this member has run before, and the others have no leader yet';
    }
    this.#parts.waiting.report.foundedWith = reports.map(({ instance }) => instance);
    return founding;
  }

  /**
   * An id that this process has proposed is unused. One that an operator has added is kept if the peers confirm that it
   * has never run. Any other is replaced, which is cheap and needs no such proof.
   */
  async #judge(seat: ClusterMember, { cluster }: RunningAnswer, answers: PeerAnswers): Promise<Verdict> {
    if (this.#proposedIds.has(seat.id)) return 'never-ran';
    if (seat.name !== '' || isMarked(this.#parts.sha1, seat.id)) return 'ran';
    return judgeId(this.#parts.waiting.survey, answers, { clusterId: cluster.clusterId, memberId: seat.id });
  }

  /** The cluster may be waiting for this very member, if it was added as a voter. */
  async #withoutLeader(running: readonly RunningAnswer[], answers: PeerAnswers): Promise<Outcome> {
    for (const view of running) {
      const seat = view.cluster.members.find((member) => hasUrlIn(member, this.#settings.peerUrls));
      if (seat === undefined) continue;
      const verdict = await this.#judge(seat, view, answers);
      return verdict === 'never-ran' ? this.#take(seat.id, view, answers) : NO_MAJORITY;
    }
    return NO_MAJORITY;
  }

  async #enter(wanted: MemberList, answers: PeerAnswers, view: RunningAnswer): Promise<Outcome> {
    const { name, peerUrls } = this.#settings;
    const { clusterId, members } = view.cluster;
    this.#observe(answers, view);
    const live = votersOf(view).filter((voter) => answerOf(answers, clusterId, voter) !== undefined);
    const situation = { wanted, answers, view, live };
    const seat = members.find((member) => hasUrlIn(member, peerUrls));
    this.#former = seat ?? this.#former;
    const namesake = members.find((member) => member.name === name && member !== seat);
    if (namesake !== undefined) {
      if (!this.#isGone(namesake)) {
        return `another member is named ${name}, and is replaced only if it stays silent at ${namesake.peerUrls.join()}`;
      }
      return this.#remove(
        situation,
        namesake,
        'it is silent, and its name has started without data at a new address',
      );
    }
    if (seat === undefined) return this.#add(situation);
    if (seat.name !== name && wanted.has(seat.name)) {
      return `member ${labelOf(seat)} still has this member's peer URL`;
    }
    const verdict = await this.#judge(seat, view, answers);
    if (verdict === 'never-ran') return this.#take(seat.id, view, answers);
    return verdict === 'ran'
      ? this.#remove(situation, seat, 'it has started without data')
      : verdict.waitsFor;
  }

  #observe(answers: PeerAnswers, { cluster: { clusterId, members } }: RunningAnswer): void {
    this.#silent.observe(members.filter((member) => answerOf(answers, clusterId, member) === undefined));
    this.#learning.observe(members.filter(({ isLearner }) => isLearner));
    for (const [removed, text] of this.#removals) {
      if (members.some(({ id }) => id === removed)) continue;
      this.#removals.delete(removed);
      this.#parts.actions.record('remove-member', text);
    }
  }

  #isGone({ id }: ClusterMember): boolean {
    return this.#silent.msOf(id) >= GONE_ELECTIONS * this.#settings.electionMs;
  }

  /** Returns why this member may change nothing, if so. */
  #obstacle({ answers, view, live }: Situation): string | undefined {
    if (live.length < quorumOf(votersOf(view).length)) return NO_MAJORITY;
    const limits = live.flatMap((voter) => {
      const admits = answerAt(answers, voter.peerUrls)?.report?.admits;
      return admits === undefined ? [] : [admits];
    });
    const isAdmitted = limits.some((urls) => this.#settings.peerUrls.every((url) => urls.includes(url)));
    if (limits.length === 0 || isAdmitted || this.#former !== undefined) return undefined;
    return 'authentication is on and peers need no certificate, so the settings of a running member must list this member';
  }

  async #remove(situation: Situation, member: ClusterMember, reason: string): Promise<string> {
    const obstacle = this.#obstacle(situation);
    if (obstacle !== undefined) return obstacle;
    this.#removals.set(member.id, `removed member ${labelOf(member)}, because ${reason}`);
    return this.#propose(situation, `removing member ${labelOf(member)}`, () => ({
      type: 'remove',
      nodeId: member.id,
    }));
  }

  async #add(situation: Situation): Promise<string> {
    const { view, live } = situation;
    const { sha1, random } = this.#parts;
    const learners = view.cluster.members.filter(({ isLearner }) => isLearner);
    const ahead = learners.find(({ id }) => isMarked(sha1, id));
    if (ahead !== undefined) {
      const isStuck = this.#isGone(ahead) || this.#learning.msOf(ahead.id) >= LEARNER_TURN_MS;
      if (isStuck) return this.#remove(situation, ahead, 'it is a stuck learner and blocks the next member');
      this.#proposed.attempts = 0;
      return `learner ${labelOf(ahead)} joins first`;
    }
    const obstacle = this.#obstacle(situation);
    if (obstacle !== undefined) return obstacle;
    const staysLearner = this.#former?.isLearner === true && !isMarked(sha1, this.#former.id);
    const isRefused = learners.length > 0 && this.#proposed.attempts >= LEARNER_ATTEMPTS_MAX;
    const isFull = learners.length >= this.#settings.maxLearners || isRefused;
    // An operator's learner may hold the only place for good. A new voter is as safe if the others need not count on it.
    if (isFull && (staysLearner || live.length < quorumOf(votersOf(view).length + 1))) {
      return `the cluster allows no learner beside ${learners.map(labelOf).join(', ')}; see --max-learners`;
    }
    return this.#propose(situation, 'adding this member', () => {
      const nodeId = newMemberId(sha1, random, !staysLearner);
      this.#proposedIds.add(nodeId);
      return { type: isFull ? 'add-voter' : 'add-learner', nodeId };
    });
  }

  /** Repeating a change is safe: an id is removed once, and a peer URL is added once. */
  async #propose({ view, live }: Situation, what: string, stepOf: () => ConfChangeStep): Promise<string> {
    const { clock, sha1, random, sendProposal, waiting } = this.#parts;
    const last = this.#proposed;
    if (what === last.what && clock.now() - last.at < PROPOSAL_RETRY_MS) return what;
    const attempts = what === last.what ? last.attempts + 1 : 1;
    this.#proposed = { what, at: clock.now(), attempts };
    const step = stepOf();
    const from = newMemberId(sha1, random, false);
    const context = MemberChange.create({
      id: step.nodeId,
      peerUrls: this.#settings.peerUrls,
      isLearner: step.type === 'add-learner',
    });
    const format = new EtcdEntries({ memberId: from, leaseTtlMin: 0, learnersMax: () => 0 });
    const entry = { kind: EntryKind.CONF_CHANGE, data: format.encodeChange(step, context) };
    const { id, peerUrls } = live[attempts % live.length]!;
    const target = {
      url: peerUrls[attempts % peerUrls.length]!,
      clusterId: view.cluster.clusterId,
      memberId: id,
    };
    const problem = await waiting.patience.within(PROPOSAL_RETRY_MS, sendProposal(target, from, entry));
    if (problem === undefined) return what;
    return `${what} failed at ${target.url}: ${problem}; a cluster of release 0.1 needs --peer-protocol=etcd first`;
  }

  async #take(memberId: bigint, { cluster }: RunningAnswer, answers: PeerAnswers): Promise<Outcome> {
    const asked = cluster.members.filter(
      (member) => answerOf(answers, cluster.clusterId, member) !== undefined,
    );
    const joining = joiningOf(cluster, memberId, this.#parts, asked).catch((error: unknown) => {
      if (error instanceof BootstrapError) return error.message;
      throw error;
    });
    const outcome = await this.#parts.waiting.patience.within(LEARNER_TURN_MS, joining);
    if (typeof outcome === 'object' && this.#proposedIds.has(memberId)) {
      const seat = cluster.members.find(({ id }) => id === memberId)!;
      const role = seat.isLearner ? 'a learner' : 'a voter, since the cluster allows no further learner';
      this.#parts.actions.record(
        'add-member',
        `added ${this.#settings.name} (${memberId.toString(16)}) as ${role}`,
      );
    }
    return outcome ?? 'the peers do not report their versions';
  }
}
