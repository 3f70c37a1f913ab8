import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { UNLIMITED_PLAN } from '../../../base/memory/index.ts';
import {
  type ConfState,
  EMPTY_CONF_STATE,
  type Entry,
  EntryKind,
  MemoryStorage,
} from '../../../raft/index.ts';
import type { SnapshotMarker } from '../../../store/storage/index.ts';
import {
  FOLLOWER_ABSENCE_MS_MAX,
  FOLLOWER_LOG_BYTES_MAX,
  FOLLOWER_LOG_CHECK_MS,
  FOLLOWER_LOG_SHARE_MAX,
  LOG_BYTES_MAX,
} from '../limits.ts';
import { LogRetention } from './log-retention.ts';

const ALONE: ConfState = { ...EMPTY_CONF_STATE, voters: [1n] };
const THREE: ConfState = { ...EMPTY_CONF_STATE, voters: [1n, 2n, 3n] };

const UNUSED = {
  followers: () => [],
  announceReplicated() {},
  onCut() {},
  stateBytes: () => 0,
  plan: () => UNLIMITED_PLAN,
};

function entries(from: number, to: number, bytes = 10): Entry[] {
  return Array.from({ length: to - from + 1 }, (_, i) => ({
    index: from + i,
    term: 1,
    kind: EntryKind.NORMAL,
    data: new Uint8Array(bytes),
  }));
}

function setUp(last: number, logBytes = Number.POSITIVE_INFINITY) {
  const log = new MemoryStorage();
  log.append(entries(1, last));
  const calls: string[] = [];
  const done: ((error?: Error) => void)[] = [];
  const wal = {
    saveSnapshotMarker(marker: SnapshotMarker, whenSaved?: (error?: Error) => void) {
      calls.push(`save ${marker.index} ${marker.term} ${marker.confState.voters.length}`);
      done.push(whenSaved!);
    },
    releaseTo(index: number) {
      calls.push(`release ${index}`);
    },
  };
  const options = { snapshotCount: 100, snapshotCatchupEntries: 30 };
  const followers = { have: undefined as number | undefined, stateBytes: 0 };
  const announced = new Map<bigint, number>();
  const others: { id: bigint; has: number; isReachable: boolean }[] = [];
  const clock = new ManualClock();
  const retention = new LogRetention(options, {
    ...{ ...UNUSED, log, wal, clock },
    followers: () =>
      [
        ...(followers.have === undefined ? [] : [{ id: 2n, has: followers.have, isReachable: true }]),
        ...others,
      ].map((each) => ({ match: each.has, ...each })),
    announceReplicated: (to, index) => announced.set(to, index),
    stateBytes: () => followers.stateBytes,
    plan: () => ({ logBytes, followerLogBytes: 4 * logBytes }),
  });
  const durable = (index: number, confState = ALONE): void =>
    retention.noteDurable({ index, term: 1, confState });
  return { log, calls, done, retention, durable, followers, others, options, clock, announced };
}

/** A leader whose follower has left at index 3. It keeps 10 entries as a rule, and 40 for a follower. */
function withAbsent(snapshotCatchupEntries = 5000, entryBytes = 100_000) {
  const leader = setUp(500, 10 * entryBytes);
  const away = { id: 3n, has: 3, isReachable: false };
  leader.others.push(away);
  leader.options.snapshotCatchupEntries = snapshotCatchupEntries;
  const data = new Uint8Array(entryBytes);
  let index = 0;
  /** Returns the first index of the log afterwards. */
  const writeTo = (last: number): number => {
    while (index < last) {
      leader.retention.noteApplied([{ index: ++index, term: 1, kind: EntryKind.NORMAL, data }]);
      leader.durable(index, THREE);
    }
    return leader.log.firstIndex();
  };
  return { ...leader, away, writeTo };
}

test('a leader keeps an eighth of what every member has, and tells the followers how far that is', () => {
  const { away, followers, writeTo, announced } = withAbsent(5000, 100_000);
  followers.have = 500;
  assert.equal(writeTo(9), 4);
  assert.deepEqual(Object.fromEntries(announced), { 2: 3, 3: 3 });
  Object.assign(away, { has: 20, isReachable: true });
  assert.equal(writeTo(20), 20);
  assert.deepEqual(Object.fromEntries(announced), { 2: 20, 3: 20 });
});

test('a new leader does not count on a member that has not responded yet', () => {
  const { away, followers, writeTo, announced } = withAbsent(5000, 100_000);
  followers.have = 500;
  Object.assign(away, { has: 8, match: 0 });
  assert.equal(writeTo(9), 1);
  assert.equal(announced.get(2n), 0);
});

test('a follower keeps the usual amount of what some member lacks', () => {
  const { others, retention, writeTo, announced } = withAbsent(5000, 100_000);
  others.length = 0;
  assert.equal(writeTo(20), 11);
  retention.noteReplicated(15);
  assert.equal(writeTo(21), 16);
  assert.equal(writeTo(30), 21);
  retention.noteReplicated(31);
  assert.equal(writeTo(31), 31);
  assert.equal(announced.size, 0);
});

test('a marker goes out every snapshot-count entries, and segments go after it', () => {
  const { calls, done, durable } = setUp(500);
  durable(99);
  assert.deepEqual(calls, []);
  durable(100);
  assert.deepEqual(calls, ['save 100 1 1']);
  done[0]!();
  assert.deepEqual(calls, ['save 100 1 1', 'release 100']);
  durable(100);
  durable(199);
  assert.equal(calls.length, 2);
  durable(205);
  assert.equal(calls[2], 'save 205 1 1');
});

test('a lone member keeps no applied entry in memory, a cluster some for followers', () => {
  const alone = setUp(500);
  alone.durable(100);
  assert.deepEqual([alone.log.firstIndex(), alone.log.term(100)], [101, 1]);
  const three = setUp(500);
  three.durable(100, THREE);
  assert.equal(three.log.firstIndex(), 71);
});

test('entries above the durable index stay, and the catch-up window may exceed the log', () => {
  const { log, durable } = setUp(120);
  durable(110);
  assert.deepEqual([log.firstIndex(), log.lastIndex()], [111, 120]);
  const log2 = new MemoryStorage();
  log2.append(entries(1, 20));
  const wal = { saveSnapshotMarker() {}, releaseTo() {} };
  const options = { snapshotCount: 10, snapshotCatchupEntries: 5000 };
  new LogRetention(options, { ...UNUSED, log: log2, wal, clock: new ManualClock() }).noteDurable({
    index: 15,
    term: 1,
    confState: THREE,
  });
  assert.equal(log2.firstIndex(), 1);
});

test('many bytes count like many entries', () => {
  const { calls, retention, durable } = setUp(50);
  retention.noteApplied(entries(1, 17, LOG_BYTES_MAX / 16));
  durable(20);
  assert.deepEqual(calls, ['save 20 1 1']);
  durable(30);
  assert.equal(calls.length, 1, 'the count begins anew');
});

test('a marker that could not be saved is tried again with the next commit, and frees nothing', () => {
  const { calls, done, durable } = setUp(500);
  durable(100);
  done[0]!(new Error('disk full'));
  assert.deepEqual(calls, ['save 100 1 1']);
  durable(101);
  assert.deepEqual(calls, ['save 100 1 1', 'save 101 1 1']);
  done[1]!();
  durable(102);
  assert.deepEqual(calls.slice(2), ['release 101']);
});

test('after a restart it continues from the start of the log', () => {
  const log = new MemoryStorage();
  log.installSnapshot({ index: 1000, term: 1, confState: ALONE, data: new Uint8Array(0) });
  log.append(entries(1001, 1200));
  const saved: number[] = [];
  const wal = { saveSnapshotMarker: ({ index }: SnapshotMarker) => saved.push(index), releaseTo() {} };
  const options = { snapshotCount: 100, snapshotCatchupEntries: 0 };
  const retention = new LogRetention(options, { ...UNUSED, log, wal, clock: new ManualClock() });
  retention.noteDurable({ index: 1099, term: 1, confState: ALONE });
  retention.noteDurable({ index: 1100, term: 1, confState: ALONE });
  assert.deepEqual(saved, [1100]);
});

test('large entries leave the window of followers, but not the last ones', () => {
  const { log, retention, durable } = setUp(500);
  const bytes = LOG_BYTES_MAX / 10;
  retention.noteApplied(entries(1, 1, bytes));
  for (let index = 2; index <= 100; index++) retention.noteApplied(entries(index, index, bytes));
  durable(100, THREE);
  assert.equal(log.firstIndex(), 91, 'of the window of 30 entries ten are kept');
});

test('entries that a reachable follower lacks are kept, up to a limit', () => {
  const { log, durable, followers } = setUp(500);
  followers.have = 20;
  durable(100, THREE);
  assert.equal(log.firstIndex(), 21);
  followers.have = 190;
  durable(200, THREE);
  assert.equal(log.firstIndex(), 171, 'the usual window if the follower needs less');
  const large = setUp(500);
  large.followers.have = 20;
  const bytes = FOLLOWER_LOG_BYTES_MAX / 40;
  const shared = new Uint8Array(bytes);
  for (let index = 1; index <= 100; index++) {
    large.retention.noteApplied([{ index, term: 1, kind: EntryKind.NORMAL, data: shared }]);
  }
  large.durable(100, THREE);
  assert.equal(large.log.firstIndex(), 61, 'forty entries are what the bound allows');
  large.followers.stateBytes = (1.5 * FOLLOWER_LOG_BYTES_MAX) / FOLLOWER_LOG_SHARE_MAX;
  for (let index = 101; index <= 200; index++) {
    large.retention.noteApplied([{ index, term: 1, kind: EntryKind.NORMAL, data: shared }]);
  }
  large.durable(200, THREE);
  assert.equal(large.log.firstIndex(), 141, 'of a large state more');
});

test('entries that a follower lacks are kept up to the limit, regardless of earlier entries', () => {
  const { log, retention, durable, followers } = setUp(500);
  const bytes = FOLLOWER_LOG_BYTES_MAX / 10;
  const apply = (from: number, to: number, each: number): void => {
    for (const entry of entries(from, to, each)) retention.noteApplied([entry]);
  };
  const shared = new Uint8Array(bytes);
  for (let index = 1; index <= 100; index++) {
    retention.noteApplied([{ index, term: 1, kind: EntryKind.NORMAL, data: shared }]);
  }
  // A snapshot at index 110 is sent. The entries after it are too small to create a new milestone.
  apply(101, 110, 1);
  followers.have = 110;
  for (let index = 150; index <= 450; index += 100) {
    apply(index === 150 ? 111 : index - 99, index, 1);
    durable(index, THREE);
    assert.equal(log.firstIndex(), 111, `at ${index}`);
  }
});

test('the kept bytes are those of the entries after the cut, also if there are none', () => {
  const { retention, durable, log } = setUp(500);
  for (const entry of entries(1, 400, 100_000)) retention.noteApplied([entry]);
  assert.equal(retention.keptBytes, 400 * 100_000);
  durable(300);
  assert.equal(retention.keptBytes, 100 * 100_000);
  durable(400);
  assert.deepEqual([log.firstIndex(), retention.keptBytes], [401, 0]);
});

test('a log that was replaced by a snapshot is kept from there on', () => {
  const { log, retention, durable, followers } = setUp(500);
  for (const entry of entries(1, 30, FOLLOWER_LOG_BYTES_MAX / 20)) retention.noteApplied([entry]);
  log.installSnapshot({ index: 1000, term: 1, confState: THREE, data: new Uint8Array(0) });
  log.append(entries(1001, 1300));
  retention.noteReplacing(1000);
  retention.noteReplaced(1000);
  followers.have = 1000;
  retention.noteApplied(entries(1001, 1100, 1));
  retention.noteApplied(entries(1101, 1200, 1));
  durable(1200, THREE);
  assert.equal(log.firstIndex(), 1001);
});

test('markers of the old state are dropped once a snapshot is being written to the log', () => {
  const { calls, retention, durable } = setUp(500);
  retention.noteReplacing(1000);
  durable(300);
  assert.deepEqual(calls, []);
  retention.noteReplaced(1000);
  assert.deepEqual(calls, ['release 1000']);
});

test('with little memory, less is kept for a follower however large the state is', () => {
  const { log, retention, durable, followers } = setUp(500, 1_000_000);
  Object.assign(followers, { have: 20, stateBytes: 2 ** 40 });
  for (const entry of entries(1, 90, 100_000)) retention.noteApplied([entry]);
  durable(90, THREE);
  assert.equal(log.firstIndex(), 51);
});

test('the log in memory stays within its limit between two markers', () => {
  for (const [confState, kept] of [
    [THREE, 16],
    [ALONE, 0],
  ] as const) {
    const { retention, durable, calls, log } = setUp(500);
    for (const entry of entries(1, 26, LOG_BYTES_MAX / 16)) {
      retention.noteApplied([entry]);
      durable(entry.index, confState);
    }
    assert.deepEqual([calls.length, log.firstIndex()], [1, 27 - kept]);
  }
});

test('what an absent follower lacks is kept up to the plan, and then all of it is released', () => {
  const { writeTo } = withAbsent();
  assert.equal(writeTo(43), 4);
  assert.equal(writeTo(44), 35);
});

test('each absent follower is judged by itself', () => {
  const { writeTo, others } = withAbsent();
  others.push({ id: 4n, has: 20, isReachable: false });
  assert.deepEqual([writeTo(43), writeTo(60), writeTo(61)], [4, 21, 52]);
});

test('nothing is kept for an absent follower that needs a snapshot anyway', () => {
  const { writeTo, away } = withAbsent();
  away.has = 20;
  assert.equal(writeTo(30), 21);
  away.has = 15;
  assert.equal(writeTo(35), 26);
});

test('an absent follower may lack more entries than the flag says, unless that was lowered', () => {
  for (const [flag, firstIndex] of [
    [5000, 4],
    [4999, 1002],
  ] as const) {
    const { log, durable, others, options } = setUp(6000);
    options.snapshotCatchupEntries = flag;
    others.push({ id: 3n, has: 3, isReachable: false });
    durable(6000, THREE);
    assert.equal(log.firstIndex(), firstIndex);
  }
  const { writeTo } = withAbsent(25);
  assert.deepEqual([writeTo(28), writeTo(33)], [4, 24], 'a lowered flag is not limited by the usual bytes');
});

test('without a further write, the entries are released when the follower stays away, catches up or is removed', () => {
  for (const end of ['stays away', 'catches up', 'is removed']) {
    const { writeTo, log, clock, away, others, retention } = withAbsent();
    writeTo(40);
    clock.advance(FOLLOWER_ABSENCE_MS_MAX - 2 * FOLLOWER_LOG_CHECK_MS);
    assert.equal(log.firstIndex(), 4, end);
    if (end === 'catches up') Object.assign(away, { has: 40, isReachable: true });
    if (end === 'is removed') others.pop();
    clock.advance((end === 'stays away' ? 2 : 1) * FOLLOWER_LOG_CHECK_MS);
    assert.deepEqual([log.firstIndex(), retention.keptBytes], [31, 1_000_000], end);
  }
});

test('a follower that has returned keeps its entries while it advances, also beyond the limit for a slow one', () => {
  const { writeTo, log, clock, away } = withAbsent(5000, FOLLOWER_LOG_BYTES_MAX / 20);
  assert.equal(writeTo(40), 4);
  clock.advance(FOLLOWER_ABSENCE_MS_MAX - FOLLOWER_LOG_CHECK_MS);
  Object.assign(away, { has: 5, isReachable: true });
  clock.advance(3 * FOLLOWER_LOG_CHECK_MS);
  assert.equal(log.firstIndex(), 6);
});

test('no check follows a stop or a snapshot that replaces the log', () => {
  for (const isStopped of [true, false]) {
    const { writeTo, log, clock, retention } = withAbsent();
    writeTo(40);
    if (isStopped) retention.stop();
    else retention.noteReplacing(1000);
    writeTo(41);
    clock.advance(2 * FOLLOWER_ABSENCE_MS_MAX);
    assert.equal(log.firstIndex(), 4);
  }
});

test('the entries that are kept for followers leave the buffers in which they arrived', () => {
  const isCopied = (confState: ConfState, followerHas: number): boolean => {
    const { log, retention, durable, followers, options } = setUp(0, 100_000);
    const written = entries(1, 600, 1000);
    options.snapshotCatchupEntries = 5000;
    followers.have = followerHas;
    log.append(written);
    retention.noteApplied(written.slice(0, 300));
    durable(300, confState);
    retention.noteApplied(written.slice(300));
    return log.entries(400, 401, 0)[0]!.data.buffer !== written[399]!.data.buffer;
  };
  assert.deepEqual([isCopied(THREE, 300), isCopied(THREE, 1), isCopied(ALONE, 300)], [true, false, false]);
});
