/**
 * The CPU time per request of two builds or settings of Quoin, for differences of a few percent. Both are saturated at the
 * same time on one core, so that they see the same machine, and each round starts new processes. For the quiet rows, the
 * processes of all rounds run at once and get their puts in rotation.
 *
 * usage: npm run bench -- overhead [--base PATH] [--ratio-max X] [--sampling-rate N] [--members 1] [--rounds 8] [--only REGEXP]
 *
 * `--base` is the other build, by default this one. `--base previous` builds the previous release. With `--ratio-max`, it
 * exits with 1 if the median of a row's pairs reaches that ratio. With `--sampling-rate`, this build traces that many calls per million.
 */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { encodeUtf8 } from '../src/base/stdx/index.ts';
import { call, PUT } from '../src/clients/bench/index.ts';
import { LAST_RELEASE, releasedProgram } from '../tests/faults/robustness/released-program.ts';
import { Collector } from '../tests/features/diagnostics/collector.ts';
import { findServer, sleep, tempDir } from '../tests/support/harness/index.ts';
import { Contender } from './contender.ts';
import { grpcFrame, runH2load } from './h2load.ts';
import { requestOf } from './loads.ts';
import { runningMs } from './process-usage.ts';
import { formatColumns, formatRatio, median, pairedRatio } from './samples.ts';

const { values: flags } = parseArgs({
  options: {
    base: { type: 'string' },
    'ratio-max': { type: 'string', default: 'Infinity' },
    'sampling-rate': { type: 'string' },
    members: { type: 'string', default: '1' },
    rounds: { type: 'string', default: '8' },
    only: { type: 'string', default: '' },
  },
});

const RECORD = { key: encodeUtf8('abcdefgh'), value: new Uint8Array(256).fill(0x76) };
/** The compiler and the files settle during the first. The second spans several major garbage collections and commits. */
const WARM_UP_UNITS = 2;
const MEASURED_UNITS = 5;
const QUIET_SECONDS = 60;
const PUTS_PER_SECOND = 20;
const QUIET_ROWS = ['quiet, per idle second', `quiet, ${PUTS_PER_SECOND} puts/s of 1 kB`];
const members = Number(flags.members);
const folder = tempDir('overhead');

/** Each load with a unit of requests to one member. */
const LOADS = (
  [
    ['serializable range', 100_000],
    ['linearizable range', 100_000],
    ['put', 45_000],
    ['compare and put', 36_000],
  ] as const
).filter(([kind]) => new RegExp(flags.only).test(kind));

/** Returns the microseconds of CPU time per request. */
async function saturate(
  contender: Contender,
  [kind, count]: (typeof LOADS)[number],
  times: number,
): Promise<number> {
  const { path, bytes } = requestOf(kind, RECORD);
  const bodyPath = join(folder, `${contender.label}.bin`);
  writeFileSync(bodyPath, grpcFrame(bytes));
  const before = runningMs(contender.pids);
  const url = `http://${contender.leaderEndpoint}${path}`;
  const { done, responseBytes } = await runH2load({
    url,
    bodyPath,
    connections: 8,
    streams: 64,
    requests: Math.ceil((times * count) / members),
  });
  if (done === 0 || responseBytes < 20 * done)
    throw new Error(`${contender.label}, ${kind}: requests have failed`);
  return (1000 * (runningMs(contender.pids) - before)) / done;
}

async function launch(label: string, program: string, serverFlags: readonly string[]): Promise<Contender> {
  const contender = await Contender.launch(label, program, members, serverFlags);
  const connection = await contender.connect();
  await call(connection, PUT, RECORD);
  connection.close();
  return contender;
}

/** Returns the CPU time of each process in microseconds, per idle second and per put. */
async function runQuietly(all: readonly Contender[]): Promise<number[][]> {
  const usedBy = async (units: number, load: () => Promise<unknown>): Promise<number[]> => {
    const before = all.map(({ pids }) => runningMs(pids));
    await load();
    return all.map(({ pids }, at) => (1000 * (runningMs(pids) - before[at]!)) / units);
  };
  // A start is followed by garbage collections and a scrub.
  await sleep(QUIET_SECONDS * 500);
  const idle = await usedBy(QUIET_SECONDS, () => sleep(QUIET_SECONDS * 1000));
  const connections = await Promise.all(all.map((contender) => contender.connect()));
  const count = QUIET_SECONDS * PUTS_PER_SECOND;
  const puts = await usedBy(count, async () => {
    for (let i = 0; i < count; i++) {
      const request = { key: encodeUtf8(`quiet/${i}`), value: new Uint8Array(1000) };
      for (const connection of connections)
        await Promise.all([call(connection, PUT, request), sleep(1000 / PUTS_PER_SECOND / all.length)]);
    }
  });
  for (const connection of connections) connection.close();
  return [idle, puts];
}

/** The machine's speed drifts between rounds, so the pairs' ratios say more than the ratio of the medians. */
function meanRatioText(base: readonly number[], quoin: readonly number[]): string {
  const ratios = quoin.map((each, round) => each / base[round]!);
  const mean = ratios.reduce((sum, ratio) => sum + ratio) / ratios.length;
  const variance = ratios.reduce((sum, ratio) => sum + (ratio - mean) ** 2, 0) / (ratios.length - 1);
  return `${mean.toFixed(3)} ± ${Math.sqrt(variance / ratios.length).toFixed(3)}`;
}

const ratioMax = Number(flags['ratio-max']);
const hasQuietRows = new RegExp(flags.only).test('quiet');
if (!(ratioMax > 0 && Number(flags.rounds) >= 1 && (LOADS.length > 0 || hasQuietRows))) {
  console.error('--ratio-max must be positive, --rounds at least 1, and --only must match a load.');
  process.exit(2);
}
if (flags.base === 'previous') console.log(`The base is release ${LAST_RELEASE.name}.`);
const other = flags.base === 'previous' ? releasedProgram() : flags.base;
const collector = await Collector.start();
const rate = flags['sampling-rate'];
const tracing = rate === undefined ? [] : [...collector.flags, `--distributed-tracing-sampling-rate=${rate}`];
const own = findServer('quoin')!;
const samples = LOADS.map((): [number[], number[]] => [[], []]);
const launchPair = () => Promise.all([launch('base', other ?? own, []), launch('quoin', own, tracing)]);
for (let round = 0; round < Number(flags.rounds) && LOADS.length > 0; round++) {
  const pair = await launchPair();
  for (const pid of pair.flatMap(({ pids }) => pids))
    execFileSync('taskset', ['--all-tasks', '--pid', '1', String(pid)]);
  for (const [at, load] of LOADS.entries()) {
    const order = round % 2 === 0 ? [0, 1] : [1, 0];
    await Promise.all(order.map((side) => saturate(pair[side]!, load, WARM_UP_UNITS)));
    await Promise.all(
      order.map(async (side) => samples[at]![side]!.push(await saturate(pair[side]!, load, MEASURED_UNITS))),
    );
  }
  await Promise.all(pair.map((contender) => contender.stop('SIGKILL')));
  collector.exports.length = 0;
}
const names: string[] = LOADS.map(([kind]) => kind);
if (hasQuietRows) {
  const all: Contender[] = [];
  for (let round = 0; round < Number(flags.rounds); round++) all.push(...(await launchPair()));
  for (const figures of await runQuietly(all))
    samples.push([figures.filter((_, at) => at % 2 === 0), figures.filter((_, at) => at % 2 === 1)]);
  names.push(...QUIET_ROWS);
  await Promise.all(all.map((contender) => contender.stop('SIGKILL')));
}
collector.close();
const rows = samples.map(([base, quoin], at) => [
  names[at]!,
  median(base).toFixed(2),
  median(quoin).toFixed(2),
  formatRatio(pairedRatio(base, quoin)),
  meanRatioText(base, quoin),
]);
console.log(
  formatColumns([
    ['CPU us per request', 'base', 'quoin', 'ratio (min-max)', 'mean of pairs ± its error'],
    ...rows,
  ]),
);
for (const [at, [base, quoin]] of samples.entries()) {
  const ratio = median(quoin.map((each, round) => each / base[round]!));
  if (ratio < ratioMax) continue;
  console.log(
    `FAILED: ${names[at]} takes ${ratio.toFixed(2)} times the base's CPU time. The limit is ${ratioMax}.`,
  );
  process.exitCode = 1;
}
