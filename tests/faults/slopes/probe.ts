/** Preloaded into a measured process. On SIGUSR2, which Quoin ignores, it collects the garbage and writes what is left to a file. */
import { renameSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** glibc's `struct mallinfo2`. */
const FIELDS = 'arena ordblks smblks hblks hblkhd usmblks fsmblks uordblks fordblks keepcost'.split(' ');
/** Native objects are freed by callbacks that run after a collection. */
const FINALIZERS_MS = 20;

function prepare(): { collect: () => void; mallinfo: () => Record<string, number> } {
  setFlagsFromString('--expose-gc');
  setFlagsFromString('--no-concurrent-array-buffer-sweeping');
  // Otherwise the code of the start would be discarded bit by bit, and offset a leak.
  setFlagsFromString('--no-flush-bytecode');
  const koffi = createRequire(import.meta.url)('koffi');
  const info = koffi.struct(Object.fromEntries(FIELDS.map((name) => [name, 'size_t'])));
  return { collect: runInNewContext('gc'), mallinfo: koffi.load(null).func('mallinfo2', info, []) };
}

let tools: ReturnType<typeof prepare> | undefined;

process.on('SIGUSR2', async () => {
  tools ??= prepare();
  tools.collect();
  await sleep(FINALIZERS_MS);
  tools.collect();
  // The compiler keeps adding code for a long time, but a bounded amount.
  const spaces = getHeapSpaceStatistics().filter(({ space_name }) => !/code|trusted/.test(space_name));
  const heap = spaces.reduce((sum, { space_used_size }) => sum + space_used_size, 0);
  const buffers = process.memoryUsage().arrayBuffers;
  const { uordblks, hblkhd } = tools.mallinfo();
  const path = join(process.env['SLOPES_READINGS']!, `${process.pid}`);
  writeFileSync(`${path}.new`, JSON.stringify({ heap, buffers, malloc: uordblks + hblkhd - buffers }));
  renameSync(`${path}.new`, path);
});
