/** The incidents of a failover run, each with what the clients of the unaffected members may notice. */
import type { Message, RaftEvent } from '../../../src/raft/index.js';
import type { SimHost } from '../../../src/sim/index.js';
import { starve } from '../../../src/sim/nemesis/starve.js';
import { demand } from '../../../src/sim/violation.js';
import type { Cluster, ClusterOptions } from './cluster.js';

export interface Scene {
  readonly cluster: Cluster;
  readonly leader: SimHost;
  /** The first one has a client, and so has the last one unless the incident has a victim. */
  readonly followers: readonly SimHost[];
  stopFirstClient(): void;
}

export interface Incident {
  readonly options?: Partial<ClusterOptions>;
  /** Called before the members start. A member of release 0.3 is made the leader. */
  prepare?(cluster: Cluster): void;
  /** True if the last follower is affected, and has no client. */
  readonly hasVictim?: true;
  /** The load goes on until it resolves. */
  play(scene: Scene): Promise<void>;
  /** The number of new terms. By default there may be any. */
  readonly elections?: number;
  /** No request takes longer, apart from a few round trips. */
  readonly slowestMs: number;
  /** Puts may fail, but not those of the last half second. */
  readonly losesPuts?: true;
}

const FOR_EVER = Number.POSITIVE_INFINITY;
/** The election timeout, a tick, and the wait for a voter that does not report. */
const SILENCE_MS = 1350;
/** Takes the place of a message that is lost. */
const NO_EVENT: RaftEvent = { kind: 'report-unreachable', peer: 0n };
const NEARBY = { roundTripMs: 1 };

function starveFor(
  { queue, prng }: Cluster,
  host: SimHost,
  ms: number,
  periodMs = prng.pick([170, 400]),
): void {
  const end = queue.now + ms;
  queue.after(prng.float() * periodMs, 'starve', () => starve(queue, host, periodMs, () => queue.now < end));
}

export function transfer(from: SimHost, to: SimHost): void {
  from.later(0, 'transfer', () => from.process!.member.transferLeadership(to.memberId!, () => {}));
}

function killLeader(ms: number): Incident['play'] {
  return ({ cluster, leader }) => {
    leader.die('kill');
    return cluster.sleep(ms);
  };
}

async function killAndAwaitTimeout({ cluster, leader, followers }: Scene, ms: number): Promise<void> {
  const { term } = leader.process!.member;
  leader.die('kill');
  await cluster.sleep(750);
  demand(followers[0]!.process!.member.term === term, () => 'an election began before the timeout');
  await cluster.sleep(ms);
}

function rollBackOne({ hosts }: Cluster): void {
  hosts[0]!.overrides = { waitsForTimeouts: true };
}

/** A follower's bound proposals are lost. Its later ones are posted, and relayed to the next leader once that has begun. */
async function delayPostsPastTerm({ cluster, leader, followers }: Scene): Promise<void> {
  const [first, successor] = [followers[0]!, followers.at(-1)!];
  const posted: Message[] = [];
  leader.process!.node.wrap({
    before(event) {
      if (event.kind !== 'receive' || event.message.kind !== 'propose') return event;
      if (event.message.from !== first.memberId) return event;
      if (event.message.boundTerm === undefined) posted.push({ ...event.message, to: successor.memberId! });
      return NO_EVENT;
    },
  });
  const { node } = successor.process!;
  node.wrap({
    before(event) {
      if (node.role === 'leader' && node.committedInTerm)
        for (const message of posted.splice(0)) node.step({ kind: 'receive', message });
      return event;
    },
  });
  await cluster.sleep(200);
  cluster.web.refusing.add(first.address);
  cluster.web.resetIncoming(first.address);
  await cluster.sleep(500);
  cluster.web.refusing.clear();
  await cluster.sleep(600);
  transfer(leader, successor);
  await cluster.sleep(1000);
}

/** Makes the proxies of the hosts refuse connections for a moment, and resets those that they carry. */
function refuseBriefly({ cluster, leader }: Scene, hosts: readonly SimHost[]): Promise<void> {
  const { web, prng, queue } = cluster;
  // A leader that waits for its own proxy sends nothing meanwhile.
  if (hosts.length > 1) leader.pause(300 * prng.float());
  for (const host of hosts) {
    const { address } = host;
    web.refusing.add(address);
    web.resetIncoming(address);
    queue.after((host === leader ? 300 : 50) * prng.float(), 'heal', () => web.refusing.delete(address));
  }
  return cluster.sleep(2000);
}

export const INCIDENTS: Readonly<Record<string, Incident>> = {
  'the leader is killed': { play: killLeader(1000), elections: 1, slowestMs: 80 },
  'the leader is killed while many renewals wait': {
    async play(scene) {
      const { cluster, leader, followers } = scene;
      // A follower that is behind, with uncommitted entries, compares its log a second time after it has sent its renewals.
      deafen(leader, 'append-response');
      await cluster.sleep(150);
      const hear = deafen(followers[0]!);
      await cluster.sleep(150);
      leader.pause(FOR_EVER);
      await cluster.sleep(700);
      hear();
      await killLeader(1000)(scene);
    },
    options: { size: 3, roundTripMs: 10 },
    elections: 1,
    slowestMs: 1100,
  },
  'the leader is killed and restarts at once': {
    async play({ cluster, leader }) {
      leader.die('kill');
      await cluster.sleep(60 * cluster.prng.float());
      leader.start();
      await cluster.sleep(2000);
    },
    options: NEARBY,
    slowestMs: 2100,
  },
  'the leader is killed while a follower is frozen': {
    options: { size: 5 },
    hasVictim: true,
    async play(scene) {
      scene.followers.at(-1)!.pause(FOR_EVER);
      await killLeader(1500)(scene);
    },
    elections: 1,
    slowestMs: 300,
  },
  'the leader is killed without pre-vote': {
    options: { ...NEARBY, preVote: false },
    play: (scene) => killAndAwaitTimeout(scene, 3500),
    slowestMs: 6000,
  },
  'a leader of release 0.3 is killed': {
    options: NEARBY,
    prepare: rollBackOne,
    play: (scene) => killAndAwaitTimeout(scene, 2500),
    slowestMs: SILENCE_MS + 1200,
    losesPuts: true,
  },
  'the leader freezes': {
    play({ cluster, leader }) {
      leader.pause(FOR_EVER);
      return cluster.sleep(2000);
    },
    options: NEARBY,
    slowestMs: SILENCE_MS,
  },
  'the leader freezes and thaws': {
    play({ cluster, leader }) {
      leader.pause(900 + 600 * cluster.prng.float());
      return cluster.sleep(2500);
    },
    options: NEARBY,
    slowestMs: SILENCE_MS,
  },
  'a leader of release 0.3 freezes and thaws': {
    prepare: rollBackOne,
    play({ cluster, leader }) {
      leader.pause(900 + 600 * cluster.prng.float());
      return cluster.sleep(8000);
    },
    options: NEARBY,
    slowestMs: 7700,
    losesPuts: true,
  },
  'the leader hears a follower only by posts, which arrive late': {
    play: delayPostsPastTerm,
    options: NEARBY,
    slowestMs: 7700,
    losesPuts: true,
  },
  'the leader loses power': {
    play({ cluster, leader }) {
      leader.die('power-failure');
      return cluster.sleep(2000);
    },
    options: NEARBY,
    slowestMs: SILENCE_MS,
  },
  'the leader stops': {
    play({ cluster, leader }) {
      leader.stop();
      return cluster.sleep(1000);
    },
    elections: 1,
    slowestMs: 120,
  },
  'a transfer of the leadership fails': {
    hasVictim: true,
    async play({ cluster, leader, followers }) {
      followers.at(-1)!.pause(FOR_EVER);
      transfer(leader, followers.at(-1)!);
      await cluster.sleep(2000);
    },
    elections: 0,
    slowestMs: 1200,
  },
  'the leader is starved': {
    async play({ cluster, leader }) {
      starveFor(cluster, leader, FOR_EVER);
      await cluster.sleep(5000);
      demand(cluster.leader !== leader, () => 'the starved leader has stayed');
    },
    options: NEARBY,
    elections: 1,
    slowestMs: 1300,
  },
  'the leader is starved for two seconds': {
    play({ cluster, leader }) {
      starveFor(cluster, leader, 1600);
      return cluster.sleep(4000);
    },
    options: NEARBY,
    elections: 0,
    slowestMs: 900,
  },
  'all members are starved': {
    play({ cluster }) {
      for (const host of cluster.hosts) starveFor(cluster, host, 5000, 170);
      return cluster.sleep(6000);
    },
    options: NEARBY,
    elections: 0,
    slowestMs: 2000,
  },
  'all members stall in turns, and the followers measure between their stalls': {
    prepare({ hosts }) {
      const processor = {
        usedMs: () => 0,
        measureShare: (_ms: number, done: (share: number) => void) => done(1),
      };
      for (const host of hosts) host.overrides = { processor };
    },
    play: (scene) => INCIDENTS['all members are starved']!.play(scene),
    options: NEARBY,
    elections: 0,
    slowestMs: 2000,
  },
  'all members have a CPU limit, which only the leader reaches': {
    prepare({ hosts }) {
      for (const host of hosts) {
        const measureShare = (ms: number, done: (share: number) => void): void =>
          void host.clock.setTimer(ms, () => done(0.3));
        host.overrides = { processor: { usedMs: () => 0.14 * host.clock.now(), measureShare } };
      }
    },
    play: (scene) => stayStarved(scene.cluster, scene.leader),
    options: NEARBY,
    elections: 0,
    slowestMs: 900,
  },
  'the leader is busy with its own work': {
    prepare({ hosts }) {
      for (const host of hosts) {
        const measureShare = (_ms: number, done: (share: number) => void): void => done(1);
        host.overrides = { processor: { usedMs: () => 0.2 * host.clock.now(), measureShare } };
      }
    },
    play: (scene) => stayStarved(scene.cluster, scene.leader),
    options: NEARBY,
    elections: 0,
    slowestMs: 900,
  },
  'an operator moves the leadership to a starved member': {
    hasVictim: true,
    async play({ cluster, leader, followers }) {
      transfer(leader, followers.at(-1)!);
      await stayStarved(cluster, followers.at(-1)!);
    },
    options: NEARBY,
    elections: 1,
    slowestMs: 1300,
  },
  'nothing happens on long links': {
    options: { roundTripMs: 200 },
    play: ({ cluster }) => cluster.sleep(4000),
    elections: 0,
    slowestMs: 0,
  },
  'one follower is told again and again that the leader is dead': {
    async play({ cluster, leader, followers: [first] }) {
      const { member } = first!.process!;
      for (let i = 0; i < 50; i++) {
        first!.later(0, 'refused', () =>
          cluster.web.processAt(first!.address)!.failover!.refused(leader.memberId!, first!.clock.now()),
        );
        await cluster.sleep(20);
        demand(member.hasLeader, () => 'one member’s view has cost it its leader');
      }
    },
    elections: 0,
    slowestMs: 50,
  },
  'one follower loses its link to the leader': {
    hasVictim: true,
    play({ cluster, leader, followers }) {
      cluster.cut(leader, followers.at(-1)!);
      return cluster.sleep(4000);
    },
    elections: 0,
    slowestMs: 50,
  },
  'the leader keeps only its link to one follower, which reaches all others': {
    options: { ...NEARBY, size: 5 },
    hasVictim: true,
    play({ cluster, followers: [hub] }) {
      const others = cluster.hosts.filter((host) => host !== hub);
      for (const a of others) for (const b of others) if (a !== b) cluster.cut(a, b);
      return cluster.sleep(6000);
    },
    slowestMs: 4500,
  },
  'proxies reset all connections again and again': {
    async play({ cluster }) {
      for (let i = 0; i < 3; i++) {
        for (const { address } of cluster.hosts) cluster.web.reset(address);
        await cluster.sleep(1100);
      }
    },
    options: { roundTripMs: 10 },
    elections: 0,
    slowestMs: 700,
    losesPuts: true,
  },
  'the proxy of the leader restarts': {
    play: (scene) => refuseBriefly(scene, [scene.leader]),
    options: NEARBY,
    elections: 0,
    slowestMs: 700,
  },
  'all proxies restart': {
    play: (scene) => refuseBriefly(scene, scene.cluster.hosts),
    options: NEARBY,
    elections: 0,
    slowestMs: 1000,
    losesPuts: true,
  },
  'the leader cannot connect to a follower': {
    async play({ cluster, followers: [first] }) {
      cluster.web.refusing.add(first!.address);
      cluster.web.resetIncoming(first!.address);
      await cluster.sleep(2000);
    },
    options: NEARBY,
    elections: 0,
    slowestMs: 700,
    losesPuts: true,
  },
  'a follower misses its own writes, and catches up with a snapshot': {
    options: { ...NEARBY, hasShortLog: true },
    play: withholdEntries,
    slowestMs: 3000,
    losesPuts: true,
  },
  'a follower is cut off after its last writes, and catches up with a snapshot': {
    options: { ...NEARBY, hasShortLog: true },
    async play({ cluster, leader, followers, stopFirstClient }) {
      const [a, b] = [leader.address, followers[0]!.address];
      const hear = deafen(followers[0]!);
      await cluster.sleep(200);
      stopFirstClient();
      await cluster.sleep(50);
      cluster.cut(leader, followers[0]!);
      cluster.web.reset(b);
      await cluster.sleep(2200);
      hear();
      cluster.network.mend(a, b);
      cluster.network.mend(b, a);
      await cluster.sleep(1000);
    },
    elections: 0,
    slowestMs: 6000,
    losesPuts: true,
  },
  'a follower misses its own writes, and catches up in small steps': {
    options: { ...NEARBY, appendBytesMax: 200 },
    play: withholdEntries,
    slowestMs: 2000,
  },
  'proposals reach the leader after its term': {
    async play({ cluster, leader, followers }) {
      const late: RaftEvent[] = [];
      const { node } = leader.process!;
      node.wrap({
        before(event) {
          if (node.role !== 'leader' || event.kind !== 'receive' || event.message.kind !== 'propose')
            return event;
          late.push(event);
          return NO_EVENT;
        },
      });
      await cluster.sleep(200);
      transfer(leader, followers[0]!);
      await cluster.sleep(500);
      for (const event of late) node.step(event);
      await cluster.sleep(500);
    },
    elections: 1,
    slowestMs: 320,
  },
};

/** The host loses all messages of a kind until the result is called. */
function deafen(host: SimHost, kind: Message['kind'] = 'append'): () => void {
  let isDeaf = true;
  host.process!.node.wrap({
    before: (event) => (isDeaf && event.kind === 'receive' && event.message.kind === kind ? NO_EVENT : event),
  });
  return () => {
    isDeaf = false;
  };
}

async function withholdEntries({ cluster, leader, followers, stopFirstClient }: Scene): Promise<void> {
  const hear = deafen(followers[0]!);
  await cluster.sleep(100);
  if (cluster.prng.chance(0.5)) stopFirstClient();
  await cluster.sleep(600);
  if (cluster.prng.chance(0.5)) transfer(leader, followers.at(-1)!);
  await cluster.sleep(800);
  hear();
  await cluster.sleep(2000);
}

async function stayStarved(cluster: Cluster, host: SimHost): Promise<void> {
  starveFor(cluster, host, 5000);
  await cluster.sleep(6000);
}
