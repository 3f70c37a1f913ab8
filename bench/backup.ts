/**
 * `npm run bench -- backup [--puts N] [--pairs N] [--kills N]`: what a continuous backup loses when all members are
 * killed, what it costs, how many requests it makes, and how fast a restore replays.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { summarizeAll } from '../src/member/backup/index.ts';
import { FakeBucket, TEST_CREDENTIALS } from '../tests/features/backup/fake-bucket.ts';
import { archiveAt, archived, bytes, clientOf } from '../tests/features/backup/support.ts';
import {
  ClusterProcess,
  MemberProcess,
  REPOSITORY_ROOT,
  removeDir,
  runCommand,
  sleep,
  tempDir,
} from '../tests/support/harness/index.ts';
import { memoryOf } from './process-usage.ts';
import { formatColumns, formatRatio, pairedRatio } from './samples.ts';

const { values } = parseArgs({
  options: {
    puts: { type: 'string', default: '200000' },
    pairs: { type: 'string', default: '3' },
    kills: { type: 'string', default: '3' },
  },
});
const PUTS = Number(values.puts);
const VALUE_BYTES = 256;
const KILL_RATE = 1000;
const REQUEST_MINUTES = 2;

async function withCluster<T>(url: string, work: (cluster: ClusterProcess) => Promise<T>): Promise<T> {
  const cluster = await ClusterProcess.launch('quoin', {
    flags: [`--backup-url=${url}`],
    env: TEST_CREDENTIALS,
  });
  try {
    return await work(cluster);
  } finally {
    await cluster.stop();
    for (const { dataDir } of cluster.members) removeDir(dataDir);
  }
}

/** The time between the first acknowledged write that the archive lacks and the kill. */
async function lostMs(): Promise<number> {
  const folder = tempDir('archive');
  const archive = await archiveAt(folder);
  return withCluster(folder, async (cluster) => {
    await archived(archive, 1);
    const client = clientOf(cluster.members);
    const acknowledgedAt = new Map<number, number>();
    const value = new Uint8Array(VALUE_BYTES);
    const began = performance.now();
    for (
      let sent = 0, endMs = 2000 + 1000 * Math.random();
      performance.now() - began < endMs;
      await sleep(2)
    ) {
      for (; sent < ((performance.now() - began) * KILL_RATE) / 1000; sent++) {
        client.rpc.kv.put({ key: bytes(`key/${sent}`), value }).then(
          ({ header }) => acknowledgedAt.set(header!.revision, performance.now()),
          () => {},
        );
      }
    }
    const killedAt = performance.now();
    await cluster.stop('SIGKILL');
    client.close();
    const [{ last }] = await summarizeAll(archive);
    return Math.max(killedAt - (acknowledgedAt.get(last.revision + 1) ?? killedAt), 0);
  });
}

async function put(cluster: ClusterProcess, total: number): Promise<number> {
  const flags = [
    `--endpoints=${(await cluster.leader()).endpoint}`,
    '--conns=4',
    '--clients=1000',
    `--total=${total}`,
  ];
  const args = ['put', ...flags, '--key-space-size=10000', `--val-size=${VALUE_BYTES}`];
  const began = performance.now();
  const { code, stderr } = await runCommand(join(REPOSITORY_ROOT, 'bin/quoin-bench'), args, {
    timeoutMs: 300_000,
  });
  if (code !== 0) throw new Error(stderr);
  return total / ((performance.now() - began) / 1000);
}

/** Resolves with the puts per second after a warm-up. */
function throughput(folder: string): Promise<number> {
  return withCluster(folder, async (cluster) => {
    await put(cluster, PUTS / 4);
    const rate = await put(cluster, PUTS);
    if (folder !== '') await archived(await archiveAt(folder), PUTS + PUTS / 4);
    return rate;
  });
}

/** Runs `quoinutl restore`, and samples its own memory. */
async function restore(folder: string, revision: number): Promise<{ seconds: number; megabytes: number }> {
  const dataDir = tempDir('restored');
  const began = performance.now();
  const args = ['restore', `--from=${folder}`, `--to-revision=${revision}`, `--data-dir=${dataDir}`];
  const child = spawn(join(REPOSITORY_ROOT, 'bin/quoinutl'), args, {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  let peakBytes = 0;
  const sampler = setInterval(() => {
    try {
      peakBytes = Math.max(peakBytes, memoryOf([child.pid!]).anonymousBytes || 0);
    } catch {
      // The process has just ended.
    }
  }, 20);
  const [code] = await once(child, 'exit');
  clearInterval(sampler);
  if (code !== 0) throw new Error('the restore failed');
  const seconds = (performance.now() - began) / 1000;
  removeDir(dataDir);
  return { seconds, megabytes: Math.round(peakBytes / 1e6) };
}

/** The requests per minute of a cluster and of its standby, which has another access key. */
async function requestRates(writesPerSecond: number): Promise<string[]> {
  const bucket = await FakeBucket.open();
  bucket.pageKeys = 1000;
  const counts = [0, 1].map(() => ({ PUT: 0, LIST: 0, GET: 0, DELETE: 0 }));
  return withCluster(bucket.url, async (cluster) => {
    const env = { ...TEST_CREDENTIALS, AWS_ACCESS_KEY_ID: 'standby' };
    const standby = await MemberProcess.launch('quoin', {
      flags: ['--standby', `--restore-from=${bucket.url}`],
      env,
    });
    const client = clientOf(cluster.members);
    const write = () => client.rpc.kv.put({ key: bytes('key') }).catch(() => {});
    const timer = writesPerSecond === 0 ? undefined : setInterval(write, 1000 / writesPerSecond);
    await sleep(20_000);
    bucket.rule = ({ kind, headers }) =>
      void counts[Number(headers.authorization!.includes('standby'))]![kind]++;
    await sleep(REQUEST_MINUTES * 60_000);
    const rates = counts.map((each) =>
      Object.entries(each)
        .map(([kind, count]) => `${count / REQUEST_MINUTES} ${kind}`)
        .join(', '),
    );
    clearInterval(timer);
    client.close();
    await standby.stop();
    return rates;
  }).finally(() => bucket.close());
}

const [idle, busy] = await Promise.all([requestRates(0), requestRates(4)]);
const losses: number[] = [];
for (let i = 0; i < Number(values.kills); i++) losses.push(await lostMs());
const [plain, backedUp]: number[][] = [[], []];
let folder = '';
for (let i = 0; i < Number(values.pairs); i++) {
  folder = tempDir('archive');
  plain.push(await throughput(''));
  backedUp.push(await throughput(folder));
}
const [{ first, last }] = await summarizeAll(await archiveAt(folder));
const entries = last.revision - first.revision;
const half = await restore(folder, last.revision - Math.floor(entries / 2));
const whole = await restore(folder, last.revision);
console.log(
  formatColumns([
    ['figure', 'result'],
    [`lost at ${KILL_RATE} puts/s, worst of ${losses.length}`, `${Math.round(Math.max(...losses))} ms`],
    ['puts/s without the backup', plain.map(Math.round).join(' ')],
    ['puts/s with the backup', backedUp.map(Math.round).join(' ')],
    ['throughput with the backup', formatRatio(pairedRatio(plain, backedUp))],
    ['requests per minute of an idle cluster', idle[0]!],
    ['... and of its standby', idle[1]!],
    ['requests per minute under writes', busy[0]!],
    ['... and of its standby', busy[1]!],
    [`entries/s of a restore of ${entries}, with its start`, String(Math.round(entries / whole.seconds))],
    ['its peak memory after a half, and after all', `${half.megabytes} MB, ${whole.megabytes} MB`],
  ]),
);
