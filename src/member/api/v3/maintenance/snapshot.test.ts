import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mock, test } from 'node:test';
import { FakeCall } from '../../../../../tests/support/fixtures/api/service-fixture.ts';
import type { Timer } from '../../../../base/platform/index.ts';
import { concatBytes, encodeUtf8 } from '../../../../base/stdx/index.ts';
import type { MethodHandler } from '../../../../rpc/transport/index.ts';
import { Reason, SnapshotPiece, SnapshotResponse } from '../../../../rpc/wire/index.ts';
import { BoltFile, bytesSource } from '../../../../store/bolt/index.ts';
import type { BackendSnapshot } from '../../../../store/mvcc/index.ts';
import { MemoryBackend } from '../../../../store/storage/index.ts';
import { MemberCounters, type ReadContinuation } from '../../../server/index.ts';
import type { ApiContext } from '../context.ts';
import {
  SNAPSHOT_ASK_AGAIN_MS,
  SNAPSHOT_BLOB_BYTES,
  SNAPSHOT_MAJORITY_WAIT_MS,
  SNAPSHOT_STALL_MS,
  SNAPSHOT_STREAMS_MAX,
} from '../limits.ts';
import { snapshotService } from './snapshot.ts';
import { type Digest, SnapshotStream } from './snapshot-stream.ts';

const newSha256 = () => createHash('sha256');

/** Runs deferred work on demand. */
class ManualClock {
  readonly #work: (() => void)[] = [];
  readonly timers = new Map<() => void, number>();
  now = (): number => 0;
  wallTime = (): number => 0;
  defer(fn: () => void): void {
    this.#work.push(fn);
  }
  setTimer(ms: number, fn: () => void): Timer {
    this.timers.set(fn, ms);
    return { cancel: () => void this.timers.delete(fn) };
  }
  run(): number {
    let turns = 0;
    for (let fn = this.#work.shift(); fn !== undefined; fn = this.#work.shift(), turns++) fn();
    return turns;
  }
}

/** A caller that takes `room` messages before it is too slow. */
class SlowCall extends FakeCall {
  responses = Infinity;
  override send(message: Uint8Array, start: number, end: number): boolean {
    super.send(message, start, end);
    return --this.responses > 0;
  }
}

async function fixture(newDigest: () => Digest = newSha256) {
  const backend = new MemoryBackend();
  await backend.commit((tx) => {
    for (let i = 0; i < 3000; i++) tx.put('key', encodeUtf8(`k${i}`), new Uint8Array(100).fill(i));
  });
  let open = 0;
  const view = backend.snapshot();
  const counted: BackendSnapshot = {
    get: (table, key) => view.get(table, key),
    scan: (table, from, to, visit) => view.scan(table, from, to, visit),
    close: () => {
      open--;
      view.close();
    },
  };
  open++;
  const clock = new ManualClock();
  const call = new SlowCall();
  let ends = 0;
  const stream = new SnapshotStream(call, counted, clock, newDigest, {
    onMeasured: () => {},
    onEnd: () => void ends++,
  });
  return { clock, call, stream, views: () => open, ends: () => ends };
}

test('the blobs are a file, and the last one its hash', async () => {
  const { clock, call, views, ends } = await fixture();
  assert.ok(clock.run() > 5, 'the work is done in slices');
  assert.deepEqual([call.status, views(), ends()], ['0', 0, 1]);
  const messages = call.messages.map((message) => SnapshotResponse.decode(message));
  const blobs = messages.map((message) => message.blob);
  const hash = blobs.pop()!;
  const file = concatBytes(blobs);
  assert.deepEqual(hash, new Uint8Array(createHash('sha256').update(file).digest()));
  let remaining = file.length;
  for (const [i, blob] of blobs.entries()) {
    assert.ok(blob.length === SNAPSHOT_BLOB_BYTES || i === blobs.length - 1);
    assert.equal(messages[i]!.remainingBytes, (remaining -= blob.length));
  }
  assert.equal(messages[messages.length - 1]!.remainingBytes, 0);
  const cursor = new BoltFile(bytesSource(file)).bucket(encodeUtf8('key'))!;
  let records = 0;
  while (cursor.next()) records++;
  assert.equal(records, 3000);
});

test('nothing is prepared for a caller that does not read, and all of it comes when it does', async () => {
  const whole = await fixture();
  whole.clock.run();
  const { clock, call } = await fixture();
  for (let rounds = 0; call.status === undefined; rounds++) {
    assert.ok(rounds < 1000);
    call.responses = 1;
    const sent = call.messages.length;
    clock.run();
    assert.ok(call.messages.length <= sent + 2);
    assert.equal(clock.run(), 0, 'no work is done while the caller is slow');
    call.onDrain?.();
  }
  assert.deepEqual(call.messages, whole.call.messages);
});

test('a client that stops reading times out, and its view is released', async () => {
  const { clock, call, views, ends } = await fixture();
  call.responses = 1;
  clock.run();
  assert.deepEqual([...clock.timers.values()], [SNAPSHOT_STALL_MS]);
  for (const fire of clock.timers.keys()) fire();
  assert.match(call.status!, /^10 /);
  assert.deepEqual([views(), ends()], [0, 1]);
});

test('a client that disconnects releases the view at once', async () => {
  const { clock, call, views, ends } = await fixture();
  call.responses = 2;
  clock.run();
  call.onCancel?.();
  call.onDrain?.();
  clock.run();
  assert.deepEqual([views(), ends(), clock.timers.size], [0, 1, 0]);
});

/** The service on a machine that has applied up to 5, a log of writes up to 9, and a backend with a given commit. */
async function service(isRoot: boolean) {
  const backend = new MemoryBackend();
  const clock = new ManualClock();
  const commit = (index: number): Promise<void> =>
    backend.commit((tx) => tx.put('meta', encodeUtf8('applied'), Uint8Array.of(index, 1)));
  await commit(4);
  const maintenance = { commitBackend: mock.fn() };
  const more = { requestTimeoutMs: 7000, snapshots: { durableIndex: 4 }, fail: mock.fn() };
  const readBarrier = mock.fn((read: ReadContinuation) => read(undefined));
  const context = {
    log: { log: () => {} },
    traffic: { responses: { bytesMax: Number.POSITIVE_INFINITY } },
    member: {
      clock,
      maintenance,
      counters: new MemberCounters(),
      hasLeader: true,
      isLearner: true,
      readBarrier,
      writesAfter: (index: number) => 9 - index,
      ...more,
    },
    machine: {
      appliedIndex: 5,
      store: { withSnapshot: (own: (view: unknown) => void) => own(backend.snapshot()) },
      auth: { enabled: !isRoot },
      permissions: { admin: () => (isRoot ? undefined : 'permission-denied') },
    },
  } as unknown as ApiContext;
  const [[path, method]] = snapshotService(context, { backend, newSha256 }) as [[string, MethodHandler]];
  assert.equal(path, '/etcdserverpb.Maintenance/Snapshot');
  const begin = (call = new FakeCall()): FakeCall => {
    assert.ok(method.kind === 'stream');
    method.handle(call);
    call.onMessage!(new Uint8Array(0), 0, 0);
    return call;
  };
  /** Fires what waits for time to pass, and does the work. */
  const pass = (): void => {
    for (const fire of [...clock.timers.keys()]) {
      clock.timers.delete(fire);
      fire();
    }
    clock.run();
  };
  return { begin, pass, commit, maintenance, clock, readBarrier, ...more };
}

test('the file holds what was applied before the call', async () => {
  const { begin, pass, commit, maintenance } = await service(true);
  const call = begin();
  assert.equal(maintenance.commitBackend.mock.callCount(), 1, 'it does not wait for the next interval');
  for (let i = 0; i < 5; i++) pass();
  assert.deepEqual([call.messages.length, call.status], [0, undefined]);
  await commit(5);
  pass();
  assert.equal(call.status, '0');
  assert.ok(call.messages.length >= 2);
});

test('a read that is turned away is repeated, and the call fails for good at the request timeout', async () => {
  const { begin, clock, readBarrier, maintenance } = await service(true);
  const fire = (ms: number): void => {
    for (const [timer, delay] of [...clock.timers]) if (delay === ms && clock.timers.delete(timer)) timer();
  };
  readBarrier.mock.mockImplementation((read) => read(Reason.TIMEOUT));
  const call = begin();
  fire(SNAPSHOT_ASK_AGAIN_MS);
  assert.deepEqual([call.status, readBarrier.mock.callCount()], [undefined, 2]);
  fire(7000);
  fire(SNAPSHOT_ASK_AGAIN_MS);
  assert.match(`${call.status}`, /^9 .*--consistency=s.*quoinutl export/);
  assert.deepEqual([clock.timers.size, maintenance.commitBackend.mock.callCount()], [0, 0]);
});

/** Begins a serializable snapshot whose file holds the index 6, and sends all of it but the hash. */
async function serializable() {
  const { begin, commit, clock, readBarrier } = await service(true);
  readBarrier.mock.mockImplementation(() => {});
  await commit(6);
  const call = begin(Object.assign(new FakeCall(), { metadata: () => 'serializable' }));
  await commit(8);
  clock.run();
  assert.equal(call.status, undefined);
  const counts = () => call.messages.map((message) => SnapshotPiece.decode(message).writesLeftOut);
  return { call, clock, counts, endRead: readBarrier.mock.calls[0]!.arguments[0] };
}

test('without a majority, a serializable snapshot ends with the number of writes after its file', async () => {
  const { call, clock, counts, endRead } = await serializable();
  assert.deepEqual([...clock.timers.values()], [SNAPSHOT_MAJORITY_WAIT_MS]);
  for (const fire of clock.timers.keys()) fire();
  endRead(Reason.TIMEOUT);
  assert.deepEqual([call.status, counts().at(-1), counts().filter(Boolean)], ['0', 3, [3]]);
});

test('with a majority, writes in flight are not reported', async () => {
  const { call, clock, counts, endRead } = await serializable();
  endRead(undefined);
  assert.deepEqual([call.status, counts().filter(Boolean), clock.timers.size], ['0', [], 0]);
});

test('a caller that leaves before the count gets no further message', async () => {
  const { call, endRead } = await serializable();
  const sent = call.messages.length;
  call.onCancel!();
  endRead(Reason.TIMEOUT);
  assert.equal(call.messages.length, sent);
});

test('a slow commit is waited for, but one that the disk has lost is damage', async () => {
  const { begin, pass, clock, snapshots, fail } = await service(true);
  const call = begin();
  clock.now = () => 60_000;
  pass();
  assert.deepEqual([call.status, fail.mock.callCount()], [undefined, 0]);
  snapshots.durableIndex = 5;
  pass();
  assert.match(`${call.status}`, /^14.*has lost the record/);
  assert.equal(fail.mock.callCount(), 1);
});

test('a snapshot beyond the limit waits until another one ends', async () => {
  const { begin, pass, commit, maintenance } = await service(true);
  const calls = Array.from({ length: SNAPSHOT_STREAMS_MAX }, () => begin());
  const late = begin();
  assert.deepEqual([late.status, maintenance.commitBackend.mock.callCount()], [undefined, calls.length]);
  calls[0]!.finished = true;
  pass();
  assert.equal(maintenance.commitBackend.mock.callCount(), calls.length + 1);
  await commit(5);
  pass();
  pass();
  assert.deepEqual([late.status, calls[1]!.status], ['0', '0']);
  const next = begin();
  pass();
  assert.equal(next.status, '0');
});

test('with auth on, the state is for root alone', async () => {
  const { begin, pass } = await service(false);
  const call = begin();
  pass();
  assert.match(call.status!, /^7 etcdserver: permission denied/);
  assert.equal(call.messages.length, 0);
});

test('pages wait for a lagging hash, and the last message waits for the whole hash', async () => {
  const waiting: (() => void)[] = [];
  const whenAdvanced = (next: () => void): void => void waiting.push(next);
  const digest = Object.assign(newSha256(), { backlogBytes: Infinity, whenAdvanced });
  const { clock, call, ends } = await fixture(() => digest);
  const resumeWith = (backlogBytes: number): void => {
    digest.backlogBytes = backlogBytes;
    for (const next of waiting.splice(0)) next();
    clock.run();
  };
  resumeWith(Infinity);
  assert.equal(call.messages.length, 0);
  resumeWith(1);
  const blobs = call.messages.length;
  assert.deepEqual([blobs > 0, ends()], [true, 0]);
  resumeWith(0);
  assert.deepEqual([call.messages.length, call.status, ends()], [blobs + 1, '0', 1]);
});
