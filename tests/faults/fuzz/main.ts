/**
 * Fuzzes what parses a client's input. Each input has a seed of its own, and limits on its CPU time and its memory.
 *
 * usage: npm run test:long -- fuzz [--count 100000] [--seed 1] [--only http2,json,hpack,http1,gzip] [--seconds N]
 *
 * `--count` is the number of HTTP/2 conversations, and the costlier targets get a share of it. `--seconds` replaces it.
 */
import { parseArgs } from 'node:util';
import { Prng } from '../../../src/base/stdx/index.ts';
import { fuzzHttp2 } from '../../../src/rpc/transport/http2.fuzz.ts';
import { Cost } from './cost.ts';
import { fuzzGzip } from './gzip.ts';
import { fuzzHpack } from './hpack.ts';
import { fuzzHttp1 } from './http1.ts';
import { fuzzJson } from './json.ts';

interface Target {
  /** It runs for one seed in this many. */
  readonly each: number;
  run(prng: Prng, cost: Cost): void | Promise<void>;
}

const TARGETS: Readonly<Record<string, Target>> = {
  http2: { each: 1, run: (prng, cost) => cost.step(() => fuzzHttp2(prng)) },
  json: { each: 20, run: fuzzJson },
  hpack: { each: 50, run: fuzzHpack },
  http1: { each: 50, run: fuzzHttp1 },
  gzip: { each: 200, run: fuzzGzip },
};

/** A collection or a compilation may fall into any input, so one fails only if it exceeds a limit this often in a row. */
const TRIES = 3;
/** No input may leave anything behind, so the process stays below this. */
const RSS_MIB_MAX = 700;
const MIB = 2 ** 20;
const REPORT_MS = 60_000;

const { values: flags } = parseArgs({
  options: {
    count: { type: 'string', default: '100000' },
    seed: { type: 'string', default: '1' },
    only: { type: 'string', default: Object.keys(TARGETS).join() },
    seconds: { type: 'string' },
  },
});

async function play(name: string, seed: number): Promise<Cost> {
  try {
    for (let tries = 1; ; tries++) {
      const cost = new Cost();
      await TARGETS[name]!.run(new Prng(seed), cost);
      if (process.memoryUsage.rss() > RSS_MIB_MAX * MIB) throw new Error('the process has grown too large');
      if (cost.excess === undefined) return cost;
      if (tries === TRIES) throw new Error(cost.excess);
    }
  } catch (error) {
    throw new Error(`npm run test:long -- fuzz --only ${name} --seed ${seed} --count 1 failed`, {
      cause: error,
    });
  }
}

const names = flags.only.split(',');
const unknown = names.find((name) => !Object.hasOwn(TARGETS, name));
if (unknown !== undefined) throw new Error(`there is no target "${unknown}"`);
const totals = new Map(names.map((name) => [name, { inputs: 0, bytes: 0, stepMs: 0, memoryBytes: 0 }]));
const first = Number(flags.seed);
const eachMin = Math.min(...names.map((name) => TARGETS[name]!.each));
const isOver = (done: number): boolean =>
  flags.seconds === undefined
    ? done >= Number(flags.count)
    : performance.now() >= 1000 * Number(flags.seconds);

function report(done: number): void {
  const { user, system } = process.cpuUsage();
  const times = `${Math.round(performance.now() / 1000)} s, ${Math.round((user + system) / 1e6)} s of CPU time`;
  console.log(`seeds ${first} to ${first + done - 1}: ok, ${times}`);
  for (const [name, { inputs, bytes, stepMs, memoryBytes }] of totals) {
    const most = `at most ${Math.round(stepMs)} ms a step and ${Math.round(memoryBytes / MIB)} MiB`;
    console.log(
      `  ${name}: ${inputs} inputs${bytes > 0 ? ` of ${Math.round(bytes / MIB)} MiB` : ''}, ${most}`,
    );
  }
}

let done = 0;
for (let reportAt = REPORT_MS; !isOver(done); done++) {
  for (const [name, total] of totals) {
    if (done % Math.round(TARGETS[name]!.each / eachMin) !== 0) continue;
    const cost = await play(name, first + done);
    total.inputs++;
    total.bytes += cost.inputBytes;
    total.stepMs = Math.max(total.stepMs, cost.longestStepMs);
    total.memoryBytes = Math.max(total.memoryBytes, cost.memoryBytes);
  }
  if (performance.now() < reportAt) continue;
  reportAt += REPORT_MS;
  report(done + 1);
}
report(done);
