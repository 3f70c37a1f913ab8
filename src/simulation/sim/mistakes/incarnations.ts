/**
 * Tracks the cluster incarnations that exist at a site, and checks every change of their members. Each bootstrap,
 * restore or start with `--force-new-cluster` begins a new incarnation.
 */

import { equalBytes } from '../../../base/stdx/index.ts';
import type { Member } from '../../../member/server/index.ts';
import type { RaftNode } from '../../../raft/index.ts';
import type { Member as ClusterMember } from '../../../store/membership/index.ts';
import { demand } from '../violation.ts';
import { type Machine, type Site, urlOf } from './site.ts';

/** A size or a list counts after ten election timeouts. The rest allows for the interval of the looks. */
const STATED_MS_MIN = 9000;
/** A member forgets its leader within two election timeouts, even if the leader of another incarnation has that ID. */
const STRAYING_MS_MAX = 3000;

export interface Incarnation {
  readonly id: string;
  /** The newest member list that any member has applied, and its index. */
  members: readonly ClusterMember[];
  index: number;
  /** The IDs that have run on older data, or twice at once. With any of them, Raft's guarantees no longer hold. */
  readonly forgetful: Set<bigint>;
  /** The IDs that any member has removed. After a fork, the newest list may still have one of them. */
  readonly removed: Set<bigint>;
  /** The data with which each ID has first run. */
  readonly births: Map<bigint, object>;
  /** The revision at some of the indexes. */
  readonly revisions: Map<number, number>;
  /** The process that has led each term. */
  readonly leaders: Map<number, string>;
}

function contradicts(leader: RaftNode, follower: RaftNode): boolean {
  const index = Math.min(follower.commitIndex, leader.lastIndex);
  const [ours, theirs] = [follower.entryAt(index), leader.entryAt(index)];
  if (ours === undefined || theirs === undefined || leader.term !== follower.term) return false;
  return ours.term !== theirs.term || !equalBytes(ours.data, theirs.data);
}

export class Incarnations {
  readonly all = new Map<string, Incarnation>();
  /** The names of the members whose removal has a cause. */
  readonly replaceable = new Set<string>();
  /** The names that a second machine has used. It may take the place of the first only if that one was silent. */
  readonly doubled = new Set<string>();
  readonly silenced = new Set<string>();
  /** How often a cluster was bootstrapped, restored or started with `--force-new-cluster`. */
  beginnings = 0;
  /** How often the number of members has changed. */
  changes = 0;
  readonly #site: Site;
  /** For each machine, the time since which a name has been missing from its list of desired members. */
  readonly #unwantedSince = new Map<Machine, Map<string, number>>();
  readonly #straying = new Map<Machine, { readonly since: number; readonly seenAt: number }>();
  readonly #clusterIds = new Set<bigint>();

  constructor(site: Site) {
    this.#site = site;
    // A process may end between two looks.
    site.onEnding = (machine) => this.#noteImpostor(machine);
  }

  of({ data }: Machine): Incarnation | undefined {
    return data?.history === undefined ? undefined : this.all.get(data.history);
  }

  /** Returns the machines that have the intact data of a voter, or none if they are no majority. */
  majorityOf(incarnation: Incarnation): Machine[] {
    const voters = incarnation.members.filter(({ isLearner }) => !isLearner);
    const intact = this.#site.members.filter(
      ({ data }) =>
        data?.history === incarnation.id &&
        data.isDamaged !== true &&
        (data.isContradicted !== true || incarnation.forgetful.size === 0) &&
        !incarnation.forgetful.has(data.memberId) &&
        !incarnation.removed.has(data.memberId) &&
        voters.some(({ id }) => id === data.memberId),
    );
    return intact.length > voters.length / 2 ? intact : [];
  }

  /** Called before a member starts to take part. */
  opened(machine: Machine, member: Member): void {
    const { clusterId, memberId } = member.options;
    const isFresh = member.machine.appliedIndex === 0 && member.raftStatus().term === 1;
    const isNew = machine.data?.memberId !== memberId || machine.data.clusterId !== clusterId;
    if (isNew) machine.data = { clusterId, memberId, birth: {}, origin: isFresh ? 'founded' : 'joined' };
    if (isNew && isFresh) this.#founded(machine);
    if (machine.flags.forceNewCluster) machine.data = { ...machine.data!, wasForced: true };
    if (machine !== this.#site.stranger) this.#clusterIds.add(clusterId);
    else demand(!this.#clusterIds.has(clusterId), () => 'a member of another cluster has joined');
  }

  #founded(machine: Machine): void {
    const { host, flags, wantedNames, wantedAtStart, startedAt } = machine;
    if (this.all.size > 0) this.beginnings++;
    if (flags.autopilot === undefined) return;
    demand(
      host.copies.stored.length === 0,
      () => `${host.name} has founded a cluster although it has a copy`,
    );
    const peer = this.#site.members.find(
      (each) =>
        each !== machine &&
        each.servedSince < startedAt &&
        wantedNames.some((name) => {
          const [url] = flags.initialCluster.get(name)!;
          return (
            name !== flags.name &&
            wantedAtStart.includes(name) &&
            url === urlOf(each.host.name) &&
            this.#site.network.addressOf(url) === each.host.address
          );
        }),
    );
    demand(
      peer === undefined,
      () => `${host.name} has founded a cluster although ${peer!.host.name} has data`,
    );
  }

  look(): void {
    for (const machine of this.#site.machines) this.#noteImpostor(machine);
    for (const machine of this.#site.machines) {
      this.#noteSettings(machine);
      if (machine.host.state !== 'up' && this.all.size > 0) this.silenced.add(machine.host.name);
      const isContradicted = machine.host.report?.incarnation?.wasContradicted === true;
      if (isContradicted) machine.data &&= { ...machine.data, isContradicted };
      const member = machine.host.process?.member;
      if (member !== undefined) this.#noteMember(machine, member);
    }
  }

  /**
   * An empty cluster has no incarnation until a member first publishes its attributes. If an old member returns with
   * its data before that, the initial members cannot tell it from one of themselves. They then vote for it under IDs
   * whose earlier votes and acknowledgements they have forgotten.
   */
  #noteImpostor({ host, data }: Machine): void {
    const member = host.process?.member;
    if (member === undefined || data?.origin !== 'founded' || data.history !== undefined) return;
    const { vote } = member.raftStatus();
    for (const other of this.#site.machines) {
      const incarnation = this.of(other);
      const isTrusted = other.host.memberId === vote || other.host.memberId === member.leader;
      const isReborn = (incarnation?.births.get(data.memberId) ?? data.birth) !== data.birth;
      if (isTrusted && isReborn) incarnation!.forgetful.add(data.memberId);
    }
  }

  #noteSettings(machine: Machine): void {
    const { now } = this.#site.queue;
    const before = this.#unwantedSince.get(machine);
    const since = new Map<string, number>();
    this.#unwantedSince.set(machine, since);
    if (machine.host.state === 'down' || machine === this.#site.stranger) return;
    const { wantedNames } = machine;
    for (const { host } of this.#site.members) {
      if (wantedNames.includes(host.name)) continue;
      since.set(host.name, before?.get(host.name) ?? now);
      if (now - since.get(host.name)! >= STATED_MS_MIN) this.replaceable.add(host.name);
    }
  }

  #noteMember(machine: Machine, member: Member): void {
    const id = machine.host.report?.incarnation?.id;
    const data = machine.data!;
    const hasServed = data.hasServed === true || member.isReady;
    if (id !== data.history || hasServed !== data.hasServed)
      machine.data = { ...data, history: id, hasServed };
    if (hasServed) machine.servedSince = Math.min(machine.servedSince, this.#site.queue.now);
    if (id === undefined) return;
    const incarnation = this.all.get(id) ?? {
      id,
      members: [],
      index: 0,
      forgetful: new Set(),
      removed: new Set(),
      births: new Map(),
      revisions: new Map(),
      leaders: new Map(),
    };
    this.all.set(id, incarnation);
    if (member.isLeader) this.#noteLeader(incarnation, machine, member.term);
    this.#checkFollowing(incarnation, machine, member);
    const { appliedIndex, cluster } = member.machine;
    this.#checkState(incarnation, machine, member);
    if (data.wasForced !== true) for (const removed of cluster.removedIds()) incarnation.removed.add(removed);
    if (appliedIndex <= incarnation.index) return;
    const members = cluster.list();
    if (data.wasForced !== true) this.#checkChange(incarnation, members);
    if (incarnation.index > 0 && members.length !== incarnation.members.length) this.changes++;
    incarnation.members = members;
    incarnation.index = appliedIndex;
  }

  #checkState({ births, revisions, forgetful }: Incarnation, { host, data }: Machine, member: Member): void {
    const { memberId, birth } = data!;
    const { appliedIndex, store } = member.machine;
    if (!births.has(memberId)) births.set(memberId, birth);
    if (!revisions.has(appliedIndex)) revisions.set(appliedIndex, store.revision);
    if (forgetful.size > 0 || member.isStopped) return;
    demand(
      births.get(memberId) === birth,
      () => `${host.name} runs under an ID that has run with other data`,
    );
    demand(
      revisions.get(appliedIndex) === store.revision,
      () => `${host.name} has another revision at index ${appliedIndex} than a member of its history`,
    );
  }

  #checkFollowing(incarnation: Incarnation, machine: Machine, member: Member): void {
    const { machines, queue } = this.#site;
    const { leader } = member;
    // A learner holds no elections, so it never forgets a leader from which it is cut off.
    const isVoter = member.machine.confState.voters.includes(member.options.memberId);
    const isInTouch = isVoter || member.connectedSince(leader) !== undefined;
    const leaders = machines.filter(({ host }) => host.memberId === leader && host.process!.member.isLeader);
    const isWrong = (each: Machine): boolean =>
      (this.of(each) ?? incarnation) !== incarnation ||
      contradicts(each.host.process!.node, machine.host.process!.node);
    const strays = isInTouch && leaders.length > 0 && leaders.every(isWrong);
    const last = this.#straying.get(machine);
    const since =
      strays && last !== undefined && queue.now - last.seenAt < STRAYING_MS_MAX / 4 ? last.since : queue.now;
    this.#straying.set(machine, { since, seenAt: queue.now });
    demand(
      queue.now - since < STRAYING_MS_MAX,
      () => `${machine.host.name} follows a leader of another history, or one that contradicts its log`,
    );
  }

  #noteLeader(incarnation: Incarnation, { host }: Machine, term: number): void {
    const leader = `${host.name} ${host.life}`;
    const isFirst = (incarnation.leaders.get(term) ?? leader) === leader;
    demand(isFirst || incarnation.forgetful.size > 0, () => `term ${term} has had two leaders`);
    incarnation.leaders.set(term, leader);
  }

  #checkChange(incarnation: Incarnation, members: readonly ClusterMember[]): void {
    const { network, stranger } = this.#site;
    for (const { id, name, isLearner } of incarnation.members) {
      if (isLearner || members.some((each) => each.id === id)) continue;
      const isReplaced = this.doubled.has(name) && this.silenced.has(name);
      demand(
        name === '' || this.replaceable.has(name) || isReplaced,
        () => `${name} was removed, although it has its data and nobody has stated that intention`,
      );
    }
    if (members.length === 1 || incarnation.members.length === 0) return;
    for (const url of members.flatMap(({ peerUrls }) => peerUrls)) {
      if (incarnation.members.some(({ peerUrls }) => peerUrls.includes(url))) continue;
      demand(network.addressOf(url) !== undefined, () => `${url} was stored, although nobody can reach it`);
      demand(url !== urlOf(stranger.host.name), () => 'a member of another cluster was added');
    }
  }
}
