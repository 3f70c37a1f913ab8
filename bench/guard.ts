/**
 * Measures the server's CPU time per request as a multiple of what etcd needs in the same run, and exits with 1 if it is above its bound.
 * The bounds are relative because the time in microseconds differs by a factor of two between machines. They leave room for noise, and
 * catch only large regressions.
 *
 * Without etcd, the reference is a server without a store (`responder.ts`). It shares Quoin's transport, so it hides a regression there.
 *
 * usage: npm run bench -- guard [--rounds 3] [--seconds 2] [--quoin PATH]
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { encodeUtf8 } from '../src/base/stdx/index.ts';
import { call, PUT } from '../src/clients/bench/index.ts';
import { connectForLoad } from '../src/programs/cmd/bench-connect.ts';
import { findInPath, findServer } from '../tests/support/harness/index.ts';
import { Contender } from './contender.ts';
import { LARGE_PUTS, LOADS, type LoadTarget } from './loads.ts';
import { formatColumns, median } from './samples.ts';

const { values: flags } = parseArgs({
  options: {
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '2' },
    quoin: { type: 'string' },
  },
});

interface Bound {
  readonly load: string;
  /** The largest multiple of the CPU time of the server without a store. */
  readonly responder: number;
  /** The largest multiple of etcd's CPU time. */
  readonly etcd: number;
}

const BOUNDS: readonly Bound[] = [
  { load: 'h2load serializable range', responder: 4, etcd: 0.24 },
  { load: 'h2load linearizable range', responder: 4, etcd: 0.19 },
  { load: 'h2load put', responder: 12, etcd: 0.4 },
  // Unchanged code gives 1.0 to 1.7 on a slow machine, mostly because etcd's time varies.
  { load: LARGE_PUTS.name, responder: 12, etcd: 2.2 },
];

/** A round has only 100 large puts, and single ratios differ by half. */
const LARGE_ROUNDS_MIN = 9;

const KEY = encodeUtf8('abcdefgh');
const VALUE = new Uint8Array(256).fill(0x76);

async function startResponder(): Promise<{ readonly target: LoadTarget; readonly child: ChildProcess }> {
  const program = fileURLToPath(new URL('./responder.ts', import.meta.url));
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
  if (!(Number(flags.rounds) >= 1 && Number(flags.seconds) > 0)) {
    console.error('--rounds must be at least 1, and --seconds must be positive.');
    process.exit(2);
  }
  const program = flags.quoin ?? findServer('quoin');
  if (program === undefined || findInPath('h2load') === undefined) {
    console.log('skipped: there is no bin/quoin or no h2load (Debian: nghttp2-client) here');
    return;
  }
  const work = mkdtempSync(join(tmpdir(), 'quoin-guard-'));
  const etcd = findServer('etcd');
  if (etcd === undefined) console.log('etcd is not installed, so the reference is a server without a store.');
  const responder = etcd === undefined ? await startResponder() : undefined;
  const stores: Contender[] = [];
  try {
    if (etcd !== undefined) stores.push(await Contender.launch('etcd', etcd, 1));
    stores.push(await Contender.launch('quoin', program, 1));
    for (const store of stores) {
      const connection = await store.connect();
      await call(connection, PUT, { key: KEY, value: VALUE });
      connection.close();
    }
    const targets = responder === undefined ? stores : [responder.target, ...stores];
    const rows = [['', `${targets[0]!.label} us`, 'quoin us', 'ratio', 'at most', '']];
    for (const bound of BOUNDS) {
      const ratioMax = responder === undefined ? bound.etcd : bound.responder;
      rows.push(await judge(bound.load, ratioMax, targets, work));
    }
    console.log(formatColumns(rows));
    if (rows.some((row) => row.at(-1) === 'TOO MUCH')) process.exitCode = 1;
  } finally {
    responder?.child.kill();
    for (const store of stores) await store.stop();
    rmSync(work, { recursive: true, force: true });
  }
}

/** Returns a row of the report. The first target is the reference, and the second is Quoin. */
async function judge(
  name: string,
  ratioMax: number,
  targets: readonly LoadTarget[],
  work: string,
): Promise<string[]> {
  const load = [...LOADS, LARGE_PUTS].find((candidate) => candidate.name === name)!;
  const micros: number[][] = targets.map(() => []);
  const rounds = Math.max(Number(flags.rounds), load === LARGE_PUTS ? LARGE_ROUNDS_MIN : 1);
  for (let round = 0; round <= rounds; round++) {
    for (const [i, contender] of targets.entries()) {
      const seconds = Number(flags.seconds);
      const { cpuMicros } = await load.run({ contender, key: KEY, value: VALUE, work, seconds });
      // The first round warms up.
      if (round > 0) micros[i]!.push(cpuMicros);
    }
  }
  for (const [i, { label }] of targets.entries())
    console.log(`${name}, ${label}: ${micros[i]!.map((each) => each.toFixed(1)).join(', ')} us`);
  const [reference, cost] = micros.map(median) as [number, number];
  const ratio = cost / reference;
  const verdict = ratio <= ratioMax ? 'ok' : 'TOO MUCH';
  return [name, reference.toFixed(1), cost.toFixed(1), `${ratio.toFixed(2)}x`, `${ratioMax}x`, verdict];
}

await main();
