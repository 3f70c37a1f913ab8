/** The incidents in which one link breaks, or only seems to. No request may fail (docs/decisions/0025-a-broken-link.md). */
import { demand } from '../../../../src/simulation/sim/violation.ts';
import { LINK_FAULTS, type LinkFault } from '../../../../src/simulation/sim/web/link-faults.ts';
import { breakLink, starveFor, transfer } from './faults.ts';
import type { Incident } from './incident.ts';

/** Three heartbeat intervals of silence, one until the next tick, and one for the search. */
const DETOUR_MS = 700;
/** A member that still hears its peer searches only after that peer has. */
const ONE_WAY_MS = DETOUR_MS + 200;

const LINK: Readonly<Record<LinkFault, string>> = {
  drop: 'drops all packets',
  'one-way': 'works in one direction',
  reset: 'resets connections',
  refuse: 'refuses connections',
  forget: 'forgets its connections',
  mtu: 'loses large packets',
};

function brokenLink(fault: LinkFault): Incident {
  return {
    async play({ cluster, leader, followers }) {
      breakLink(cluster, leader, followers[0]!, fault);
      await cluster.sleep(2500);
      const isDetourNeeded = fault !== 'forget';
      const { detours } = cluster.counts;
      demand(detours > 0 === isDetourNeeded, () => `there were ${detours} detours`);
    },
    hasLargeValues: fault === 'mtu',
    mayTakeDetours: true,
    elections: 0,
    slowestMs: fault === 'one-way' ? ONE_WAY_MS : DETOUR_MS,
  };
}

export const LINK_INCIDENTS: Readonly<Record<string, Incident>> = {
  ...Object.fromEntries(
    LINK_FAULTS.map((fault) => [`a link of the leader ${LINK[fault]}`, brokenLink(fault)]),
  ),
  'a link of the leader breaks and heals again and again': {
    async play({ cluster, leader, followers }) {
      for (let i = 0; i < 3; i++) {
        const mend = breakLink(cluster, leader, followers[0]!);
        await cluster.sleep(700 * cluster.prng.float());
        mend();
        await cluster.sleep(1500);
      }
    },
    mayTakeDetours: true,
    elections: 0,
    slowestMs: ONE_WAY_MS,
  },
  'the link between two followers breaks, and one of them takes over': {
    async play({ cluster, leader, followers }) {
      breakLink(cluster, followers[0]!, followers.at(-1)!);
      await cluster.sleep(1000 * cluster.prng.float());
      transfer(leader, followers[0]!);
      await cluster.sleep(2500);
    },
    mayTakeDetours: true,
    elections: 1,
    slowestMs: 2 * DETOUR_MS,
  },
  'a member is paused again and again': {
    async play({ cluster }) {
      const host = cluster.prng.pick(cluster.hosts);
      for (let i = 0; i < 3; i++) {
        host.pause(300 + 400 * cluster.prng.float());
        await cluster.sleep(1000);
      }
    },
    options: { roundTripMs: 1 },
    elections: 0,
    slowestMs: 800,
  },
  'a follower is starved': {
    play({ cluster, followers }) {
      starveFor(cluster, followers[0]!, 3000);
      return cluster.sleep(4000);
    },
    options: { roundTripMs: 1 },
    elections: 0,
    slowestMs: 900,
  },
};
