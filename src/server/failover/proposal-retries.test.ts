/** The rules that the simulator's clients do not reach. tests/sim/failover has the others. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { etcdEntries } from '../../../tests/support/server/entry-format.js';
import { EMPTY_BYTES } from '../../stdx/index.js';
import { Reason, RequestKind } from '../../wire/index.js';
import { Proposals } from '../proposals.js';
import { ProposalRetries } from './proposal-retries.js';

/** A leader of term 2 proposes what `add` queues, and then applies an entry of term 3 as a follower. */
function loseWithLeader(
  add: (proposals: Proposals, finish: (code: number, message: string) => void) => void,
) {
  const proposals = new Proposals(0, etcdEntries());
  const node = { role: 'leader' as const, leader: 1n, term: 2 };
  const machine = { appliedTerm: 2 };
  const retries = new ProposalRetries(1000, {
    ...{ node, machine, proposals, entries: { name: 'etcd' }, network: { connectedSince: () => 0 } },
    readBarrier() {},
    schedule() {},
  });
  const errors: string[] = [];
  add(proposals, (_code, message) => errors.push(message));
  retries.noteSent(proposals.takeBatch(2), true);
  node.term = machine.appliedTerm = 3;
  retries.noteApplied();
  return { queued: proposals.queuedCount, errors };
}

test('a lost write and a lost conf change are proposed again', () => {
  const outcome = loseWithLeader((proposals, finish) => {
    proposals.add(RequestKind.PUT, EMPTY_BYTES, 0, 0, { reply() {}, finish });
    proposals.addConfChange(() => Uint8Array.of(1), { reply() {}, finish });
  });
  assert.deepEqual(outcome, { queued: 2, errors: [] });
});

test('the clean-up after a cancelled call is not proposed again', () => {
  const outcome = loseWithLeader((proposals, finish) =>
    proposals.add(RequestKind.TXN, EMPTY_BYTES, 0, 0, { reply() {}, finish, isUnattended: true }),
  );
  assert.deepEqual(outcome, { queued: 0, errors: [Reason.TIMEOUT_LEADER_FAILED.message] });
});

test('the expiry of a lease is not proposed again', () => {
  const { queued } = loseWithLeader((proposals, finish) =>
    proposals.add(RequestKind.LEASE_REVOKE, EMPTY_BYTES, 0, 0, { reply() {}, finish }, undefined, 2),
  );
  assert.equal(queued, 0);
});

test('the clean-up after a cancelled call does not wait for a new leader', () => {
  const proposals = new Proposals(0, etcdEntries());
  const waiter = { reply() {}, finish() {} };
  proposals.add(RequestKind.TXN, EMPTY_BYTES, 0, 0, { ...waiter, isUnattended: true });
  proposals.add(RequestKind.PUT, EMPTY_BYTES, 0, 0, waiter);
  assert.deepEqual(proposals.takeImpatient(), []);
  assert.deepEqual(
    proposals.takeBatch().map(({ requestId }) => requestId),
    [2],
  );
});
