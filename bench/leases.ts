/**
 * Many leases, each renewed on its own stream through one distant follower, on real etcd and Quoin in turn. Exits with 1
 * if a lease expires on Quoin.
 *
 * Each lease is renewed three times per TTL. A second run kills the leader; if the follower wins the election, it hands over, so
 * that renewals are still forwarded. The relays hide refused connections, so the election waits for its timeout.
 *
 * usage: npm run bench -- leases [--leases 10000] [--ttl 10] [--round-trip 40] [--seconds 60] [--tls]
 *                                [--only healthy|leader-killed] [--quoin-only] [--etcd PATH] [--quoin PATH]
 */
import { parseArgs } from 'node:util';
import { call, Histogram } from '../src/clients/bench/index.ts';
import { LEASE_METHODS, MAINTENANCE_METHODS } from '../src/clients/client/index.ts';
import {
  eventually,
  findServer,
  type MemberProcess,
  sleep,
  withLatency,
} from '../tests/support/harness/index.ts';
import { type Entrant, type Testbed, withTestbeds } from './failover/testbed.ts';
import { Services } from './leases/services.ts';
import { findPrograms } from './paired-loads.ts';
import { cpuSeconds } from './process-usage.ts';
import { formatColumns } from './samples.ts';

const CONNECTIONS = 20;
const RUNS = ['healthy', 'leader-killed'] as const;
const HEADINGS = [
  'run',
  'expired',
  'renewals',
  'ended streams',
  'p50 ms',
  'p99 ms',
  'max ms',
  'follower CPU s',
  'all CPU s',
  'load CPU s',
];

function readOptions() {
  const { values } = parseArgs({
    options: {
      leases: { type: 'string', default: '10000' },
      ttl: { type: 'string', default: '10' },
      'round-trip': { type: 'string', default: '40' },
      seconds: { type: 'string', default: '60' },
      tls: { type: 'boolean', default: false },
      only: { type: 'string' },
      'quoin-only': { type: 'boolean', default: false },
      etcd: { type: 'string' },
      quoin: { type: 'string' },
    },
  });
  const whole = (flag: 'leases' | 'ttl' | 'round-trip' | 'seconds', least: number): number => {
    const value = Number(values[flag]);
    if (Number.isInteger(value) && value >= least) return value;
    throw new Error(`--${flag} must be a whole number of at least ${least}`);
  };
  const runs = RUNS.filter((run) => run === (values.only ?? run));
  if (runs.length === 0) throw new Error(`--only must be ${RUNS.join(' or ')}`);
  const ttl = whole('ttl', 2);
  // A shorter run would end before a lease could expire under the new leader.
  const seconds = whole('seconds', 2 * ttl);
  return { ...values, runs, ttl, seconds, leases: whole('leases', 1), roundTripMs: whole('round-trip', 0) };
}

type Options = ReturnType<typeof readOptions>;

function findEntrants(options: Options): Entrant[] {
  const path = options.quoin ?? findServer('quoin');
  if (path === undefined) throw new Error('there is no bin/quoin; give --quoin PATH');
  const quoin: Entrant = { program: 'quoin', path, rounds: 1 };
  if (options['quoin-only']) return [quoin];
  const etcd = findPrograms({ etcd: options.etcd, quoin: path })?.etcd;
  if (etcd === undefined) throw new Error('give --quoin-only to run without etcd');
  return [{ program: 'etcd', path: etcd, rounds: 1 }, quoin];
}

/** If the services' member wins the election, it hands over, so that the renewals are still forwarded. */
function keepFollowing(testbed: Testbed, follower: MemberProcess): Promise<boolean> {
  return eventually(async () => {
    const { leader, followers } = await testbed.roles();
    if (leader !== follower) return true;
    const [from, to] = [await testbed.connect(leader), await testbed.connect(followers[0]!)];
    const { header } = await call(to, MAINTENANCE_METHODS.status, {}).finally(() => to.close());
    await call(from, MAINTENANCE_METHODS.moveLeader, { targetId: header!.memberId }).finally(() =>
      from.close(),
    );
    throw new Error('the member that renews the leases still leads');
  });
}

/** Returns a function that gives the CPU seconds of a process since now. */
function cpuMeter(pid: number): () => number {
  const before = cpuSeconds([pid]);
  return () => cpuSeconds([pid]) - before;
}

/** Returns the figures in the order of {@link HEADINGS}. */
async function measure(testbed: Testbed, killsLeader: boolean, options: Options): Promise<number[]> {
  const { leader, followers } = await testbed.roles();
  const follower = followers[0]!;
  const granter = await testbed.connect(leader);
  const connections = await Promise.all(Array.from({ length: CONNECTIONS }, () => testbed.connect(follower)));
  const services = new Services(options.leases, options.ttl);
  try {
    await services.start(granter, connections);
    const latency = new Histogram();
    services.latency = latency;
    const meters = new Map(testbed.members.map((member) => [member, cpuMeter(member.pid)]));
    const loadMeter = cpuMeter(process.pid);
    const end = sleep(options.seconds * 1000);
    if (killsLeader) {
      await sleep(options.seconds * 250);
      await keepFollowing(testbed, follower);
      const victim = (await testbed.roles()).leader;
      const used = meters.get(victim)!();
      meters.set(victim, () => used);
      await victim.kill9();
      await keepFollowing(testbed, follower);
    }
    await end;
    const all = [...meters.values()].reduce((sum, meter) => sum + meter(), 0);
    const times = [latency.percentileMs(50), latency.percentileMs(99), latency.slowestMs];
    const figures = [
      latency.count,
      services.endedStreams,
      ...times,
      meters.get(follower)!(),
      all,
      loadMeter(),
    ];
    if ((await testbed.roles()).leader === follower)
      throw new Error('the follower became the leader, so the renewals were not forwarded');
    const { leases } = await call(connections[0]!, LEASE_METHODS.leases, {});
    return [options.leases - leases.length, ...figures];
  } finally {
    services.stop();
    for (const connection of [granter, ...connections]) connection.close();
  }
}

async function main(): Promise<void> {
  const options = readOptions();
  const { leases, ttl, roundTripMs, seconds, tls } = options;
  const entrants = findEntrants(options);
  const lines = [HEADINGS];
  for (const run of options.runs) {
    for (const entrant of entrants) {
      const name = `${run}, ${entrant.program}`;
      let figures: number[] = [];
      console.error(`${name} ...`);
      // A cluster that breaks down must not cost the figures of the others.
      await withTestbeds([entrant], { members: 3, tls }, withLatency(roundTripMs), async ([testbed]) => {
        figures = await measure(testbed!, run === 'leader-killed', options);
      }).catch((error) => {
        console.error(`${name} failed: ${error}`);
        if (entrant.program === 'quoin') process.exitCode = 1;
      });
      lines.push([
        name,
        ...HEADINGS.slice(1).map(
          (heading, i) => figures[i]?.toFixed(heading.includes('CPU') ? 1 : 0) ?? 'failed',
        ),
      ]);
      if (entrant.program === 'quoin' && figures[0] !== 0) process.exitCode = 1;
    }
  }
  console.log(
    `\n${leases} leases of ${ttl} s for ${seconds} s, round trip ${roundTripMs} ms, ${tls ? 'TLS' : 'plain text'}\n`,
  );
  console.log(formatColumns(lines));
}

// Without a handler, a signal would leave the members running.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

try {
  await main();
} catch (error) {
  console.error(`leases: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = 1;
}
