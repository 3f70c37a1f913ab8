import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Refusals } from '../../base/platform/index.ts';
import { EntryKind } from '../../raft/index.ts';
import { ForwardedProposals } from './forwarded-proposals.ts';

const MB = 1_000_000;

function setUp(bytesMax = Number.POSITIVE_INFINITY) {
  const refusals = new Refusals({ now: () => 0, wallTime: () => 0 });
  const queue = new ForwardedProposals(refusals, () => bytesMax);
  /** `b2` is the second proposal of member b. Each has a megabyte. */
  const add = (names: string, now = 0): void => {
    for (const name of names.split(' ')) {
      const entries = [{ kind: EntryKind.NORMAL, data: new Uint8Array(MB).fill(Number(name[1]), 0, 1) }];
      queue.add({ kind: 'propose', from: BigInt(`0x${name[0]}`), to: 1n, entries }, now);
    }
  };
  const take = (bytesEach = Number.POSITIVE_INFINITY, countMax = Number.POSITIVE_INFINITY): string => {
    const names: string[] = [];
    queue.offer(
      (member) => (member === 0xdn ? 0 : bytesEach),
      ({ message }) => {
        if (names.length === countMax) return false;
        names.push(`${message.from.toString(16)}${message.entries[0]!.data[0]}`);
        return true;
      },
    );
    return names.join(' ');
  };
  return { queue, add, take, dropped: () => refusals.totals.get('proposal-queue')?.count ?? 0 };
}

test('each member gets an equal turn, and proposals keep the order of their arrival', () => {
  const { queue, add, take } = setUp();
  add('a1 a2 b1 a3 a4 a5 c1 b2 b3');
  assert.deepEqual([take(2 * MB), take(2 * MB), take(2 * MB)], ['a1 a2 b1 c1 b2', 'a3 a4 b3', 'a5']);
  assert.deepEqual([queue.isEmpty, queue.bytes], [true, 0]);
});

test('a member without a turn does not hold up the others', () => {
  const { queue, add, take } = setUp();
  add('d1 a1');
  assert.deepEqual([take(), queue.isEmpty], ['a1', false]);
});

test('no proposal passes one that was refused', () => {
  const { add, take } = setUp();
  add('a1 b1 a2');
  assert.deepEqual([take(9 * MB, 1), take()], ['a1', 'b1 a2']);
});

test('a full queue drops the newest proposals of the member that has most waiting', () => {
  const { add, take, dropped } = setUp(5.5 * MB);
  add('a1 a2 a3 a4 a5 a6 b1 c1');
  assert.deepEqual([take(), dropped()], ['a1 a2 a3 b1 c1', 3]);
});

test('a proposal that is larger than the queue gets through an empty one', () => {
  const { add, take } = setUp(1000);
  add('a1');
  assert.equal(take(1), 'a1');
});

test('old proposals expire', () => {
  const { queue, add, take } = setUp();
  add('a1 b1', 100);
  add('a2', 200);
  queue.expire(100);
  assert.deepEqual([take(), queue.bytes], ['a2', 0]);
});
