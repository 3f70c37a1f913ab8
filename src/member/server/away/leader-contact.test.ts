import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Message, NOBODY } from '../../../raft/index.ts';
import { LeaderContact, type LeaderContactParts } from './leader-contact.ts';

/** Member 1 of five, in term 2. Member 6 is a learner. */
function setUp(role: string, voters = [1n, 2n, 3n, 4n, 5n]) {
  const state = { slept: 0, scheduled: 0, probes: 0 };
  const node = { role, leader: role === 'leader' ? 1n : 2n, term: 2, step: () => state.probes++ };
  const contact = new LeaderContact({ heartbeatMs: 100, electionMs: 1000 }, {
    ...{ node, machine: { confState: { voters } }, reads: { spareContext: () => 1n } },
    sleptTicks: () => state.slept,
    schedule: () => state.scheduled++,
  } as unknown as LeaderContactParts);
  contact.noteLeader(node.leader);
  const hear = (kind: Message['kind'], from: bigint, term = 2): void =>
    contact.noteMessage({ kind, from, term } as Message);
  return { node, state, contact, hear };
}

test('a follower holds writes after three silent intervals, and schedules them at the next message of its leader', () => {
  const { state, contact, hear } = setUp('follower');
  contact.tick(3);
  assert.equal(contact.holdsWrites(), false);
  contact.tick(1);
  hear('pre-vote', 3n);
  hear('heartbeat', 3n, 1);
  assert.equal(contact.holdsWrites(), true);
  hear('append', 2n);
  assert.deepEqual([state.scheduled, contact.holdsWrites()], [1, false]);
});

test('a resting follower asks an overdue leader once, and goes on at its response', () => {
  const { state, contact, hear } = setUp('follower');
  state.slept = 3;
  assert.deepEqual([contact.holdsWrites(), contact.holdsWrites(), state.probes], [true, true, 1]);
  hear('read-index-response', 2n);
  assert.equal(contact.holdsWrites(), false);
});

test('a leader needs the responses of a majority of the voters', () => {
  const { contact, hear } = setUp('leader');
  contact.tick(4);
  for (const from of [2n, 2n, 6n]) hear('heartbeat-response', from);
  assert.equal(contact.holdsWrites(), true);
  hear('append-response', 3n);
  assert.equal(contact.holdsWrites(), false);
});

test('a sole voter is never overdue', () => {
  const { contact } = setUp('leader', [1n]);
  contact.tick(5);
  assert.equal(contact.holdsWrites(), false);
});

test('a member is cut off after two election timeouts, until it has a leader', () => {
  const { node, contact } = setUp('follower');
  node.leader = NOBODY;
  contact.tick(20);
  assert.equal(contact.isCutOff, false);
  contact.tick(1);
  assert.equal(contact.absence, 'cut-off');
  contact.tick(20);
  assert.equal(contact.absence, 'long-cut-off');
  node.leader = 3n;
  assert.equal(contact.isCutOff, false);
});

test('a member gives up after two and a half election timeouts in a row without a leader', () => {
  const { node, contact } = setUp('follower');
  contact.tick(15);
  node.leader = NOBODY;
  contact.tick(24);
  contact.noteLeader(3n);
  contact.noteLeader(NOBODY);
  contact.tick(24);
  assert.equal(contact.hasGivenUp, false);
  contact.tick(1);
  assert.equal(contact.hasGivenUp, true);
});

test('the response to a read is a contact, but does not put off an election', () => {
  const { contact, hear } = setUp('follower');
  contact.tick(5);
  hear('read-index-response', 2n);
  hear('heartbeat', 3n, 1);
  assert.deepEqual([contact.isOverdue, contact.ticksSinceHeartbeat], [false, 5]);
  hear('heartbeat', 2n);
  assert.equal(contact.ticksSinceHeartbeat, 0);
});
