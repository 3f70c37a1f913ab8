/**
 * Gives each run a process with its own mounts, ports and process IDs. The kernel removes them all when that process or this one ends,
 * even after SIGKILL, so a run that crashes or hangs leaves nothing to the next.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { ISOLATED } from '../../tests/faults/power/machine/obstacle.ts';
import { removeDir, tempDir } from '../../tests/support/harness/index.ts';
import { describeMachine, machineTicks, stolenPercent } from '../process-usage.ts';
import type { Outcome, Plan, Run } from './runs.ts';

/** For the start, the warm-up and the event. Each megabyte of the store adds a second. */
const SPARE_SECONDS = 90;

async function playIsolated(plan: Plan): Promise<Outcome> {
  const folder = tempDir('cloud');
  const limitSeconds = SPARE_SECONDS + plan.setting.seconds + plan.setting.megabytes;
  const worker = [process.execPath, join(import.meta.dirname, 'worker.ts'), folder, JSON.stringify(plan)];
  // In the terminal's process group, Ctrl-C would reach the members first, and be saved as their failure.
  const child = spawn('setpriv', [...ISOLATED, ...worker], {
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const timer = setTimeout(() => child.kill('SIGKILL'), limitSeconds * 1000);
  const [output, errors, [code, signal]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'close'),
  ]);
  clearTimeout(timer);
  removeDir(folder);
  if (output !== '') return JSON.parse(output);
  const fatal = child.killed
    ? `it timed out after ${limitSeconds} s`
    : `its process ended with ${code ?? signal}: ${errors.slice(-1000)}`;
  return { latencies: {}, figures: {}, fatal };
}

export async function measureRun(plan: Plan): Promise<Run> {
  const before = machineTicks();
  const outcome = await playIsolated(plan);
  return {
    setting: plan.setting,
    contender: plan.contender.name,
    build: plan.contender.build,
    machine: describeMachine(),
    stolenPercent: stolenPercent(before, machineTicks()),
    ...outcome,
  };
}
