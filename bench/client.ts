/**
 * `npm run bench:client [-- --endpoint HOST:PORT --requests N --concurrency N --rounds N]`: `quoin/client` beside npm's
 * `etcd3`, on one server, in turns: requests a second, and processor time of the client for each. Without an endpoint a
 * member is started.
 */
import { parseArgs } from 'node:util';
import { Etcd3 } from 'etcd3';
import { connect } from '../src/programs/exports/client.js';
import { MemberProcess, removeDir } from '../tests/support/harness/index.js';

interface Contender {
  readonly name: string;
  put(key: string, value: string): Promise<unknown>;
  get(key: string): Promise<unknown>;
}

interface Figures {
  readonly perSecond: number;
  readonly cpuMicros: number;
}

const { values: flags } = parseArgs({
  options: {
    endpoint: { type: 'string' },
    requests: { type: 'string', default: '50000' },
    concurrency: { type: 'string', default: '1000' },
    rounds: { type: 'string', default: '5' },
  },
});
const requests = Number(flags.requests);
const concurrency = Number(flags.concurrency);
const rounds = Number(flags.rounds);
const KEYS = 1000;
const VALUE = 'v'.repeat(64);

async function measure(request: (key: string) => Promise<unknown>): Promise<Figures> {
  let begun = 0;
  const work = async (): Promise<void> => {
    while (begun < requests) await request(`bench/${begun++ % KEYS}`);
  };
  const cpuBefore = process.cpuUsage();
  const startedAt = performance.now();
  await Promise.all(Array.from({ length: concurrency }, work));
  const seconds = (performance.now() - startedAt) / 1000;
  const cpu = process.cpuUsage(cpuBefore);
  return { perSecond: requests / seconds, cpuMicros: (cpu.user + cpu.system) / requests };
}

function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)]!;
}

const member = flags.endpoint === undefined ? await MemberProcess.launch('quoin') : undefined;
const endpoint = flags.endpoint ?? member!.endpoint;
const ours = connect(endpoint);
const theirs = new Etcd3({ hosts: endpoint });
const contenders: readonly Contender[] = [
  { name: 'quoin/client', put: (key, value) => ours.put(key, value), get: (key) => ours.get(key) },
  {
    name: 'etcd3',
    put: (key, value) => theirs.put(key).value(value).exec(),
    get: (key) => theirs.get(key).string(),
  },
];

const found = new Map<string, Figures[]>();
try {
  for (let round = 0; round <= rounds; round++) {
    for (const { name, put, get } of contenders) {
      for (const [operation, request] of [
        ['put', (key: string) => put(key, VALUE)],
        ['get', get],
      ] as const) {
        const figures = await measure(request);
        // The first round is for the compiler.
        if (round > 0)
          found.set(`${operation} ${name}`, [...(found.get(`${operation} ${name}`) ?? []), figures]);
      }
    }
  }
} finally {
  ours.close();
  theirs.close();
  if (member !== undefined) {
    await member.stop('SIGKILL');
    removeDir(member.dataDir);
  }
}

console.log(`${concurrency} at a time, ${requests} a round, median of ${rounds}\n`);
console.log('| | requests/s | client CPU, µs a request |\n| --- | --- | --- |');
const medians = new Map<string, Figures>();
for (const [name, figures] of found) {
  const perSecond = median(figures.map((each) => each.perSecond));
  const cpuMicros = median(figures.map((each) => each.cpuMicros));
  medians.set(name, { perSecond, cpuMicros });
  console.log(`| ${name} | ${Math.round(perSecond)} | ${cpuMicros.toFixed(1)} |`);
}
for (const operation of ['put', 'get']) {
  const own = medians.get(`${operation} quoin/client`)!;
  const other = medians.get(`${operation} etcd3`)!;
  const speed = (own.perSecond / other.perSecond).toFixed(1);
  const cpu = (other.cpuMicros / own.cpuMicros).toFixed(1);
  console.log(`\n${operation}: ${speed} times the requests a second, 1/${cpu} of the CPU`);
}
