/**
 * Two near members and a distant one with priority 0 that leads at first, beside three near members, on real etcd and Quoin.
 * Exits with 1 if a put on Quoin then takes more than 1.5 times as long.
 *
 * The distant member wins an election because only it has an entry. After six seconds of puts, one client is measured at a near
 * follower. All peer connections pass through relays.
 *
 * usage: npm run bench:priority -- [--round-trip 80] [--seconds 8] [--etcd PATH] [--quoin PATH]
 */
import { parseArgs } from 'node:util';
import { call, PUT } from '../src/clients/bench/index.js';
import { eventually, type MemberProcess, type Valves, withLatency } from '../tests/support/harness/index.js';
import { type Entrant, type Testbed, withTestbeds } from './failover/testbed.js';
import { findPrograms } from './paired-loads.js';
import { formatColumns, median } from './samples.js';

const RATIO_MAX = 1.5;
/** Puts in this time are not counted. It covers the handover, and warms the members up. */
const WARM_UP_MS = 6000;
const REQUEST = { key: Buffer.from('key'), value: Buffer.alloc(256) };

/** Delays the connections from and to one member. Their first request has its peer URL in `Host` or in `X-PeerURLs`. */
function valvesFor(roundTripMs: number, distant: () => MemberProcess | undefined): Valves {
  const delayed = withLatency(roundTripMs).valves!();
  let isDistant: boolean | undefined;
  return {
    async toTarget(chunk, arrivedAt) {
      const address = distant()?.peerUrl.replace('http://', '');
      isDistant ??= address !== undefined && Buffer.from(chunk).includes(address);
      if (isDistant) await delayed.toTarget!(chunk, arrivedAt);
    },
    async toClient(chunk, arrivedAt) {
      if (isDistant) await delayed.toClient!(chunk, arrivedAt);
    },
  };
}

/** Returns the duration of each put, one after another. */
async function putFor(testbed: Testbed, member: MemberProcess, ms: number): Promise<number[]> {
  const connection = await testbed.connect(member);
  const durations: number[] = [];
  try {
    for (const end = performance.now() + ms; durations.length === 0 || performance.now() < end; ) {
      const began = performance.now();
      await call(connection, PUT, REQUEST);
      durations.push(performance.now() - began);
    }
  } finally {
    connection.close();
  }
  return durations;
}

/** The third member wins an election, because only it has an entry. A `move-leader` would be respected. */
async function electThird(testbed: Testbed): Promise<void> {
  const [first, second, third] = testbed.members as [MemberProcess, MemberProcess, MemberProcess];
  await second.stop();
  await eventually(() => putFor(testbed, third, 0));
  await first.kill9();
  await third.kill9();
  third.spawn();
  second.spawn();
  await eventually(async () => (await testbed.roles()).leader === third);
  await testbed.repair();
}

async function measure(entrant: Entrant, roundTripMs: number, seconds: number) {
  let distant: MemberProcess | undefined;
  let result!: { leader: string; medianMs: number };
  const wiring = { valves: () => valvesFor(roundTripMs, () => distant) };
  await withTestbeds([entrant], { members: 3, tls: false }, wiring, async (testbeds) => {
    const testbed = testbeds[0]!;
    const third = testbed.members[2]!;
    // Both take effect when the member restarts.
    if (roundTripMs > 0) distant = third;
    if (roundTripMs > 0 && entrant.program === 'quoin') third.addFlags('--leader-priority=0');
    await electThird(testbed);
    await putFor(testbed, testbed.members[0]!, WARM_UP_MS);
    const { leader, followers } = await testbed.roles();
    const durations = await putFor(testbed, followers[0]!, seconds * 1000);
    result = { leader: leader === distant ? 'distant' : 'near', medianMs: median(durations) };
  });
  return result;
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      'round-trip': { type: 'string', default: '80' },
      seconds: { type: 'string', default: '8' },
      etcd: { type: 'string' },
      quoin: { type: 'string' },
    },
  });
  const [roundTripMs, seconds] = [Number(values['round-trip']), Number(values.seconds)];
  if (!(roundTripMs > 0 && seconds > 0)) throw new Error('--round-trip and --seconds must be positive');
  const paths = findPrograms({ etcd: values.etcd, quoin: values.quoin });
  if (paths === undefined) throw new Error('it needs etcd and bin/quoin');
  const lines = [['program', 'three near, ms', 'one distant, ms', 'ratio', 'leader in the end']];
  for (const program of ['etcd', 'quoin'] as const) {
    console.error(`${program} ...`);
    const entrant = { program, path: paths[program], rounds: 1 };
    const near = await measure(entrant, 0, seconds);
    const { leader, medianMs } = await measure(entrant, roundTripMs, seconds);
    const ratio = medianMs / near.medianMs;
    lines.push([program, ...[near.medianMs, medianMs, ratio].map((each) => each.toFixed(2)), leader]);
    if (program === 'quoin' && ratio > RATIO_MAX) process.exitCode = 1;
  }
  console.log(`\nThe median put at a near follower, round trip ${roundTripMs} ms\n\n${formatColumns(lines)}`);
}

// Without a handler, a signal would leave the members running.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

try {
  await main();
} catch (error) {
  console.error(`bench:priority: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = 1;
}
