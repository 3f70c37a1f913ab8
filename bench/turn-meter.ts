/**
 * Loaded into a server before its program (`--import`): appends the processor time of each long turn of its event loop to
 * the file that `TURNS_FILE` names, in milliseconds. Other than a wait, that does not depend on what else the machine does.
 */
import { appendFileSync, openSync, readSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';

/** Shorter ones are left out. */
export const LONG_MS = 2;
/** Turns that follow within a millisecond count as one. */
const TICK_MS = 1;

/** Nanoseconds on a processor, of this thread alone: a number of Linux. */
const SOURCE = '/proc/thread-self/schedstat';

function meterTurns(file: string): void {
  const source = openSync(SOURCE, 'r');
  const text = Buffer.alloc(64);
  const cpuMs = (): number => {
    const length = readSync(source, text, 0, text.length, 0);
    return Number(text.toString('latin1', 0, length).split(' ')[0]) / 1e6;
  };
  let beforeMs = cpuMs();
  const tick = (): void => {
    const tookMs = cpuMs() - beforeMs;
    if (tookMs > LONG_MS) appendFileSync(file, `${tookMs.toFixed(1)}\n`);
    beforeMs = cpuMs();
    setTimeout(tick, TICK_MS).unref();
  };
  tick();
}

const file = process.env['TURNS_FILE'];
if (isMainThread && file !== undefined) meterTurns(file);
