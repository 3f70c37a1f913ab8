/** One member fails or slows down, while a client keeps sending requests. */

import { whyNoNetwork } from '../../tests/faults/netns/network.ts';
import { eventually, type MemberProcess, sleep } from '../../tests/support/harness/index.ts';
import { delaySyncs, starveByQuota, starveBySignals, whyNoQuota, whyNoSlowDisk } from './faults.ts';
import type { Figures, Round, Row } from './row.ts';
import {
  countFailed,
  medianPutMs,
  msUntilFast,
  type Request,
  SteadyClient,
  slowestMs,
} from './steady-client.ts';
import type { Testbed } from './testbed.ts';

interface Incident {
  /** The member that the client uses. Default: a follower. */
  readonly client?: 'leader';
  /** Default: the leader. */
  readonly victim?: 'own member';
  strike(testbed: Testbed, victim: MemberProcess, own: MemberProcess): unknown;
  /** The load ends after this time, if no new leader has served a put by then. */
  readonly limitMs: number;
  /** Otherwise it goes on for this time. */
  readonly tailMs?: number;
  /** Reports the new terms that the client sees, because there should be none. */
  readonly keepsLeader?: boolean;
  /** Beside the failures and the slowest request. */
  more?(requests: readonly Request[], from: number, to: number): Figures;
}

const ELECTION_TIMEOUT_MS = 1000;
const HEARTBEAT_MS = 100;
const WARM_UP_MS = 1000;
const TAIL_MS = 500;
const SLOW_SYNC_MS = 400;
const HANGING_SYNC_MS = 60_000;
/** Longer than the request timeout, after which a member that cannot hide a stall turns its clients away. */
const STALL_MS = 8000;
const NEW_TERMS = 'new terms';
const FAST_PUT_MS = 50;

async function play(testbed: Testbed, incident: Incident): Promise<Round> {
  const { leader, followers, term } = await testbed.roles();
  const own =
    incident.client === 'leader' ? leader : followers[Math.floor(Math.random() * followers.length)]!;
  const client = new SteadyClient(await testbed.connect(own));
  let from: number;
  try {
    await eventually(() => client.term > 0);
    // The fault falls anywhere between two heartbeats.
    await sleep(WARM_UP_MS + Math.random() * HEARTBEAT_MS);
    if (client.term !== term) throw new Error('the leader was not stable before the fault');
    from = performance.now();
    await incident.strike(testbed, incident.victim === undefined ? leader : own, own);
    if (
      await eventually(() => client.term > term, { timeoutMs: incident.limitMs, pollMs: 10 }).catch(
        () => false,
      )
    ) {
      // A Quoin member that was asked to lead stays for a minute, unless the member that asked has restarted.
      testbed.onRepair(() => leader.kill9());
      await sleep(incident.tailMs ?? TAIL_MS);
    }
  } catch (error) {
    await client.stop();
    throw error;
  }
  const to = performance.now();
  const stopped = client.stop();
  const figures = stopped.then((all) => {
    const requests = all.filter(({ ended }) => ended >= from);
    return {
      'failed requests': countFailed(requests),
      'slowest request ms': slowestMs(requests),
      ...(incident.keepsLeader && { [NEW_TERMS]: client.term - term }),
      // Shows how busy the machine was.
      'median put before ms': medianPutMs(all.filter(({ ended }) => ended < from)),
      ...incident.more?.(requests, from, to),
    };
  });
  return { figures, trace: stopped.then((requests) => ({ requests, faultAt: from })) };
}

function row(name: string, must: Figures, incident: Incident, rest: Partial<Row> = {}): Row {
  return { name, must, run: (testbed) => play(testbed, incident), ...rest };
}

function noFailureWithin(ms: number): Figures {
  return { 'failed requests': 0, 'slowest request ms': ms };
}

/** No request has waited for a slow sync or an election timeout. */
const NOT_NOTICED = noFailureWithin(SLOW_SYNC_MS / 2);
const AFTER_TIMEOUT = noFailureWithin(ELECTION_TIMEOUT_MS + 500);
const FAST_AGAIN = 'time to a fast median put ms';
const FAST_AGAIN_MS = 7000;

function outage(strike: Incident['strike']): Incident {
  return { strike, limitMs: 10_000 };
}

function slowDisk(name: string, delayMs: number, roles: Pick<Incident, 'client' | 'victim'> = {}): Row {
  const incident: Incident = {
    ...roles,
    async strike(testbed, victim) {
      await delaySyncs(testbed, victim, delayMs);
      // A Quoin leader adds up the time that it has lagged, and would hand over in a later round.
      if (roles.victim === undefined) testbed.onRepair(() => victim.kill9());
    },
    limitMs: STALL_MS,
    keepsLeader: true,
    more: (requests) => ({ 'median put ms': medianPutMs(requests) }),
  };
  return row(name, { ...NOT_NOTICED, [NEW_TERMS]: 0 }, incident, { whyNot: whyNoSlowDisk });
}

function starvation(strike: Incident['strike']): Incident {
  return {
    strike,
    limitMs: FAST_AGAIN_MS + 500,
    tailMs: 1200,
    more: (requests, from, to) => ({ [FAST_AGAIN]: msUntilFast(requests, from, to, FAST_PUT_MS) }),
  };
}

function isolate(testbed: Testbed, victim: MemberProcess): void {
  for (const other of testbed.members) if (other !== victim) testbed.cut(victim, other);
}

/** `strike` gets the leader and the client's follower. */
function brokenLink(name: string, strike: Incident['strike']): Row {
  const incident: Incident = {
    strike(testbed, leader, own) {
      strike(testbed, leader, own);
      // A detour outlasts its fault, and would hide the next one.
      testbed.onRepair(() => own.kill9());
    },
    limitMs: STALL_MS,
    keepsLeader: true,
  };
  const rest = { wiring: { hasNamespaces: true }, whyNot: whyNoNetwork };
  return row(name, { ...noFailureWithin(ELECTION_TIMEOUT_MS), [NEW_TERMS]: 0 }, incident, rest);
}

export const INCIDENT_ROWS: readonly Row[] = [
  row(
    'leader/killed',
    noFailureWithin(400),
    outage((_, leader) => leader.kill9()),
  ),
  row(
    'leader/frozen',
    AFTER_TIMEOUT,
    outage((_, leader) => leader.pause()),
  ),
  row('leader/packets-dropped', AFTER_TIMEOUT, outage(isolate), {
    wiring: { hasNamespaces: true },
    whyNot: whyNoNetwork,
  }),
  row(
    'leader/stopped',
    NOT_NOTICED,
    outage((_, leader) => leader.stop('SIGTERM')),
  ),
  brokenLink('link/cut', (testbed, leader, own) => testbed.cut(leader, own)),
  brokenLink('link/to-follower', (testbed, leader, own) => testbed.cutOneWay(leader, own)),
  brokenLink('link/to-leader', (testbed, leader, own) => testbed.cutOneWay(own, leader)),
  slowDisk('disk/leader-slow', SLOW_SYNC_MS),
  slowDisk('disk/leader-hangs', HANGING_SYNC_MS),
  slowDisk('disk/own-slow', SLOW_SYNC_MS, { victim: 'own member' }),
  slowDisk('disk/own-hangs', HANGING_SYNC_MS, { victim: 'own member' }),
  slowDisk('disk/own-leader-slow', SLOW_SYNC_MS, { client: 'leader' }),
  slowDisk('disk/own-leader-hangs', HANGING_SYNC_MS, { client: 'leader' }),
  row('cpu/leader-paused', { [FAST_AGAIN]: FAST_AGAIN_MS }, starvation(starveBySignals)),
  row('cpu/leader-quota', { [FAST_AGAIN]: FAST_AGAIN_MS }, starvation(starveByQuota), { whyNot: whyNoQuota }),
];
