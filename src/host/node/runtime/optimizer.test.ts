import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { OptimizerNeed } from './optimizer.ts';

const at = (atMs: number, cpuMs: number, operations = 0) => ({ atMs, cpuMs, operations });

test('the optimizer is due when the process is busy, or has worked long enough', () => {
  const need = new OptimizerNeed(at(0, 500));
  assert.equal(need.isDue(at(100, 600)), false, 'too short to tell');
  assert.equal(need.isDue(at(1000, 900)), false);
  assert.equal(need.isDue(at(2000, 1800)), true);
  assert.equal(new OptimizerNeed(at(0, 500)).isDue(at(600_000, 10_400)), false);
  assert.equal(new OptimizerNeed(at(0, 500)).isDue(at(600_000, 10_500)), true);
});

test('the optimizer is due at a high request rate, however little CPU time the process gets', () => {
  const need = new OptimizerNeed(at(0, 0, 70_000));
  assert.equal(need.isDue(at(1000, 300, 71_000)), false);
  assert.equal(need.isDue(at(2000, 600, 76_000)), true);
});

test('this V8 optimizes nothing for a small store or a quiet member, and does again later', () => {
  const program = `
    import { postponeOptimizer, skipOptimizerFor } from '${new URL('./optimizer.ts', import.meta.url).href}';
    const OPTIMIZED = 8;
    const becomesOptimized = (step) => {
      let sum = 0;
      for (let i = 0; i < 200_000; i++) sum = step(sum, i);
      return (%GetOptimizationStatus(step) & OPTIMIZED) !== 0;
    };
    skipOptimizerFor(2 ** 30);
    console.log(becomesOptimized((a, b) => a | b));
    skipOptimizerFor(2 ** 20);
    console.log(becomesOptimized((a, b) => a & b));
    await new Promise((resolve) => setTimeout(resolve, 2100));
    console.log(becomesOptimized((a, b) => (a - b) | 0));
    let cpuMs = 0;
    process.cpuUsage = () => ({ user: cpuMs * 1000, system: 0 });
    postponeOptimizer(() => 0);
    console.log(becomesOptimized((a, b) => (a + b) | 0));
    cpuMs = 60_000;
    await new Promise((resolve) => setTimeout(resolve, 600));
    gc();
    await new Promise((resolve) => setTimeout(resolve, 100));
    console.log(becomesOptimized((a, b) => a ^ b));`;
  const flags = [
    '--allow-natives-syntax',
    '--no-concurrent-recompilation',
    '--no-use-osr',
    '--no-turbo-inlining',
    '--no-maglev',
    '--expose-gc',
  ];
  const { stdout, stderr } = spawnSync(
    process.execPath,
    [...flags, '--input-type=module', '--eval', program],
    { encoding: 'utf8' },
  );
  assert.deepEqual([stdout, stderr], ['true\nfalse\ntrue\nfalse\ntrue\n', '']);
});

test('a function that became hot while the optimizer was off is fully optimized later', () => {
  const program = `
    import { postponeOptimizer } from '${new URL('./optimizer.ts', import.meta.url).href}';
    const step = (a, b) => (a + b) | 0;
    const isFullyOptimized = () => {
      for (let i = 0, sum = 0; i < 2_000_000; i++) sum = step(sum, i);
      return %ActiveTierIsTurbofan(step);
    };
    %NeverOptimizeFunction(isFullyOptimized);
    let cpuMs = 0;
    process.cpuUsage = () => ({ user: cpuMs * 1000, system: 0 });
    postponeOptimizer(() => 0);
    console.log(isFullyOptimized());
    cpuMs = 60_000;
    await new Promise((resolve) => setTimeout(resolve, 600));
    gc();
    await new Promise((resolve) => setTimeout(resolve, 100));
    console.log(isFullyOptimized());`;
  const flags = [
    '--allow-natives-syntax',
    '--no-concurrent-recompilation',
    '--expose-gc',
    '--input-type=module',
  ];
  const { stdout, stderr } = spawnSync(process.execPath, [...flags, '--eval', program], { encoding: 'utf8' });
  assert.deepEqual([stdout, stderr], ['false\ntrue\n', '']);
});
