/**
 * The memory that three members hold: empty, at the most under a load of overwrites with compactions and watches, and after a rest.
 * Real etcd first, then Quoin, so that neither takes memory or processors from the other.
 *
 * usage: npm run bench:memory -- [--overwrites 400000] [--keys 10000] [--value-bytes 1000] [--rest 60] [--only etcd|quoin]
 *        [--etcd PATH] [--quoin PATH] [--json FILE]
 */
import { writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { encodeUtf8 } from '../src/base/stdx/index.js';
import { COMPACT, call, type LoadConnection, PUT } from '../src/clients/bench/index.js';
import { WatchCreateRequest, WatchRequest } from '../src/rpc/wire/index.js';
import { findEtcdProgram, findServer, sleep } from '../tests/support/harness/index.js';
import { Contender } from './contender.js';
import { cpuSeconds, type Memory, memoryOf } from './process-usage.js';
import { formatColumns } from './samples.js';

const { values: flags } = parseArgs({
  options: {
    overwrites: { type: 'string', default: '400000' },
    keys: { type: 'string', default: '10000' },
    'value-bytes': { type: 'string', default: '1000' },
    rest: { type: 'string', default: '60' },
    only: { type: 'string' },
    etcd: { type: 'string' },
    quoin: { type: 'string' },
    json: { type: 'string' },
  },
});

const MEMBERS = 3;
const CLIENTS = 64;
/** Of a key each, at every member. */
const WATCHES = 4;
/** Revisions between two compactions, and those that each leaves: what etcd's hour or Kubernetes' five minutes are to a day. */
const COMPACTION_INTERVAL = 20_000;
const REVISIONS_KEPT = 10_000;
const SETTLE_MS = 3000;
const SAMPLE_MS = 500;

/** By member. */
type Sample = readonly Memory[];

interface Held {
  readonly empty: Sample;
  /** When all members together held the most. */
  readonly most: Sample;
  readonly loaded: Sample;
  readonly rested: Sample;
  /** Of all members, per put. */
  readonly cpuMicros: number;
}

function sampleOf(contender: Contender): Sample {
  return contender.pids.map((pid) => memoryOf([pid]));
}

function residentBytes(sample: Sample): number {
  return sample.reduce((sum, member) => sum + member.residentBytes, 0);
}

function watch(connection: LoadConnection, key: Uint8Array): void {
  const createRequest = WatchCreateRequest.create({ key });
  const bytes = WatchRequest.toBytes(WatchRequest.create({ createRequest }));
  connection.stream('/etcdserverpb.Watch/Watch').send(bytes, 0, bytes.length);
}

/** Each client has one call under way. Keys are written in turn, so that all are there after the first round. */
async function overwrite(connections: readonly LoadConnection[], puts: number): Promise<void> {
  const keys = Array.from({ length: Number(flags.keys) }, (_, i) => encodeUtf8(`/registry/memory/${i}`));
  const value = new Uint8Array(Number(flags['value-bytes'])).fill(0x6d);
  for (const connection of connections)
    for (let i = 0; i < WATCHES; i++) watch(connection, keys[i % keys.length]!);
  let next = 0;
  let compactAt = COMPACTION_INTERVAL;
  const client = async (connection: LoadConnection): Promise<void> => {
    while (next < puts) {
      const { header } = await call(connection, PUT, { key: keys[next++ % keys.length]!, value });
      const { revision } = header!;
      if (revision < compactAt) continue;
      compactAt += COMPACTION_INTERVAL;
      await call(connection, COMPACT, { revision: revision - REVISIONS_KEPT });
    }
  };
  await Promise.all(Array.from({ length: CLIENTS }, (_, i) => client(connections[i % connections.length]!)));
}

async function measure(label: string, program: string): Promise<Held> {
  const contender = await Contender.launch(label, program, MEMBERS);
  try {
    await sleep(SETTLE_MS);
    const empty = sampleOf(contender);
    const connections = await contender.connectToAll();
    let most = empty;
    const sampler = setInterval(() => {
      const sample = sampleOf(contender);
      if (residentBytes(sample) > residentBytes(most)) most = sample;
    }, SAMPLE_MS);
    const puts = Number(flags.overwrites);
    const before = cpuSeconds(contender.pids);
    await overwrite(connections, puts);
    await sleep(SETTLE_MS);
    const cpuMicros = ((cpuSeconds(contender.pids) - before) * 1e6) / puts;
    const loaded = sampleOf(contender);
    await sleep(Number(flags.rest) * 1000);
    clearInterval(sampler);
    const rested = sampleOf(contender);
    for (const connection of connections) connection.close();
    return { empty, most, loaded, rested, cpuMicros };
  } finally {
    await contender.stop();
  }
}

function mebibytes(bytes: number): string {
  return (bytes / 2 ** 20).toFixed(0);
}

function rowsOf(label: string, held: Held): string[][] {
  const samples: readonly (readonly [string, Sample])[] = [
    ['empty', held.empty],
    ['at the most', held.most],
    ['after the load', held.loaded],
    [`after ${flags.rest} s of rest`, held.rested],
  ];
  return samples.map(([when, sample]) => [
    `${label} ${when}`,
    mebibytes(residentBytes(sample)),
    ...sample.map(
      (member) =>
        `${mebibytes(member.anonymousBytes)} + ${mebibytes(member.residentBytes - member.anonymousBytes)}`,
    ),
  ]);
}

const programs = {
  etcd: flags.etcd ?? findEtcdProgram('etcd'),
  quoin: flags.quoin ?? findServer('quoin'),
};
const results: Record<string, Held> = {};
for (const [label, program] of Object.entries(programs)) {
  if (flags.only !== undefined && flags.only !== label) continue;
  if (program === undefined) {
    console.log(`skipped: there is no ${label} here (give --${label} PATH)`);
    continue;
  }
  results[label] = await measure(label, program);
}
const members = Array.from({ length: MEMBERS }, (_, i) => `member ${i + 1}`);
const lines = Object.entries(results).flatMap(([label, held]) => rowsOf(label, held));
console.log('RSS in MiB: all members, and of each the pages of no file + those of files\n');
console.log(formatColumns([['', 'all', ...members], ...lines]));
for (const [label, { cpuMicros }] of Object.entries(results))
  console.log(`${label}: ${cpuMicros.toFixed(1)} us of CPU time per put, all members together`);
if (flags.json !== undefined) writeFileSync(flags.json, `${JSON.stringify(results, undefined, 2)}\n`);
