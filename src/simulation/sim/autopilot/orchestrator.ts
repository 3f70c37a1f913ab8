/**
 * Runs members with the autopilot as a StatefulSet would. It tells the machines the size, each after a delay of its own, and stops
 * those beyond it once they have left, as the chart's hook does. Sometimes it just takes machines away for a while. It also
 * replaces or damages their disks, sometimes two at once. It never calls the membership API.
 */
import type { Member } from '../../../member/server/index.ts';
import type { RaftTraffic } from '../check/raft-traffic.ts';
import { HostDamage } from '../damage/host-damage.ts';
import type { FaultCounts } from '../fault-counts.ts';
import type { SimNetwork } from '../network/sim-network.ts';
import { SCRUB_MS } from '../options.ts';
import type { SimHost } from '../sim-host.ts';
import { Violation } from '../violation.ts';
import type { ClientParts } from '../workload/client.ts';

export const PILOTED_HOSTS = 5;
const SIZES = [1, 3, 3, 5, 5];
const SIZE_DELAY_MS_MAX = 8000;
const AWAY_MS_MAX = 15_000;
const LOOK_MS = 100;
/** After the faults, machines that were switched off are brought back if the others have no leader for this long. */
const RESCUE_MS = 15_000;

export interface OrchestratorParts {
  readonly client: ClientParts;
  readonly network: SimNetwork;
  readonly counts: FaultCounts;
  readonly traffic: RaftTraffic;
}

/** What is known of the data on a machine. */
interface Volume {
  /** The member's latest process. */
  member?: Member;
  /** True once the member has served clients. */
  hasServed?: boolean;
}

const urlOf = ({ name }: SimHost): string => `http://${name}:2380`;

export class Orchestrator {
  readonly #parts: OrchestratorParts;
  readonly #hosts: readonly SimHost[];
  readonly #volumes = new Map<SimHost, Volume>();
  /** The size as each machine knows it. */
  readonly #sizes = new Map<SimHost, number>();
  readonly #damages = new Map<SimHost, HostDamage>();
  readonly #lostIds = new Set<bigint>();
  readonly #startedIds = new Set<bigint>();
  readonly #takenAway = new Set<SimHost>();
  #size = 0;
  #clusterId: bigint | undefined;
  #active = true;
  #ledAt = 0;
  /** When a machine was last seen not to serve. */
  #disturbedAt = 0;

  constructor(parts: OrchestratorParts) {
    this.#parts = parts;
    this.#hosts = parts.client.hosts;
  }

  /** Starts a cluster of the first machines. */
  found({ length }: readonly SimHost[]): void {
    const { network, client } = this.#parts;
    const candidates = new Map(this.#hosts.map((host) => [host.name, [urlOf(host)]]));
    for (const host of this.#hosts) {
      network.addName(urlOf(host), host.address);
      this.#volumes.set(host, {});
      this.#equip(host, candidates);
    }
    this.#resize(length);
    this.#look();
    this.#repeat(client.prng.pick([4000, 10_000, 20_000]), () => this.#loseDisks());
    this.#repeat(client.prng.pick([0, 8000, 20_000]), () => this.#scale());
    this.#repeat(client.prng.pick([1500, 3000, 8000]), () => this.#damageDisks());
    this.#repeat(client.prng.pick([0, 10_000, 30_000]), () => this.#takeAway());
  }

  stop(): void {
    this.#active = false;
    this.#ledAt = this.#parts.client.queue.now;
    this.#disturbedAt = this.#ledAt;
    this.#bringBack();
  }

  /** True if the desired members are the voters, and there are no other members. */
  get isSettled(): boolean {
    const wanted = this.#hosts.slice(0, this.#size);
    const isScrubbed = this.#parts.client.queue.now > this.#disturbedAt + 2 * SCRUB_MS;
    return (
      (isScrubbed || wanted.every((host) => !this.#damages.get(host)!.mayBeDamaged)) &&
      wanted.every(({ fatal }) => fatal === undefined) &&
      this.#hosts.slice(this.#size).every((host) => host.isAbsent && host.state === 'down') &&
      wanted.every((host) => {
        const members = host.process?.member.machine.cluster.list() ?? [];
        const votes = ({ memberId }: SimHost) =>
          members.some(({ id, isLearner }) => id === memberId && !isLearner);
        return members.length === wanted.length && wanted.every(votes);
      })
    );
  }

  /** True if lost or damaged disks have cost the majority in some surviving member's view. Then the cluster need not heal. */
  get isMajorityLost(): boolean {
    const damaged = this.#hosts.filter((host) => this.#damages.get(host)!.isUnrepaired);
    if (this.#lostIds.size + damaged.length === 0) return false;
    const isLost = (id: bigint): boolean =>
      this.#lostIds.has(id) ||
      damaged.some((host) => this.#volumes.get(host)!.member?.options.memberId === id);
    const survivors = [...this.#volumes.values()].flatMap(({ member }) => member ?? []);
    if (survivors.length === 0) return true;
    return survivors.some(({ machine }) => {
      const { voters } = machine.confState;
      const sound = voters.filter((id) => this.#startedIds.has(id) && !isLost(id));
      return voters.length > 0 && sound.length <= voters.length / 2;
    });
  }

  #equip(host: SimHost, candidates: ReadonlyMap<string, readonly string[]>): void {
    host.firstStart = () => {
      this.#sizes.set(host, this.#size);
      const autopilot = { size: () => this.#sizes.get(host)! };
      return { initialCluster: candidates, initialClusterState: 'new', autopilot };
    };
    const { client, counts, traffic } = this.#parts;
    const damage = new HostDamage(host, { ...client, counts, traffic });
    host.damage = damage;
    this.#damages.set(host, damage);
    host.onSetAside = () => {
      const { member } = this.#volumes.get(host)!;
      if (member !== undefined) this.#lostIds.add(member.options.memberId);
      this.#volumes.set(host, {});
      damage.forget();
    };
    host.onRemoved = () => {
      if (this.#hosts.indexOf(host) >= this.#size) host.isAbsent = true;
    };
  }

  #repeat(meanMs: number, act: () => void): void {
    const { queue, prng } = this.#parts.client;
    if (meanMs === 0) return;
    queue.after(-Math.log(1 - prng.float()) * meanMs, 'orchestrator', () => {
      if (!this.#active) return;
      act();
      this.#repeat(meanMs, act);
    });
  }

  #look(): void {
    const { queue } = this.#parts.client;
    for (const host of this.#hosts) this.#note(host);
    if (this.#hosts.slice(0, this.#size).some(({ state }) => state !== 'up')) this.#disturbedAt = queue.now;
    const members = this.#hosts.find((host) => host.isLeader)?.process?.member.machine.cluster.list();
    if (members !== undefined) this.#ledAt = queue.now;
    const isStuck = !this.#active && queue.now - this.#ledAt > RESCUE_MS;
    for (const host of this.#hosts.slice(this.#size)) {
      // A leader that was about to be replaced may have given an outdated list.
      if (isStuck) this.#switchOn(host);
      const hasLeft = members?.every(({ peerUrls }) => !peerUrls.includes(urlOf(host)));
      if (!isStuck && (host.isAbsent || hasLeft === true)) this.#switchOff(host);
    }
    queue.after(LOOK_MS, 'orchestrator', () => this.#look());
  }

  #note(host: SimHost): void {
    const member = host.process?.member;
    if (member === undefined) return;
    const { clusterId, memberId } = member.options;
    const volume = this.#volumes.get(host)!;
    volume.member = member;
    volume.hasServed ||= member.isReady;
    this.#startedIds.add(memberId);
    this.#clusterId ??= clusterId;
    const { fail } = this.#parts.client;
    if (clusterId !== this.#clusterId) fail(new Violation(`${host.name} has created a second cluster`));
    if (this.#lostIds.has(memberId)) {
      fail(new Violation(`${host.name} runs under an id whose data was lost`));
    }
  }

  /** True if one of the machines can tell an empty member that the cluster exists. */
  #hasWitness(hosts: readonly SimHost[]): boolean {
    return hosts.some((host) => this.#volumes.get(host)!.hasServed === true);
  }

  /** Most losses leave a majority. The others show that the cluster then stops instead of forgetting. */
  #loseDisks(): void {
    const { client, counts } = this.#parts;
    const { prng } = client;
    const wanted = this.#hosts.slice(0, this.#size);
    const isReckless = prng.chance(0.08);
    const victims = new Set([prng.pick(wanted), ...(prng.chance(0.4) ? [prng.pick(wanted)] : [])]);
    for (const host of victims) {
      const others = wanted.filter((each) => each !== host);
      const voters = others.filter(
        (each) => this.#hasWitness([each]) && !this.#volumes.get(each)!.member!.isLearner,
      );
      if (!this.#hasWitness(others) || (!isReckless && voters.length <= wanted.length / 2)) return;
      this.#note(host);
      const { member } = this.#volumes.get(host)!;
      if (member !== undefined) this.#lostIds.add(member.options.memberId);
      counts.disksLost++;
      host.die(prng.chance(0.5) ? 'kill' : 'power-failure');
      host.wipe();
      this.#damages.get(host)!.forget();
      this.#volumes.set(host, {});
    }
  }

  /** Most damage leaves a majority of intact machines. */
  #damageDisks(): void {
    const { prng } = this.#parts.client;
    const wanted = this.#hosts.slice(0, this.#size);
    const isReckless = prng.chance(0.2);
    for (let left = prng.pick([1, 1, 2]); left > 0; left--) {
      const host = prng.pick(wanted);
      const intact = wanted.filter(
        (each) => each !== host && each.state === 'up' && !this.#damages.get(each)!.isUnrepaired,
      );
      this.#note(host);
      if (!this.#hasWitness([host]) || (!isReckless && intact.length <= wanted.length / 2)) return;
      this.#damages.get(host)!.inflict();
    }
  }

  #scale(): void {
    const size = this.#parts.client.prng.pick(SIZES);
    // A member that was removed needs another one to join, so the only member must be a voter.
    const { member } = this.#volumes.get(this.#hosts[0]!)!;
    if (size === this.#size || !this.#hasWitness(this.#hosts.slice(0, size))) return;
    if (size === 1 && !(this.isSettled && member?.isLearner === false)) return;
    this.#parts.counts.resizes++;
    this.#resize(size);
  }

  #resize(size: number): void {
    const { queue, prng } = this.#parts.client;
    this.#size = size;
    this.#hosts.forEach((host, i) => {
      queue.after(prng.float() * SIZE_DELAY_MS_MAX, 'orchestrator', () => this.#sizes.set(host, this.#size));
      if (i < size) this.#switchOn(host);
    });
  }

  /** The last machines get SIGTERM, as when the number of replicas is lowered without the hook. */
  #takeAway(): void {
    const { client, counts } = this.#parts;
    if (this.#size === 1 || this.#takenAway.size > 0) return;
    counts.takeAways++;
    for (const host of this.#hosts.slice(client.prng.between(1, this.#size - 1), this.#size)) {
      this.#takenAway.add(host);
      this.#switchOff(host);
    }
    client.queue.after(client.prng.float() * AWAY_MS_MAX, 'orchestrator', () => this.#bringBack());
  }

  #bringBack(): void {
    const hosts = [...this.#takenAway];
    this.#takenAway.clear();
    for (const host of hosts) this.#switchOn(host);
  }

  #switchOn(host: SimHost): void {
    if (!host.isAbsent || this.#takenAway.has(host)) return;
    host.isAbsent = false;
    if (host.state === 'down') host.start();
  }

  #switchOff(host: SimHost): void {
    host.isAbsent = true;
    host.stop();
  }
}
