/** The benchmarks that make up the summary, and the rows that each contributes. */
import { findInPath } from '../../tests/support/harness/index.ts';
import { cloudObstacle } from '../cloud/obstacle.ts';
import type { Setting } from '../cloud/runs.ts';
import { CLOUD, FAILOVER, GROWTH, type Output, PAIRED, STEADY, SWEEP, VERSUS } from './outputs.ts';

export interface Part {
  readonly name: string;
  /** Its path below `bench`. */
  readonly program: string;
  readonly flags: readonly string[];
  readonly output: Output;
  readonly rows: readonly (readonly [load: string, figure: string, key: string])[];
  /** Why this machine cannot measure its rows, if it cannot. */
  obstacle?(): string | undefined;
}

const ROUNDS = '--rounds=3';
const CPU = ['CPU time per write, µs', 'cpuMicrosPerWrite'] as const;
const P99 = ['Write p99, ms', 'p99Ms'] as const;
const BETWEEN = ['Write p99 between compactions, ms', 'p99BetweenMs'] as const;
const MEMORY = ['Peak anonymous memory of a member, MiB', 'peakMiB'] as const;

function steady(
  name: string,
  load: string,
  figures: (readonly [string, string])[],
  ...flags: string[]
): Part {
  const rows = figures.map((figure) => [load, ...figure] as const);
  return { name, program: 'steady', flags: [ROUNDS, `--loads=${name}`, ...flags], output: STEADY, rows };
}

function versus(name: string, flags: string[], ...rows: Part['rows']): Part {
  return { name, program: 'versus', flags: [ROUNDS, '--seconds=2', ...flags], output: VERSUS, rows };
}

function cloud(name: string, disks: Setting['disks'], flags: string[], ...rows: Part['rows']): Part {
  const all = [ROUNDS, '--cloud', `--disks=${disks}`, ...flags];
  return { name, program: 'steady', flags: all, output: CLOUD, rows, obstacle: () => cloudObstacle(disks) };
}

function openLoopRows(disks: string, flushMs: number): Part['rows'] {
  const [load, key] = [`${disks} of ${flushMs} ms, three members`, `open-loop at ${flushMs} ms`];
  return [
    [load, 'Put p50 through the leader, ms', `${key}: put, leader p50`],
    [load, 'Put p50 through a follower, ms', `${key}: put, followers p50`],
    [load, 'Put p99, ms', `${key}: put, all p99`],
    [load, 'CPU time per put, µs', `${key}: CPU time per put, µs`],
  ];
}

/** The load is light and the disks take no time, so that the rows show the round trips. */
function distance(roundTripMs: number): Part {
  const [load, key] = [`Three members ${roundTripMs} ms apart`, 'light at 0 ms'];
  return cloud(
    `apart-${roundTripMs}-ms`,
    'equal-syncs',
    ['--loads=light', '--flush-ms=0', `--round-trip-ms=${roundTripMs}`],
    [load, 'Put p50 through the leader, ms', `${key}: put, leader p50`],
    [load, 'Put p50 through a follower, ms', `${key}: put, followers p50`],
    [load, 'Get p50 through the leader, ms', `${key}: get, leader p50`],
    [load, 'Get p50 through a follower, ms', `${key}: get, followers p50`],
  );
}

export const PARTS: readonly Part[] = [
  {
    name: 'kubernetes',
    program: 'kubernetes',
    flags: [ROUNDS],
    output: PAIRED,
    rows: [
      ['A real kube-apiserver, three members', 'CPU time per request, µs', 'steady: CPU µs per request'],
      ['A real kube-apiserver, three members', MEMORY[0], 'all: peak anonymous MiB'],
    ],
    obstacle: () =>
      findInPath('kube-apiserver') === undefined ? 'kube-apiserver is not in the PATH' : undefined,
  },
  steady('busy', 'Busy', [['Writes per second', 'writesPerSecond'], CPU, MEMORY]),
  steady('ordinary', 'Ordinary, three members', [CPU, P99, BETWEEN, MEMORY]),
  steady('large-and-quiet', 'Large and quiet', [CPU, MEMORY], '--together'),
  steady('production', 'Production, three members', [CPU, P99, BETWEEN, MEMORY]),
  steady(
    'aged',
    'Aged, 120,000 keys',
    [['Peak database size, MiB', 'fileMiB']],
    '--together',
    '--rounds=1',
    '--seconds=120',
    '--period=30',
  ),
  versus(
    'saturation',
    ['--only=^(h2load linearizable range|h2load put|1 client put)$'],
    ['Saturation', 'Linearizable gets per second', 'h2load linearizable range: perSecond'],
    ['Saturation', 'Puts per second', 'h2load put: perSecond'],
    ['One client', 'Put p50, ms', '1 client put: p50'],
  ),
  versus(
    'three-members',
    ['--members=3', '--only=^h2load put$'],
    ['Saturation, three members', 'Puts per second', 'h2load put: perSecond'],
  ),
  cloud(
    'volumes',
    'volume',
    ['--loads=open-loop'],
    ...openLoopRows('Volumes', 4),
    ...openLoopRows('Volumes', 10),
  ),
  cloud(
    'busy-volumes',
    'volume',
    ['--loads=60-clients,600-clients', '--flush-ms=4'],
    ['Volumes of 4 ms, 60 clients', 'Puts per second', '60-clients at 4 ms: puts per second'],
    ['Volumes of 4 ms, 600 clients', 'Puts per second', '600-clients at 4 ms: puts per second'],
  ),
  cloud(
    'equal-syncs',
    'equal-syncs',
    ['--loads=open-loop', '--flush-ms=4'],
    ...openLoopRows('Equal syncs', 4),
  ),
  distance(2),
  distance(40),
  versus('large-puts', ['--only=MB'], ['Values of 1 MB', 'Puts per second', 'h2load put of 1 MB: perSecond']),
  {
    name: 'lists',
    program: 'many-keys',
    flags: [ROUNDS, '--keys=200000', '--value-bytes=1000', '--only=range'],
    output: PAIRED,
    rows: [['10,000 of 200,000 values of 1 kB', 'Lists per second', 'range of 10000 keys: calls/s']],
  },
  {
    name: 'compaction',
    program: 'compaction',
    flags: [ROUNDS],
    output: PAIRED,
    rows: [['Compaction of 1 kB values', 'Records per second', 'values of 1024 B: records/s']],
  },
  {
    name: 'idle',
    program: 'summary/idle',
    flags: [ROUNDS],
    output: PAIRED,
    rows: [
      ['Empty and idle', 'Anonymous memory, MiB', 'empty: anonymous MiB'],
      ['Empty and idle', 'First start, ms', 'empty: start ms'],
    ],
  },
  {
    name: 'failover',
    program: 'failover',
    flags: [ROUNDS, '--only=leader/killed'],
    output: FAILOVER,
    rows: [['The leader of three is killed', 'Slowest response or error, ms', 'slowest request ms']],
  },
  {
    name: 'growth',
    program: 'growth',
    flags: ['--gigabytes=4', '--seconds=3'],
    output: GROWTH,
    rows: [
      ['A store of 4 GB', 'Compaction, s', 'compaction'],
      ['A store of 4 GB', 'Join of a member, s', 'join'],
    ],
  },
  { name: 'sweep', program: 'sweep', flags: [ROUNDS], output: SWEEP, rows: [] },
];
