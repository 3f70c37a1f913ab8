/**
 * The minutes after something has happened, on real etcd and Quoin in turn. Exits with 1 if Quoin is outside a bound.
 * Each situation and its bounds are in the folder `recovery`. `names` needs root, and `cold` also cgroup v1.
 *
 * usage: npm run bench -- recovery [SITUATION...] [--rounds 3] [--clients 5000]
 *                                  [--quoin-only] [--etcd PATH] [--quoin PATH] [--json FILE]
 */

import { parseArgs } from 'node:util';
import { findServer } from '../tests/support/harness/index.ts';
import type { Entrant } from './failover/testbed.ts';
import { addFigures, findPrograms, report, type Samples } from './paired-loads.ts';
import { accept } from './recovery/accept.ts';
import { cold } from './recovery/cold.ts';
import { crowd } from './recovery/crowd.ts';
import { log } from './recovery/log.ts';
import { logins } from './recovery/logins.ts';
import { names } from './recovery/names.ts';
import { resumedWatches } from './recovery/resumed-watches.ts';
import type { Situation } from './recovery/situation.ts';
import { tls } from './recovery/tls.ts';
import { median, pairedRatio } from './samples.ts';

function canPlay({ name, whyNot }: Situation): boolean {
  const reason = whyNot?.();
  if (reason !== undefined) console.error(`${name} is skipped: ${reason}`);
  return reason === undefined;
}

function readOptions() {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      rounds: { type: 'string', default: '3' },
      clients: { type: 'string', default: '5000' },
      'quoin-only': { type: 'boolean', default: false },
      etcd: { type: 'string' },
      quoin: { type: 'string' },
      json: { type: 'string' },
    },
  });
  const whole = (flag: 'rounds' | 'clients'): number => {
    if (/^[1-9]\d*$/.test(values[flag])) return Number(values[flag]);
    throw new Error(`--${flag} must be a whole number of at least 1`);
  };
  const all = [resumedWatches, names, log, logins, accept, cold, tls, crowd(whole('clients'))];
  const known = all.map(({ name }) => name);
  const unknown = positionals.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new Error(`there is no situation "${unknown}"; the names are ${known.join(', ')}`);
  const situations = all
    .filter(({ name }) => positionals.length === 0 || positionals.includes(name))
    .filter(canPlay);
  if (situations.length === 0) throw new Error('none of the situations can be played here');
  return { ...values, rounds: whole('rounds'), situations };
}

function findEntrants(options: ReturnType<typeof readOptions>): Entrant[] {
  const { rounds } = options;
  const path = options.quoin ?? findServer('quoin');
  if (path === undefined) throw new Error('there is no bin/quoin; give --quoin PATH');
  const quoin: Entrant = { program: 'quoin', path, rounds };
  if (options['quoin-only']) return [quoin];
  const etcd = findPrograms({ etcd: options.etcd, quoin: path })?.etcd;
  if (etcd === undefined) throw new Error('give --quoin-only to run without etcd');
  return [{ program: 'etcd', path: etcd, rounds }, quoin];
}

async function measure(situation: Situation, entrants: readonly Entrant[], samples: Samples): Promise<void> {
  const cleanUps: (() => unknown)[] = [];
  try {
    const players = [];
    for (const entrant of entrants)
      players.push(await situation.prepare(entrant, (each) => cleanUps.push(each)));
    for (let round = 1; round <= entrants[0]!.rounds; round++) {
      for (const [i, { program }] of entrants.entries()) {
        const figures = await players[i]!();
        const shown = Object.entries(figures).map(([name, value]) => `${name} ${value.toFixed(1)}`);
        console.error(`${situation.name}, ${program}, round ${round}: ${shown.join('; ')}`);
        addFigures(samples, situation.name, program === 'etcd' ? 0 : 1, figures);
      }
    }
  } finally {
    for (const cleanUp of cleanUps.reverse()) await cleanUp();
  }
}

function missesOf({ name, bounds }: Situation, samples: Samples): string[] {
  return bounds.flatMap(({ figure, isRatio, min = 0, max = Number.POSITIVE_INFINITY }) => {
    const [etcd, quoin] = samples.get(`${name}: ${figure}`)!;
    if (isRatio && etcd.length === 0) return [];
    const value = isRatio ? pairedRatio(etcd, quoin).ofMedians : median(quoin);
    const unit = isRatio ? 'x' : '';
    const bound = value < min ? `below ${min}` : `above ${max}`;
    return value >= min && value <= max
      ? []
      : [`${name}: ${figure}: ${value.toFixed(2)}${unit} is ${bound}${unit}`];
  });
}

async function main(): Promise<void> {
  const options = readOptions();
  const entrants = findEntrants(options);
  const samples: Samples = new Map();
  for (const situation of options.situations) await measure(situation, entrants, samples);
  if (entrants.length > 1) report(samples, options.json);
  const misses = options.situations.flatMap((situation) => missesOf(situation, samples));
  if (misses.length > 0) throw new Error(`Quoin is outside its bounds:\n${misses.join('\n')}`);
}

// Without a handler, a signal would leave the members running.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

try {
  await main();
  process.exit(0);
} catch (error) {
  console.error(`recovery: ${error instanceof Error ? error.message : String(error)}`);
  process.exit(1);
}
