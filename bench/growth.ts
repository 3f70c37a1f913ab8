/**
 * What becomes of one member as its database grows, half of it keys that live and half older revisions: puts at a gigabyte and at
 * the full size, a restart, the compaction of all history, and a second member that joins. One program after the other.
 *
 * usage: npm run bench -- growth [--gigabytes 30] [--value-bytes 4096] [--seconds 10] [--only etcd|quoin] [--etcd PATH]
 *        [--quoin PATH] [--json FILE]
 *
 * It needs room for twice the size where temporary files lie.
 */
import { readdirSync, statfsSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { COMPACT, call, type LoadConnection, parseEndpoint, STATUS } from '../src/clients/bench/index.ts';
import { connectForLoad } from '../src/programs/cmd/bench-connect.ts';
import { Status } from '../src/rpc/transport/index.ts';
import {
  ClusterProcess,
  findServer,
  type MemberProcess,
  type Program,
  removeDir,
  sleep,
} from '../tests/support/harness/index.ts';
import { GrowingPuts, type PutFigures } from './growing-puts.ts';
import { memoryOf } from './process-usage.ts';
import { Pulse } from './pulse.ts';
import { formatColumns } from './samples.ts';
import { type Latencies, SteadyPuts } from './steady-puts.ts';

const { values: flags } = parseArgs({
  options: {
    gigabytes: { type: 'string', default: '30' },
    'value-bytes': { type: 'string', default: '4096' },
    seconds: { type: 'string', default: '10' },
    only: { type: 'string' },
    etcd: { type: 'string' },
    quoin: { type: 'string' },
    json: { type: 'string' },
  },
});

const GIGABYTE = 2 ** 30;
const CONNECTIONS = 8;
const STEADY_RATE = 1000;
const SETTLE_MS = 3000;
const SIZE_INTERVAL_MS = 500;
/** Longer than any step of a program that does not hang. */
const STEP_TIMEOUT_MS = 3600_000;
/** A learner is asked for again and again until it has caught up; in between it is looked whether it still runs. */
const PROMOTION_MS = 1000;
/** Room on the disk for the log, the joiner's copy and what it is received in, relative to the database. */
const ROOM_FACTOR = 2;

/** At a size of the database. */
interface AtSize {
  readonly gigabytes: number;
  readonly steady: Latencies;
  readonly closedLoop: PutFigures;
  readonly residentBytes: number;
  readonly anonymousBytes: number;
}

interface Step {
  readonly seconds: number;
  /** Of the steady puts meanwhile. */
  readonly puts: Latencies;
  /** The longest wait of a serializable get, which only the event loop can delay. */
  readonly stallMs: number;
}

interface Figures {
  readonly atSizes: readonly AtSize[];
  /** Seconds until the member was healthy. */
  readonly restartSeconds: number;
  readonly restartAfterKillSeconds: number;
  readonly stopSeconds: number;
  readonly compaction: Step;
  /** Then much of the file is free, in pieces. */
  readonly afterCompaction: PutFigures;
  readonly join: Step;
  readonly joinedBytes: number;
}

class Growth {
  readonly #program: Program;
  readonly #cluster: ClusterProcess;
  #connections: LoadConnection[] = [];
  #puts: GrowingPuts | undefined;

  constructor(program: Program, cluster: ClusterProcess) {
    this.#program = program;
    this.#cluster = cluster;
  }

  get #member(): MemberProcess {
    return this.#cluster.members[0]!;
  }

  async measure(): Promise<Figures> {
    const target = Number(flags.gigabytes);
    await this.#connect();
    this.#puts = new GrowingPuts(this.#connections, Number(flags['value-bytes']));
    const atSizes = [await this.#growTo(Math.min(1, target))];
    for (let size = 2; size < target; size++) await this.#fill(size);
    if (target > 1) atSizes.push(await this.#growTo(target));
    this.#disconnect();
    const stoppedMs = performance.now();
    await this.#member.stop('SIGTERM', STEP_TIMEOUT_MS);
    const stopSeconds = secondsSince(stoppedMs);
    const restartSeconds = await this.#start();
    this.#say(`stopped in ${stopSeconds.toFixed(1)} s, ready again after ${restartSeconds.toFixed(1)} s`);
    await this.#member.kill9();
    const restartAfterKillSeconds = await this.#start();
    this.#say(`ready after ${restartAfterKillSeconds.toFixed(1)} s, killed before`);
    const compaction = await this.#beside('compacted', (connection) => compactAll(connection));
    await this.#connect();
    const afterCompaction = await this.#closedLoop();
    this.#disconnect();
    this.#say(`after the compaction: ${putsText(afterCompaction)}`);
    const join = await this.#beside('joined', () => this.#join());
    const joinedBytes = diskBytes(this.#cluster.members[1]!.dataDir);
    return {
      atSizes,
      stopSeconds,
      restartSeconds,
      restartAfterKillSeconds,
      compaction,
      afterCompaction,
      join,
      joinedBytes,
    };
  }

  #say(text: string): void {
    console.log(`${this.#program}: ${text}`);
  }

  async #connect(): Promise<void> {
    const endpoint = parseEndpoint(this.#member.endpoint)!;
    this.#connections.push(
      ...(await Promise.all(Array.from({ length: CONNECTIONS }, () => connectForLoad(endpoint)))),
    );
  }

  #disconnect(): void {
    for (const connection of this.#connections.splice(0)) connection.close();
  }

  async #start(): Promise<number> {
    await this.#member.start();
    return this.#member.readyMs / 1000;
  }

  async #fill(gigabytes: number): Promise<void> {
    let isFull = false;
    const sizes = setInterval(() => {
      call(this.#connections[0]!, STATUS, {}).then(
        ({ dbSize }) => {
          isFull = dbSize >= gigabytes * GIGABYTE;
        },
        () => {},
      );
    }, SIZE_INTERVAL_MS);
    const figures = await this.#puts!.fill(() => isFull).finally(() => clearInterval(sizes));
    const resident = memoryOf([this.#member.pid]).residentBytes;
    this.#say(
      `${gigabytes} GB, ${this.#puts!.count} puts: ${figures.perSecond.toFixed(0)} puts/s in transactions, RSS ${mebibytes(resident)} MiB`,
    );
  }

  async #growTo(gigabytes: number): Promise<AtSize> {
    await this.#fill(gigabytes);
    await sleep(SETTLE_MS);
    const steady = await this.#steadyPuts((seconds) => sleep(seconds * 1000));
    const closedLoop = await this.#closedLoop();
    this.#say(`at ${gigabytes} GB: ${putsText(closedLoop)}; at ${STEADY_RATE}/s ${latenciesText(steady)}`);
    return { gigabytes, steady, closedLoop, ...memoryOf([this.#member.pid]) };
  }

  #closedLoop(): Promise<PutFigures> {
    const endMs = performance.now() + Number(flags.seconds) * 1000;
    return this.#puts!.run(() => performance.now() > endMs);
  }

  /** The latencies of steady puts while `work` is done, which is given the seconds that a measurement takes. */
  async #steadyPuts(work: (seconds: number) => Promise<unknown>): Promise<Latencies> {
    const connection = await connectForLoad(parseEndpoint(this.#member.endpoint)!);
    const puts = new SteadyPuts(connection, STEADY_RATE);
    puts.start();
    await sleep(1000);
    puts.take();
    await work(Number(flags.seconds));
    const latencies = puts.take();
    await puts.stop();
    connection.close();
    if (puts.failed !== undefined) throw new Error(`a steady put failed: ${puts.failed}`);
    return latencies;
  }

  async #beside(name: string, work: (connection: LoadConnection) => Promise<void>): Promise<Step> {
    const connection = await connectForLoad(parseEndpoint(this.#member.endpoint)!);
    const pulse = await Pulse.of(this.#member.endpoint);
    let seconds = 0;
    const puts = await this.#steadyPuts(async () => {
      const beganMs = performance.now();
      await work(connection);
      seconds = secondsSince(beganMs);
    });
    connection.close();
    const stallMs = await pulse.takeLongestMs();
    await pulse.stop();
    this.#say(`${name} in ${seconds.toFixed(1)} s; meanwhile at ${STEADY_RATE}/s ${latenciesText(puts)}`);
    return { seconds, puts, stallMs };
  }

  /** As a learner first: a second voter would stop all puts until it has caught up. */
  async #join(): Promise<void> {
    const joiner = await this.#cluster.add(this.#member, { isLearner: true });
    useProgram(joiner);
    joiner.spawn();
    for (const beganMs = performance.now(); ;) {
      try {
        return await this.#cluster.promote(this.#member, joiner, PROMOTION_MS);
      } catch (error) {
        if (!joiner.isRunning || performance.now() - beganMs > STEP_TIMEOUT_MS) throw error;
      }
    }
  }
}

/** Answered once the records are removed. */
async function compactAll(connection: LoadConnection): Promise<void> {
  const { header } = await call(connection, STATUS, {});
  const request = COMPACT.request.create({ revision: header!.revision, physical: true });
  await new Promise<void>((resolve, reject) => {
    const done = (status: number, message: string): void => {
      if (status === Status.OK) resolve();
      else reject(new Error(`the compaction failed: ${status} ${message}`));
    };
    connection.unary(COMPACT.path, COMPACT.request.toBytes(request), undefined, done, STEP_TIMEOUT_MS);
  });
}

/** What the files below a folder take on the disk. */
function diskBytes(folder: string): number {
  let bytes = 0;
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true }))
    if (entry.isFile()) bytes += statSync(join(entry.parentPath, entry.name)).blocks * 512;
  return bytes;
}

function secondsSince(beganMs: number): number {
  return (performance.now() - beganMs) / 1000;
}

function mebibytes(bytes: number): string {
  return (bytes / 2 ** 20).toFixed(0);
}

function putsText({ perSecond, p50Ms, p99Ms, maxMs }: PutFigures): string {
  return `${perSecond.toFixed(0)} puts/s, ${latenciesText({ p50Ms, p99Ms, maxMs })}`;
}

function latenciesText({ p50Ms, p99Ms, maxMs }: Omit<Latencies, 'count'>): string {
  return `p50/p99/max ${p50Ms.toFixed(1)}/${p99Ms.toFixed(1)}/${maxMs.toFixed(0)} ms`;
}

function useProgram(member: MemberProcess): void {
  const path = flags[member.program];
  if (path !== undefined) member.replaceProgram(path);
}

async function measure(program: Program): Promise<Figures> {
  const quota = Math.ceil(Number(flags.gigabytes) * 2 * GIGABYTE);
  const cluster = await ClusterProcess.prepare(program, {
    size: 1,
    flags: [`--quota-backend-bytes=${quota}`],
    readyTimeoutMs: STEP_TIMEOUT_MS,
  });
  useProgram(cluster.members[0]!);
  try {
    await cluster.start();
    return await new Growth(program, cluster).measure();
  } catch (error) {
    throw new Error(`${(error as Error).message}\n${cluster.describe()}`);
  } finally {
    await cluster.stop();
    for (const member of cluster.members) removeDir(member.dataDir);
  }
}

function rowsOf(results: Readonly<Record<string, Figures>>): string[][] {
  const all = Object.values(results);
  const row = (name: string, cell: (figures: Figures) => string): string[] => [name, ...all.map(cell)];
  const step = ({ seconds, puts }: Step): string => `${seconds.toFixed(1)} (${puts.p99Ms.toFixed(1)})`;
  const sizes = all[0]!.atSizes.flatMap(({ gigabytes }, i) => [
    row(`at ${gigabytes} GB: puts/s`, ({ atSizes }) => atSizes[i]!.closedLoop.perSecond.toFixed(0)),
    row('  their p99, ms', ({ atSizes }) => atSizes[i]!.closedLoop.p99Ms.toFixed(1)),
    row(`  p99 at ${STEADY_RATE} puts/s, ms`, ({ atSizes }) => atSizes[i]!.steady.p99Ms.toFixed(1)),
    row('  anonymous memory, MiB', ({ atSizes }) => mebibytes(atSizes[i]!.anonymousBytes)),
  ]);
  return [
    ['', ...Object.keys(results)],
    ...sizes,
    row('stop, s', ({ stopSeconds }) => stopSeconds.toFixed(1)),
    row('start, s', ({ restartSeconds }) => restartSeconds.toFixed(1)),
    row('start after kill -9, s', ({ restartAfterKillSeconds }) => restartAfterKillSeconds.toFixed(1)),
    row(`compaction, s (p99 at ${STEADY_RATE} puts/s, ms)`, ({ compaction }) => step(compaction)),
    row('  longest wait of a get, ms', ({ compaction }) => compaction.stallMs.toFixed(0)),
    row('puts/s after it', ({ afterCompaction }) => afterCompaction.perSecond.toFixed(0)),
    row('  their p99, ms', ({ afterCompaction }) => afterCompaction.p99Ms.toFixed(1)),
    row(`a member joins, s (p99 at ${STEADY_RATE} puts/s, ms)`, ({ join }) => step(join)),
    row('  longest wait of a get, ms', ({ join }) => join.stallMs.toFixed(0)),
  ];
}

async function main(): Promise<void> {
  const { bavail, bsize } = statfsSync(tmpdir());
  const needed = Number(flags.gigabytes) * ROOM_FACTOR * GIGABYTE;
  if (bavail * bsize < needed)
    throw new Error(`${tmpdir()} has no room for ${Math.ceil(needed / GIGABYTE)} GB`);
  const results: Record<string, Figures> = {};
  for (const program of ['etcd', 'quoin'] as const) {
    if (flags.only !== undefined && flags.only !== program) continue;
    if ((flags[program] ?? findServer(program)) === undefined)
      console.log(`skipped: there is no ${program} here`);
    else results[program] = await measure(program);
  }
  if (Object.keys(results).length > 0) console.log(`\n${formatColumns(rowsOf(results))}`);
  if (flags.json !== undefined) writeFileSync(flags.json, `${JSON.stringify(results, undefined, 2)}\n`);
}

try {
  await main();
} catch (error) {
  console.error(`growth: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = 1;
}
