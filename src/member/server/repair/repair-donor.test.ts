import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RepairDonor, type RepairDonorParts } from './repair-donor.ts';

const DAMAGED = 2n;

/** A leader of term 5 that has applied 10 of its 14 entries. `confirm` ends its read barrier. */
function setUp(isInDoubt = false) {
  const node = { id: 1n, role: 'leader', term: 5, lastIndex: 14 };
  const cluster = { get: (id: bigint) => (id === DAMAGED ? {} : undefined) };
  const sent: number[] = [];
  const refusals: (string | undefined)[] = [];
  let barrier: (refusal?: object) => void = () => assert.fail('no read barrier was begun');
  const donor = new RepairDonor({
    node,
    machine: { appliedIndex: 10, appliedTerm: 5, cluster, protocol: { usesEtcdFormat: true } },
    isInDoubt: () => isInDoubt,
    isDiskStalled: () => false,
    readBarrier: (read: typeof barrier) => {
      barrier = read;
    },
    send: ({ snapshot }: { snapshot: { index: number } }) => sent.push(snapshot.index),
  } as unknown as RepairDonorParts);
  const ask = (leaderTerm: number | undefined, indexMin = 0): void =>
    donor.help({ member: DAMAGED, ticket: 't', indexMin, leaderTerm }, (refusal) => refusals.push(refusal));
  return { node, sent, refusals, ask, confirm: (refusal?: object) => barrier(refusal) };
}

test('the snapshot that replaces a log covers the entries that are not committed yet', () => {
  const { sent, ask, confirm } = setUp();
  ask(5);
  assert.deepEqual(sent, []);
  confirm();
  assert.deepEqual(sent, [14]);
});

test('a leader that no majority confirms, or that has been replaced, does not replace a log', () => {
  const { node, sent, refusals, ask, confirm } = setUp();
  ask(4);
  ask(5);
  confirm({});
  ask(5);
  node.role = 'follower';
  confirm();
  assert.deepEqual(sent, []);
  assert.equal(refusals.filter((refusal) => refusal !== undefined).length, 3);
});

test('a database is replaced only by a snapshot from which the log can continue', () => {
  const { sent, refusals, ask } = setUp();
  ask(undefined, 11);
  ask(undefined, 10);
  assert.deepEqual(refusals, ['it is behind this member', undefined]);
  assert.deepEqual(sent, [10]);
});

test('a member that doubts its own keys gives them to no peer', () => {
  const { sent, refusals, ask } = setUp(true);
  ask(undefined);
  ask(5);
  assert.deepEqual([sent, refusals], [[], Array(2).fill('it is comparing its keys with those of its peers')]);
});
