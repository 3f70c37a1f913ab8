import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Reason, type Refusal } from '../../rpc/wire/index.ts';
import { MemberCounters } from './member-counters.ts';
import { ReadBarrier } from './read-barrier.ts';

class Reads {
  readonly barrier = new ReadBarrier(100n);
  /** The result of each read, in order of completion. */
  readonly outcomes: string[] = [];

  add(name: string, now = 0): void {
    this.barrier.add((refusal: Refusal | undefined) => {
      this.outcomes.push(refusal === undefined ? name : `${name}: ${refusal.message}`);
    }, now);
  }
}

test('one read index request serves all earlier reads, and later reads wait for the next', () => {
  const reads = new Reads();
  assert.equal(reads.barrier.nextContext(0), undefined);
  reads.add('a');
  reads.add('b');
  assert.equal(reads.barrier.nextContext(0), 101n);
  reads.add('c');
  assert.equal(reads.barrier.nextContext(0), undefined, 'a near leader gets one request at a time');
  reads.barrier.confirm(101n, 5, 0);
  reads.barrier.release(5);
  assert.deepEqual(reads.outcomes, ['a', 'b']);
  assert.equal(reads.barrier.nextContext(0), 102n);
  reads.barrier.confirm(102n, 5, 0);
  reads.barrier.release(5);
  assert.deepEqual(reads.outcomes, ['a', 'b', 'c']);
  assert.ok(reads.barrier.isIdle);
});

test('a confirmed read waits until its index is applied', () => {
  const reads = new Reads();
  reads.add('a');
  reads.barrier.confirm(reads.barrier.nextContext(0)!, 7, 0);
  reads.barrier.release(6);
  assert.deepEqual(reads.outcomes, []);
  reads.barrier.release(7);
  assert.deepEqual(reads.outcomes, ['a']);
});

test('a response to an older request releases only the reads that were waiting when it was sent', () => {
  const reads = new Reads();
  reads.add('a');
  const first = reads.barrier.nextContext(0)!;
  reads.add('b');
  reads.barrier.reask(0);
  const second = reads.barrier.nextContext(0)!;
  assert.notEqual(first, second, 'contexts are never used twice');
  reads.barrier.confirm(first, 9, 0);
  reads.barrier.release(10);
  assert.deepEqual(reads.outcomes, ['a']);
  reads.add('c');
  assert.equal(reads.barrier.nextContext(0), undefined, 'the second question is open');
  reads.barrier.confirm(second, 9, 0);
  reads.barrier.release(10);
  assert.deepEqual(reads.outcomes, ['a', 'b']);
  reads.barrier.confirm(first, 9, 0);
  reads.barrier.confirm(second, 9, 0);
  reads.barrier.release(10);
  assert.deepEqual(reads.outcomes, ['a', 'b']);
});

test('a response that arrives after the retry interval still counts', () => {
  const reads = new Reads();
  reads.add('a');
  const contexts: bigint[] = [];
  for (let now = 0; now < 2000; now += 500) {
    contexts.push(reads.barrier.nextContext(now)!);
    reads.barrier.reask(now);
  }
  reads.barrier.confirm(contexts[0]!, 3, 0);
  reads.barrier.release(3);
  assert.deepEqual(reads.outcomes, ['a']);
  reads.add('b', 2000);
  assert.equal(reads.barrier.nextContext(2000), contexts[3]! + 1n, 'nobody waits for the other answers');
});

test('reads of a dropped request are retried first', () => {
  const reads = new Reads();
  reads.add('a');
  const context = reads.barrier.nextContext(0)!;
  reads.add('b');
  reads.barrier.drop(context);
  reads.barrier.confirm(reads.barrier.nextContext(0)!, 1, 0);
  reads.barrier.release(1);
  assert.deepEqual(reads.outcomes, ['a', 'b']);
});

test('a read times out by its own age, however often its request was dropped', () => {
  const reads = new Reads();
  reads.add('old', 0);
  for (let now = 0; now < 1000; now += 100) {
    reads.barrier.drop(reads.barrier.nextContext(0)!);
    if (now === 500) reads.add('young', now);
    reads.barrier.expire(now, 1000);
  }
  assert.deepEqual(reads.outcomes, []);
  reads.barrier.expire(1000, 1000);
  assert.deepEqual(reads.outcomes, [`old: ${Reason.TIMEOUT.message}`]);
  reads.barrier.expire(1500, 1000);
  assert.deepEqual(reads.outcomes.slice(1), [`young: ${Reason.TIMEOUT.message}`]);
  assert.ok(reads.barrier.isIdle);
});

test('a request without a response does not block later ones', () => {
  const reads = new Reads();
  reads.add('lost', 0);
  const lost = reads.barrier.nextContext(0)!;
  reads.add('next', 900);
  reads.barrier.expire(1000, 1000);
  assert.deepEqual(reads.outcomes, [`lost: ${Reason.TIMEOUT.message}`]);
  const context = reads.barrier.nextContext(0)!;
  reads.barrier.confirm(lost, 1, 0);
  reads.barrier.release(5);
  assert.equal(reads.outcomes.length, 1);
  reads.barrier.confirm(context, 5, 0);
  reads.barrier.release(5);
  assert.deepEqual(reads.outcomes.slice(1), ['next']);
});

test('a confirmed read expires too when the state does not get there', () => {
  const reads = new Reads();
  reads.add('a', 0);
  reads.barrier.confirm(reads.barrier.nextContext(0)!, 50, 0);
  reads.barrier.expire(1000, 1000);
  assert.deepEqual(reads.outcomes, [`a: ${Reason.TIMEOUT.message}`]);
  reads.barrier.release(50);
  assert.equal(reads.outcomes.length, 1);
  assert.ok(reads.barrier.isIdle);
});

test('failing everything reaches reads in every state, each once', () => {
  const reads = new Reads();
  reads.add('confirmed');
  reads.barrier.confirm(reads.barrier.nextContext(0)!, 9, 0);
  reads.add('asked');
  reads.barrier.nextContext(0);
  reads.add('waiting');
  reads.barrier.failAll(Reason.STOPPED);
  const stopped = Reason.STOPPED.message;
  assert.deepEqual(reads.outcomes, [`confirmed: ${stopped}`, `asked: ${stopped}`, `waiting: ${stopped}`]);
  reads.barrier.release(9);
  assert.equal(reads.outcomes.length, 3);
  assert.ok(reads.barrier.isIdle);
});

test('slow and failed read index requests are counted', () => {
  const counters = new MemberCounters();
  const barrier = new ReadBarrier(0n, counters);
  barrier.add(() => {}, 0);
  barrier.nextContext(0);
  barrier.reask(-1);
  assert.deepEqual([counters.slowReadIndexes, counters.failedReadIndexes], [0, 0], 'it is not due');
  barrier.reask(0);
  assert.deepEqual([counters.slowReadIndexes, counters.failedReadIndexes], [1, 0]);
  barrier.drop(barrier.nextContext(10)!);
  assert.deepEqual([counters.slowReadIndexes, counters.failedReadIndexes], [1, 1]);
  barrier.expire(100, 100);
  assert.deepEqual([counters.slowReadIndexes, counters.failedReadIndexes], [2, 1], 'the read is too old');
});

test('a response to a request of an earlier run serves no read', () => {
  const reads = new Reads();
  reads.add('a');
  reads.barrier.nextContext(0);
  reads.barrier.confirm(9000n, 5, 0);
  reads.barrier.release(5);
  assert.deepEqual(reads.outcomes, []);
});

/** Its last round trip has taken 40 ms, and ended at 40. */
function distantReads(): Reads {
  const reads = new Reads();
  reads.add('first');
  reads.barrier.confirm(reads.barrier.nextContext(0)!, 1, 40);
  reads.barrier.release(1);
  reads.outcomes.length = 0;
  return reads;
}

/** Adds a read in each millisecond, and returns when requests were sent. None gets a response. */
function requestTimes(reads: Reads, from: number, until: number): number[] {
  const times: number[] = [];
  for (let now = from; now < until; now++) {
    reads.add(`${now}`, now);
    if (reads.barrier.nextContext(now) !== undefined) times.push(now);
  }
  return times;
}

test('requests to a distant leader overlap, and each serves only the reads before it', () => {
  const reads = distantReads();
  assert.deepEqual(requestTimes(reads, 100, 112), [100, 105, 110]);
  assert.equal(reads.barrier.nextRequestAt, 115);
  reads.barrier.confirm(103n, 1, 145);
  reads.barrier.release(1);
  assert.deepEqual(reads.outcomes, ['100', '101', '102', '103', '104', '105']);
});

test('a silent leader gets a limited number of requests until they are retried', () => {
  const reads = distantReads();
  assert.equal(requestTimes(reads, 100, 600).length, 16);
  reads.barrier.reask(100);
  assert.deepEqual(requestTimes(reads, 600, 606), [600, 605]);
});

test('only the newest of overlapping requests is retried when it is dropped', () => {
  const reads = distantReads();
  requestTimes(reads, 100, 111);
  reads.barrier.drop(102n);
  assert.equal(reads.barrier.nextContext(120), undefined);
  reads.barrier.drop(104n);
  assert.equal(reads.barrier.nextContext(120), 105n);
});
