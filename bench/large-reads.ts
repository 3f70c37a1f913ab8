/**
 * Reads of megabytes, real etcd and Quoin in turn, round by round: what each costs the server, and how long writers wait
 * meanwhile.
 *
 * usage: npm run bench:large-reads -- [--etcd PATH] [--quoin PATH] [--rounds 5] [--keys 1000000] [--only WORD] [--json FILE]
 *
 * `--keys` is the size of the largest range. Processor time is that of all threads of the server, from before a load to a
 * pause behind it. A first round warms up and is not counted.
 */
import { parseArgs } from 'node:util';
import { encodeUtf8 } from '../src/base/stdx/index.js';
import { call, encodeRange, type LoadConnection, RANGE, TXN } from '../src/clients/bench/index.js';
import { PutRequest, RequestOp, WatchCreateRequest, WatchRequest } from '../src/rpc/wire/index.js';
import { sleep } from '../tests/support/harness/index.js';
import type { Contender } from './contender.js';
import { drainResponses } from './h2load.js';
import { type Load, measure, report, withPair } from './paired-loads.js';
import { cpuSeconds } from './process-usage.js';
import { type RangeTask, readRange, readRanges } from './range-reader.js';
import { median } from './samples.js';
import { SteadyPuts } from './steady-puts.js';

const { values: flags } = parseArgs({
  options: {
    etcd: { type: 'string' },
    quoin: { type: 'string' },
    rounds: { type: 'string', default: '5' },
    keys: { type: 'string', default: '1000000' },
    only: { type: 'string', default: '' },
    json: { type: 'string' },
  },
});

const RESPONSE_BYTES = 5_000_000;
const TXN_PUTS = 100;
const TXN_BYTES = 1_000_000;
const MANY_VALUE_BYTES = 256;
const LIST_BYTES = 50_000_000;
const SETTLE_MS = 300;
/** How long puts are measured without reads beside them. */
const ALONE_MS = 3000;
/** Later than this an event is late: several turns of a lock's or a lease's keeper. */
const LATE_MS = 250;

function rangeOf(contender: Contender, prefix: string, more: Partial<RangeTask> = {}): RangeTask {
  return {
    endpoint: contender.leaderEndpoint,
    key: `${prefix}/`,
    rangeEnd: `${prefix}0`,
    limit: 0,
    countOnly: false,
    connections: 10,
    reads: 60,
    ...more,
  };
}

/** Processor time and speed of reads that have the server to themselves. */
function costOf(name: string, prefix: string, keys: number, more: Partial<RangeTask> = {}): Load {
  return {
    name,
    async run(contender) {
      const task = rangeOf(contender, prefix, more);
      const before = cpuSeconds(contender.pids);
      const { seconds, bytes } = await readRanges(task);
      await sleep(SETTLE_MS);
      const spentMs = (cpuSeconds(contender.pids) - before) * 1000;
      if (bytes < keys) throw new Error(`${contender.label}: a response of ${bytes} bytes only`);
      return { 'CPU ms per read': spentMs / task.reads, 'keys/s': (keys * task.reads) / seconds };
    },
  };
}

/** The longest put while one client reads or counts very many keys. */
function stallOf(name: string, more: Partial<RangeTask>): Load {
  return {
    name,
    async run(contender) {
      const connection = await contender.connect();
      const puts = new SteadyPuts(connection, 200);
      puts.start();
      await sleep(SETTLE_MS);
      puts.take();
      await readRanges(rangeOf(contender, 'many', { connections: 1, reads: 2, ...more }));
      const { maxMs, p99Ms } = puts.take();
      await puts.stop();
      connection.close();
      return { 'put p99 ms': p99Ms, 'longest put ms': maxMs };
    },
  };
}

/** What a constant stream of lists costs those who write. */
const putsBesideLists: Load = {
  name: `1,000 puts/s beside lists of ${LIST_BYTES / 1e6} MB`,
  async run(contender) {
    const connection = await contender.connect();
    const puts = new SteadyPuts(connection, 1000);
    puts.start();
    await sleep(SETTLE_MS);
    puts.take();
    await sleep(ALONE_MS);
    const alone = puts.take();
    const limit = Math.ceil(LIST_BYTES / MANY_VALUE_BYTES);
    const request = RANGE.request.create({ key: encodeUtf8('many/'), rangeEnd: encodeUtf8('many0'), limit });
    const url = `http://${contender.leaderEndpoint}${RANGE.path}`;
    const { responseBytes, done, perSecond } = await drainResponses(url, RANGE.request.toBytes(request), 10);
    const bytes = responseBytes / done;
    const beside = puts.take();
    await puts.stop();
    connection.close();
    if (bytes < LIST_BYTES) throw new Error(`${contender.label}: a list of ${bytes} bytes only`);
    return {
      'lists/s': perSecond,
      'put p99 ms without them': alone.p99Ms,
      'put p99 ms': beside.p99Ms,
      'times as long': beside.p99Ms / alone.p99Ms,
    };
  },
};

/** Ten reads in a loop, a put every 100 ms and its watch, all on one connection, as an API server has it. */
const besideReads: Load = {
  name: 'a put each 100 ms beside ten reads of 5 MB, one connection',
  async run(contender) {
    const connection = await contender.connect();
    const sent: number[] = [];
    const delays: number[] = [];
    watchNext(connection, 'tick', () => delays.push(performance.now() - sent[delays.length]!));
    await sleep(SETTLE_MS);
    const request = encodeRange({
      key: encodeUtf8('large/'),
      rangeEnd: encodeUtf8('large0'),
      limit: 0,
      serializable: false,
      keysOnly: false,
      countOnly: false,
    });
    let isReading = true;
    const readers = Array.from({ length: 10 }, async () => {
      while (isReading) await readRange(connection, request);
    });
    for (let i = 0; i < 50; i++) {
      sent.push(performance.now());
      void call(connection, TXN, { success: [putOf('tick', new Uint8Array(8))] });
      await sleep(100);
    }
    isReading = false;
    await Promise.all(readers);
    while (delays.length < sent.length) await sleep(5);
    connection.close();
    const late = delays.filter((delay) => delay > LATE_MS).length;
    return { 'event p50 ms': median(delays), [`later than ${LATE_MS} ms, of 50`]: late };
  },
};

/** Calls `onEvent` at each response behind the one that says that the watch stands. */
function watchNext(connection: LoadConnection, key: string, onEvent: () => void): void {
  const stream = connection.stream('/etcdserverpb.Watch/Watch');
  let isCreated = false;
  stream.onMessage = () => {
    if (isCreated) onEvent();
    isCreated = true;
  };
  const createRequest = WatchCreateRequest.create({ key: encodeUtf8(key) });
  const request = WatchRequest.toBytes(WatchRequest.create({ createRequest }));
  stream.send(request, 0, request.length);
}

function putOf(key: string, value: Uint8Array): RequestOp {
  return RequestOp.create({ requestPut: PutRequest.create({ key: encodeUtf8(key), value }) });
}

async function fill(contender: Contender, prefix: string, keys: number, valueBytes: number): Promise<void> {
  const connection = await contender.connect();
  const value = new Uint8Array(valueBytes).fill(0x76);
  const each = Math.min(TXN_PUTS, Math.floor(TXN_BYTES / valueBytes));
  let next = 0;
  const write = async (): Promise<void> => {
    while (next < keys) {
      const from = next;
      next += each;
      const success: RequestOp[] = [];
      for (let i = from; i < Math.min(keys, from + each); i++) {
        success.push(putOf(`${prefix}/${String(i).padStart(8, '0')}`, value));
      }
      await call(connection, TXN, { success });
    }
  };
  await Promise.all(Array.from({ length: 16 }, write));
  connection.close();
}

function loadsFor(keys: number): readonly Load[] {
  const tenThousand = { connections: 1, reads: 20, limit: 10_000 };
  return [
    costOf('responses of 5 MB in values of 50 kB', 'large', RESPONSE_BYTES / 50_000),
    costOf('responses of 5 MB in values of 1 kB', 'small', RESPONSE_BYTES / 1000),
    costOf('ranges of 10,000 keys', 'many', 10_000, tenThousand),
    besideReads,
    putsBesideLists,
    stallOf(`puts beside a range of ${keys} keys`, {}),
    stallOf(`puts beside a count of ${keys} keys`, { countOnly: true }),
  ].filter(({ name }) => name.includes(flags.only));
}

async function main(): Promise<void> {
  const keys = Number(flags.keys);
  await withPair({ etcd: flags.etcd, quoin: flags.quoin, members: 1 }, async (pair) => {
    for (const contender of pair) {
      await fill(contender, 'large', RESPONSE_BYTES / 50_000, 50_000);
      await fill(contender, 'small', RESPONSE_BYTES / 1000, 1000);
      await fill(contender, 'many', keys, MANY_VALUE_BYTES);
    }
    report(await measure(pair, loadsFor(keys), Number(flags.rounds)), flags.json);
  });
}

try {
  await main();
} catch (error) {
  console.error(`bench:large-reads: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = 1;
}
