/** On a busy machine a pause of fixed length would end before the members have acted, so all waits stretch with the load. */
import { sleep } from '../../support/harness/index.ts';

/** Short, but long enough for a machine that runs dozens of members at once. */
export const ELECTION_MS = 500;

/** While starts take no longer than this, no wait is stretched. */
const USUAL_START_MS = 1500;
const STRETCH_MAX = 6;
const POLL_MS = 250;

/** A moving average. */
let startMs = USUAL_START_MS;

export function noteStart(ms: number): void {
  startMs += (Math.min(ms, STRETCH_MAX * USUAL_START_MS) - startMs) / 4;
}

export function stretched(ms: number): number {
  return Math.round(ms * Math.max(1, startMs / USUAL_START_MS));
}

/** Leaves the members time to act on what has happened. */
export function linger(elections = 6): Promise<void> {
  return sleep(stretched(elections * ELECTION_MS));
}

/** Resolves with whether the condition came to hold in time. Either outcome is an observation, and no failure. */
export async function holdsWithin(timeoutMs: number, condition: () => Promise<boolean>): Promise<boolean> {
  for (const began = Date.now(); !(await condition()); await sleep(stretched(POLL_MS))) {
    if (Date.now() - began >= stretched(timeoutMs)) return false;
  }
  return true;
}
