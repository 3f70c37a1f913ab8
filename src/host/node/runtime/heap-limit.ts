/** The limit of V8's old generation, at which V8 aborts the process. It is fixed when the process starts. */
import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { resourceLimits } from 'node:worker_threads';
import { nodeOptions } from './node-options.ts';

const MIB = 2 ** 20;
/** V8 reports the sum of both generations. By default the young one is at most this share of the memory that Node.js sees. */
const YOUNG_SHARE_MAX = 3 / 64;
const YOUNG_BYTES_MAX = 192 * MIB;
/** No default makes the young generation a larger part of the sum. */
const OLD_SHARE_MIN = 1 / 4;

/** True if the operator has given the heap a size. */
export function isHeapSizeGiven(options = nodeOptions()): boolean {
  return /--max[-_](old[-_]space|heap)[-_]size/.test(options);
}

/** The last value of an option in MiB, or 0. */
function sizeOf(option: string, options: string): number {
  const matches = options.matchAll(new RegExp(`--${option.replaceAll('-', '[-_]')}="?(\\d+)`, 'g'));
  return Number([...matches].at(-1)?.[1] ?? 0) * MIB;
}

/** The result may be a little too small, but is never too large. */
export function oldGenerationBytes(totalBytes: number, visibleBytes: number, options: string): number {
  const given = sizeOf('max-old-space-size', options);
  // A percentage overrides a size, and an option that is set at run time has no effect.
  if (given > 0 && given <= totalBytes && !/size[-_]percentage/.test(options)) return given;
  const young =
    3 * sizeOf('max-semi-space-size', options) || Math.min(YOUNG_BYTES_MAX, visibleBytes * YOUNG_SHARE_MAX);
  return Math.floor(Math.max(totalBytes - young, totalBytes * OLD_SHARE_MIN));
}

let known: number | undefined;

export function heapLimitBytes(): number {
  known ??= Math.min(
    oldGenerationBytes(
      getHeapStatistics().heap_size_limit,
      Math.min(process.constrainedMemory?.() || Number.POSITIVE_INFINITY, totalmem()),
      nodeOptions(),
    ),
    (resourceLimits?.maxOldGenerationSizeMb ?? Number.POSITIVE_INFINITY) * MIB,
  );
  return known;
}
