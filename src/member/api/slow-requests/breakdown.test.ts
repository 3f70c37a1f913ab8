import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import type { Phase, PhaseMark } from '../../../base/platform/index.ts';
import { type Entry, EntryKind, type Update } from '../../../raft/index.ts';
import type { TimedCall } from '../../../rpc/transport/index.ts';
import { BatchTimes } from '../../server/batch-times.ts';
import type { EntryFormat } from '../../server/index.ts';
import { intervalsOf, totalsOf } from './breakdown.ts';
import { SlowRequests } from './slow-requests.ts';

/** An entry's only byte is its request's ID. */
const FORMAT = {
  decodeRequest: ({ data }: Entry, request: { requestId: number }) => {
    request.requestId = data[0]!;
    return true;
  },
} as unknown as EntryFormat;

class World {
  readonly clock = new ManualClock();
  readonly times = new BatchTimes(this.clock, FORMAT);
  readonly beganAt = this.clock.now();
  isLeader = true;
  path = '/etcdserverpb.KV/Put';
  mark: PhaseMark | undefined;

  pass(ms: number): this {
    this.clock.advance(ms);
    return this;
  }

  enter(phase: Phase, detail?: unknown): void {
    this.mark = { phase, detail, at: this.clock.now(), previous: this.mark };
  }

  append(firstIndex: number, ...requestIds: number[]): Entry[] {
    const entries = requestIds.map((id, at) => ({
      index: firstIndex + at,
      term: 1,
      kind: EntryKind.NORMAL,
      data: Uint8Array.of(id),
    }));
    this.#update({ entries });
    return entries;
  }

  commit(commit: number): void {
    this.#update({ hardState: { term: 1, vote: 1n, commit } });
  }

  #update(update: Partial<Update>): void {
    this.times.noteUpdate(
      { entries: [], hardState: null, snapshot: null, ...update } as Update,
      this.isLeader,
      true,
    );
  }

  get steps(): Record<string, number> {
    return Object.fromEntries(totalsOf(intervalsOf(this, this, this.beganAt, this.clock.now())));
  }
}

test("a follower's write is divided at the arrival, the sync and the commit of its entry", () => {
  const world = new World();
  world.isLeader = false;
  world.enter('queue');
  world.pass(5).enter('propose', 7);
  const entries = world.pass(10).append(1, 6, 7);
  world.pass(20).times.noteDurable(entries.at(-1)!.index, world.clock.now());
  world.pass(40).commit(2);
  world.pass(1).enter('apply', world.times.timesOf(2));
  world.pass(2).times.noteApplied(2);
  assert.deepEqual(world.steps, { queue: 5, forward: 10, 'log-sync': 20, quorum: 40, apply: 3 });
  assert.equal(world.times.timesOf(2), undefined);
});

test('a commit that is known before the local sync has ended adds no time to the quorum step', () => {
  const world = new World();
  world.enter('propose', 7);
  const entries = world.pass(10).append(1, 7);
  world.pass(1).commit(1);
  world.pass(99).times.noteDurable(entries.at(-1)!.index, world.clock.now());
  world.enter('apply', world.times.timesOf(1));
  assert.deepEqual(world.steps, { 'log-sync': 110 });
});

test('a write that was never applied is found where it is stuck', () => {
  const world = new World();
  world.isLeader = false;
  world.enter('propose', 7);
  assert.deepEqual(world.pass(10).steps, { forward: 10 });
  const entries = world.append(1, 6, 7);
  assert.deepEqual(world.pass(20).steps, { forward: 10, 'log-sync': 20 });
  world.times.noteDurable(entries.at(-1)!.index, world.clock.now());
  world.commit(1);
  assert.deepEqual(world.pass(40).steps, { forward: 10, 'log-sync': 20, quorum: 40 });
  world.append(2, 9);
  assert.deepEqual(world.steps, { forward: 70 }, 'another leader has replaced the entry');
});

test('an entry is decoded once, however many requests have failed', (t) => {
  const world = new World();
  const decode = t.mock.method(FORMAT, 'decodeRequest');
  world.append(1, 5, 6, 7);
  for (const requestId of [7, 6, 7, 9]) world.times.find(requestId);
  assert.equal(decode.mock.callCount(), 3);
});

test('a silent leader counts as an election, and so does the wait of a write that was lost with it', () => {
  const [write, read] = [new World(), new World()];
  for (const world of [write, read]) {
    world.times.noteLeader(2n, 1n, Number.NEGATIVE_INFINITY);
    world.enter(world === write ? 'propose' : 'read-index', 7);
    world.pass(1100).times.noteLeader(0n, 1n, world.beganAt + 30);
    world.pass(50).times.noteLeader(1n, 1n, world.beganAt + 30);
  }
  assert.deepEqual(read.pass(5).steps, { 'read-index': 35, election: 1120 });
  assert.deepEqual(write.pass(5850).steps, { election: 7000 });
});

test('only a long stall takes precedence over a wait in the queue', () => {
  const world = new World();
  world.enter('queue');
  world.times.stalls.begin(world.clock.now());
  assert.deepEqual(world.pass(100).steps, { queue: 100 });
  assert.deepEqual(world.pass(900).steps, { stall: 1000 });
});

test('a stall and an election take precedence over the step that they interrupt', () => {
  const world = new World();
  const { times, clock } = world;
  world.enter('read-index');
  world.pass(5).times.leaderless.set(true, clock);
  times.stalls.begin(clock.now() + 100);
  world.pass(130).times.stalls.end(clock.now());
  world.pass(20).times.leaderless.set(false, clock);
  times.stalls.begin(clock.now() + 2);
  assert.deepEqual(world.pass(7).steps, { 'read-index': 12, election: 120, stall: 30 });
  assert.deepEqual(
    world.pass(50).steps,
    { 'read-index': 7, election: 120, stall: 85 },
    'the tick is still overdue',
  );
});

test("a stall during a call's own work is that work", () => {
  const world = new World();
  world.path = '/etcdserverpb.KV/Range';
  world.times.stalls.begin(world.clock.now());
  assert.deepEqual(world.pass(200).steps, { read: 200 });
});

test('the list of slow requests keeps a rare client beside a flood, leaves out waits for a lock, and forgets', () => {
  const world = new World();
  const slow = new SlowRequests({ member: world, userOf: () => undefined });
  const note = (remoteAddress: string, path = world.path): void =>
    slow.note(
      { path, remoteAddress, dispatchedAt: world.clock.now() - 400 } as TimedCall,
      0,
      world.clock.now(),
    );
  for (let i = 0; i < 1000; i++) note('10.0.0.1:1');
  assert.equal(slow.recent.length, 2);
  note('10.0.0.2:1');
  note('10.0.0.3:1', '/v3lockpb.Lock/Lock');
  note('10.0.0.4:1', '/quoinpb.Inspection/Cluster');
  for (let second = 0; second < 5; second++) {
    world.pass(1000);
    for (let port = 0; port < 100; port++) note(`10.0.0.1:${port}`);
  }
  const addresses = slow.recent.map(({ address }) => address);
  assert.equal(addresses.length, 32);
  assert.deepEqual(
    addresses.filter((address) => !address.startsWith('10.0.0.1:')),
    ['10.0.0.2:1'],
  );
  world.pass(15 * 60_000);
  assert.deepEqual(slow.recent, []);
});
