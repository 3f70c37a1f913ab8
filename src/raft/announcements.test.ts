/** A follower's side of announcements. `tests/simulated/scenarios/announcements.test.ts` has whole clusters. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BASE, BASE_TERM, Bench, entry } from '../../tests/support/fixtures/raft/node-fixture.ts';

const follower = (...log: Parameters<typeof entry>[]) =>
  new Bench(
    { savesRoundTrips: true },
    log.map((each) => entry(...each)),
  );

function heartbeat(bench: Bench, term: number, announced?: number): void {
  bench.receive({
    kind: 'heartbeat',
    from: 2n,
    to: 1n,
    term,
    commit: 0,
    readRound: 0,
    ...(announced && { announced }),
  });
}

test('an announcement that overtakes its entries commits them once they are durable, and no later ones', () => {
  const bench = follower();
  heartbeat(bench, 2, 7);
  bench.append(BASE, BASE_TERM, [entry(6, 2), entry(7, 2), entry(8, 2)], BASE);
  const update = bench.take();
  assert.equal(bench.node.commitIndex, BASE);
  bench.persist(update);
  assert.equal(bench.node.commitIndex, 7);
  assert.deepEqual(bench.sent('heartbeat-response'), []);
});

test("a deposed leader's entries are neither committed by an announcement nor reported", () => {
  const bench = follower([6, 2], [7, 2]);
  heartbeat(bench, 3, 7);
  heartbeat(bench, 3);
  bench.take();
  assert.equal(bench.node.commitIndex, BASE);
  assert.equal(bench.sent('heartbeat-response')[0]!.durable, 0);
});

test('an announcement ends with its term', () => {
  const bench = follower();
  heartbeat(bench, 2, 7);
  bench.append(BASE, BASE_TERM, [entry(6, 3), entry(7, 3)], BASE, 3);
  bench.persist(bench.take());
  assert.equal(bench.node.commitIndex, BASE);
});

test('a read with a tentative index is dropped with its leader, and its late response announces nothing', () => {
  const bench = follower();
  heartbeat(bench, 2);
  bench.node.step({ kind: 'read-index', context: 1n });
  const fields = { from: 2n, to: 1n, context: 1n, index: 6, reject: false, tentativeInTerm: 2 };
  bench.receive({ kind: 'read-index-response', ...fields });
  bench.take();
  assert.deepEqual(
    bench.sent('read-index').map(({ askedInTerm }) => askedInTerm),
    [2, undefined],
  );
  bench.append(BASE, BASE_TERM, [entry(6, 3)], BASE, 3);
  bench.receive({ kind: 'read-index-response', ...fields });
  const update = bench.take();
  bench.persist(update);
  assert.deepEqual([update.readStates, update.readsDropped, bench.node.commitIndex], [[], [1n], BASE]);
});
