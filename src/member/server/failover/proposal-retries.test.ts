/** The rules that the simulator's clients do not reach. tests/simulated/sim/failover has the others. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { etcdEntries } from '../../../../tests/support/fixtures/server/entry-format.js';
import { EMPTY_BYTES } from '../../../base/stdx/index.js';
import { Reason, RequestKind } from '../../../rpc/wire/index.js';
import { Proposals } from '../proposals.js';
import { ProposalRetries } from './proposal-retries.js';

/** A leader of term 2 proposes what `add` queues, and then applies an entry of term 3 as a follower. */
function loseWithLeader(
  add: (proposals: Proposals, finish: (code: number, message: string) => void) => void,
  afterMs = 100,
  isTransfer = true,
) {
  const proposals = new Proposals(0, etcdEntries());
  const node = { role: 'leader' as const, leader: 1n, term: 2 };
  const machine = { appliedTerm: 2 };
  let now = 0;
  const retries = new ProposalRetries(1000, {
    ...{ node, machine, proposals, entries: { name: 'etcd' }, network: { connectedSince: () => 0 } },
    clock: { now: () => now },
    readBarrier() {},
    schedule() {},
  });
  const errors: string[] = [];
  add(proposals, (_code, message) => errors.push(message));
  retries.noteSent(proposals.takeBatch(2), true);
  now = afterMs;
  if (isTransfer) retries.noteMessage({ kind: 'timeout-now', from: 2n, to: 1n, term: 2 });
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

test('a request without a visible client outlasts only a transfer, and any request only three election timeouts', () => {
  const outcomeOf = (staleAt: number | undefined, afterMs: number, isTransfer: boolean) =>
    loseWithLeader(
      (proposals, finish) =>
        proposals.add(RequestKind.TXN, EMPTY_BYTES, 0, 0, { reply() {}, finish, staleAt }),
      afterMs,
      isTransfer,
    );
  const repeated = { queued: 1, errors: [] };
  const failed = { queued: 0, errors: [Reason.TIMEOUT_LEADER_FAILED.message] };
  assert.deepEqual(outcomeOf(1000, 999, true), repeated);
  assert.deepEqual(outcomeOf(1000, 1000, true), failed);
  assert.deepEqual(outcomeOf(1000, 1, false), failed);
  assert.deepEqual(outcomeOf(undefined, 2999, false), repeated);
  assert.deepEqual(outcomeOf(undefined, 3000, false), failed);
});

test('the expiry of a lease is not proposed again', () => {
  const { queued } = loseWithLeader((proposals, finish) =>
    proposals.add(RequestKind.LEASE_REVOKE, EMPTY_BYTES, 0, 0, { reply() {}, finish }, undefined, 2),
  );
  assert.equal(queued, 0);
});

test('a request waits for a new leader only until it is stale', () => {
  const proposals = new Proposals(0, etcdEntries());
  const waiter = { reply() {}, finish() {} };
  proposals.add(RequestKind.TXN, EMPTY_BYTES, 0, 0, { ...waiter, staleAt: 250 });
  proposals.add(RequestKind.PUT, EMPTY_BYTES, 0, 0, waiter);
  proposals.dropStale(249);
  assert.equal(proposals.queuedCount, 2);
  proposals.dropStale(250);
  assert.deepEqual(
    proposals.takeBatch().map(({ requestId }) => requestId),
    [2],
  );
});
