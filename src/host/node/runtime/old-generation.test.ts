import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { growthPercent, roomAfter } from './old-generation.ts';

const MODULE = new URL('./old-generation.ts', import.meta.url).href;
const MIB = 1024 * 1024;

/** What a process asks of V8 at first, and when its heap has become large. */
function flagsSet(memoryBytes: number, nodeOptions: readonly string[] = []): string[] {
  const program = `
    import v8 from 'node:v8';
    import { syncBuiltinESMExports } from 'node:module';
    const { setFlagsFromString } = v8;
    v8.setFlagsFromString = (flag) => {
      setFlagsFromString(flag);
      console.log(flag);
    };
    syncBuiltinESMExports();
    (await import('${MODULE}')).paceOldGeneration(() => ${memoryBytes});
    globalThis.kept = new Array(20_000_000).fill(0);
    gc();
    await new Promise((resolve) => setTimeout(resolve, 100));`;
  const flags = ['--expose-gc', ...nodeOptions, '--input-type=module', '--eval', program];
  const { stdout, stderr, status } = spawnSync(process.execPath, flags, { encoding: 'utf8' });
  assert.deepEqual([status, stderr], [0, '']);
  return stdout.split('\n').filter((line) => line !== '');
}

test('the room is the same for all small heaps', () => {
  assert.deepEqual(
    [4, 16, 32, 64, 100].map((mib) => growthPercent(mib * MIB, 1024 * MIB, 32 * MIB)),
    [300, 200, 100, 50, 0],
  );
});

test('the room follows the rate of garbage', () => {
  const settledMib = (mibPerSecond: number): number => {
    let room = 32 * MIB;
    for (let i = 0; i < 10; i++) room = roomAfter(room, (1000 * room) / MIB / mibPerSecond);
    return Math.round(room / MIB);
  };
  assert.deepEqual([0.1, 8, 100, Number.POSITIVE_INFINITY].map(settledMib), [24, 40, 64, 64]);
});

test('a heap grows into no more than half of the memory that is free', () => {
  assert.deepEqual(
    [4000, 2000, 200, 0].map((mib) => growthPercent(500 * MIB, mib * MIB, 32 * MIB)),
    [0, 50, 20, 5],
  );
});

test('a heap that has become large is left to V8 again', () => {
  const flags = flagsSet(4096 * MIB);
  // The first heap is a little larger if the test runs from the source.
  assert.match(flags[0]!, /^--heap-growing-percent=[23]\d\d$/);
  assert.equal(flags.at(-1), '--heap-growing-percent=0');
});

test('with little memory, or a growth chosen on the command line, nothing is changed', () => {
  assert.deepEqual(flagsSet(512 * MIB), []);
  assert.deepEqual(flagsSet(4096 * MIB, ['--heap-growing-percent=20']), []);
});

test('the room of a burst is taken back when no marking follows', () => {
  const program = `
    import v8 from 'node:v8';
    import { syncBuiltinESMExports } from 'node:module';
    let flag, endBurst;
    v8.setFlagsFromString = (text) => (flag = text);
    v8.getHeapStatistics = () => ({ used_heap_size: ${32 * MIB} });
    syncBuiltinESMExports();
    performance.now = () => 1;
    globalThis.setTimeout = (run) => ({ unref: () => void (endBurst = run) });
    (await import('${MODULE}')).paceOldGeneration(() => ${4096 * MIB});
    gc();
    for (let i = 0; i < 100; i++) await new Promise(setImmediate);
    const during = flag;
    endBurst();
    console.log(during, flag);`;
  const flags = ['--expose-gc', '--input-type=module', '--eval', program];
  const { stdout, stderr } = spawnSync(process.execPath, flags, { encoding: 'utf8' });
  assert.equal(stdout + stderr, '--heap-growing-percent=200 --heap-growing-percent=75\n');
});
