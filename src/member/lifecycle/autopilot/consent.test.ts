// @ts-nocheck: the stand-ins have only the fields that the code reads.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chooseCluster } from './choose-cluster.ts';
import { lackOfConsent } from './consent.ts';
import { isSilent } from './evidence.ts';
import { Intention } from './intention.ts';

const memberOf = (n) => ({
  id: BigInt(n),
  name: `m${n}`,
  peerUrls: [`u${n}`],
  clientUrls: ['c'],
  isLearner: false,
});
const WANTED = new Map([1, 2, 3].map((n) => [`m${n}`, [`u${n}`]]));

/** Member `n` lists the members `listed`. Without `report` it is etcd. */
function responseOf(n, listed, report) {
  const cluster = { peerUrl: `u${n}`, clusterId: 9n, members: listed.map(memberOf) };
  return [`u${n}`, { cluster, report: report && { memberId: String(n), ...report } }];
}

const of = (id, more) => ({ history: { id, splitOff: [] }, ...more });

/** Member 3 asks whether it was removed. */
function lackFor(id, entries, hasQuorum = true, onUnconfirmed = undefined) {
  const poller = {
    explore: async () => new Map(entries),
    current: async (peers) => (hasQuorum ? peers[0] : undefined),
  };
  const standing = {
    identity: { clusterId: 9n, memberId: 3n },
    incarnation: { id, differsFrom: (other) => id !== undefined && other !== undefined && other !== id },
    members: [1, 2, 3].map(memberOf),
    isJoining: false,
    committed: { index: 40, term: 2 },
  };
  const intention = new Intention({ candidates: WANTED }, { now: () => 0 });
  const report = { settings: { token: 't' }, dialers: [] };
  return lackOfConsent(standing, { poller, intention, report, needsRemoval: true, onUnconfirmed });
}

test('a member of the same history with a quorum confirms a removal', async () => {
  assert.equal(await lackFor('aa', [responseOf(1, [1], of('aa'))]), undefined);
  assert.match(await lackFor('aa', [responseOf(1, [1], of('aa'))], false), /no leader/);
  assert.match(await lackFor('aa', [responseOf(1, [1, 2, 3], of('aa'))]), /no leader/);
  assert.match(
    await lackFor('aa', [responseOf(1, [1, 2], of('bb')), responseOf(2, [1, 2], of('bb'))]),
    /no leader/,
  );
});

test('a report from the leader alone counts as unconfirmed, so the copy is kept', async () => {
  let count = 0;
  await lackFor(
    'aa',
    [responseOf(1, [1, 2], of('aa')), responseOf(2, [1, 2], of('aa'))],
    true,
    () => count++,
  );
  assert.equal(count, 0);
  await lackFor('aa', [responseOf(1, [1], of('aa'))], true, () => count++);
  assert.equal(count, 1);
});

test('a cluster that has split this member off gets no consent', async () => {
  const forced = { history: { id: 'bb', splitOff: ['3'] } };
  assert.match(
    await lackFor(undefined, [responseOf(1, [1, 2], forced), responseOf(2, [1, 2], forced)]),
    /--force-new-cluster/,
  );
});

test('one member does not outweigh a majority that still has this one', async () => {
  assert.match(
    await lackFor('aa', [responseOf(1, [1], of('aa')), responseOf(2, [1, 2, 3], of('aa'))]),
    /still lists it/,
  );
});

test('where a history is unknown, a majority of the last known voters must agree', async () => {
  for (const [own, report] of [
    ['aa', undefined],
    [undefined, of('aa')],
    [undefined, undefined],
  ]) {
    assert.match(await lackFor(own, [responseOf(1, [1], report)]), /no majority/);
    assert.equal(
      await lackFor(own, [responseOf(1, [1, 2], report), responseOf(2, [1, 2], report)]),
      undefined,
    );
  }
});

test('a replaced voter agrees through its successor, but not without an original voter', async () => {
  const replacing = (...numbers) =>
    [1, 2]
      .map((n) => responseOf(n, [1, 2]))
      .map(([url, { cluster }]) => {
        const members = cluster.members.map((each) =>
          numbers.includes(Number(each.id)) ? { ...each, id: each.id + 10n } : each,
        );
        return [url, { cluster: { ...cluster, members }, report: undefined }];
      });
  let unconfirmed = 0;
  assert.equal(await lackFor(undefined, replacing(2), true, () => unconfirmed++), undefined);
  assert.equal(unconfirmed, 1);
  assert.match(await lackFor(undefined, replacing(1, 2)), /no majority/);
});

test('a cluster that lacks a committed entry gets no consent', async () => {
  const outline = { applied: 90, terms: [{ index: 30, term: 3 }] };
  assert.match(await lackFor('aa', [responseOf(1, [1], of('aa', { outline }))]), /lacks the entry 40/);
});

function chosenAmong(entries, wanted = WANTED) {
  const chosen = chooseCluster(new Map(entries), wanted, 't', { note() {} });
  return typeof chosen === 'string' ? chosen : [...chosen.keys()].join();
}

test('a joiner believes only members with the listed name and its own token', () => {
  assert.equal(chosenAmong([responseOf(1, [1, 2], { token: 't' }), responseOf(2, [1, 2])]), 'u1,u2');
  assert.match(chosenAmong([responseOf(1, [1], { token: 'other' })]), /another --initial-cluster-token/);
  assert.match(
    chosenAmong([responseOf(1, [1])], new Map([['test', ['u1']]])),
    /named m1, but this member's settings name it test/,
  );
});

test('a joiner waits between two histories, unless one has a majority of the list', () => {
  const [a, b] = [responseOf(1, [1], of('aa')), responseOf(2, [2, 3], of('bb'))];
  assert.match(chosenAmong([a, b]), /different clusters/);
  assert.equal(chosenAmong([a, b, responseOf(3, [2, 3], of('bb'))]), 'u2,u3');
});

test("the leader's view decides which members are silent", () => {
  const follower = responseOf(2, [1, 2, 3], { leader: '1', hears: ['1'] });
  const leader = (hears) => responseOf(1, [1, 2, 3], { leader: '1', hears });
  const verdicts = [[follower], [follower, leader(['2', '3'])], [follower, leader(['2'])]].map((entries) =>
    isSilent(new Map(entries), follower[1], memberOf(3)),
  );
  assert.deepEqual(verdicts, [false, false, true]);
});
