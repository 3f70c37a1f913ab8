/**
 * The first start under the autopilot. A member without data creates the cluster if every desired member confirms that
 * it is new. Otherwise it has its former id removed, and adds itself as a learner.
 *
 * It sends these changes to a voter's peer port, as the proposals that a follower would forward. They are the entries
 * of etcd's MemberRemove and MemberAdd, so they need neither a user nor a Quoin member on the other side. Each round
 * starts from what the peers say, so the process may be killed at any step.
 *
 * A cluster without a list has nobody who desires this member. It then adds itself only if it has the mark of `join-mark.ts`.
 */

import type { Random } from '../../../base/platform/index.ts';
import { includesUrl } from '../../../base/stdx/index.ts';
import { type ConfChangeStep, EntryKind, type ProposedEntry } from '../../../raft/index.ts';
import { MemberChange } from '../../../rpc/wire/index.ts';
import { EtcdEntries } from '../../../store/formats/index.ts';
import type { Member as ClusterMember } from '../../../store/membership/index.ts';
import type { AutomaticActions } from '../../server/index.ts';
import type { CopyPruner } from '../copy-pruner.ts';
import { BootstrapError } from '../start/bootstrap-error.ts';
import { type FirstStart, joiningOf, unlistedName } from '../start/first-start.ts';
import { hasHistory, type Identity, judgeId, quorumOf, type Verdict, votersOf } from '../start/never-ran.ts';
import {
  isRunning,
  type PeerResponses,
  type RunningResponse,
  responseAt,
  responseOf,
} from '../start/peer-poller.ts';
import { chooseCluster } from './choose-cluster.ts';
import { Durations } from './durations.ts';
import { isSilent, mayBeHeard } from './evidence.ts';
import { Founding, type FoundingParts } from './founding.ts';
import type { Intention } from './intention.ts';
import type { JoinMark } from './join-mark.ts';
import {
  CHANGE_PAUSE_ELECTIONS_MAX,
  DEFAULT_TOKEN,
  EVIDENCE_MS,
  GONE_ELECTIONS,
  LEARNER_ATTEMPTS_MAX,
  LEARNER_TURN_MS,
  PROPOSAL_RETRY_MS,
} from './limits.ts';
import { isMarked, newMemberId } from './member-id.ts';
import { obstacleToJoining } from './obstacles.ts';
import { type AutopilotSettings, hasUrlIn, labelOf, type MemberList, urlsOf } from './settings.ts';

export interface ProposalTarget extends Identity {
  readonly url: string;
}

/** Resolves with the reason if the target did not accept the message. Acceptance does not mean that it has an effect. */
export type SendProposal = (
  target: ProposalTarget,
  from: bigint,
  entry: ProposedEntry,
) => Promise<string | undefined>;

export interface EnrolmentParts extends FoundingParts {
  readonly random: Random;
  readonly actions: AutomaticActions;
  readonly sendProposal: SendProposal;
  readonly pruner?: CopyPruner | undefined;
  /** Defined if the cluster has no list. */
  readonly mark?: JoinMark | undefined;
}

/** Either the member can start, or it waits for this reason. */
type Outcome = FirstStart | string;

/** The state of a cluster with a leader. */
interface Situation {
  readonly wanted: MemberList;
  readonly answers: PeerResponses;
  readonly view: RunningResponse;
  /** The voters that have responded. */
  readonly live: readonly ClusterMember[];
}

const NO_MAJORITY =
  'the cluster has no working majority. Start the members that have data. If a majority is permanently lost, follow docs/guides/lost-quorum.md';

export class Enrolment {
  readonly #intention: Intention;
  readonly #settings: AutopilotSettings;
  readonly #founding: Founding;
  readonly #parts: EnrolmentParts;
  readonly #silent: Durations;
  readonly #learning: Durations;
  /** The proposed removals, each with its text for the record. */
  readonly #removals = new Map<bigint, string>();
  readonly #proposedIds = new Set<bigint>();
  #proposed = { what: '', at: 0, attempts: 0 };
  /** The member that last had this member's peer URL. */
  #former: ClusterMember | undefined;
  #reached: { readonly at: number; readonly isReached: boolean | undefined } | undefined;

  constructor(intention: Intention, parts: EnrolmentParts) {
    this.#intention = intention;
    this.#settings = intention.settings;
    this.#founding = new Founding(intention.settings, parts);
    this.#parts = parts;
    this.#silent = new Durations(parts.clock);
    this.#learning = new Durations(parts.clock);
  }

  /** `emptyLog` has the ids of a log that was created but never written, which proves that they are safe to use. */
  async run(emptyLog?: Identity): Promise<FirstStart> {
    for (;;) {
      const outcome = await this.#round(emptyLog);
      if (typeof outcome !== 'string') return outcome;
      await this.#parts.waiting.waits.waitBecause(outcome);
    }
  }

  async #round(emptyLog: Identity | undefined): Promise<Outcome> {
    const { name, peerUrls } = this.#settings;
    const { poller, report } = this.#parts.waiting;
    const listed = this.#intention.wanted;
    if (!this.#settings.candidates.has(name)) throw unlistedName(name);
    if (!listed.has(name)) {
      report.founds = undefined;
      return `${name} is not among the desired members, which are ${[...listed.keys()].join(', ')}`;
    }
    const founding = this.#founding.offer(listed);
    const marked = this.#parts.mark && (await this.#parts.mark.read());
    const all = await poller.explore([...this.#intention.urlsToAsk(report.dialers), ...(marked ?? [])]);
    const wanted = this.#intention.expectedAmong(all);
    const own = responseAt(all, peerUrls);
    if ((own?.report ?? own?.cluster) !== undefined && own?.report?.instance !== report.instance) {
      return this.#twin(`another process responds at this member's peer URL ${peerUrls.join()}`);
    }
    if (![...all.values()].filter(isRunning).some(hasHistory)) return this.#founding.attempt(founding, all);
    // The others may have elected a leader in the moment since this process confirmed that the cluster is new.
    const isCofounder = ({ cluster, report: theirs }: RunningResponse): boolean =>
      cluster.clusterId === founding.metadata.clusterId &&
      theirs?.foundedWith?.includes(report.instance) === true;
    if (emptyLog === undefined && [...all.values()].filter(isRunning).some(isCofounder)) return founding;
    const token = this.#settings.token === DEFAULT_TOKEN ? undefined : report.settings.token;
    const responses = chooseCluster(all, wanted, token, report.settings.conflicts);
    if (typeof responses === 'string') return responses;
    const running = [...responses.values()].filter(isRunning).filter(hasHistory);
    if (running.length === 0) return NO_MAJORITY;
    if (emptyLog !== undefined) return this.#take(emptyLog.memberId, running[0]!, responses);
    const view = await poller.current(running);
    return view === undefined
      ? this.#withoutLeader(running, responses)
      : this.#enter(wanted, responses, view);
  }

  #twin(text: string): string {
    this.#parts.waiting.report.settings.conflicts.note('twin', text);
    return text;
  }

  /**
   * An id that this process has proposed is unused. One that an operator has added is kept if the peers confirm that it
   * has never run. Any other is replaced, which is cheap and needs no such proof.
   */
  async #judge(
    ownEntry: ClusterMember,
    { cluster }: RunningResponse,
    responses: PeerResponses,
  ): Promise<Verdict> {
    if (this.#proposedIds.has(ownEntry.id)) return 'never-ran';
    if (ownEntry.name !== '' || isMarked(this.#parts.sha1, ownEntry.id)) return 'ran';
    return judgeId(this.#parts.waiting.poller, responses, {
      clusterId: cluster.clusterId,
      memberId: ownEntry.id,
    });
  }

  /** The cluster may be waiting for this very member, if it was added as a voter. */
  async #withoutLeader(running: readonly RunningResponse[], responses: PeerResponses): Promise<Outcome> {
    for (const view of running) {
      const ownEntry = view.cluster.members.find((member) => hasUrlIn(member, this.#settings.peerUrls));
      if (ownEntry === undefined) continue;
      const verdict = await this.#judge(ownEntry, view, responses);
      return verdict === 'never-ran' ? this.#take(ownEntry.id, view, responses) : NO_MAJORITY;
    }
    return NO_MAJORITY;
  }

  async #enter(wanted: MemberList, answers: PeerResponses, view: RunningResponse): Promise<Outcome> {
    const { name, peerUrls } = this.#settings;
    const { clusterId, members } = view.cluster;
    this.#observe(answers, view);
    const live = votersOf(view).filter((voter) => responseOf(answers, clusterId, voter) !== undefined);
    const situation = { wanted, answers, view, live };
    const ownEntry = members.find((member) => hasUrlIn(member, peerUrls));
    this.#former = ownEntry ?? this.#former;
    const namesake = members.find((member) => member.name === name && member !== ownEntry);
    if (!this.#intention.hasList) {
      if (ownEntry === undefined) return (await this.#refusalWithoutList(situation)) ?? this.#add(situation);
    } else if (namesake !== undefined) {
      if (!this.#isGone(namesake)) {
        const text = `another member is named ${name}, and this member replaces it only after it has been unreachable for some time at ${namesake.peerUrls.join()}`;
        if (isSilent(answers, view, namesake)) return text;
        // The peer that reaches this process learns of the conflict.
        this.#twin(text);
        await this.#isReached(situation);
        return text;
      }
      return this.#remove(
        situation,
        namesake,
        'it does not respond, and a member with the same name has started without data at a new address',
      );
    }
    if (ownEntry === undefined) return this.#add(situation);
    if (ownEntry.name !== name && wanted.has(ownEntry.name)) {
      return `member ${labelOf(ownEntry)} still has this member's peer URL`;
    }
    const verdict = await this.#judge(ownEntry, view, answers);
    if (verdict === 'never-ran') return this.#take(ownEntry.id, view, answers);
    if (verdict !== 'ran') return verdict.waitsFor;
    if (mayBeHeard(answers, view, ownEntry))
      return `the cluster is still in touch with member ${labelOf(ownEntry)}, which has this member's peer URL`;
    return this.#remove(situation, ownEntry, 'it has started without data');
  }

  /** Resolves with why this member must not add itself to a cluster without a list, if so. */
  async #refusalWithoutList({ answers: responses, view }: Situation): Promise<string | undefined> {
    if ((await this.#parts.mark?.read()) === undefined)
      return 'this host is not a member of the cluster. If it has been removed, disable it. To add it, run "quoin join"';
    const isReplacing = this.#former !== undefined;
    return obstacleToJoining({ ...this.#settings, responses, view, isReplacing }, 'member');
  }

  #observe(responses: PeerResponses, view: RunningResponse): void {
    const { members } = view.cluster;
    // Without a list, a removed learner stays out, so one that is still starting must keep its turn.
    const isStarting = ({ peerUrls }: ClusterMember): boolean =>
      !this.#intention.hasList && responseAt(responses, peerUrls) !== undefined;
    this.#silent.observe(
      members.filter((member) => isSilent(responses, view, member) && !isStarting(member)),
    );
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

  async #isReached({ answers }: Situation): Promise<boolean | undefined> {
    const { clock, waiting } = this.#parts;
    if (
      this.#reached === undefined ||
      clock.now() - this.#reached.at >= (this.#reached.isReached === false ? PROPOSAL_RETRY_MS : EVIDENCE_MS)
    ) {
      const peers = [...answers.values()].filter(isRunning);
      const isReached = await waiting.poller.isReached(
        peers,
        this.#settings.peerUrls,
        waiting.report.instance,
      );
      this.#reached = { at: clock.now(), isReached };
    }
    return this.#reached.isReached;
  }

  /** Resolves with why this member may change nothing, if so. */
  async #obstacle(situation: Situation): Promise<string | undefined> {
    const { view, live } = situation;
    if (live.length < quorumOf(votersOf(view).length)) return NO_MAJORITY;
    if (!this.#isMeant(situation)) {
      const text = `the member at ${view.cluster.peerUrl} belongs to a cluster that may be the wrong one, because the desired members include too few of its voters`;
      this.#parts.waiting.report.settings.conflicts.note('cluster', text);
      return `${text}. List all of its voters in --initial-cluster, or correct the address`;
    }
    if (!this.#isAdmitted(situation)) {
      return 'authentication is on and peers are not verified by certificate, so this member may join only if the settings of a running member list it; add it to the --initial-cluster of a running member';
    }
    // Where no peer can check the address, this member still cannot be promoted before the leader has reached it.
    if ((await this.#isReached(situation)) === false) {
      return `the cluster does not reach this member at ${this.#settings.peerUrls.join()}; check its peer URLs, DNS and the firewall`;
    }
    return this.#parts.pruner?.prepareFor({ ...view.report, history: view.report?.history?.id });
  }

  /** Names and tokens are often left at the same defaults, so one address in the list does not show that this cluster is meant. */
  #isMeant({ wanted, answers, view }: Situation): boolean {
    const voters = votersOf(view);
    const listed = voters.filter((voter) => hasUrlIn(voter, urlsOf(wanted)));
    const wantsThis = ({ report }: RunningResponse): boolean =>
      includesUrl(report?.wanted ?? [], this.#settings.peerUrls[0]!);
    const isWanted = [...answers.values()].filter(isRunning).some(wantsThis);
    return listed.length >= quorumOf(voters.length) || this.#former !== undefined || isWanted;
  }

  #isAdmitted({ answers, live }: Situation): boolean {
    const limits = live.flatMap((voter) => {
      const admits = responseAt(answers, voter.peerUrls)?.report?.admits;
      return admits === undefined ? [] : [admits];
    });
    const isAdmitted = limits.some((urls) => this.#settings.peerUrls.every((url) => includesUrl(urls, url)));
    return limits.length === 0 || isAdmitted || this.#former !== undefined;
  }

  async #remove(situation: Situation, member: ClusterMember, reason: string): Promise<string> {
    const obstacle = await this.#obstacle(situation);
    if (obstacle !== undefined) return obstacle;
    // Once its entry is gone, the mark is all that tells this member from one that an operator has removed.
    if (this.#parts.mark !== undefined && member === this.#former)
      await this.#parts.mark.write(situation.live.flatMap(({ peerUrls }) => peerUrls));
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
      return `learner ${labelOf(ahead)} joins first, because members join one at a time`;
    }
    const obstacle = await this.#obstacle(situation);
    if (obstacle !== undefined) return obstacle;
    const staysLearner = this.#former?.isLearner === true && !isMarked(sha1, this.#former.id);
    const isRefused = learners.length > 0 && this.#proposed.attempts >= LEARNER_ATTEMPTS_MAX;
    const isFull = learners.length >= this.#settings.maxLearners || isRefused;
    // An operator's learner may hold the only place for good. A new voter is as safe if the others need not count on it.
    if (isFull && (staysLearner || live.length < quorumOf(votersOf(view).length + 1))) {
      return `the cluster allows no learner in addition to ${learners.map(labelOf).join(', ')}; promote or remove a learner, or raise --max-learners`;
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
    const pauseMs = Math.min(
      PROPOSAL_RETRY_MS * 1.5 ** (last.attempts - 1),
      CHANGE_PAUSE_ELECTIONS_MAX * this.#settings.electionMs,
    );
    if (what === last.what && clock.now() - last.at < pauseMs) return what;
    const obstacle = waiting.checkPeers && (await waiting.waits.until(waiting.checkPeers(live)));
    if (obstacle !== undefined) return obstacle.text;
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
    const problem = await waiting.waits.within(PROPOSAL_RETRY_MS, sendProposal(target, from, entry));
    return problem === undefined ? what : `${what} failed at ${target.url}: ${problem}`;
  }

  async #take(
    memberId: bigint,
    { cluster, report }: RunningResponse,
    responses: PeerResponses,
  ): Promise<Outcome> {
    const asked = cluster.members.filter(
      (member) => responseOf(responses, cluster.clusterId, member) !== undefined,
    );
    const joining = joiningOf(cluster, memberId, this.#parts, asked).catch((error: unknown) => {
      if (error instanceof BootstrapError) return error.message;
      throw error;
    });
    const outcome = await this.#parts.waiting.waits.within(LEARNER_TURN_MS, joining);
    if (typeof outcome === 'object' && this.#proposedIds.has(memberId)) {
      const ownEntry = cluster.members.find(({ id }) => id === memberId)!;
      const role = ownEntry.isLearner ? 'a learner' : 'a voter, since the cluster allows no further learner';
      this.#parts.actions.record(
        'add-member',
        `added ${this.#settings.name} (${memberId.toString(16)}) as ${role}`,
      );
    }
    if (typeof outcome !== 'object') return outcome ?? 'the peers do not report their versions';
    // The member list has this address now. A later removal is an operator's, and must last.
    if (this.#parts.mark !== undefined) await this.#parts.mark.remove();
    return { ...outcome, history: report?.history };
  }
}
