import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { LoadEnds } from './spare-memory.ts';

const MODULE = new URL('./spare-memory.ts', import.meta.url).href;
const MIB = 1024 * 1024;

/** The numbers of the looks at which memory is given back, if the process has used so many ms between two of them. */
function endsIn(usedMs: readonly number[]): number[] {
  const ends = new LoadEnds();
  let cpuMs = 0;
  return usedMs.flatMap((used, look) => {
    cpuMs += used;
    return ends.look(cpuMs) ? [look] : [];
  });
}

test('memory is given back once after each load, when it has been quiet for a while', () => {
  const quiet = Array<number>(20).fill(100);
  assert.deepEqual(endsIn(quiet), [], 'a member without a load has nothing to give');
  assert.deepEqual(endsIn([2000, ...quiet]), [3]);
  assert.deepEqual(endsIn([2000, 100, 100, 2000, ...quiet, 700, ...quiet]), [6, 27]);
});

/**
 * Keeps one of sixteen buffers, so that what is free lies between them; prints the memory before and after. The prompt's own
 * 80 MiB, which take no pages, may outlive the collection.
 */
const PROGRAM = `
  import { readFileSync } from 'node:fs';
  import { promptCollection } from '${MODULE}';
  import { systemAllocator } from '${new URL('./allocator.ts', import.meta.url).href}';
  const anonymous = () => Number(/RssAnon:\\s+(\\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))[1]) * 1024;
  let all = Array.from({ length: 2048 }, () => new Uint8Array(65_536).fill(1));
  const kept = all.filter((_, i) => i % 16 === 0);
  all = undefined;
  const before = anonymous();
  promptCollection();
  while (process.memoryUsage().arrayBuffers > 96 * 1024 * 1024) await new Promise((resolve) => setTimeout(resolve, 50));
  await systemAllocator()?.trimInPool();
  const trimmed = systemAllocator() !== undefined;
  console.log(JSON.stringify({ trimmed, given: before - anonymous(), kept: kept.length }));`;

test('an idle process collects garbage and returns free memory to the system', {
  skip: process.platform !== 'linux',
}, (t) => {
  const flags = ['--input-type=module', '--eval', PROGRAM];
  const { stdout, stderr } = spawnSync(process.execPath, flags, { encoding: 'utf8', timeout: 60_000 });
  assert.equal(stderr, '');
  const { trimmed, given } = JSON.parse(stdout) as { trimmed: boolean; given: number };
  if (!trimmed) return t.skip('another C library than glibc');
  assert.ok(given > 64 * MIB, `${given} bytes of 120 MiB`);
});
