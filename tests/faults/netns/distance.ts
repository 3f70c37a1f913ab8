/**
 * Three members, a client and a newcomer, all equally far from one another: how long what takes, and how much passes.
 *
 *   npm run test:long -- distance [--program quoin|etcd] [--round-trip MS] [--loss PERCENT] [--tls] [--megabytes N]
 *
 * `--only start,outage,puts,range,watch,join` leaves steps out, `--flags '--name=value ...'` go to the members, `--log`
 * prints what they have logged. Needs root, iproute2, VDE and etcdctl. The result is a line of JSON; times are in seconds.
 */
import { parseArgs } from 'node:util';
import {
  eventually,
  type Program,
  programUnderTest,
  sleep,
  TestAuthority,
} from '../../support/harness/index.ts';
import { FarClient } from './far-client.ts';
import { NetnsMember, type NetnsMemberOptions } from './member.ts';
import { Network, whyNoNetwork } from './network.ts';
import { whyNoSlowCable } from './slow-cable.ts';

const { values } = parseArgs({
  options: {
    program: { type: 'string' },
    'round-trip': { type: 'string', default: '200' },
    loss: { type: 'string', default: '0' },
    tls: { type: 'boolean', default: false },
    megabytes: { type: 'string', default: '100' },
    only: { type: 'string', default: 'start,outage,puts,range,watch,join' },
    flags: { type: 'string', default: '' },
    log: { type: 'boolean', default: false },
  },
});
const program = (values.program ?? programUnderTest()) as Program;
const roundTripMs = Number(values['round-trip']);
const lossPercent = Number(values.loss);
const steps = new Set(values.only.split(','));

const MEMBERS = 3;
const NEWCOMER = 3;
const CLIENT = 4;
const NODES = 5;
/** Two cables lie between two nodes; a round trip passes each twice. */
const CABLES = 2;
const OUTAGE_MS = 10_000;
const GIVE_UP_MS = 180_000;
/** Longer than a put takes at any distance, short enough that one which is lost is soon made again. */
const PUT_TIMEOUT_MS = 3000;
const VALUE_BYTES = 32_768;
const VALUES = Math.round((Number(values.megabytes) * 1e6) / VALUE_BYTES);
const LAST_KEY = 'zz last';

const result: Record<string, number | string | boolean> = {
  program,
  roundTripMs,
  lossPercent,
  tls: values.tls,
};
const network = new Network(NODES);
const members: NetnsMember[] = [];

function note(name: string, value: number): void {
  result[name] = Math.round(value * 100) / 100;
  console.error(`${name}: ${result[name]}`);
}

/** How long it took, in seconds. */
async function secondsUntil(what: string, isTrue: () => Promise<boolean>): Promise<number> {
  const began = performance.now();
  await eventually(() => isTrue().catch(() => false), {
    timeoutMs: GIVE_UP_MS,
    pollMs: 50,
    details: () => what,
  });
  return (performance.now() - began) / 1000;
}

/** Each member's link to each other one. */
async function allLinksStand(): Promise<boolean> {
  const counts = await Promise.all(members.map((member) => member.metric('etcd_network_active_peers')));
  return counts.reduce((sum, count) => sum + count, 0) === MEMBERS * (MEMBERS - 1);
}

async function isWritten(member: NetnsMember, key = 'any'): Promise<boolean> {
  return (await member.put(key, 'value', { timeoutMs: PUT_TIMEOUT_MS })) === undefined;
}

async function start(options: NetnsMemberOptions): Promise<void> {
  for (let i = 0; i < MEMBERS; i++) members.push(new NetnsMember(network, program, i, options));
  for (const member of members) member.start();
  // To load the programs takes another time on each machine; the rest is the network's.
  await Promise.all(members.map((member) => secondsUntil('listening', () => member.isListening())));
  const [links, put] = await Promise.all([
    secondsUntil('links', allLinksStand),
    secondsUntil('first put', () => isWritten(members[0]!)),
  ]);
  note('start: links', links);
  note('start: put', put);
}

async function outage(): Promise<void> {
  for (let a = 0; a < MEMBERS; a++) for (let b = 0; b < a; b++) network.cutBoth(a, b);
  await sleep(OUTAGE_MS);
  network.heal();
  const [links, ...puts] = await Promise.all([
    secondsUntil('links', allLinksStand),
    ...members.map((member) => secondsUntil('put', () => isWritten(member))),
  ]);
  note('outage: links', links);
  note('outage: puts at all members', Math.max(...puts));
}

async function join(options: NetnsMemberOptions): Promise<void> {
  const newcomer = new NetnsMember(network, program, NEWCOMER, options);
  const { cluster } = members[0]!.client;
  await cluster.memberAdd({ peerUrls: [newcomer.peerUrl], isLearner: true });
  members.push(newcomer);
  newcomer.start(true);
  await secondsUntil('listening', () => newcomer.isListening());
  const keys = await members[0]!.metric('etcd_debugging_mvcc_keys_total');
  const isThere = async (): Promise<boolean> =>
    (await newcomer.metric('etcd_debugging_mvcc_keys_total')) === keys;
  note('join', await secondsUntil('join', isThere));
}

async function measure(): Promise<void> {
  if (roundTripMs > 0 || lossPercent > 0) {
    await network.lengthen({ delayMs: roundTripMs / 2 / CABLES, lossPercent: lossPercent / CABLES });
  }
  const authority = values.tls ? await TestAuthority.make('far') : undefined;
  const hosts = Array.from({ length: NODES }, (_, i) => network.address(i));
  const tls = authority && { ca: authority.ca, ...(await authority.issue({ hosts })) };
  const flags = ['--snapshot-count=1000', ...values.flags.split(' ').filter((flag) => flag !== '')];
  const options = { count: MEMBERS, flags, ...(tls === undefined ? {} : { tls }) };
  await start(options);
  if (steps.has('outage')) await outage();
  const client = new FarClient(network, CLIENT, members, tls);
  if (steps.has('puts')) {
    const { requestsPerSecond, latencyMs } = await client.put(20_000, 256, 1000);
    note('puts: per second', requestsPerSecond);
    note('puts: median', latencyMs['p50']! / 1000);
  }
  if (['range', 'watch', 'join'].some((step) => steps.has(step))) {
    note('fill', (await client.put(VALUES, VALUE_BYTES, 48)).seconds);
    await secondsUntil('last put', () => isWritten(members[0]!, LAST_KEY));
  }
  if (steps.has('range')) note('range', await client.readAll());
  if (steps.has('watch')) note('watch', await client.watchFromStart(LAST_KEY));
  if (steps.has('join')) await join(options);
}

const missing = whyNoNetwork() ?? whyNoSlowCable();
if (missing !== undefined) throw new Error(missing);
try {
  await measure();
  console.log(JSON.stringify(result));
} finally {
  if (values.log) for (const { name, log } of members) console.error(`--- ${name}\n${log}`);
  await Promise.all(members.map((member) => member.close()));
  network.close();
}
process.exit();
