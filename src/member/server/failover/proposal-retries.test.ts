/** The rules that the simulator's clients do not reach. tests/simulated/sim/failover has the others. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { etcdEntries } from '../../../../tests/support/fixtures/server/entry-format.ts';
import { EMPTY_BYTES } from '../../../base/stdx/index.ts';
import type { BatchSerial } from '../../../raft/index.ts';
import { Reason, RequestKind } from '../../../rpc/wire/index.ts';
import { AbandonedRequests } from '../abandoned-requests.ts';
import { Proposals } from '../proposals.ts';
import { ProposalRetries, type ProposalRetriesParts } from './proposal-retries.ts';
import { SeenBatches } from './seen-batches.ts';

/** A leader of term 2 proposes what `add` queues, and then applies an entry of term 3 as a follower. */
function loseWithLeader(
  add: (proposals: Proposals, finish: (code: number, message: string) => void) => void,
  afterMs = 100,
  isTransfer = true,
) {
  const proposals = new Proposals(0, etcdEntries());
  const node = { role: 'leader' as const, leader: 1n, term: 2, step: () => 'ok' as const };
  const machine = { appliedTerm: 2 };
  let now = 0;
  const retries = new ProposalRetries(1000, {
    ...{ node, machine, proposals, entries: { name: 'etcd' }, network: { connectedSince: () => 0 } },
    clock: { now: () => now },
    deadlines: { of: () => undefined, areHonoured: false },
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

/** A follower of a leader that stays. `resent` gives the serial number and the request IDs of each batch that it sends again. */
function followerWithBrokenLink() {
  const clock = new ManualClock();
  const proposals = new Proposals(0, etcdEntries());
  const link = { takesRepeats: () => true };
  let batches: number[][] = [];
  const step = ({ entries, serial }: { entries: { requestId: number }[]; serial: BatchSerial }): void => {
    if (entries.length > 0) batches.push([serial.number, ...entries.map(({ requestId }) => requestId)]);
  };
  const node = { role: 'follower', leader: 2n, term: 2, step };
  const deadlines = { of: () => undefined, areHonoured: false };
  const parts = { node, clock, proposals, deadlines, network: { failover: link, connectedSince: () => 0 } };
  const retries = new ProposalRetries(1000, parts as unknown as ProposalRetriesParts);
  const send = (count: number, isBound = true, call = {}) => {
    const waiters = Array.from({ length: count }, () => ({
      ...call,
      reply() {},
      finish() {},
      finished: false,
    }));
    for (const waiter of waiters) proposals.add(RequestKind.PUT, EMPTY_BYTES, 0, 0, waiter);
    retries.noteSent(proposals.takeBatch(), isBound, isBound ? retries.nextSerial() : undefined);
    return waiters;
  };
  const resent = (): number[][] => {
    batches = [];
    retries.resend(new AbandonedRequests(clock, 7000), clock.now());
    return batches;
  };
  return { clock, node, link, send, resent };
}

test('batches that were lost with a link are sent again in order, without the writes whose clients have left', () => {
  const { clock, node, send, resent } = followerWithBrokenLink();
  const [first] = send(2);
  clock.advance(1000);
  send(1);
  assert.deepEqual(resent(), [
    [1, 1, 2],
    [2, 3],
  ]);
  first!.finished = true;
  assert.deepEqual(resent(), [
    [1, 2],
    [2, 3],
  ]);
  clock.advance(2000);
  assert.deepEqual(resent(), [[2, 3]], 'the first is three election timeouts old');
  node.term++;
  assert.deepEqual(resent(), []);
});

test('nothing is sent again after a later write was posted, or to a leader that would append it twice', () => {
  const { link, send, resent } = followerWithBrokenLink();
  send(1);
  send(1, false);
  assert.deepEqual(resent(), []);
  link.takesRepeats = () => false;
  send(1);
  link.takesRepeats = () => true;
  assert.deepEqual(resent(), []);
});

test('a leader admits each batch of each run once, and none after a later one', () => {
  const seen = new SeenBatches();
  const admits = ([run, number, boundTerm = 2, term = 2]: number[]): boolean =>
    seen.admits(
      { kind: 'propose', from: 2n, to: 1n, entries: [], boundTerm, serial: { run: run!, number: number! } },
      term,
    );
  assert.deepEqual(
    [
      [7, 1],
      [7, 1],
      [7, 3],
      [7, 2],
    ].map(admits),
    [true, false, true, false],
  );
  assert.deepEqual(
    [
      [8, 1],
      [7, 3],
      [8, 1],
    ].map(admits),
    [true, false, false],
  );
  assert.deepEqual(
    [
      [7, 4, 2, 3],
      [7, 1, 3, 3],
    ].map(admits),
    [false, true],
  );
});

test('a leader without deadlines gets the write of a client that may leave unseen again only for half a second', () => {
  const { clock, send, resent } = followerWithBrokenLink();
  const call = { arrivedAt: clock.now(), timeoutMs: Number.POSITIVE_INFINITY };
  send(1, true, { ...call, mayLeaveUnseen: true });
  send(1, true, call);
  clock.advance(499);
  assert.equal(resent().length, 2);
  clock.advance(1);
  assert.deepEqual(resent(), [[2, 2]]);
});
