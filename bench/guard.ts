/**
 * Measures the server's CPU time per request, both in microseconds and as a multiple of what a server without a store (`responder.ts`)
 * needs in the same minute. The multiple tells a slow machine from slow code. The program exits with 1 if either is above its bound.
 *
 * usage: npm run bench:guard -- [--rounds 3] [--seconds 2] [--quoin PATH]
 *
 * The bounds are two to three times what an idle machine measures, so they catch only large regressions.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { call, PUT } from '../src/bench/index.js';
import { connectForLoad } from '../src/cmd/bench-connect.js';
import { encodeUtf8 } from '../src/stdx/index.js';
import { findInPath, findServer } from '../tests/harness/index.js';
import { Contender } from './contender.js';
import { LARGE_PUTS, LOADS, type LoadTarget } from './loads.js';
import { formatColumns, median } from './samples.js';

const { values: flags } = parseArgs({
  options: {
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '2' },
    quoin: { type: 'string' },
  },
});

interface Bound {
  readonly load: string;
  readonly cpuMicrosMax: number;
  /** Times what the server without a store takes. */
  readonly ratioMax: number;
}

const BOUNDS: readonly Bound[] = [
  { load: 'h2load serializable range', cpuMicrosMax: 12, ratioMax: 4 },
  { load: 'h2load linearizable range', cpuMicrosMax: 12, ratioMax: 4 },
  { load: 'h2load put', cpuMicrosMax: 30, ratioMax: 12 },
  { load: LARGE_PUTS.name, cpuMicrosMax: 20_000, ratioMax: 12 },
];

const KEY = encodeUtf8('abcdefgh');
const VALUE = new Uint8Array(256).fill(0x76);

async function startResponder(): Promise<{ readonly target: LoadTarget; readonly child: ChildProcess }> {
  const program = fileURLToPath(new URL('./responder.js', import.meta.url));
  const child = spawn(process.execPath, [program, '0'], { stdio: ['ignore', 'pipe', 'inherit'] });
  const [line] = (await once(createInterface(child.stdout!), 'line')) as [string];
  const port = Number(line.split(':').at(-1));
  const target: LoadTarget = {
    label: 'no store',
    leaderEndpoint: line,
    pids: [child.pid!],
    connect: () => connectForLoad({ host: '127.0.0.1', port }),
  };
  return { target, child };
}

async function main(): Promise<void> {
  const program = flags.quoin ?? findServer('quoin');
  if (program === undefined || findInPath('h2load') === undefined) {
    console.log('skipped: there is no bin/quoin or no h2load (Debian: nghttp2-client) here');
    return;
  }
  const work = mkdtempSync(join(tmpdir(), 'quoin-guard-'));
  const responder = await startResponder();
  const quoin = await Contender.launch('quoin', program, 1);
  try {
    const connection = await quoin.connect();
    await call(connection, PUT, { key: KEY, value: VALUE });
    connection.close();
    const rows: string[][] = [['', 'no store us', 'quoin us', 'at most', 'ratio', 'at most', '']];
    for (const bound of BOUNDS) rows.push(await judge(bound, [responder.target, quoin], work));
    console.log(formatColumns(rows));
    if (rows.some((row) => row.at(-1) === 'TOO MUCH')) process.exitCode = 1;
  } finally {
    responder.child.kill();
    await quoin.stop();
    rmSync(work, { recursive: true, force: true });
  }
}

async function judge(bound: Bound, targets: readonly LoadTarget[], work: string): Promise<string[]> {
  const load = [...LOADS, LARGE_PUTS].find(({ name }) => name === bound.load)!;
  const micros: number[][] = targets.map(() => []);
  for (let round = 0; round <= Number(flags.rounds); round++) {
    for (const [i, contender] of targets.entries()) {
      const seconds = Number(flags.seconds);
      const { cpuMicros } = await load.run({ contender, key: KEY, value: VALUE, work, seconds });
      // The first round warms up.
      if (round > 0) micros[i]!.push(cpuMicros);
    }
  }
  const [floor, cost] = micros.map(median) as [number, number];
  const ratio = cost / floor;
  const isKept = cost <= bound.cpuMicrosMax && ratio <= bound.ratioMax;
  return [
    bound.load,
    floor.toFixed(1),
    cost.toFixed(1),
    String(bound.cpuMicrosMax),
    `${ratio.toFixed(1)}x`,
    `${bound.ratioMax}x`,
    isKept ? 'kept' : 'TOO MUCH',
  ];
}

await main();
