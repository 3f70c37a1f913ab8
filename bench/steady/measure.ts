/** Runs the loads round by round, and saves each run as soon as it ends. */
import { mkdirSync } from 'node:fs';
import { sleep } from '../../tests/support/harness/index.ts';
import { describeMachine } from '../process-usage.ts';
import { quietCollections } from './collections.ts';
import type { Load } from './loads.ts';
import type { Program } from './programs.ts';
import { type Run, saveRun } from './runs.ts';
import { Trial } from './trial.ts';

export interface Plan {
  readonly loads: readonly Load[];
  readonly programs: readonly Program[];
  readonly rounds: number;
  /** Runs the contenders at the same time, if the load has a fixed rate. */
  readonly isTogether: boolean;
  readonly folder: string;
  onRun?(run: Run): void;
}

async function runAtOnce(plan: Plan, load: Load, programs: readonly Program[], round: string): Promise<void> {
  const shared = { load, machine: describeMachine(), round, isTogether: programs.length > 1 };
  const trials = programs.map((program) => new Trial(program, load));
  try {
    for (const trial of trials) await trial.prepare();
    await Promise.all(
      trials.map(async (trial, i) => {
        // Otherwise all would get each write, and sync the disk, at the same moment.
        if (i > 0) await sleep((1000 * i) / trials.length / load.writesPerSecond);
        const { name: contender, build } = trial.program;
        const run = { ...shared, contender, build, ...(await trial.measure()) };
        saveRun(plan.folder, run);
        plan.onRun?.(run);
      }),
    );
  } finally {
    await Promise.all(trials.map((trial) => trial.close()));
  }
}

export async function measureSteady(plan: Plan): Promise<void> {
  quietCollections();
  mkdirSync(plan.folder, { recursive: true });
  for (let i = 0; i < plan.rounds; i++) {
    for (const load of plan.loads) {
      const round = new Date().toISOString();
      if (plan.isTogether && load.writesPerSecond > 0) await runAtOnce(plan, load, plan.programs, round);
      else for (const program of plan.programs) await runAtOnce(plan, load, [program], round);
    }
  }
}
