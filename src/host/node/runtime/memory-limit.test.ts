import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { isHeapSizeGiven, oldGenerationBytes } from './heap-limit.ts';
import { freeBytes, systemLimit } from './memory-limit.ts';

const MIB = 2 ** 20;
const V1_NO_LIMIT = '9223372036854771712';

/** On a machine of 1,000 bytes. */
function limitWith(groups: string, files: Record<string, string>): string {
  const read = (path: string): string =>
    path === '/proc/self/cgroup' ? groups : (files[path.replace('/sys/fs/cgroup/', '')] ?? '');
  const { bytes, source } = systemLimit(read, 1000);
  return `${bytes} ${source}`;
}

test('in version 2, the smallest limit of a group and of those above it counts', () => {
  assert.equal(limitWith('', {}), '1000 machine');
  assert.equal(limitWith('0::/', { 'memory.max': '500', 'memory.high': 'max' }), '500 cgroup');
  assert.equal(limitWith('0::/', { 'memory.max': '5000' }), '1000 machine');
  assert.equal(limitWith('0::/a', { 'a/memory.max': '500', 'a/memory.high': '400' }), '400 cgroup');
  assert.equal(limitWith('0::/a/b', { 'a/b/memory.max': 'max', 'a/memory.max': '300' }), '300 parent-cgroup');
  assert.equal(limitWith('0::/a/b', { 'a/b/memory.max': '200', 'a/memory.max': '300' }), '200 cgroup');
  assert.equal(limitWith('0::/a:b:c', { 'a:b:c/memory.max': '200' }), '200 cgroup');
});

test('the free memory is what the fullest group has beside what the kernel cannot reclaim', () => {
  const files: Record<string, string> = {
    '/proc/meminfo': 'MemAvailable:  1 kB',
    '/proc/self/cgroup': '0::/a/b',
    'a/b/memory.max': '500',
    'a/b/memory.stat': 'anon 100\nfile 400\nshmem 50\nanon_thp 100',
    'a/memory.max': '900',
  };
  const read = (path: string): string => files[path.replace('/sys/fs/cgroup/', '')] ?? '';
  assert.equal(freeBytes(read), 350);
  files['a/memory.stat'] = 'anon 800';
  assert.equal(freeBytes(read), 100);
  files['/proc/self/cgroup'] = '';
  assert.equal(freeBytes(read), 1024);
});

test('in version 1, so do the groups that a container cannot see', () => {
  const groups = '5:cpu:/x\n4:memory:/a/b\n0::/';
  const own = { 'memory/a/b/memory.limit_in_bytes': V1_NO_LIMIT };
  assert.equal(limitWith(groups, own), '1000 machine');
  assert.equal(limitWith(groups, { ...own, 'memory/a/memory.limit_in_bytes': '300' }), '300 parent-cgroup');
  const container = (inherited: number) => ({
    'memory/memory.limit_in_bytes': '400',
    'memory/memory.stat': `cache 1\nhierarchical_memory_limit ${inherited}\nhierarchical_memsw_limit 9`,
  });
  assert.equal(limitWith(groups, container(400)), '400 cgroup');
  assert.equal(limitWith(groups, container(300)), '300 parent-cgroup');
});

test('a limit stays while its files cannot be read', () => {
  const before = { bytes: 500, source: 'cgroup' } as const;
  assert.deepEqual(
    systemLimit(() => '', 1000, before),
    before,
  );
  assert.equal(systemLimit((path) => (path.startsWith('/proc') ? '0::/' : 'max'), 1000, before).bytes, 1000);
});

test('a reservation is not a limit', () => {
  assert.equal(
    limitWith('0::/', { 'memory.max': '500', 'memory.low': '9', 'memory.min': '9' }),
    '500 cgroup',
  );
  const files = { 'memory/memory.limit_in_bytes': '500', 'memory/memory.soft_limit_in_bytes': '9' };
  assert.equal(limitWith('4:memory:/', files), '500 cgroup');
});

test("the heap's limit leaves out the young generation", () => {
  const old = (total: number, visible: number, options = ''): number =>
    oldGenerationBytes(total * MIB, visible * MIB, options) / MIB;
  assert.deepEqual([old(259, 256), old(560, 1024), old(4288, 65_536)], [247, 512, 4096]);
  assert.equal(old(292, 65_536, '--max-old-space-size=900 --max_old_space_size=100'), 100);
  assert.equal(old(896, 1024, '--max-semi-space-size=128'), 512);
  assert.equal(old(560, 1024, '--max-old-space-size=100 --max-old-space-size-percentage=50'), 512);
  const given = ['--max-heap-size=9', '--max-old-space-size-percentage=9', '--max-semi-space-size=9'];
  assert.deepEqual(given.map(isHeapSizeGiven), [true, true, false]);
});

test('a worker thread has the heap that it was given', () => {
  const module = JSON.stringify(new URL('./heap-limit.ts', import.meta.url).href);
  const work = `import(${module}).then((heap) => console.log(String(heap.heapLimitBytes())))`;
  const program = `new worker_threads.Worker(${JSON.stringify(work)}, { eval: true, resourceLimits: { maxOldGenerationSizeMb: 90 } })`;
  const bytes = Number(execFileSync(process.execPath, ['-e', program], { encoding: 'utf8' }));
  assert.ok(bytes > 0 && bytes <= 90 * MIB, `${bytes}`);
});
