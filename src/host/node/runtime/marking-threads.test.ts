import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { needsHelpers } from './marking-threads.js';

const MIB = 2 ** 20;

test('the helpers mark a large heap or a busy one, and a load in between changes nothing', () => {
  const choices = (intervalMs: number, heapBytes: number) =>
    [true, false].map((hasHelpers) => needsHelpers(hasHelpers, intervalMs, heapBytes));
  assert.deepEqual(choices(20_000, 20 * MIB), [false, false]);
  assert.deepEqual(choices(1000, 20 * MIB), [true, true]);
  assert.deepEqual(choices(20_000, 100 * MIB), [true, true]);
  assert.deepEqual(choices(5000, 20 * MIB), [true, false]);
  assert.deepEqual(choices(20_000, 56 * MIB), [true, false]);
});

test('this V8 follows each change, and survives many of them while it allocates', () => {
  const program = `
    import { chooseMarkingThreads } from '${new URL('./marking-threads.js', import.meta.url).href}';
    let clock = 0;
    chooseMarkingThreads(() => clock);
    const kept = [];
    for (let phase = 0; phase < 8; phase++) {
      const isRare = phase % 2 === 0;
      for (let round = 0; round < 12; round++) {
        if (round === 8) process.stdout.write('phase ' + isRare + '\\n');
        clock += isRare ? 20_000 : 1;
        for (let i = 0; i < 20_000; i++) kept[(round * 7919 + i) % 100_000] = { i, list: [kept.length] };
        // This many bytes of buffers begin a marking.
        const buffers = [Buffer.allocUnsafeSlow(70 << 20), Buffer.allocUnsafeSlow(70 << 20)];
        await new Promise((resolve) => setTimeout(resolve, 20, buffers));
      }
      await new Promise((resolve) => setTimeout(resolve, 50));
      process.stdout.write('end\\n');
    }`;
  const flags = ['--trace-gc-nvp', '--input-type=module', '--eval', program];
  const { stdout, stderr, status } = spawnSync(process.execPath, flags, {
    encoding: 'utf8',
    maxBuffer: 64 * MIB,
  });
  assert.deepEqual([status, stderr], [0, '']);
  const helpersMs = (isRare: boolean): number[] =>
    [...stdout.matchAll(new RegExp(`^phase ${isRare}$.*?^end$`, 'gms'))]
      .flatMap(([phase]) => [...phase.matchAll(/"background.mark":([\d.]+)/g)])
      .map(([, ms]) => Number(ms));
  // The helpers may also join a marking's last step.
  assert.ok(Math.min(...helpersMs(true)) < 0.1, `${helpersMs(true)}`);
  assert.ok(Math.max(...helpersMs(false)) > 1, `${helpersMs(false)}`);
});
