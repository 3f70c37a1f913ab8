/**
 * A state of gigabytes on its way from etcd to a new member of Quoin's, then from a leading Quoin to a new member of etcd's: the
 * first transfer is broken off, the second one goes through. Then both again with slow receivers. All must have equal hashes.
 * Exit code 0: they had.
 *
 *   npm run test:long -- states [--megabytes 2048] [--value-bytes 32768] [--slow-megabytes-per-second 40]
 */

import { randomBytes } from 'node:crypto';
import { parseArgs } from 'node:util';
import { shortLog } from '../../faults/runner/cluster.ts';
import {
  ClusterProcess,
  freePort,
  type MemberProcess,
  type Program,
  put,
  RawClient,
  removeDir,
  sleep,
  TcpRelay,
} from '../../support/harness/index.ts';
import { Throttle, type ThrottleOptions } from './throttle.ts';

const MEBIBYTE = 2 ** 20;
const CLIENTS = 32;
/** A large state is hashed whole, and read whole before that. */
const AGREE_MS = 600_000;
const EXIT_MS = 60_000;
const FLAGS = ['--quota-backend-bytes=8589934592', ...shortLog('etcd')];

const { values } = parseArgs({
  options: {
    megabytes: { type: 'string', default: '2048' },
    'value-bytes': { type: 'string', default: '32768' },
    'slow-megabytes-per-second': { type: 'string', default: '40' },
  },
});
const stateBytes = Number(values.megabytes) * MEBIBYTE;
const valueBytes = Number(values['value-bytes']);
const slowBytesPerSecond = Number(values['slow-megabytes-per-second']) * MEBIBYTE;

const cluster = await ClusterProcess.launch('etcd', { size: 1, flags: FLAGS, readyTimeoutMs: AGREE_MS });
const relays = new Set<TcpRelay>();
let code = 0;
try {
  const [etcd] = cluster.members as [MemberProcess];
  await fill(etcd);
  const broken = { breakAfterBytes: stateBytes / 2 };
  const quoin = await join('quoin', etcd, broken);
  await leave(quoin, etcd);
  const slow = await join('quoin', etcd, { bytesPerSecond: slowBytesPerSecond });
  await cluster.lead(slow, AGREE_MS);
  await leave(await join('etcd', slow, broken), slow);
  await join('etcd', slow, { bytesPerSecond: slowBytesPerSecond });
} catch (error) {
  console.log(`FAULT ${(error as Error).message}\n${cluster.describe()}`);
  code = 1;
}
await cluster.stop();
for (const relay of relays) relay.close();
process.exit(code);

/** Values that cannot be packed, under keys of their own. */
async function fill(member: MemberProcess): Promise<void> {
  const client = new RawClient(member.endpoint);
  const count = Math.ceil(stateBytes / valueBytes);
  let sent = 0;
  const began = performance.now();
  const lane = async (): Promise<void> => {
    const value = randomBytes(valueBytes);
    while (sent < count) {
      value.writeUInt32LE(sent, 0);
      await put(client, `state/${sent++}`, value);
    }
  };
  await Promise.all(Array.from({ length: CLIENTS }, lane));
  client.close();
  console.log(`${count} keys of ${valueBytes} bytes written in ${secondsSince(began)} s`);
}

/** A new learner behind a relay takes in the state. */
async function join(program: Program, via: MemberProcess, options: ThrottleOptions): Promise<MemberProcess> {
  const port = await freePort();
  const throttle = new Throttle(options);
  const relay = await TcpRelay.open(port, { valves: throttle.valves });
  relays.add(relay);
  const flags = [`--listen-peer-urls=http://127.0.0.1:${port}`];
  const member = await cluster.add(via, { program, isLearner: true, peerPort: relay.port, flags });
  const began = performance.now();
  member.spawn();
  await caughtUp(via, member);
  const took = secondsSince(began);
  // Learners give no hash.
  await cluster.promote(via, member, AGREE_MS);
  const hash = await cluster.agree(AGREE_MS);
  if (options.breakAfterBytes !== undefined && !throttle.hasBroken) throw new Error('nothing was broken off');
  const how = options.breakAfterBytes === undefined ? 'slowly' : 'broken off at half, then whole';
  const megabytes = Math.round(throttle.passedBytes / MEBIBYTE);
  // etcd gives a state up after five seconds without a byte; its own connections are used again, and rest meanwhile.
  const pause = program === 'etcd' ? `, longest pause ${Math.round(throttle.longestPauseMs)} ms` : '';
  console.log(
    `${via.program} to ${program}, ${how}: ${megabytes} MiB, caught up in ${took} s${pause}, hash ${hash}`,
  );
  return member;
}

async function caughtUp(via: MemberProcess, member: MemberProcess): Promise<void> {
  const deadline = Date.now() + AGREE_MS;
  for (;;) {
    if (member.exited !== undefined) throw new Error(`${member.name} has ended`);
    const [goal, reached] = await Promise.all([cluster.status(via), cluster.status(member)]);
    if (goal !== undefined && reached !== undefined && reached.appliedIndex >= goal.appliedIndex) return;
    if (Date.now() > deadline) throw new Error(`${member.name} does not catch up`);
    await sleep(50);
  }
}

async function leave(member: MemberProcess, via: MemberProcess): Promise<void> {
  await cluster.remove(via, member);
  await member.waitExit(EXIT_MS);
  removeDir(member.dataDir);
}

function secondsSince(began: number): string {
  return ((performance.now() - began) / 1000).toFixed(1);
}
