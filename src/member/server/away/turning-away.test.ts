import assert from 'node:assert/strict';
import { test } from 'node:test';
import { requestTimeoutFor } from '../limits.ts';
import { TurningAway, type TurningAwayParts } from './turning-away.ts';

const TIMEOUT_MS = requestTimeoutFor(1000);

/** A follower that has applied index 10, and whose log has hung since time 0. */
function setUp() {
  const node = { role: 'follower', leader: 1n, appliedIndex: 10 };
  const stalls = {
    logMs: 0,
    backendMs: 0,
    isLogStalled: true,
    isLogHung: false,
    isBackendStalled: false,
    isBudgetUsed: false,
  };
  const applier = { waitsForRecord: false };
  const state = { now: 0, isMaintained: false, refusedQueues: 0, steps: [] as string[] };
  const contact = { isOverdue: false, isCutOff: false };
  const turning = new TurningAway(1000, {
    ...{ node, stalls, applier, contact, sink: { log() {} }, reads: { failAll() {} } },
    proposals: { refuseQueued: () => state.refusedQueues++, failSent: () => state.steps.push('fail') },
    isMaintained: () => state.isMaintained,
  } as unknown as TurningAwayParts);
  /** Ticks for that long, and returns whether the member then turns clients away. */
  const after = (ms: number): boolean => {
    for (const end = state.now + ms; state.now < end;) {
      state.now += 100;
      stalls.logMs = stalls.isLogStalled ? state.now : 0;
      stalls.isLogHung = stalls.logMs >= 7000;
      turning.tick(state.now);
    }
    return turning.isOn;
  };
  return { node, stalls, applier, contact, state, turning, after };
}

test('a stalled follower turns clients away once it has not applied a committed entry for the request timeout', () => {
  const { state, turning, after } = setUp();
  turning.noteLeaderCommit(11);
  assert.equal(after(TIMEOUT_MS), false);
  assert.equal(after(200), true);
  after(5000);
  assert.equal(state.refusedQueues, 1);
});

test('nobody is turned away while the leader commits nothing, as when all disks stall', () => {
  const { turning, after } = setUp();
  turning.noteLeaderCommit(10);
  assert.equal(after(60_000), false);
});

test('nobody is turned away by a member that is behind for another reason than its disk', () => {
  for (const reason of ['network', 'defragmentation']) {
    const { stalls, state, turning, after } = setUp();
    stalls.isLogStalled = false;
    stalls.isBudgetUsed = state.isMaintained = reason === 'defragmentation';
    turning.noteLeaderCommit(11);
    assert.equal(after(60_000), false, reason);
  }
});

test('a follower turns clients away for a record that it cannot apply without, unless its disk is merely slow', () => {
  for (const isStalled of [true, false]) {
    const { stalls, applier, turning, after } = setUp();
    Object.assign(stalls, { isLogStalled: false, isBackendStalled: isStalled });
    applier.waitsForRecord = true;
    turning.noteLeaderCommit(11);
    assert.equal(after(10_000), isStalled);
  }
});

test('a defragmentation does not excuse a log that hangs', () => {
  const { state, turning, after } = setUp();
  state.isMaintained = true;
  turning.noteLeaderCommit(11);
  assert.equal(after(10_000), true);
});

test('a member serves again only after its disk has resumed and it has kept up for two election timeouts', () => {
  const { node, stalls, turning, after } = setUp();
  turning.noteLeaderCommit(11);
  assert.equal(after(10_000), true);
  stalls.isLogStalled = false;
  assert.equal(after(10_000), true, 'it has not caught up');
  node.appliedIndex = 11;
  assert.equal(after(1900), true);
  assert.equal(after(200), false);
});

test('a leader with a hung log turns clients away as it hands over, and serves again if that fails', () => {
  for (const role of ['follower', 'leader']) {
    const { node, state, turning, after } = setUp();
    node.role = 'leader';
    after(TIMEOUT_MS);
    turning.noteHandover(state.now);
    assert.equal(turning.isOn, true);
    node.role = role;
    assert.equal(after(10_000), role === 'follower');
  }
});

test('after an earlier handover, it does so only if the same write lasts for the request timeout', () => {
  for (const resumes of [true, false]) {
    const { stalls, state, turning, after } = setUp();
    after(1000);
    turning.noteHandover(state.now);
    assert.equal(after(TIMEOUT_MS - 1100), false);
    stalls.isLogStalled = !resumes;
    assert.equal(after(100), !resumes);
  }
});

test('waits for locks end once, after the sent writes have failed, and only while a leader can delete their keys', () => {
  const { node, contact, state, turning, after } = setUp();
  turning.onStranded = () => state.steps.push('end');
  node.role = 'leader';
  after(TIMEOUT_MS);
  turning.noteHandover(state.now);
  after(500);
  node.role = 'follower';
  contact.isOverdue = true;
  after(500);
  assert.deepEqual(state.steps, []);
  contact.isOverdue = false;
  after(500);
  assert.deepEqual(state.steps, ['fail', 'end']);
});
