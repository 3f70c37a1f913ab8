/** `npm run test:long -- power`: power cuts below real file systems. README.md has the options. */
import { mkdtempSync, rmdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { machineObstacle } from './machine/obstacle.ts';
import { obstacleOf, readPlans, replayLineOf, USAGE } from './plans.ts';
import type { Plan } from './trial.ts';
import { WorkerProcess } from './worker-process.ts';

const COLUMNS = ['possible', 'clean', 'second', 'recovered', 'failed'] as const;

interface Result extends Record<(typeof COLUMNS)[number], number> {
  readonly plan: Plan;
}

function exitWith(code: number, message: string): never {
  console.log(message);
  process.exit(code);
}

function printRow(
  operation: string,
  fileSystem: string,
  cells: readonly (string | number)[],
  note = '',
): void {
  const columns = cells.map((cell) => `${cell}`.padStart(10)).join('');
  console.log(`${operation.padEnd(21)}${fileSystem.padEnd(14)}${columns}  ${note}`.trimEnd());
}

const sumsOf = (results: readonly Result[]): number[] =>
  COLUMNS.map((column) => results.reduce((sum, result) => sum + result[column], 0));

async function runTrial(worker: WorkerProcess, plan: Plan): Promise<Result> {
  const result: Result = { plan, possible: 0, clean: 0, second: 0, recovered: 0, failed: 0 };
  const problems: string[] = [];
  const beganMs = Date.now();
  let layout = '';
  const crash = await worker.run(plan, (progress) => {
    if (progress.kind === 'recorded') {
      result.possible = progress.cuts;
      if (progress.hasLogDisk) layout = ', with --wal-dir';
    } else if (progress.kind === 'failed') problems.push(progress.problem);
    else if (progress.kind !== 'ended') {
      result[progress.isSecond ? 'second' : 'clean']++;
      if (progress.kind === 'recovered') result.recovered++;
    }
  });
  const caught = plan.isControl ? problems.pop() : undefined;
  if (crash !== undefined) problems.push(crash);
  else if (plan.isControl && caught === undefined) problems.push('no cut has noticed the control');
  result.failed = problems.length;
  if (plan.isControl)
    printRow(`without ${plan.without}`, plan.fileSystem, [], caught && `caught by ${caught.split('. ')[0]}`);
  else
    printRow(
      plan.operation,
      plan.fileSystem,
      sumsOf([result]),
      `${Math.round((Date.now() - beganMs) / 1000)} s${layout}`,
    );
  for (const problem of problems) console.log(`  FAILED: ${problem}`);
  if (problems.length > 0) console.log(`  replay: ${replayLineOf(plan)}`);
  return result;
}

function printTotals(results: readonly Result[]): void {
  console.log();
  for (const field of ['operation', 'fileSystem'] as const) {
    for (const name of new Set(results.map(({ plan }) => plan[field]))) {
      const group = results.filter(({ plan }) => plan[field] === name);
      const labels = { operation: 'all', fileSystem: 'all', [field]: name };
      if (group.length > 1) printRow(labels.operation, labels.fileSystem, sumsOf(group));
    }
  }
  printRow('all', 'all', sumsOf(results));
}

let plans: Plan[];
try {
  plans = readPlans();
} catch (error) {
  exitWith(2, `${(error as Error).message}\n${USAGE}`);
}
const obstacle = machineObstacle();
if (obstacle !== undefined) exitWith(0, `skipped: the power cuts, because ${obstacle}`);

// Outside the worker's namespace this folder stays empty.
const folder = mkdtempSync(join(tmpdir(), 'quoin-power-'));
process.on('exit', () => rmdirSync(folder));
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.once(signal, () => process.exit(1));

console.log(`seed ${plans[0]!.seed}`);
printRow('operation', 'file system', COLUMNS);
const worker = new WorkerProcess(folder);
const results: Result[] = [];
for (const plan of plans) {
  const reason = obstacleOf(plan);
  if (reason === undefined) results.push(await runTrial(worker, plan));
  else console.log(`skipped: ${plan.operation} on ${plan.fileSystem}, because ${reason}`);
}
await worker.close();
if (results.length > 0) printTotals(results.filter(({ plan }) => !plan.isControl));
const failed = results.filter((result) => result.failed > 0);
for (const { plan } of failed) console.log(`FAILED: ${replayLineOf(plan)}`);
process.exitCode = failed.length > 0 ? 1 : 0;
