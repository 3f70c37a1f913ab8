import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { EMPTY_CONF_STATE } from '../../../raft/index.ts';
import type { StateMachine } from '../../../store/state-machine/index.ts';
import { BACKEND_BACKLOG_BYTES_MAX, BACKEND_PENDING_BYTES, SMALL_COMMIT_BYTES } from '../limits.ts';
import { BackendFlusher, type FlushOptions } from './backend-flusher.ts';

/** A state machine with a store whose commits end when the test says so. */
class FakeMachine {
  appliedIndex = 0;
  appliedTerm = 1;
  confState = EMPTY_CONF_STATE;
  readonly commits: { index: number; done: () => void; fail: (error: Error) => void }[] = [];
  readonly store = {
    pendingCount: 0,
    pendingBytes: 0,
    sizeBytes: 2 ** 30,
    needsFlush: false,
    loadingMs: 0,
    loading: undefined as Promise<void> | undefined,
    captureFlush: () => {
      const index = this.appliedIndex;
      this.store.pendingCount = 0;
      this.store.pendingBytes = 0;
      const write = () => new Promise<void>((done, fail) => void this.commits.push({ index, done, fail }));
      return { load: () => this.store.loading, write };
    },
  };

  apply(count: number, bytes = 10): void {
    this.appliedIndex += count;
    this.store.pendingCount += count;
    this.store.pendingBytes += count * bytes;
  }
}

function setUp(options: Partial<FlushOptions> = {}) {
  const machine = new FakeMachine();
  const clock = new ManualClock();
  const durable: number[] = [];
  const failures: string[] = [];
  const flusher = new BackendFlusher(
    machine as unknown as StateMachine,
    clock,
    { batchLimit: 10, batchMs: 100, loggedIndex: () => Infinity, ...options },
    ({ index }) => void durable.push(index),
    (error) => void failures.push(error.message),
  );
  const apply = (count: number, bytes?: number): void => {
    machine.apply(count, bytes);
    flusher.noteChanges();
  };
  return { machine, clock, durable, failures, flusher, apply };
}

async function turn(): Promise<void> {
  for (let i = 0; i < 5; i++) await Promise.resolve();
}

test('a commit waits for the records that it reads, but not at a stop', async () => {
  for (const stops of [false, true]) {
    const { machine, flusher, apply } = setUp();
    let load!: () => void;
    machine.store.loading = new Promise((resolve) => (load = resolve));
    apply(10);
    apply(10);
    await turn();
    assert.equal(machine.commits.length, 0);
    if (stops) void flusher.stop();
    machine.store.loading = undefined;
    if (!stops) load();
    await turn();
    assert.deepEqual(
      machine.commits.map(({ index }) => index),
      stops ? [10, 20] : [10],
    );
  }
});

test('a compaction that waits for a commit does not wait for the interval, too', () => {
  const { machine, flusher, apply } = setUp();
  apply(1);
  assert.equal(machine.commits.length, 0);
  machine.store.needsFlush = true;
  flusher.noteChanges();
  assert.equal(machine.commits.length, 1);
});

test('changes are committed a while after the first of them, together', async () => {
  const { machine, clock, durable, apply } = setUp();
  apply(1);
  clock.advance(60);
  apply(2);
  clock.advance(39);
  assert.equal(machine.commits.length, 0);
  clock.advance(1);
  assert.deepEqual(
    machine.commits.map(({ index }) => index),
    [3],
  );
  assert.deepEqual(durable, []);
  machine.commits[0]!.done();
  await turn();
  assert.deepEqual(durable, [3]);
  clock.advance(1000);
  assert.equal(machine.commits.length, 1, 'nothing new, no commit');
});

test('many changes or bytes are committed at once', () => {
  const { machine, apply } = setUp();
  apply(9);
  assert.equal(machine.commits.length, 0);
  apply(1);
  assert.equal(machine.commits.length, 1);
  apply(1, BACKEND_PENDING_BYTES);
  assert.equal(machine.commits.length, 2);
});

test('an applied index alone is committed too: entries without effect must not be replayed for ever', () => {
  const { machine, clock, flusher } = setUp();
  machine.appliedIndex = 5;
  flusher.noteChanges();
  clock.advance(100);
  assert.deepEqual(
    machine.commits.map(({ index }) => index),
    [5],
  );
});

test('at most two commits are in progress, and further changes follow one of them', async () => {
  const { machine, clock, durable, apply } = setUp();
  apply(10);
  apply(10);
  apply(10);
  clock.advance(1000);
  assert.equal(machine.commits.length, 2);
  machine.commits[0]!.done();
  await turn();
  assert.deepEqual([machine.commits.length, durable], [3, [10]]);
});

test('it reports a backlog while too many bytes are pending or being committed', async () => {
  const { machine, flusher, apply } = setUp();
  apply(1, BACKEND_BACKLOG_BYTES_MAX + 1);
  assert.ok(flusher.isBehind);
  machine.commits[0]!.done();
  await turn();
  assert.equal(flusher.isBehind, false);
  machine.store.pendingBytes = BACKEND_BACKLOG_BYTES_MAX + 1;
  assert.ok(flusher.isBehind);
});

test('a failure is reported once and stops the flusher', async () => {
  const { machine, clock, durable, failures, flusher, apply } = setUp();
  apply(10);
  apply(10);
  machine.commits[0]!.fail(new Error('first'));
  machine.commits[1]!.fail(new Error('second'));
  await turn();
  apply(50);
  clock.advance(1000);
  await flusher.stop();
  assert.deepEqual([failures, durable, machine.commits.length], [['first'], [], 2]);
});

test('an exception in a commit listener is a failure, not an unhandled rejection', async () => {
  const machine = new FakeMachine();
  const failures: string[] = [];
  const flusher = new BackendFlusher(
    machine as unknown as StateMachine,
    new ManualClock(),
    { batchLimit: 1, batchMs: 100, loggedIndex: () => Infinity },
    () => {
      throw new Error('listener');
    },
    (error) => void failures.push(error.message),
  );
  machine.apply(1);
  flusher.noteChanges();
  machine.commits[0]!.done();
  await turn();
  assert.deepEqual(failures, ['listener']);
});

test('a stop commits the remaining changes, waits for them, and commits nothing later', async () => {
  const { machine, clock, durable, flusher, apply } = setUp();
  apply(10);
  apply(3);
  let stopped = false;
  void flusher.stop().then(() => {
    stopped = true;
  });
  assert.deepEqual(
    machine.commits.map(({ index }) => index),
    [10, 13],
  );
  machine.commits[1]!.done();
  await turn();
  assert.equal(stopped, false, 'the first is still under way');
  machine.commits[0]!.done();
  await turn();
  assert.equal(stopped, true);
  assert.deepEqual(durable, [13, 10]);
  apply(20);
  clock.advance(1000);
  assert.equal(machine.commits.length, 2);
});

test('an abandoned flusher commits nothing and notifies no listener', async () => {
  const { machine, clock, durable, failures, flusher, apply } = setUp();
  apply(10);
  apply(3);
  flusher.abandon();
  clock.advance(1000);
  machine.commits[0]!.done();
  await turn();
  await flusher.stop();
  assert.deepEqual([machine.commits.length, durable, failures], [1, [], []]);
});

test('a lasting trickle is committed less often, but not beside a burst or a waiting snapshot', async () => {
  const { machine, clock, flusher, apply } = setUp({ batchLimit: 1000, trickleMs: 3000 });
  const commitsIn = async (ms: number): Promise<number> => {
    const before = machine.commits.length;
    for (let passed = 0; passed < ms; passed += 50) {
      apply(1);
      clock.advance(50);
      machine.commits.at(-1)?.done();
      await turn();
    }
    return machine.commits.length - before;
  };
  assert.deepEqual([await commitsIn(900), await commitsIn(30_000)], [9, 10]);
  const burst = (): void => {
    apply(600);
    clock.advance(100);
  };
  for (const hasten of [burst, () => flusher.hurry()]) {
    await commitsIn(100);
    assert.equal(flusher.isTrickle, true);
    hasten();
    assert.equal(machine.commits.at(-1)!.index, machine.appliedIndex);
  }
});

test('with little memory, proposals wait for a smaller backlog, which is committed at once', () => {
  const { machine, flusher, apply } = setUp({ backlogBytesMax: 1000 });
  apply(1, 1000);
  assert.deepEqual([flusher.isBehind, machine.commits.length], [false, 1]);
  apply(1, 1);
  assert.equal(flusher.isBehind, true);
});

/** So many small commits have just ended that the next one is postponed. */
async function inTrickle(options: Partial<FlushOptions> = {}) {
  const parts = setUp({ batchLimit: 10_000, trickleMs: 3000, ...options });
  for (let i = 0; i < 9; i++) {
    parts.apply(1);
    parts.clock.advance(100);
    parts.machine.commits.pop()!.done();
    await turn();
  }
  return parts;
}

test('a commit follows a slow one without a rest', async () => {
  const { machine, clock, apply } = setUp({ trickleMs: 3000 });
  for (let i = 0; i < 4; i++) {
    apply(1, BACKEND_PENDING_BYTES);
    assert.equal(machine.commits.length, 1);
    clock.advance(200);
    machine.commits.pop()!.done();
    await turn();
  }
});

test('members do not commit at the same time after a large value', async () => {
  const waits: number[] = [];
  for (const clockAheadMs of [10, 40, 70]) {
    const { machine, clock, apply } = await inTrickle();
    apply(1);
    clock.advance(clockAheadMs);
    apply(1, SMALL_COMMIT_BYTES);
    const began = clock.now();
    while (machine.commits.length === 0 && clock.now() - began < 1000) clock.advance(1);
    waits.push(clock.now() - began);
  }
  assert.deepEqual(waits, [90, 60, 30]);
});

test('a trickle ends before proposals would have to wait', async () => {
  const { machine, clock, apply } = await inTrickle({ backlogBytesMax: 800_000 });
  apply(1, 100_000);
  clock.advance(100);
  assert.equal(machine.commits.length, 0);
  apply(1, 100_000);
  clock.advance(100);
  assert.equal(machine.commits.length, 1);
});

test('little is postponed in a small store, whose quota may be small too', async () => {
  const { machine, clock, apply } = await inTrickle();
  machine.store.sizeBytes = 1_000_000;
  apply(1, 200_000);
  clock.advance(100);
  assert.equal(machine.commits.length, 0);
  apply(1, 100_000);
  clock.advance(100);
  assert.equal(machine.commits.length, 1);
});

test('a commit that is requested during a long entry begins when that is applied', async () => {
  const { machine, flusher, apply } = await inTrickle();
  apply(1);
  Object.assign(machine, { isBusy: true });
  flusher.flush();
  assert.equal(machine.commits.length, 0);
  Object.assign(machine, { isBusy: false });
  apply(1);
  assert.equal(machine.commits.length, 1);
});

test('a commit waits for the log to reach its index, and not for the entries applied since', async () => {
  let logged = 0;
  const { machine, flusher, apply } = setUp({ loggedIndex: () => logged });
  for (let round = 1; round <= 3; round++) {
    apply(10);
    assert.equal(machine.commits.length, round - 1);
    apply(5);
    logged = machine.appliedIndex - 5;
    flusher.noteLogged();
    assert.equal(machine.commits.length, round);
    assert.ok(machine.commits.at(-1)!.index <= logged);
    machine.commits.at(-1)!.done();
    await turn();
  }
});

test('a stop leaves the backend uncommitted if the log lacks an applied entry', async () => {
  const { machine, flusher, apply } = setUp({ loggedIndex: () => 2 });
  apply(3);
  await flusher.stop();
  assert.deepEqual(machine.commits, []);
});

test('a snapshot discards the commit that waits for the log', () => {
  let logged = 0;
  const { machine, flusher, apply } = setUp({ loggedIndex: () => logged });
  apply(10);
  machine.appliedIndex = 50;
  flusher.noteReplaced();
  logged = 50;
  flusher.noteLogged();
  assert.deepEqual([machine.commits, flusher.undurableBytes], [[], 0]);
});

test('entries count towards the backlog even if they change nothing', () => {
  const { machine, flusher } = setUp({ backlogBytesMax: 10_000, loggedIndex: () => 0 });
  machine.appliedIndex++;
  flusher.noteChanges(20_000);
  assert.deepEqual([flusher.isBehind, flusher.backlogBytes], [true, 0]);
});
