/**
 * How long a cluster of three with `--autopilot` takes to have three voters again after a member has lost its volume,
 * under steady puts. The time runs from the start of the empty member. It exits with 1 above 30 s per 100 MB.
 *
 * usage: npm run bench:redundancy -- [--megabytes 100] [--rate 1000]
 */
import { randomBytes } from 'node:crypto';
import { parseArgs } from 'node:util';
import { parseEndpoint } from '../src/clients/bench/index.js';
import { connectForLoad } from '../src/programs/cmd/bench-connect.js';
import { loseDisk, settled } from '../tests/features/e2e/autopilot-support.js';
import { ClusterProcess, put, RawClient, sleep } from '../tests/support/harness/index.js';
import { SteadyPuts } from './steady-puts.js';

const { values: flags } = parseArgs({
  options: { megabytes: { type: 'string', default: '100' }, rate: { type: 'string', default: '1000' } },
});

const VALUE_BYTES = 4000;
const WRITERS = 32;
const SECONDS_PER_MEGABYTE_MAX = 0.3;

async function fill(endpoint: string, bytes: number): Promise<void> {
  const client = new RawClient(endpoint);
  let written = 0;
  const write = async (): Promise<void> => {
    while (written * VALUE_BYTES < bytes) await put(client, `bulk/${written++}`, randomBytes(VALUE_BYTES));
  };
  await Promise.all(Array.from({ length: WRITERS }, write));
  client.close();
}

const megabytes = Number(flags.megabytes);
const cluster = await ClusterProcess.launch('quoin', { flags: ['--autopilot'] });
try {
  const leader = await cluster.leader();
  const victim = (await cluster.followers())[0]!;
  await fill(leader.endpoint, megabytes * 2 ** 20);
  const connection = await connectForLoad(parseEndpoint(leader.endpoint)!);
  const puts = new SteadyPuts(connection, Number(flags.rate));
  puts.start();
  await sleep(1000);
  await loseDisk(victim);
  puts.take();
  const began = performance.now();
  await victim.start();
  await settled(cluster.members);
  const seconds = (performance.now() - began) / 1000;
  const { count, p50Ms, p99Ms } = puts.take();
  await puts.stop();
  connection.close();
  if (puts.failed !== undefined) throw new Error(`a put failed: ${puts.failed}`);
  await cluster.agree();
  console.log(`${megabytes} MB: three voters with equal hashes after ${seconds.toFixed(1)} s`);
  console.log(`${count} puts in that time: median ${p50Ms.toFixed(2)} ms, p99 ${p99Ms.toFixed(2)} ms`);
  if (seconds > Math.max(megabytes, 100) * SECONDS_PER_MEGABYTE_MAX) process.exitCode = 1;
} finally {
  await cluster.stop();
}
