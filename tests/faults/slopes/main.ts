/** `npm run test:long -- slopes`: checks that no kind of event leaves anything behind. README.md has the options. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { shellWord } from '../../../src/base/stdx/index.ts';
import { eventually, REPOSITORY_ROOT } from '../../support/harness/index.ts';
import { type Kind, repeat } from './kind.ts';
import { CLUSTER_KINDS } from './kinds/cluster.ts';
import { FEATURE_KINDS } from './kinds/features.ts';
import { REQUEST_KINDS } from './kinds/requests.ts';
import { TLS_KINDS } from './kinds/tls.ts';
import { MEASURES, probeObstacle, type Reading, takeReading } from './reading.ts';
import { HEADING, reportOf } from './report.ts';
import { runRounds, TOLERANCES } from './rounds.ts';
import { Site } from './site.ts';
import { serveConnections } from './tutorial.ts';

/** The short form has no time to wait for the compiler and the caches, so it tolerates this many times the growth in bytes. */
const SHORT_FACTOR = 4;

// Exit handlers end the members.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1));

function exitWith(code: number, message: string): never {
  console.log(message);
  process.exit(code);
}

function readFlags() {
  const [text, flag] = [{ type: 'string' }, { type: 'boolean' }] as const;
  const options = {
    kinds: text,
    events: text,
    rounds: text,
    checkout: text,
    connections: text,
    short: flag,
    verbose: flag,
  };
  try {
    return parseArgs({ options }).values;
  } catch (error) {
    return exitWith(
      2,
      `${(error as Error).message}\nThe options are --${Object.keys(options).join(', --')}.`,
    );
  }
}

const flags = readFlags();

function countOf(name: 'events' | 'rounds' | 'connections', least: number): number | undefined {
  if (flags[name] === undefined) return undefined;
  const count = Number(flags[name]);
  return Number.isInteger(count) && count >= least
    ? count
    : exitWith(2, `--${name} takes a whole number from ${least} on`);
}

function chosenKinds(): Kind[] {
  const all = [...TLS_KINDS, ...REQUEST_KINDS, ...CLUSTER_KINDS, ...FEATURE_KINDS].filter(
    ({ shortEvents }) => !flags.short || shortEvents !== undefined,
  );
  const starts = (flags.kinds ?? '').split(',');
  const unknown = starts.find((start) => !all.some(({ name }) => name.startsWith(start)));
  if (unknown !== undefined)
    exitWith(2, `"${unknown}" matches none of ${all.map(({ name }) => name).join(', ')}`);
  return all.filter(({ name }) => starts.some((start) => name.startsWith(start)));
}

const [givenEvents, rounds = flags.short ? 4 : 6, connections] = [
  countOf('events', 1),
  countOf('rounds', 4),
  countOf('connections', 10),
];
const kinds = chosenKinds();
const checkout = resolve(process.env['INIT_CWD'] ?? '', flags.checkout ?? REPOSITORY_ROOT);

async function isLevel(kind: Kind, site: Site): Promise<boolean> {
  const events = givenEvents ?? (flags.short ? kind.shortEvents! : kind.events);
  const tolerances = { ...TOLERANCES };
  if (flags.short)
    for (const measure of ['heap', 'buffers', 'malloc', 'disk'] as const) tolerances[measure] *= SHORT_FACTOR;
  for (const measure of MEASURES) tolerances[measure] += (kind.leaves?.[measure] ?? 0) * events;
  const { event, settle, subjects = site.cluster.members } = await kind.prepare(site);
  const round = async (): Promise<Reading[]> => {
    await repeat(event, events, kind.parallel);
    if (settle !== undefined) await eventually(settle);
    const readings = await Promise.all(subjects.map(takeReading));
    if (flags.verbose)
      for (const [i, { name }] of subjects.entries())
        console.log(kind.name, name, JSON.stringify(readings[i]));
    return readings;
  };
  const outcome = await runRounds(round, rounds, tolerances);
  console.log(reportOf(kind.name, events, outcome, subjects));
  return !outcome.slopes.some(({ isRising }) => isRising);
}

/** Resolves with the names of the kinds that have failed. */
async function runKinds(): Promise<string[]> {
  const failed: string[] = [];
  let site: Site | undefined;
  for (const [i, kind] of kinds.entries()) {
    const isNew = site === undefined;
    site ??= await Site.prepare(kind.setup, checkout);
    try {
      if (isNew) await site.start();
      if (!(await isLevel(kind, site))) failed.push(kind.name);
    } catch (error) {
      console.log(`FAILED ${kind.name}: ${(error as Error).stack}\n${site.cluster.describe()}`);
      failed.push(kind.name);
    }
    await site.endKind();
    if (kinds[i + 1]?.setup === kind.setup && !failed.includes(kind.name)) continue;
    await site.close();
    site = undefined;
  }
  return failed;
}

if (!existsSync(join(checkout, 'dist/package/quoin.cjs')))
  exitWith(2, `${checkout} is not a built checkout of Quoin`);
const obstacle = probeObstacle();
if (obstacle !== undefined)
  exitWith(process.env['QUOIN_REQUIRE_ALL'] === '1' ? 1 : 0, `skipped: ${obstacle}`);
console.log(`${checkout} on Node.js ${process.version}`);
if (connections !== undefined) process.exit((await serveConnections(connections, checkout)) ? 0 : 1);

console.log(HEADING);
const failed = await runKinds();
console.log(`${failed.length} of ${kinds.length} kinds failed in ${Math.round(performance.now() / 1000)} s`);
if (failed.length === 0) process.exit(0);
const words = Object.entries({ ...flags, kinds: failed.join(',') }).map(([name, value]) =>
  typeof value === 'string' ? `--${name} ${shellWord(value)}` : `--${name}`,
);
exitWith(1, `replay: npm run test:long -- slopes ${words.join(' ')}`);
