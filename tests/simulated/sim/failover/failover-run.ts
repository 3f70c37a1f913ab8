/** One simulation of a single incident, which checks what clients notice and how often the leader changes. */

import { Prng } from '../../../../src/base/stdx/index.ts';
import type { SimulationResult } from '../../../../src/simulation/sim/index.ts';
import { lastLogOf } from '../../../../src/simulation/sim/last-log.ts';
import { demand } from '../../../../src/simulation/sim/violation.ts';
import { environment } from '../environment.ts';
import { FailoverCluster } from './cluster.ts';
import { transfer } from './faults.ts';
import type { Incident } from './incident.ts';
import { INCIDENTS } from './incidents.ts';
import { Load, type Request } from './load.ts';

export const INCIDENT_NAMES = Object.keys(INCIDENTS);
/** Detection, an election, the comparison of logs, the first entry and the request itself. */
const ROUND_TRIPS_MAX = 14;
const REQUEST_TIMEOUT_MS = 8000;

function checkRequests(
  cluster: FailoverCluster,
  incident: Incident,
  requests: readonly Request[],
  end: number,
): void {
  const msMax = incident.slowestMs + ROUND_TRIPS_MAX * cluster.roundTripMs;
  for (const { kind, began, ms, error } of requests) {
    const request = `a ${kind} of ${began.toFixed(0)} ms`;
    const mayFail = incident.losesPuts === true && kind === 'put' && began < end - 500;
    demand(error === undefined || mayFail, () => `${request} failed after ${ms.toFixed(0)} ms: ${error}`);
    demand(ms <= msMax, () => `${request} took ${ms.toFixed(0)} ms`);
  }
}

async function play(cluster: FailoverCluster, incident: Incident, loads: Load[]): Promise<void> {
  const { hosts, prng, queue } = cluster;
  incident.prepare?.(cluster);
  for (const host of hosts) host.start();
  while (hosts.some(({ state }) => state !== 'up')) await cluster.sleep(100);
  if (incident.startsWithFirst) transfer(cluster.leader!, hosts[0]!);
  await cluster.sleep(1000);
  const leader = cluster.leader!;
  const followers = hosts.filter((host) => host !== leader);
  const served = incident.hasVictim === true ? [followers[0]!] : [followers[0]!, followers.at(-1)!];
  for (const host of served) loads.push(new Load(cluster, host, incident.hasLargeValues === true));
  await Promise.all(loads.map((load) => load.start()));
  await cluster.sleep(200 + 500 * prng.float());
  const { term } = leader.process!.member;
  await incident.play({ cluster, leader, followers, stopFirstClient: () => loads[0]!.stop() });
  const end = queue.now;
  for (const load of loads) load.stop();
  const requests = loads.flatMap((load) => load.requests);
  while (requests.some(({ ms }) => ms === Number.POSITIVE_INFINITY) && queue.now < end + REQUEST_TIMEOUT_MS)
    await cluster.sleep(100);
  const elections = followers[0]!.process!.member.term - term;
  demand(
    elections === (incident.elections ?? elections),
    () => `there were ${elections} new terms instead of ${incident.elections}`,
  );
  demand(
    incident.mayTakeDetours === true || cluster.counts.detours === 0,
    () => 'a member took a detour although no link was broken',
  );
  const slowestMs = incident.slowestMs + (elections > 1 ? (incident.secondElectionMs ?? 0) : 0);
  checkRequests(cluster, { ...incident, slowestMs }, requests, end);
}

/** Consecutive seeds play the incidents in turn. */
export async function simulateFailover(seed: number): Promise<SimulationResult> {
  const name = INCIDENT_NAMES[seed % INCIDENT_NAMES.length]!;
  const incident = INCIDENTS[name]!;
  const prng = new Prng(seed);
  const drawn = { size: prng.pick([3, 5]), roundTripMs: prng.pick([0.2, 1, 10, 40]) };
  const cluster = new FailoverCluster(prng, {
    ...drawn,
    preVote: true,
    hasShortLog: false,
    ...incident.options,
  });
  const { queue, hosts, fail } = cluster;
  const loads: Load[] = [];
  let isOver = false;
  play(cluster, incident, loads).then(() => {
    isOver = true;
  }, fail);
  while (!isOver && cluster.violation === undefined) {
    try {
      queue.step();
    } catch (error) {
      fail(error as Error);
    }
    await environment.settle();
  }
  const { violation } = cluster;
  if (violation !== undefined) violation.message = `${name}: ${violation.message}`;
  const requests = loads.flatMap((load) => load.requests);
  const unknown = requests.filter(({ error }) => error !== undefined).length;
  return {
    ...{ seed, violation, unknown, members: hosts.length, hash: cluster.hash.hex, faults: cluster.counts },
    log: [`${name}, ${hosts.length} members, round trip ${cluster.roundTripMs} ms`, ...lastLogOf(hosts)],
    events: queue.executed,
    lives: hosts.reduce((sum, host) => sum + host.lives, 0),
    simulatedMs: queue.now,
    recoveryMs: Math.max(0, ...requests.map(({ ms }) => ms)),
    answered: requests.length - unknown,
    elections: cluster.traffic.elections,
    ...{ revisions: 0, membershipChanges: 0, watchEvents: 0, compactions: 0, revocations: 0, denials: 0 },
    leases: { granted: loads.length, renewed: 0, ended: 0 },
  };
}
