/**
 * Runs the simulator: `npm run sim -- [--seed N] [--minutes M] [--seeds COUNT] [--workers N] [--lease-clients
 * N] [--users N] [--slice-keys N] [--autopilot] [--mistakes] [--backup] [--failover] [--latency] [--light] [--twice]
 * [--impatient] [--limits] [--priorities] [--cold] [--regressions]`.
 *
 * With `--slice-keys`, a
 * request that touches more keys is applied in several slices, with other events in between. With `--cold`, reads of the
 * database miss the page cache.
 *
 * Without `--seed` the first seed comes from the clock. `--twice` runs each seed a second time and compares
 * the fingerprints. `--regressions` runs the mutants' recorded seeds without the mutants. At the first
 * violation it exits with 1, and prints a command and a Raft Lab link that reproduce it.
 */

import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { encodeSimLink } from '../src/simulation/lab/index.ts';
import { type SimulationResult, simulate } from '../src/simulation/sim/index.ts';
import { recordedRuns } from '../tests/simulated/sim/all-mutants.ts';
import { simulateBackup } from '../tests/simulated/sim/backup/backup-run.ts';
import { coldReads } from '../tests/simulated/sim/cold-reads.ts';
import { environment } from '../tests/simulated/sim/environment.ts';
import { simulateFailover } from '../tests/simulated/sim/failover/failover-run.ts';
import { simulateLatency } from '../tests/simulated/sim/latency/latency-run.ts';
import { parseSimOptions, type SimOptions } from './simulator/options.ts';
import { count, noTotals, reportTotals } from './simulator/totals.ts';
import { runWorkers } from './simulator/workers.ts';

/** One run. */
interface Job {
  readonly seed: number;
  readonly minutes: number;
  readonly leaseClients?: number;
  readonly guests?: number;
  readonly sliceKeys?: number;
  readonly autopilot?: boolean;
  readonly mistakes?: boolean;
  readonly backup?: boolean;
  readonly failover?: boolean;
  readonly latency?: boolean;
  readonly impatient?: boolean | undefined;
  readonly limits?: boolean | undefined;
  readonly priorities?: boolean | undefined;
  readonly cold?: boolean;
  readonly light?: boolean;
}

/** Which sources a seed belongs to: with others it may be another run. */
function sourceVersion(): string {
  try {
    return execFileSync('git', ['rev-parse', '--short=12', 'HEAD'], { encoding: 'utf8' }).trim();
  } catch {
    return 'unknown';
  }
}

function printReplay(job: Job, hash?: string): void {
  if (job.backup) return console.log(`replay: npm run sim -- --seed ${job.seed} --backup`);
  if (job.failover) return console.log(`replay: npm run sim -- --seed ${job.seed} --failover`);
  if (job.latency) return console.log(`replay: npm run sim -- --seed ${job.seed} --latency`);
  if (job.mistakes) return console.log(`replay: npm run sim -- --seed ${job.seed} --mistakes`);
  if (job.impatient === false) return console.log('replay: npm run sim -- --regressions');
  const { seed, minutes, leaseClients = 0, guests = 0, sliceKeys = 0 } = job;
  const leases = leaseClients > 0 ? ` --lease-clients ${leaseClients}` : '';
  const users = guests > 0 ? ` --users ${guests}` : '';
  const slices = sliceKeys > 0 ? ` --slice-keys ${sliceKeys}` : '';
  const flag = job.autopilot ? ' --autopilot' : '';
  console.log(
    `replay: npm run sim -- --seed ${seed} --minutes ${minutes}${leases}${users}${slices}${flag}${job.light ? ' --light' : ''}${job.impatient ? ' --impatient' : ''}${job.limits ? ' --limits' : ''}${job.priorities ? ' --priorities' : ''}${job.cold ? ' --cold' : ''}`,
  );
  const isForced = job.impatient || job.limits || job.priorities || job.cold;
  if (sliceKeys > 0 || job.autopilot || job.light || isForced) return;
  const link = encodeSimLink(seed, minutes, sourceVersion(), { leaseClients, guests, hash });
  console.log(`in the Raft Lab: npm run lab, then open its address with #${link}`);
}

function run(job: Job): Promise<SimulationResult> {
  if (job.failover) return simulateFailover(job.seed);
  if (job.latency) return simulateLatency(job.seed);
  if (job.backup) return simulateBackup(job.seed);
  return simulate({ ...job, ...environment, ...(job.cold && { wrappers: coldReads(job.seed) }) });
}

function printFailure(job: Job, result: SimulationResult): void {
  for (const line of result.log) console.log(`  | ${line}`);
  console.log(`seed ${job.seed}: ${result.violation?.stack ?? 'two runs differed'}`);
  console.log(`after ${Math.round(result.simulatedMs)} simulated ms and ${result.events} events`);
  printReplay(job, result.hash);
}

/** Describes the seeds in the summary. */
function kindOf(options: SimOptions): string {
  if (options.failover) return 'of one incident each';
  if (options.latency) return 'on slow disks and links';
  if (options.backup) return 'with a backup';
  if (options.mistakes) return 'with mistakes';
  return `of ${options.regressions ? 'their' : options.minutes} simulated minutes`;
}

async function main(): Promise<number> {
  const started = Date.now();
  const options = parseSimOptions(process.argv, started);
  const { first, seeds, minutes, leaseClients, guests, sliceKeys } = options;
  const kind = kindOf(options);
  if (options.workers > 1) {
    const totals = await runWorkers(fileURLToPath(import.meta.url), options);
    if (totals === undefined) return 1;
    return reportTotals(totals, first, kind, Date.now() - started);
  }
  const jobs: readonly Job[] = options.regressions
    ? recordedRuns()
    : Array.from({ length: seeds }, (_, i) => ({
        seed: first + i,
        minutes,
        leaseClients,
        guests,
        sliceKeys,
        autopilot: options.autopilot,
        mistakes: options.mistakes,
        backup: options.backup,
        failover: options.failover,
        latency: options.latency,
        impatient: options.impatient || undefined,
        limits: options.limits || undefined,
        priorities: options.priorities || undefined,
        cold: options.cold,
        light: options.light,
      }));
  const totals = noTotals();
  let current = jobs[0]!;
  process.on('unhandledRejection', (error) => {
    console.log(`seed ${current.seed}: a promise was rejected and nobody listened`, error);
    printReplay(current);
    process.exit(1);
  });
  for (const job of jobs) {
    current = job;
    const result = await run(job);
    const again = options.isTwice ? await run(job) : result;
    if (result.violation !== undefined || again.hash !== result.hash) {
      printFailure(job, result);
      return 1;
    }
    count(totals, result);
    if (jobs.length > 1) continue;
    console.log(`seed ${job.seed}: hash ${result.hash}`);
    printReplay(job, result.hash);
  }
  if (!process.argv.includes('--quiet')) return reportTotals(totals, first, kind, Date.now() - started);
  process.send!(totals);
  return 0;
}

process.exitCode = await main();
