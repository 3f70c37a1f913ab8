import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dataBytesMax, heapNeededFor, heapWantedFor, MIB, memoryNeededFor } from './capacity.ts';
import { type Memory, type MemoryPlan, memoryPlan } from './plan.ts';

const GIB = 1024 * MIB;
const SHARES = Array.from({ length: 21 }, (_, i) => i / 20);

/** From 128 MiB to 64 GiB, with the heap that the program chooses, with that of Node.js, and with a small one. */
function* memories(): Generator<Memory> {
  for (let step = 0; step <= 9 * 8; step++) {
    const bytes = Math.round(128 * MIB * 2 ** (step / 8));
    const heaps = [heapWantedFor(bytes), Math.min(4 * GIB, Math.max(256 * MIB, bytes / 2)), 128 * MIB];
    for (const heapBytes of heaps) yield { bytes, heapBytes, source: 'cgroup' };
  }
}

const sized = (bytes: number): Memory => ({ bytes, heapBytes: heapWantedFor(bytes), source: 'cgroup' });

/** Every buffer at its limit, without the log. */
function buffersOf(plan: MemoryPlan): number {
  const traffic = plan.intakeBytes + plan.waitingBytes + plan.responseBytes;
  const records = Math.max(plan.recordCacheBytes, plan.backlogBytes);
  return traffic + records + plan.eventLogBytes + plan.backupBytes + 1.5 * plan.blockPoolBytes;
}

test('the program, the data, the log, the loan and all buffers at their limits fit into the memory', () => {
  for (const memory of memories()) {
    for (const heldShare of SHARES) {
      const use = { heldBytes: heldShare * dataBytesMax(memory.bytes), heapBytes: 0, logBytes: 0 };
      for (const [logShare, lentShare] of [
        [0, 0],
        [0, 1],
        [0.3, 0.5],
        [1, 0],
        [1, 1],
      ] as const) {
        const logBytes = logShare * memoryPlan(memory, use).followerLogBytes;
        const lentBytes = lentShare * memoryPlan(memory, { ...use, logBytes }).loanBytes;
        const plan = memoryPlan(memory, { ...use, logBytes, lentBytes });
        const fixed = plan.programBytes + 3 * plan.youngHalfBytes;
        const sum = fixed + use.heldBytes + Math.max(logBytes, plan.logBytes) + lentBytes + buffersOf(plan);
        assert.ok(
          sum <= memory.bytes,
          `${sum / MIB} in ${memory.bytes / MIB} MiB at ${heldShare}, ${logShare}`,
        );
        for (const [name, bytes] of Object.entries(plan))
          assert.ok(
            bytes > 0 || name === 'freeBytes' || name === 'loanBytes',
            `${name} in ${memory.bytes / MIB} MiB`,
          );
      }
    }
  }
});

test('a defragmentation takes its memory from the record cache', () => {
  for (const memory of memories()) {
    const use = { heldBytes: 0, heapBytes: 0, logBytes: 0 };
    const [usual, plan] = [memoryPlan(memory, use), memoryPlan(memory, { ...use, isDefragmenting: true })];
    assert.ok(plan.recordCacheBytes + plan.defragmentationBytes <= usual.recordCacheBytes);
  }
});

test('what is lent beyond the limit for the data leaves the program and the traffic their own parts', () => {
  for (const memory of memories()) {
    if (memory.bytes < 256 * MIB) continue;
    const plan = memoryPlan(memory, { heldBytes: memory.bytes, heapBytes: 0, logBytes: 0 });
    const traffic = plan.intakeBytes + plan.waitingBytes + plan.responseBytes;
    const sum = plan.programBytes + 3 * plan.youngHalfBytes + plan.dataBytes + plan.burstBytes + traffic;
    assert.ok(sum <= memory.bytes, `${sum / MIB} in ${memory.bytes / MIB} MiB`);
  }
});

test('lasting objects, a transaction and a full queue fit into the heap', () => {
  for (const memory of memories()) {
    const { leaseBytes, heapBurstBytes } = memoryPlan(memory);
    for (const share of SHARES) {
      const heapBytes = share * (leaseBytes + heapBurstBytes);
      const plan = memoryPlan(memory, { heldBytes: heapBytes, heapBytes, logBytes: 0 });
      const sum = 48 * MIB + heapBytes + plan.txnHeapBytes + plan.queueBytes;
      assert.ok(sum <= memory.heapBytes, `${sum / MIB} in a heap of ${memory.heapBytes / MIB} MiB`);
    }
  }
});

test('up to 3 GiB, the memory runs out before the heap that the program chooses', () => {
  for (let bytes = 128 * MIB; bytes <= 3 * GIB; bytes += 32 * MIB) {
    const { leaseBytes, dataBytes, heapBurstBytes, burstBytes } = memoryPlan(sized(bytes));
    assert.ok(leaseBytes >= dataBytes && leaseBytes + heapBurstBytes >= dataBytes + burstBytes, `${bytes}`);
  }
  assert.ok(heapWantedFor(256 * MIB) < 244 * MIB, "Node.js's own choice is enough for the smallest member");
});

test('the limits for the data are those of release 0.4', () => {
  const limits = [128, 256, 512, 1024, 2048, 8192].map((size) => Math.round(dataBytesMax(size * MIB) / MIB));
  assert.deepEqual(limits, [32, 100, 305, 714, 1534, 6656]);
});

test('a scale multiplies every budget', () => {
  const whole = memoryPlan(sized(GIB));
  const small = memoryPlan({
    bytes: MIB,
    heapBytes: whole.heapBytes / 1024,
    source: 'flag',
    scale: 1 / 1024,
  });
  for (const [name, bytes] of Object.entries(whole))
    assert.equal(small[name as keyof MemoryPlan], Math.floor(bytes / 1024), name);
});

test('the advised memory is the least step that holds the data without a warning', () => {
  for (let data = 60 * MIB; data < 100_000 * MIB; data *= 1.07) {
    const memory = memoryNeededFor(data);
    assert.ok(data <= dataBytesMax(memory) * 0.75 + 1, `${data}`);
    assert.ok(memory === 256 * MIB || data > dataBytesMax(memory - 64 * MIB) * 0.75, `${data}`);
  }
});

test('the advised heap is the least that holds the leases without a warning', () => {
  const { burstBytes } = memoryPlan(sized(8 * GIB));
  const limitWith = (heapBytes: number): number =>
    memoryPlan({ ...sized(8 * GIB), heapBytes }).leaseBytes * 0.75;
  for (let leases = 10 * MIB; leases < 2 * GIB; leases *= 1.3) {
    const heap = heapNeededFor(leases, burstBytes);
    assert.ok(leases <= limitWith(heap) + 1 && leases > limitWith(heap - MIB), `${leases}`);
  }
});
