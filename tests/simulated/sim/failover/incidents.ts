/** The incidents of a failover run, each with what the clients of the unaffected members may notice. */
import type { RaftEvent } from '../../../../src/raft/index.ts';
import { urlOf } from '../../../../src/simulation/sim/mistakes/site.ts';
import { demand } from '../../../../src/simulation/sim/violation.ts';
import { Client } from '../../scenarios/client.ts';
import {
  abandonPutsAt,
  deafen,
  delayPostsPastTerm,
  killAndAwaitTimeout,
  killLeader,
  NO_EVENT,
  putAt,
  refuseBriefly,
  rollBackOne,
  starveFor,
  stayStarved,
  transfer,
  withholdEntries,
} from './faults.ts';
import type { Incident } from './incident.ts';
import { LINK_INCIDENTS } from './link-incidents.ts';

const FOR_EVER = Number.POSITIVE_INFINITY;
/** The election timeout, a tick, and the wait for a voter that does not report. */
const SILENCE_MS = 1350;
const HANGING_MS = 1e9;
const NEARBY = { roundTripMs: 1 };

export const INCIDENTS: Readonly<Record<string, Incident>> = {
  'the leader is killed': {
    async play(scene) {
      await killLeader(1000)(scene);
      abandonPutsAt(scene.followers[0]!);
      await scene.cluster.sleep(10);
    },
    elections: 1,
    slowestMs: 80,
  },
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
  'the leader is killed, and its last entries arrive late': {
    async play({ cluster, leader }) {
      cluster.web.delayIncoming(leader.address, 300);
      await cluster.sleep(200);
      leader.die('kill');
      await cluster.sleep(1500);
    },
    options: NEARBY,
    elections: 1,
    slowestMs: 800,
  },
  'the leader is killed while the disk of a follower hangs': {
    options: { ...NEARBY, size: 5 },
    hasVictim: true,
    async play(scene) {
      scene.followers.at(-1)!.writeMsMax = HANGING_MS;
      await scene.cluster.sleep(1700);
      await killLeader(1000)(scene);
    },
    elections: 1,
    slowestMs: 300,
  },
  'the disk of a leader with followers like etcd hangs': {
    options: NEARBY,
    prepare({ hosts }) {
      for (const host of hosts.slice(1)) host.overrides = { waitsForTimeouts: true };
    },
    startsWithFirst: true,
    async play({ cluster, leader }) {
      leader.writeMsMax = HANGING_MS;
      // The leader cannot apply a change of the membership before its log has it, so it hands over.
      new Client(leader).update(leader.memberId!, [urlOf(leader.name)]).catch(() => {});
      // The transfer takes long enough for proposals to arrive during it.
      const hear = cluster.hosts.map((host) => deafen(host, 'timeout-now'));
      await cluster.sleep(1500);
      for (const each of hear) each();
      await cluster.sleep(2000);
      demand(!leader.isLeader, () => 'a leader that cannot apply has not handed over');
    },
    slowestMs: 3000,
  },
  'the leader is killed without pre-vote': {
    options: { ...NEARBY, preVote: false },
    play: (scene) => killAndAwaitTimeout(scene, 3500),
    // Split votes can outlast the time for which a write is repeated.
    slowestMs: 7700,
    losesPuts: true,
  },
  'a leader like etcd is killed': {
    options: NEARBY,
    prepare: rollBackOne,
    startsWithFirst: true,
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
    // Followers ignore a request for their vote if a heartbeat of the thawed leader has come just before it.
    secondElectionMs: 2000,
  },
  'a leader like etcd freezes and thaws': {
    prepare: rollBackOne,
    startsWithFirst: true,
    play({ cluster, leader }) {
      leader.pause(900 + 600 * cluster.prng.float());
      return cluster.sleep(8000);
    },
    options: NEARBY,
    slowestMs: 7700,
    losesPuts: true,
  },
  'the leader hears a follower only by posts, which arrive late': {
    mayTakeDetours: true,
    play: delayPostsPastTerm,
    options: NEARBY,
    slowestMs: 7700,
    losesPuts: true,
  },
  'the leader and a follower are cut off with a write each, and return': {
    mayTakeDetours: true,
    hasVictim: true,
    async play({ cluster, leader, followers }) {
      let isApplied = false;
      for (const host of [leader, followers.at(-1)!]) {
        for (const other of followers.slice(0, -1)) cluster.cut(host, other);
        putAt(host, () => {
          isApplied = true;
        });
      }
      await cluster.sleep(1700);
      cluster.network.heal();
      await cluster.sleep(2500);
      demand(!isApplied, () => 'it has repeated a write whose client may have left unseen');
    },
    options: { ...NEARBY, size: 5 },
    slowestMs: SILENCE_MS + 100,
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
    mayTakeDetours: true,
    hasVictim: true,
    play({ cluster, leader, followers }) {
      cluster.cut(leader, followers.at(-1)!);
      return cluster.sleep(4000);
    },
    elections: 0,
    slowestMs: 50,
  },
  'the leader keeps only its link to one follower, which reaches all others': {
    mayTakeDetours: true,
    options: { ...NEARBY, size: 5 },
    hasVictim: true,
    play({ cluster, followers: [hub] }) {
      const others = cluster.hosts.filter((host) => host !== hub);
      for (const a of others) for (const b of others) if (a !== b) cluster.cut(a, b);
      return cluster.sleep(6000);
    },
    slowestMs: 4500,
    losesPuts: true,
  },
  'proxies reset all connections again and again': {
    mayTakeDetours: true,
    async play({ cluster }) {
      for (let i = 0; i < 3; i++) {
        for (const { address } of cluster.hosts) cluster.web.reset(address);
        await cluster.sleep(1100);
      }
    },
    options: { roundTripMs: 10 },
    elections: 0,
    slowestMs: 700,
  },
  'the proxy of the leader restarts': {
    mayTakeDetours: true,
    play: (scene) => refuseBriefly(scene, [scene.leader]),
    options: NEARBY,
    elections: 0,
    slowestMs: 700,
  },
  'all proxies restart': {
    mayTakeDetours: true,
    play: (scene) => refuseBriefly(scene, scene.cluster.hosts),
    options: NEARBY,
    elections: 0,
    slowestMs: 1000,
  },
  'the leader cannot connect to a follower': {
    mayTakeDetours: true,
    async play({ cluster, followers: [first] }) {
      cluster.web.refusing.add(first!.address);
      cluster.web.resetIncoming(first!.address);
      await cluster.sleep(2000);
    },
    options: NEARBY,
    elections: 0,
    // No relay reaches the follower either. Its writes wait an election timeout for a stream, and are then posted.
    slowestMs: 1300,
    losesPuts: true,
  },
  'the leader loses a few forwarded writes': {
    async play({ cluster, leader }) {
      const hear = deafen(leader, 'propose');
      await cluster.sleep(100);
      hear();
      await cluster.sleep(1500);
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
    mayTakeDetours: true,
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
  ...LINK_INCIDENTS,
};
