/**
 * A polite client beside one greedy connection, on real etcd and on Quoin in turn.
 *
 * usage: npm run bench:fairness -- [--etcd PATH] [--quoin PATH] [--members 1] [--rounds 3] [--seconds 4] [--only WORD] [--json FILE]
 */
import { once } from 'node:events';
import { parseArgs } from 'node:util';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { encodeUtf8 } from '../src/base/stdx/index.js';
import {
  COMPACT,
  call,
  callUnary,
  encodePut,
  PUT_PATH,
  parseEndpoint,
  RANGE_PATH,
  STATUS,
} from '../src/clients/bench/index.js';
import { connectForLoad } from '../src/programs/cmd/bench-connect.js';
import { RangeRequest } from '../src/rpc/wire/index.js';
import { PoliteClient } from '../tests/faults/overload/polite-client.js';
import { sleep } from '../tests/support/harness/index.js';
import type { Contender } from './contender.js';
import { type Load, measure, report, withPair } from './paired-loads.js';
import { runningMs } from './process-usage.js';

const LISTED_KEYS = 20_000;
const LISTED_VALUE_BYTES = 1000;
const HEAD_START_MS = 500;
const DRAIN_MS_MAX = 15_000;
const IDLE_MS = 500;
const IDLE_CORES = 0.1;

const put = (bytes: number): Uint8Array => encodePut(encodeUtf8('greedy'), new Uint8Array(bytes));
const range = (key: string, rangeEnd = ''): Uint8Array =>
  RangeRequest.toBytes(RangeRequest.create({ key: encodeUtf8(key), rangeEnd: encodeUtf8(rangeEnd) }));

const FLOODS: Readonly<Record<string, readonly [path: string, request: Uint8Array, inFlight: number]>> = {
  '10,000 puts of 256 B': [PUT_PATH, put(256), 10_000],
  '10,000 puts of 10 kB': [PUT_PATH, put(10_000), 10_000],
  '10,000 gets': [RANGE_PATH, range('list/1'), 10_000],
  '10 ranges of 20 MB': [RANGE_PATH, range('list/', 'list0'), 10],
};

/** Floods until it is told to stop, and then reports the successful requests per second. */
async function flood({ endpoint, name }: { endpoint: string; name: string }): Promise<void> {
  const connection = await connectForLoad(parseEndpoint(endpoint)!);
  const [path, request, inFlight] = FLOODS[name]!;
  let [served, open, isOver] = [0, 0, false];
  const next = (): void => {
    open++;
    connection.unary(path, request, undefined, (status) => {
      open--;
      if (status === 0) served++;
      if (!isOver && connection.usable) next();
    });
  };
  const began = performance.now();
  for (let i = 0; i < inFlight; i++) next();
  parentPort!.postMessage('begun');
  await once(parentPort!, 'message');
  isOver = true;
  const perSecond = (served * 1000) / (performance.now() - began);
  for (let ms = 0; open > 0 && ms < DRAIN_MS_MAX; ms += 10) await sleep(10);
  parentPort!.postMessage(perSecond);
}

async function politeFor(contender: Contender, seconds: number): Promise<PoliteClient> {
  const connection = await contender.connect();
  const polite = new PoliteClient(connection);
  const end = performance.now() + seconds * 1000;
  await polite
    .run(() => performance.now() > end)
    .catch((error: Error) => polite.problems.push(error.message));
  connection.close();
  return polite;
}

/** A server may work off a flood for many seconds, which would disturb the other one. */
async function untilIdle({ pids }: Contender): Promise<void> {
  for (let ms = 0; ms < DRAIN_MS_MAX; ms += IDLE_MS) {
    const beforeMs = runningMs(pids);
    await sleep(IDLE_MS);
    if (runningMs(pids) - beforeMs < IDLE_MS * IDLE_CORES) return;
  }
}

/** Adds each kind of error, and any election, to `incidents`, because a median would hide those of a single round. */
function beside(name: string, seconds: number, incidents: string[]): Load {
  return {
    name,
    async run(contender) {
      const connection = await contender.connect();
      const before = await call(connection, STATUS, {});
      const worker = new Worker(new URL(import.meta.url), {
        workerData: { endpoint: contender.leaderEndpoint, name },
      });
      await once(worker, 'message');
      await sleep(HEAD_START_MS);
      const { puts, problems } = await politeFor(contender, seconds);
      worker.postMessage('stop');
      const [perSecond] = await once(worker, 'message');
      await worker.terminate();
      const after = await call(connection, STATUS, {});
      await call(connection, COMPACT, { revision: after.header!.revision, physical: true }).catch(() => {});
      connection.close();
      await untilIdle(contender);
      if (after.raftTerm > before.raftTerm) problems.push('there was an election');
      for (const problem of new Set(problems)) incidents.push(`${contender.label}, ${name}: ${problem}`);
      // A client that could not even start has waited for the whole time.
      if (puts.count === 0) puts.record(seconds * 1000);
      return {
        'polite put p50 ms': puts.percentileMs(50),
        'polite put p99 ms': puts.percentileMs(99),
        'greedy requests/s': perSecond as number,
      };
    },
  };
}

async function fill(contender: Contender): Promise<void> {
  const connection = await contender.connect();
  const value = new Uint8Array(LISTED_VALUE_BYTES);
  for (let first = 0; first < LISTED_KEYS; first += 500) {
    const keys = Array.from({ length: 500 }, (_, i) => encodeUtf8(`list/${first + i}`));
    await Promise.all(keys.map((key) => callUnary(connection, PUT_PATH, encodePut(key, value))));
  }
  connection.close();
}

async function main(): Promise<void> {
  const { values: flags } = parseArgs({
    options: {
      etcd: { type: 'string' },
      quoin: { type: 'string' },
      members: { type: 'string', default: '1' },
      rounds: { type: 'string', default: '3' },
      seconds: { type: 'string', default: '4' },
      only: { type: 'string', default: '' },
      json: { type: 'string' },
    },
  });
  const seconds = Number(flags.seconds);
  const alone: Load = {
    name: 'alone',
    async run(contender) {
      const { puts } = await politeFor(contender, seconds);
      return { 'polite put p50 ms': puts.percentileMs(50), 'polite put p99 ms': puts.percentileMs(99) };
    },
  };
  const floods = Object.keys(FLOODS).filter((name) => name.includes(flags.only));
  await withPair({ etcd: flags.etcd, quoin: flags.quoin, members: Number(flags.members) }, async (pair) => {
    for (const contender of pair) await fill(contender);
    const incidents: string[] = [];
    const loads = [alone, ...floods.map((name) => beside(name, seconds, incidents))];
    report(await measure(pair, loads, Number(flags.rounds), false), flags.json);
    console.log(incidents.join('\n') || 'There were no errors and no elections.');
  });
}

await (isMainThread ? main() : flood(workerData));
