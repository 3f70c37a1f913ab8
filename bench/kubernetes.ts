/**
 * The load of a Kubernetes API server on its store, real etcd and Quoin in turn, round by round.
 *
 * usage: npm run bench:kubernetes -- [--members N] [--rounds 5] [--etcd PATH] [--quoin PATH] [--only WORD] [--json FILE]
 *
 * All clients but h2load, which reads the snapshots, are in this process. They use the same processors as the servers. Latencies are those that the clients saw.
 */
import { parseArgs } from 'node:util';
import { ByteReader, EMPTY_BYTES, encodeUtf8 } from '../src/base/stdx/index.js';
import {
  call,
  callUnary,
  Histogram,
  type LoadConnection,
  PUT,
  RANGE,
  TXN,
} from '../src/clients/bench/index.js';
import { WatchCreateRequest, WatchProgressRequest, WatchRequest } from '../src/rpc/wire/index.js';
import { eventually, sleep } from '../tests/support/harness/index.js';
import { closedLoop, fillWith } from './closed-calls.js';
import { drainResponses } from './h2load.js';
import { type Load, measure, report, withPair } from './paired-loads.js';
import { cpuSeconds } from './process-usage.js';
import { SteadyPuts } from './steady-puts.js';
import { encodeUpdate, revisionOfUpdate } from './update-call.js';

const { values: flags } = parseArgs({
  options: {
    members: { type: 'string', default: '1' },
    rounds: { type: 'string', default: '5' },
    etcd: { type: 'string' },
    quoin: { type: 'string' },
    only: { type: 'string', default: '' },
    json: { type: 'string' },
  },
});

const OBJECT = new Uint8Array(1024).fill(0x6b);
const SETTLE_MS = 300;
const WATCHERS = 100;
const WATCH_CONNECTIONS = 10;
const WATCHED_PUTS = 1000;
const WATCH_MS = 2000;

/** An update as Kubernetes makes it: a put, if the object has not changed meanwhile. */
function updates(name: string, clients: number, calls: number): Load {
  return {
    name,
    async run(contender) {
      const revisions: number[] = [];
      const keys = Array.from({ length: clients }, (_, client) => encodeUtf8(`/registry/leases/${client}`));
      return closedLoop(contender, clients, calls, async (connection, client) => {
        const key = keys[client]!;
        revisions[client] ??= await revisionOf(connection, key);
        const response = await callUnary(connection, TXN.path, encodeUpdate(key, revisions[client]!, OBJECT));
        const revision = revisionOfUpdate(response);
        if (revision === undefined)
          throw new Error(`${contender.label}: somebody else has written ${client}`);
        revisions[client] = revision;
      });
    },
  };
}

async function revisionOf(connection: LoadConnection, key: Uint8Array): Promise<number> {
  const { kvs } = await call(connection, RANGE, { key });
  return kvs[0]?.modRevision ?? 0;
}

const gets: Load = {
  name: 'get, 1 client',
  run: (contender) =>
    closedLoop(contender, 1, 3000, (connection) =>
      call(connection, RANGE, { key: encodeUtf8('/registry/leases/0') }),
    ),
};

/** How a watch cache learns that it is up to date. */
const progress: Load = {
  name: 'watch progress request',
  async run(contender) {
    const connection = await contender.connect();
    const stream = connection.stream('/etcdserverpb.Watch/Watch');
    let heard = (): void => {};
    stream.onMessage = () => heard();
    const ask = (request: Partial<WatchRequest>): Promise<void> =>
      new Promise((resolve) => {
        heard = resolve;
        const bytes = WatchRequest.toBytes(WatchRequest.create(request));
        stream.send(bytes, 0, bytes.length);
      });
    await ask({ createRequest: WatchCreateRequest.create({ key: encodeUtf8('/registry/') }) });
    const latencies = new Histogram();
    for (let i = 0; i < 2000; i++) {
      const sent = performance.now();
      await ask({ progressRequest: WatchProgressRequest.create({}) });
      latencies.record(performance.now() - sent);
    }
    connection.close();
    return { 'p50 ms': latencies.percentileMs(50), 'p99 ms': latencies.percentileMs(99) };
  },
};

/** Of a WatchResponse {2 watch id, 11 events}, without decoding the events. */
function outlineOf(reader: ByteReader): { watchId: number; events: number } {
  const outline = { watchId: 0, events: 0 };
  while (!reader.done) {
    const tag = reader.tag();
    if (tag === 0x10) {
      outline.watchId = reader.uvarint();
      continue;
    }
    if (tag === 0x5a) outline.events++;
    reader.skip(tag);
  }
  return outline;
}

const lag = (value: Uint8Array): Load => ({
  name: `${WATCHERS} watches, ${WATCHED_PUTS} puts/s of ${value.length} B`,
  async run(contender) {
    const watching = await Promise.all(Array.from({ length: WATCH_CONNECTIONS }, () => contender.connect()));
    const writing = await contender.connect();
    const key = encodeUtf8('/registry/events/one');
    const sent: number[] = [];
    const latencies = new Histogram();
    let created = 0;
    const reader = new ByteReader();
    const request = WatchRequest.toBytes(
      WatchRequest.create({ createRequest: WatchCreateRequest.create({ key }) }),
    );
    for (const connection of watching) {
      // By watcher: each put reaches each of them once, in order.
      const seen: number[] = Array(WATCHERS / WATCH_CONNECTIONS).fill(0);
      const stream = connection.stream('/etcdserverpb.Watch/Watch');
      stream.onMessage = (message, start, end) => {
        if (created < WATCHERS) return void created++;
        reader.reset(message, start, end);
        const { watchId, events } = outlineOf(reader);
        const now = performance.now();
        for (let i = 0; i < events; i++) latencies.record(now - sent[seen[watchId]!++]!);
      };
      for (const _ of seen) stream.send(request, 0, request.length);
    }
    while (created < WATCHERS) await sleep(5);
    const cpu = cpuSeconds(contender.pids);
    const began = performance.now();
    const puts: Promise<unknown>[] = [];
    while (performance.now() - began < WATCH_MS) {
      const due = ((performance.now() - began) * WATCHED_PUTS) / 1000;
      while (sent.length < due) {
        sent.push(performance.now());
        puts.push(call(writing, PUT, { key, value }));
      }
      await sleep(1);
    }
    await Promise.all(puts);
    await eventually(() => latencies.count === sent.length * WATCHERS, {
      details: () => `${contender.label}: events are missing`,
    });
    await sleep(SETTLE_MS);
    const spent = cpuSeconds(contender.pids) - cpu;
    for (const connection of [...watching, writing]) connection.close();
    return {
      'lag p50 ms': latencies.percentileMs(50),
      'lag p99 ms': latencies.percentileMs(99),
      'CPU us per put': (spent * 1e6) / sent.length,
    };
  },
});

const SNAPSHOT_KEYS = 100_000;
const SNAPSHOTS = 3;

const snapshot: Load = {
  name: `snapshot of ${SNAPSHOT_KEYS} objects, beside 500 puts/s`,
  async run(contender) {
    const writing = await contender.connect();
    const puts = new SteadyPuts(writing, 500);
    puts.start();
    await sleep(SETTLE_MS);
    puts.take();
    const began = performance.now();
    const url = `http://${contender.leaderEndpoint}/etcdserverpb.Maintenance/Snapshot`;
    const { responseBytes: bytes } = await drainResponses(url, EMPTY_BYTES, SNAPSHOTS);
    if (bytes < SNAPSHOTS * SNAPSHOT_KEYS * OBJECT.length)
      throw new Error(`${contender.label}: a snapshot failed`);
    const seconds = (performance.now() - began) / 1000;
    const { p99Ms } = puts.take();
    await puts.stop();
    writing.close();
    return { 'MiB/s': bytes / 2 ** 20 / seconds, 'put p99 ms': p99Ms };
  },
};

const LOADS: readonly Load[] = [
  updates('update, 256 clients', 256, 60_000),
  updates('update, 1 client', 1, 2000),
  gets,
  progress,
  lag(OBJECT.subarray(0, 16)),
  lag(OBJECT),
  snapshot,
];

try {
  const { etcd, quoin, json } = flags;
  await withPair({ etcd, quoin, members: Number(flags.members) }, async (pair) => {
    const loads = LOADS.filter(({ name }) => name.includes(flags.only));
    if (loads.includes(snapshot))
      for (const contender of pair)
        await fillWith(contender, SNAPSHOT_KEYS, (i) => ({
          key: encodeUtf8(`/registry/pods/${i}`),
          value: OBJECT,
        }));

    report(await measure(pair, loads, Number(flags.rounds)), json);
  });
} catch (error) {
  console.error(`bench:kubernetes: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = 1;
}
