import assert from 'node:assert/strict';
import { test } from 'node:test';
import { coreShare } from './core-share.ts';

const shareWith = (groups: string, files: Record<string, string>): number =>
  coreShare((path) =>
    path === '/proc/self/cgroup' ? groups : (files[path.replace('/sys/fs/cgroup/', '')] ?? ''),
  );

test('the smallest quota of a group and of those above it counts', () => {
  assert.equal(shareWith('', {}), 1);
  assert.equal(shareWith('0::/', { 'cpu.max': '400000 100000' }), 1);
  assert.equal(shareWith('0::/a/b', { 'a/b/cpu.max': 'max 100000', 'a/cpu.max': '20000 100000' }), 0.2);
  const old = {
    'cpu/a/cpu.cfs_quota_us': '5000',
    'cpu/a/cpu.cfs_period_us': '10000',
    'cpu/cpu.cfs_quota_us': '-1',
  };
  assert.equal(shareWith('3:cpuset:/x\n2:cpu,cpuacct:/a\n0::/', old), 0.5);
});
