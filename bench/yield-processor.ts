import { spawnSync } from 'node:child_process';
import { readlinkSync } from 'node:fs';

/**
 * Lets the calling worker thread run only when the processor is idle otherwise (`SCHED_IDLE`, by `chrt` of util-linux).
 * For clients that take the place of other machines: their work must not hold up the server or the clients that are
 * measured. Where that cannot be had the thread keeps its place, and says so: figures are worse then.
 *
 * On a machine that is never idle such a thread hardly runs, so tests turn this off with `QUOIN_BENCH_YIELD=0`.
 */
export function yieldProcessor(): void {
  if (process.env['QUOIN_BENCH_YIELD'] === '0') return;
  if (process.platform === 'linux') {
    const thread = readlinkSync('/proc/thread-self').split('/').at(-1)!;
    if (spawnSync('chrt', ['--idle', '--pid', '0', thread]).status === 0) return;
  }
  console.error(
    'a client that stands for another machine shares the processors like any other (no chrt here)',
  );
}
