/** How members find one another, and again after a loss. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryWeb } from '../../../../tests/support/fixtures/legacy/memory-web.js';
import { ELECTION_MS, pairOf, TestMember } from '../../../../tests/support/fixtures/legacy/peer-fixture.js';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.js';
import { append, heartbeat } from '../../../../tests/support/fixtures/peer/recorders.js';
import { GREETING_FACTOR, GUEST_IDLE_MS } from './limits.js';

function web(): MemoryWeb {
  return new MemoryWeb(new ManualClock());
}

test('a peer that restarts is heard again within a fraction of the election time-out', () => {
  const w = web();
  const [a, b] = pairOf(w);
  const since = a.network.connectedSince(2n);
  b.kill();
  w.run(3000);
  assert.equal(a.network.connectedSince(2n), undefined);
  assert.ok(a.unreachables.includes(2n));
  const lost = a.unreachables.length;
  a.network.send(heartbeat(1n, 2n, 1));
  w.settle();
  assert.ok(a.unreachables.length > lost, 'a message for a lost peer is reported');
  const again = new TestMember(w, 2n).start(a);
  w.run(20);
  a.network.send(append(1n, 2n, 5, 100));
  again.network.send(heartbeat(2n, 1n, 5));
  w.settle();
  assert.deepEqual(again.received, [append(1n, 2n, 5, 100)]);
  assert.deepEqual(a.kinds, ['heartbeat']);
  assert.ok(a.network.connectedSince(2n)! > since!);
});

test('a silent peer is reconnected with back-off', () => {
  const w = web();
  const a = new TestMember(w, 1n);
  const b = new TestMember(w, 2n);
  a.start(b);
  b.start();
  w.run(20);
  b.kill();
  w.run(10_000);
  const attempts = a.log.count('cannot connect to a peer');
  assert.ok(attempts >= 1 && attempts <= 3, `${attempts} lines about 10 s of failures`);
  w.run(2 * GUEST_IDLE_MS);
  new TestMember(w, 2n).start();
  w.run(ELECTION_MS / 2 + 20);
  assert.notEqual(a.network.connectedSince(2n), undefined);
});

test('a connection on which nothing comes back is given up within about an election time-out', () => {
  const w = web();
  const [a, b] = pairOf(w);
  for (const link of w.links) link.isFrozen = true;
  w.onConnect = (link) => {
    link.isFrozen = true;
  };
  w.run(ELECTION_MS * 1.3);
  assert.equal(a.network.connectedSince(2n), undefined);
  assert.equal(b.network.connectedSince(1n), undefined);
  assert.ok(a.unreachables.includes(2n) && b.unreachables.includes(1n));
  w.run(20_000);
  // The way is open again: new attempts go through, old connections do not come back.
  w.onConnect = undefined;
  w.run(ELECTION_MS * 1.05);
  assert.notEqual(a.network.connectedSince(2n), undefined);
  assert.notEqual(b.network.connectedSince(1n), undefined);
  a.network.send(append(1n, 2n, 3, 10));
  w.settle();
  assert.deepEqual(b.received, [append(1n, 2n, 3, 10)]);
  assert.ok(w.openCount <= 12, `${w.openCount} connections`);
});

test('a peer that is far away may be silent for longer', () => {
  const w = web();
  const [a] = pairOf(w);
  const freeze = (ms: number): void => {
    for (const link of w.links) link.isFrozen = true;
    w.run(ms);
    for (const link of w.links) link.isFrozen = false;
    w.settle();
  };
  const since = a.network.connectedSince(2n);
  for (let i = 0; i < 30; i++) freeze(200);
  freeze(1.5 * ELECTION_MS);
  assert.equal(a.network.connectedSince(2n), since);
  freeze(6 * ELECTION_MS);
  assert.notEqual(a.network.connectedSince(2n), since);
});

test('a hanging connection attempt is restarted when a message from the peer arrives', () => {
  const w = web();
  w.onConnect = (link) => {
    link.isFrozen = true;
  };
  const a = new TestMember(w, 1n);
  const b = new TestMember(w, 2n);
  a.start(b);
  w.run(ELECTION_MS / 2);
  w.onConnect = undefined;
  b.start(a);
  w.run(50);
  assert.notEqual(a.network.connectedSince(2n), undefined);
  assert.notEqual(b.network.connectedSince(1n), undefined);
  // An attempt that has just begun is left alone.
  assert.equal(w.links.length, 6);
});

test('a handshake of many round trips is not interrupted by incoming messages', () => {
  const w = web();
  w.onConnect = (link) => {
    // Answered after a round trip, and longer than an election time-out on the way to the greeting.
    link.isFrozen = true;
    w.clock.setTimer(100, () => {
      link.ends[0].connecting = false;
    });
    w.clock.setTimer(1.5 * ELECTION_MS, () => {
      link.isFrozen = false;
    });
  };
  const [a, b, c] = [1n, 2n, 3n].map((id) => new TestMember(w, id)) as [TestMember, TestMember, TestMember];
  a.start(b, c);
  w.run(300);
  b.start(a, c);
  w.run(300);
  c.start(a, b);
  w.run(1.5 * ELECTION_MS + 20);
  for (const [member, others] of [
    [a, [b, c]],
    [b, [a, c]],
    [c, [a, b]],
  ] as const) {
    for (const { id } of others) assert.notEqual(member.network.connectedSince(id), undefined);
  }
  assert.equal(w.links.length, 12, 'none was begun anew');
});

test('a connection to a peer that never greets is closed and retried', () => {
  const w = web();
  w.onConnect = (link) => {
    link.isFrozen = true;
    w.clock.setTimer(10, () => {
      link.ends[0].connecting = false;
    });
  };
  const a = new TestMember(w, 1n);
  const b = new TestMember(w, 2n);
  a.start(b);
  w.run(GREETING_FACTOR * ELECTION_MS + 50);
  assert.equal(a.log.count('cannot connect to a peer', 'no response in time'), 1);
  w.onConnect = undefined;
  w.run(GREETING_FACTOR * ELECTION_MS + 50);
  assert.equal(a.network.connectedSince(2n), undefined, 'it has not started');
  b.start(a);
  w.run(ELECTION_MS);
  assert.notEqual(a.network.connectedSince(2n), undefined);
});

test('the bulk lane reconnects together with the control lane', () => {
  const w = web();
  const [a, b] = pairOf(w);
  for (const link of w.links) link.isFrozen = true;
  w.run(ELECTION_MS * 2);
  assert.notEqual(a.network.connectedSince(2n), undefined);
  a.network.send(append(1n, 2n, 3, 10));
  w.settle();
  assert.deepEqual(b.received, [append(1n, 2n, 3, 10)]);
});
