/** Loads that real etcd and Quoin get in turn, round by round, and the table of what came of them. */
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findEtcdProgram, findServer, type TestAuthority } from '../tests/support/harness/index.ts';
import { Contender } from './contender.ts';
import { formatColumns, formatRatio, median, pairedRatio } from './samples.ts';

export type Figures = Readonly<Record<string, number>>;

export interface Load {
  readonly name: string;
  run(contender: Contender): Promise<Figures>;
}

/** The samples of both sides, by load and figure. */
export type Samples = Map<string, readonly [number[], number[]]>;

export interface PairOptions {
  /** The program, or the folder that holds it. */
  readonly etcd: string | undefined;
  readonly quoin: string | undefined;
  readonly members: number;
  /** With it, the members use TLS. */
  readonly authority?: TestAuthority;
}

/** Returns the paths of both programs. Says so and returns undefined if one is missing. */
export function findPrograms(
  options: Omit<PairOptions, 'members'>,
): { etcd: string; quoin: string } | undefined {
  const { etcd: given } = options;
  const isFolder = given !== undefined && statSync(given).isDirectory();
  const etcd = isFolder ? join(given, 'etcd') : (given ?? findEtcdProgram('etcd'));
  const quoin = options.quoin ?? findServer('quoin');
  if (etcd !== undefined && quoin !== undefined) return { etcd, quoin };
  console.log('skipped: there is no etcd (give --etcd PATH or set QUOIN_ETCD) or no bin/quoin here');
  return undefined;
}

/** Starts both, hands them to `use` and stops them. Does nothing if one is missing. */
export async function withPair(
  options: PairOptions,
  use: (pair: readonly Contender[]) => Promise<void>,
): Promise<void> {
  const programs = findPrograms(options);
  if (programs === undefined) return;
  const [{ etcd, quoin }, { members, authority }] = [programs, options];
  const pair = [await Contender.launch('etcd', etcd, members, [], { authority })];
  try {
    pair.push(await Contender.launch('quoin', quoin, members, [], { authority }));
    await use(pair);
  } finally {
    await Promise.all(pair.map((contender) => contender.stop()));
  }
}

/** By default a first round warms up and is not counted. */
export async function measure(
  pair: readonly Contender[],
  loads: readonly Load[],
  rounds: number,
  warmsUp = true,
): Promise<Samples> {
  const samples: Samples = new Map();
  for (let round = warmsUp ? 0 : 1; round <= rounds; round++) {
    for (const load of loads) {
      for (const [side, contender] of pair.entries()) {
        const figures = await load.run(contender);
        if (round > 0) addFigures(samples, load.name, side, figures);
      }
    }
  }
  return samples;
}

/** `side` is 0 for etcd and 1 for Quoin. */
export function addFigures(samples: Samples, load: string, side: number, figures: Figures): void {
  for (const [figure, value] of Object.entries(figures)) {
    const name = `${load}: ${figure}`;
    const both = samples.get(name) ?? [[], []];
    both[side]!.push(value);
    samples.set(name, both);
  }
}

/** Prints the medians, and writes all samples to `json` if it is given. */
export function report(samples: Samples, json: string | undefined, names = ['etcd', 'quoin']): void {
  const lines = [...samples].map(([name, [etcd, quoin]]) => [
    name,
    figure(median(etcd)),
    figure(median(quoin)),
    median(etcd) === 0 ? '-' : formatRatio(pairedRatio(etcd, quoin)),
  ]);
  console.log(formatColumns([['', ...names, 'ratio (min-max)'], ...lines]));
  if (json !== undefined)
    writeFileSync(json, `${JSON.stringify(Object.fromEntries(samples), undefined, 2)}\n`);
}

function figure(value: number): string {
  return value >= 100 ? Math.round(value).toLocaleString('en-US') : value.toFixed(value < 10 ? 2 : 1);
}
