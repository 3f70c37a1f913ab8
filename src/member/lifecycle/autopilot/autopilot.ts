/**
 * Brings the membership in line with the settings while the member runs. A member changes its own entry: it promotes
 * itself, updates its address, or leaves. It removes another member only if that one is gone and no member's settings
 * list it.
 */

import type { LogSink } from '../../../base/platform/index.ts';
import { areSameUrls, assert, includesUrl } from '../../../base/stdx/index.ts';
import { AlarmType, type Refusal } from '../../../rpc/wire/index.ts';
import type { Member as ClusterMember, Sha1 } from '../../../store/membership/index.ts';
import type { AutomaticActions, Member, MemberIncarnation } from '../../server/index.ts';
import { Backoff } from '../backoff.ts';
import { RECOVERY_PAUSE_MS_MAX, WAIT_LOG_MS } from '../limits.ts';
import { ROOM_SHARE } from '../space/limits.ts';
import type { CancellableWait } from '../start/cancellable-wait.ts';
import type { OwnReport } from '../start/member-report.ts';
import { runningIn } from '../start/never-ran.ts';
import {
  isRunning,
  type PeerPoller,
  type PeerResponses,
  responseAt,
  responseOf,
  withoutForeign,
} from '../start/peer-poller.ts';
import { lackOfConsent } from './consent.ts';
import { Durations } from './durations.ts';
import { isSilent } from './evidence.ts';
import type { Intention } from './intention.ts';
import {
  CHANGE_PAUSE_ELECTIONS_MAX,
  GONE_ELECTIONS,
  LEADERLESS_ELECTIONS,
  MISSING_ELECTIONS,
} from './limits.ts';
import { isMarked } from './member-id.ts';
import { type AutopilotSettings, hasUrlIn, isWanted, labelOf, type MemberList, urlsOf } from './settings.ts';

export interface AutopilotParts {
  readonly member: Member;
  readonly incarnation: MemberIncarnation;
  readonly poller: PeerPoller;
  readonly waits: CancellableWait;
  readonly report: OwnReport;
  readonly actions: AutomaticActions;
  readonly sink: LogSink;
  readonly sha1: Sha1;
  /** Called if the cluster is proved to have removed this member without its knowledge. */
  onRemoved(): void;
}

/** What the autopilot cannot do in this round, if anything. */
type Obstacle = string | undefined;

/** How this member's entry in the membership compares with its settings. That decides what a round does. */
type Standing =
  | { readonly kind: 'idle' | 'in-doubt' }
  | {
      readonly kind: 'learner' | 'surplus-learner' | 'moved' | 'voter' | 'surplus-voter';
      readonly self: ClusterMember;
    };

export class Autopilot {
  readonly #intention: Intention;
  readonly #settings: AutopilotSettings;
  readonly #parts: AutopilotParts;
  readonly #gone: Durations;
  readonly #backoffs = new Map<string, Backoff>();
  #missingAskedAt = Number.NEGATIVE_INFINITY;
  #loggedAt = Number.NEGATIVE_INFINITY;
  #isSaidRemoved = false;
  #isLeaving = false;

  constructor(intention: Intention, parts: AutopilotParts) {
    const { clock } = parts.member;
    this.#intention = intention;
    this.#settings = intention.settings;
    this.#parts = parts;
    this.#gone = new Durations(clock);
  }

  /** Runs until the member is closed. */
  async run(): Promise<void> {
    const { member, waits, report, sink } = this.#parts;
    for (;;) {
      await waits.within(this.#settings.electionMs / 2);
      const reason = (await this.#round()) ?? '';
      report.obstacle = reason;
      if (reason === '' || member.clock.now() - this.#loggedAt < WAIT_LOG_MS) continue;
      this.#loggedAt = member.clock.now();
      sink.log('warn', 'the autopilot is waiting', { reason: report.condition().reason });
    }
  }

  /** A peer says that this member was removed. The next round looks for proof. */
  noteSaidRemoved(): void {
    this.#isSaidRemoved = true;
  }

  async #round(): Promise<Obstacle> {
    const { wanted } = this.#intention;
    const standing = this.#standing(wanted);
    switch (standing.kind) {
      case 'idle':
        return;
      case 'in-doubt':
        return this.#checkMembership();
      case 'learner':
        return this.#promote(standing.self);
      case 'surplus-learner': {
        const obstacle = this.#intention.isReloaded ? this.#objection(await this.#askMembers()) : undefined;
        if (obstacle === undefined && this.#intention.confirms(wanted)) await this.#leave(standing.self);
        return obstacle;
      }
      case 'moved':
        return this.#move(standing.self);
      case 'voter':
      case 'surplus-voter':
        await this.#askMissing(wanted);
        return this.#shrink(wanted, standing.self, standing.kind === 'surplus-voter');
    }
  }

  #standing(wanted: MemberList): Standing {
    const { member, sha1 } = this.#parts;
    const { cluster, protocol } = member.machine;
    if (!protocol.usesEtcdFormat) return { kind: 'idle' };
    if (!member.hasLeader || this.#isSaidRemoved) return { kind: 'in-doubt' };
    const self = cluster.get(member.options.memberId);
    if (!member.isReady || self === undefined || (self.isLearner && !isMarked(sha1, self.id)))
      return { kind: 'idle' };
    // A typo in the name or in the URL does not take a member off the list.
    const isSurplus = !isWanted(wanted, { ...self, ...this.#settings });
    if (self.isLearner) return { kind: isSurplus ? 'surplus-learner' : 'learner', self };
    // A list of one is the default, and says nothing about a larger cluster or about this member's address in it.
    const { hasList, candidates } = this.#intention;
    const isDefault = hasList && candidates.size === 1 && cluster.voters().length > 1;
    if (!isDefault && !areSameUrls(self.peerUrls, this.#settings.peerUrls)) return { kind: 'moved', self };
    return hasList ? { kind: isSurplus ? 'surplus-voter' : 'voter', self } : { kind: 'idle' };
  }

  /** A learner that was removed before it had received the member list has no peer that could tell it, so every member asks. */
  async #checkMembership(): Promise<Obstacle> {
    const { member, incarnation, poller, report, onRemoved } = this.#parts;
    const { cluster, appliedIndex: index, appliedTerm: term } = member.machine;
    const isSaidRemoved = this.#isSaidRemoved;
    this.#isSaidRemoved = false;
    if (!isSaidRemoved && member.leaderlessElections < LEADERLESS_ELECTIONS) return;
    const isJoining = !cluster.knows(member.options.memberId);
    const standing = {
      identity: member.options,
      incarnation,
      members: cluster.list(),
      isJoining,
      committed: { index, term },
    };
    const lack = await lackOfConsent(standing, {
      poller,
      intention: this.#intention,
      report,
      needsRemoval: true,
    });
    if (lack === undefined) return void onRemoved();
    if (member.hasLeader) return;
    if (isSaidRemoved) return `a peer says that this member was removed, but ${lack}. ${report.choice}`;
    const silent = cluster
      .voters()
      .filter(({ id }) => id !== member.options.memberId && member.connectedSince(id) === undefined);
    if (silent.length === 0) return;
    return (
      `there is no leader, and these voters are not connected: ${silent.map(labelOf).join(', ')}. Start them again, or scale up ` +
      "again if the cluster was scaled down. If they are running, this member's data may belong to an earlier cluster. Only if their data is permanently lost, follow docs/guides/lost-quorum.md"
    );
  }

  /** A learner has caught up if it completes a linearizable read within an election timeout. */
  async #promote(self: ClusterMember): Promise<Obstacle> {
    const { member, sha1 } = this.#parts;
    assert(
      self.isLearner && isMarked(sha1, self.id),
      'only a learner that the autopilot added promotes itself',
    );
    // A voter must be reachable at its own address, too.
    if (member.connectedSince(member.leader) === undefined || !(await this.#isCurrent(true))) return;
    const { memory } = member.storageChecks;
    // As a voter it would raise NOSPACE. That costs nothing if the alarm is raised, and this member is about as full as the others.
    const isAlarmed = member.machine.alarms.list(AlarmType.NOSPACE).length > 0;
    if (memory.isFull && !(isAlarmed && memory.dataBytes < memory.limitBytes / ROOM_SHARE))
      return `this learner is not promoted, because it has too little memory for the data: give it ${memory.fields['memory-needed']}`;
    await this.#change(
      'promote-learner',
      self,
      `promoted ${labelOf(self)}, because it has caught up`,
      (done) => member.reconfiguration.promoteSelf(done),
    );
    return undefined;
  }

  /** Connections to the old address outlive a wrong new one, which would show only when all members have restarted. */
  async #move(self: ClusterMember): Promise<Obstacle> {
    const { member, poller, report } = this.#parts;
    const { peerUrls } = this.#settings;
    const change = `from ${self.peerUrls.join()} to ${peerUrls.join()}`;
    const running = runningIn(await this.#askMembers(), member.options.clusterId);
    const peers = running.filter((response) => response.report?.instance !== report.instance);
    if (peers.some((response) => response.report?.memberId === self.id.toString(16))) {
      const text = `another process uses this member's ID at ${self.peerUrls.join()}`;
      report.settings.conflicts.note('twin', text);
      return text;
    }
    const isAlone = member.machine.cluster.list().length === 1;
    const isReached = isAlone || (await poller.isReached(peers, peerUrls, report.instance));
    if (isReached === false) {
      return `the peer URLs are not changed ${change}, because the other members cannot reach this member at the new URLs; check --initial-advertise-peer-urls and --listen-peer-urls`;
    }
    if (isReached === undefined) {
      return `no other member can verify the change of the peer URLs ${change}; if the new URLs are correct, run "quoinctl member update ${self.id.toString(16)} --peer-urls=${peerUrls.join()}"`;
    }
    await this.#change('update-member', self, `changed the peer URLs of ${labelOf(self)} ${change}`, (done) =>
      member.reconfiguration.update(self.id, peerUrls, done),
    );
    return undefined;
  }

  /** Members that each began alone share a list, but never connect to each other. */
  async #askMissing(wanted: MemberList): Promise<void> {
    const { member, incarnation, poller, report } = this.#parts;
    const members = member.machine.cluster.list();
    const missing = urlsOf(wanted).filter((url) => !members.some((each) => hasUrlIn(each, [url])));
    const now = member.clock.now();
    if (missing.length === 0 || now - this.#missingAskedAt < MISSING_ELECTIONS * this.#settings.electionMs)
      return;
    this.#missingAskedAt = now;
    for (const { cluster, report: theirs } of [...(await poller.ask(missing)).values()].filter(isRunning)) {
      if (cluster.clusterId === member.options.clusterId && !incarnation.differsFrom(theirs?.history?.id))
        continue;
      report.settings.conflicts.note(
        'cluster',
        `the desired member at ${cluster.peerUrl} runs in another cluster`,
      );
    }
  }

  /** Asks the members at their stored URLs, and at those in the list. */
  async #askMembers(): Promise<PeerResponses> {
    const { member, incarnation, poller } = this.#parts;
    const { candidates } = this.#intention;
    const urls = member.machine.cluster
      .list()
      .flatMap(({ name, peerUrls }) => [...peerUrls, ...(candidates.get(name) ?? [])]);
    return withoutForeign(await poller.ask(urls), incarnation);
  }

  async #shrink(wanted: MemberList, self: ClusterMember, isSurplus: boolean): Promise<Obstacle> {
    const { member, sha1 } = this.#parts;
    const { cluster } = member.machine;
    // An operator has added the other learners and the voters without a name, and may still start them.
    const isOurs = ({ id, name, isLearner }: ClusterMember): boolean =>
      isMarked(sha1, id) || (!isLearner && name !== '');
    const absent = cluster
      .list()
      .filter((each) => each.id !== self.id && isOurs(each) && !isWanted(wanted, each))
      .filter(({ id }) => member.connectedSince(id) === undefined);
    if (absent.length === 0 && !isSurplus) return void this.#gone.observe([]);
    const responses = await this.#askMembers();
    const { clusterId } = member.options;
    const own = {
      cluster: { peerUrl: '', clusterId, members: cluster.list() },
      report: this.#parts.report.current(),
    };
    const seen = new Map([...responses, ...self.peerUrls.map((url) => [url, own] as const)]);
    this.#gone.observe(
      this.#isUnanimous(wanted, seen) ? absent.filter((each) => isSilent(seen, own, each)) : [],
    );
    if (!this.#intention.isSteady || !(await this.#isCurrent())) return;
    if (!this.#areAllPresent(wanted, seen)) {
      return 'the cluster has members that are no longer desired, but none is removed until every desired member is a running voter';
    }
    // The size may have changed while the peers were asked.
    if (!this.#intention.confirms(wanted)) return;
    const gone = absent.find(({ id }) => this.#gone.msOf(id) >= GONE_ELECTIONS * this.#settings.electionMs);
    if (gone !== undefined) {
      const text = `removed member ${labelOf(gone)}, because it does not respond and no member's settings list it`;
      await this.#change('remove-member', gone, text, (done) => member.reconfiguration.remove(gone.id, done));
    } else if (isSurplus && cluster.voters().every((voter) => this.#responds(seen, voter))) {
      const objection = this.#intention.isReloaded ? this.#objection(seen) : undefined;
      if (objection !== undefined) return objection;
      // If all voters are running, any number of them can leave at the same time.
      await this.#leave(self);
    }
    return undefined;
  }

  /** A file can change by accident, so a member leaves for a new list only if the other voters agree. */
  #objection(responses: PeerResponses): Obstacle {
    const { machine, options } = this.#parts.member;
    const keeping = machine.cluster.voters().filter((voter) => {
      const list = responseOf(responses, options.clusterId, voter)?.report?.wanted;
      return (
        voter.id !== options.memberId &&
        (list === undefined || this.#settings.peerUrls.some((url) => includesUrl(list, url)))
      );
    });
    if (keeping.length === 0) return undefined;
    return `the changed list omits this member, but it leaves only when the lists of these voters do too: ${keeping.map(labelOf).join(', ')}`;
  }

  #responds(responses: PeerResponses, voter: ClusterMember): boolean {
    const { clusterId, memberId } = this.#parts.member.options;
    return voter.id === memberId || responseOf(responses, clusterId, voter) !== undefined;
  }

  /** Nobody is removed until every desired member is a running voter, so a successor always comes first. */
  #areAllPresent(wanted: MemberList, responses: PeerResponses): boolean {
    const live = this.#parts.member.machine.cluster
      .voters()
      .filter((voter) => this.#responds(responses, voter));
    return [...wanted].every(([name, urls]) =>
      live.some((voter) => voter.name === name || hasUrlIn(voter, urls)),
    );
  }

  /** During a rolling update the members disagree, and the longer list may be the newer one. */
  #isUnanimous(wanted: MemberList, responses: PeerResponses): boolean {
    const own = urlsOf(wanted);
    return this.#parts.member.machine.cluster.voters().every((voter) => {
      const response = responseAt(responses, voter.peerUrls);
      if (response?.cluster === undefined) return true;
      // A member without an autopilot has no list. If it is not a desired member either, the settings are incomplete.
      return response.report?.wanted === undefined
        ? isWanted(wanted, voter)
        : areSameUrls(response.report.wanted, own);
    });
  }

  /** The action is recorded first, because a member may never apply its own removal. */
  async #leave(self: ClusterMember): Promise<void> {
    const { member, actions } = this.#parts;
    if (!this.#isLeaving)
      actions.record('leave-cluster', `${labelOf(self)} is leaving, because its settings do not list it`);
    this.#isLeaving = true;
    await this.#attempt('leave-cluster', self, (done) => member.reconfiguration.remove(self.id, done));
  }

  /** With `provesDisk`, the member's log must also take a write now. That may be slow. */
  #isCurrent(provesDisk = false): Promise<boolean> {
    const { member, waits } = this.#parts;
    return waits.succeeds(provesDisk ? member.requestTimeoutMs : this.#settings.electionMs, (done) =>
      member.storedBarrier(done, provesDisk),
    );
  }

  async #change(action: Action, subject: ClusterMember, text: string, begin: Request): Promise<void> {
    if (await this.#attempt(action, subject, begin)) this.#parts.actions.record(action, text);
  }

  /** Resolves with whether the request succeeded in time. A later round tries again if it did not. */
  async #attempt(action: Action, { id }: ClusterMember, begin: Request): Promise<boolean> {
    const { member, waits } = this.#parts;
    const isOwn = id === member.options.memberId;
    assert(isOwn !== (action === 'remove-member'), "a member changes its own entry, or removes another's");
    const { electionMs } = this.#settings;
    const key = `${action} ${id}`;
    const backoff =
      this.#backoffs.get(key) ??
      new Backoff(
        member.clock,
        electionMs / 2,
        Math.min(CHANGE_PAUSE_ELECTIONS_MAX * electionMs, RECOVERY_PAUSE_MS_MAX),
      );
    this.#backoffs.set(key, backoff);
    if (!backoff.isDue) return false;
    backoff.note();
    return waits.succeeds(2 * member.requestTimeoutMs, begin);
  }
}

type Action = 'promote-learner' | 'update-member' | 'remove-member' | 'leave-cluster';
type Request = (done: (refusal: Refusal | undefined) => void) => void;
