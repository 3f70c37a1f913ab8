import assert from 'node:assert/strict';
import { test } from 'node:test';
import { etcdEntries } from '../../../tests/support/fixtures/server/entry-format.ts';
import { encodeUtf8 } from '../../base/stdx/index.ts';
import { EntryKind } from '../../raft/index.ts';
import { PutRequest, Reason, ReplicatedRequestView, RequestKind } from '../../rpc/wire/index.ts';
import { BATCH_ENTRIES_MAX } from './limits.ts';
import { MemberCounters } from './member-counters.ts';
import { Proposals } from './proposals.ts';
import type { Waiter } from './waiter.ts';

class RecordingWaiter implements Waiter {
  readonly outcomes: string[] = [];

  reply(): void {
    this.outcomes.push('reply');
  }

  finish(_code: number, message: string): void {
    this.outcomes.push(message);
  }
}

const putOf = (key: string, valueBytes = 0): Uint8Array =>
  PutRequest.toBytes(PutRequest.create({ key: encodeUtf8(key), value: new Uint8Array(valueBytes) }));

function add(proposals: Proposals, key: string, waiter: Waiter | undefined): void {
  const body = Uint8Array.of(0xff, ...putOf(key), 0xff);
  proposals.add(RequestKind.PUT, body, 1, body.length - 1, waiter);
}

const FORMAT = etcdEntries();

/** `body` is the key of the put. */
function decoded(data: Uint8Array): { id: number; kind: RequestKind; body: string } {
  const view = new ReplicatedRequestView();
  FORMAT.decodeRequest({ index: 1, term: 1, kind: EntryKind.NORMAL, data }, view);
  const { key } = PutRequest.decode(view.buf, view.requestStart, view.requestEnd);
  return { id: view.requestId, kind: view.kind, body: String.fromCharCode(...key) };
}

test('a batch holds the requests in order, with ascending ids and their own bytes', () => {
  const proposals = new Proposals(1000, etcdEntries());
  for (const text of ['a', 'b', 'c']) add(proposals, text, undefined);
  assert.equal(proposals.queuedCount, 3);
  assert.deepEqual(
    proposals.takeBatch().map((entry) => decoded(entry.data)),
    ['a', 'b', 'c'].map((body, i) => ({ id: 1001 + i, kind: RequestKind.PUT, body })),
  );
  assert.equal(proposals.queuedCount, 0);
  assert.deepEqual(proposals.takeBatch(), []);
});

test('the bytes are copied: the caller may reuse its buffer', () => {
  const proposals = new Proposals(0, etcdEntries());
  const body = putOf('first');
  proposals.add(RequestKind.PUT, body, 0, body.length, undefined);
  body.set(putOf('other'));
  assert.equal(decoded(proposals.takeBatch()[0]!.data).body, 'first');
});

test('a waiter is given out once, and only to its own request', () => {
  const proposals = new Proposals(10, etcdEntries());
  const waiter = new RecordingWaiter();
  add(proposals, 'x', waiter);
  assert.equal(proposals.take(10), undefined);
  assert.equal(proposals.take(11), waiter);
  assert.equal(proposals.take(11), undefined);
  assert.equal(proposals.waitingCount, 0);
});

test('a long queue leaves in batches of bounded length, none lost, none twice', () => {
  const proposals = new Proposals(0, etcdEntries());
  const count = 2 * BATCH_ENTRIES_MAX + 5;
  for (let i = 0; i < count; i++) add(proposals, 'x', undefined);
  const ids: number[] = [];
  const sizes: number[] = [];
  while (proposals.queuedCount > 0) {
    const batch = proposals.takeBatch();
    sizes.push(batch.length);
    ids.push(...batch.map((entry) => decoded(entry.data).id));
    // Proposals that arrive in the meantime are queued last.
    if (sizes.length === 1) add(proposals, 'late', undefined);
  }
  assert.deepEqual(sizes, [BATCH_ENTRIES_MAX, BATCH_ENTRIES_MAX, 6]);
  assert.deepEqual(
    ids,
    Array.from({ length: count + 1 }, (_, i) => i + 1),
  );
});

test('a batch ends once it is large, but always takes one', () => {
  const proposals = new Proposals(0, etcdEntries());
  const body = putOf('k', 5 * 1024 * 1024);
  for (let i = 0; i < 3; i++) proposals.add(RequestKind.PUT, body, 0, body.length, undefined);
  assert.deepEqual([proposals.takeBatch(0, 8 << 20).length, proposals.takeBatch(0, 1).length], [2, 1]);
});

test('requests beyond the bound are refused, and taken again once a batch has left', () => {
  const proposals = new Proposals(0, etcdEntries());
  const body = putOf('k', 90 * 1024 * 1024);
  for (let i = 0; i < 3; i++) proposals.add(RequestKind.PUT, body, 0, body.length, undefined);
  const refused = new RecordingWaiter();
  add(proposals, 'x', refused);
  assert.deepEqual(refused.outcomes, [Reason.TOO_MANY_REQUESTS.message]);
  assert.deepEqual([proposals.queuedCount, proposals.waitingCount], [3, 0]);
  proposals.takeBatch();
  const taken = new RecordingWaiter();
  add(proposals, 'x', taken);
  assert.deepEqual([taken.outcomes, proposals.waitingCount], [[], 1]);
});

test('requests expire by age; those not proposed yet are not proposed any more', () => {
  const proposals = new Proposals(0, etcdEntries());
  const old = new RecordingWaiter();
  const young = new RecordingWaiter();
  add(proposals, 'old', old);
  proposals.expire(0, 1000, () => Reason.TIMEOUT);
  add(proposals, 'young', young);
  proposals.expire(500, 1000, () => Reason.TIMEOUT);
  proposals.expire(999, 1000, () => Reason.TIMEOUT);
  assert.deepEqual([old.outcomes, young.outcomes], [[], []]);
  proposals.expire(1000, 1000, () => Reason.TIMEOUT);
  assert.deepEqual([old.outcomes, young.outcomes], [[Reason.TIMEOUT.message], []]);
  const [left, ...others] = proposals.takeBatch();
  assert.deepEqual([decoded(left!.data).body, others], ['young', []]);
  // Raft rejected it.
  proposals.putBack([left!]);
  proposals.expire(1500, 1000, () => Reason.TIMEOUT);
  assert.deepEqual(young.outcomes, [Reason.TIMEOUT.message]);
  assert.deepEqual([proposals.queuedCount, proposals.takeBatch()], [0, []]);
  assert.equal(proposals.take(1), undefined);
});

test('a proposed request is not forgotten with its waiter', () => {
  const proposals = new Proposals(0, etcdEntries());
  const waiter = new RecordingWaiter();
  add(proposals, 'under way', waiter);
  proposals.expire(0, 1000, () => Reason.TIMEOUT);
  assert.equal(proposals.takeBatch().length, 1);
  add(proposals, 'behind', undefined);
  proposals.expire(1000, 1000, () => Reason.TIMEOUT);
  assert.deepEqual([waiter.outcomes, proposals.queuedCount], [[Reason.TIMEOUT.message], 1]);
});

test('a request without a waiter is not proposed, and frees its space', () => {
  const proposals = new Proposals(0, etcdEntries());
  const body = putOf('k', 90 * 1024 * 1024);
  let ended = 0;
  const calls = Array.from({ length: 3 }, () => ({
    reply() {},
    finish: () => void ended++,
    finished: false,
  }));
  for (const call of calls) proposals.add(RequestKind.PUT, body, 0, body.length, call);
  calls[1]!.finished = true;
  proposals.expire(100, 1000, () => Reason.TIMEOUT);
  assert.deepEqual([proposals.queuedCount, proposals.waitingCount, ended], [2, 2, 1]);
  const taken = new RecordingWaiter();
  add(proposals, 'x', taken);
  assert.deepEqual(taken.outcomes, []);
});

test('a waiter that retries when it expires does not expire again in the same pass', () => {
  const proposals = new Proposals(0, etcdEntries());
  let asked = 0;
  const again: Waiter = {
    reply() {},
    finish() {
      asked++;
      add(proposals, 'again', again);
    },
  };
  add(proposals, 'first', again);
  proposals.expire(0, 100, () => Reason.TIMEOUT);
  proposals.expire(100, 100, () => Reason.TIMEOUT);
  assert.deepEqual([asked, proposals.waitingCount], [1, 1]);
});

test('failing everything empties queue and waiters', () => {
  const proposals = new Proposals(0, etcdEntries());
  const waiter = new RecordingWaiter();
  add(proposals, 'x', waiter);
  proposals.failAll(Reason.STOPPED);
  assert.deepEqual(waiter.outcomes, [Reason.STOPPED.message]);
  assert.deepEqual([proposals.queuedCount, proposals.waitingCount, proposals.takeBatch()], [0, 0, []]);
});

test('entries of leases pass a full queue, and the writes behind them do not seem overtaken', () => {
  const proposals = new Proposals(1000, etcdEntries(), undefined, () => 1);
  const addInTerm = (key: string, term: number): void =>
    proposals.add(RequestKind.PUT, putOf(key), 0, putOf(key).length, undefined, undefined, term);
  const keysOf = (batch: readonly { data: Uint8Array }[]) => batch.map(({ data }) => decoded(data).body);
  add(proposals, 'write', undefined);
  addInTerm('outdated', 4);
  addInTerm('lease', 5);
  assert.deepEqual(keysOf(proposals.takeAhead(5)), ['lease']);
  proposals.take(1003);
  assert.equal(proposals.appliedId, 0);
  assert.deepEqual(keysOf(proposals.takeBatch(5)), ['write']);
  proposals.take(1001);
  assert.equal(proposals.appliedId, 1001);
});

test('a proposal whose caller gives up counts as failed at once, and only once', () => {
  const counters = new MemberCounters();
  const proposals = new Proposals(0, FORMAT, counters);
  const waiter = Object.assign(new RecordingWaiter(), { finished: false });
  add(proposals, 'a', waiter);
  add(proposals, 'b', new RecordingWaiter());
  const pendingAndFailed = (): number[] => {
    const { awaited, abandoned } = counters.openProposals();
    return [awaited, counters.failedProposals + abandoned];
  };
  assert.deepEqual(pendingAndFailed(), [2, 0]);
  waiter.finished = true;
  assert.deepEqual(pendingAndFailed(), [1, 1]);
  proposals.wait(1, proposals.take(1)!);
  assert.deepEqual(pendingAndFailed(), [1, 1]);
  proposals.take(1);
  proposals.take(2);
  assert.deepEqual(pendingAndFailed(), [0, 1]);
});

test('the time that a request has waited elsewhere counts in the queue, but not once it is proposed', () => {
  const proposals = new Proposals(0, etcdEntries());
  const [proposed, queued] = [0, 0].map((arrivedAt) => Object.assign(new RecordingWaiter(), { arrivedAt }));
  add(proposals, 'proposed', proposed);
  proposals.takeBatch();
  add(proposals, 'queued', queued);
  for (const now of [900, 1001]) proposals.expire(now, 1000, () => Reason.TIMEOUT);
  assert.deepEqual([proposed!.outcomes, queued!.outcomes], [[], [Reason.TIMEOUT.message]]);
  assert.equal(proposals.queuedCount, 0);
});
