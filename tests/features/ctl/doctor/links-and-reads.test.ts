/** Faults that leave every member running and connected. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pictureOf, rowOf } from '../../../../src/admin/console/picture.ts';
import { diagnose, type Facts, type MemberFacts } from '../../../../src/admin/doctor/index.ts';
import { assess } from '../../../../src/programs/ctl/preflight/assess.ts';
import { MemberCondition } from '../../../../src/rpc/wire/index.ts';
import { endpointWith, factsOf, memberWith, metricsWith, silentMember } from './healthy.ts';

const [a, b, c, d, e] = [1, 2, 3, 4, 5].map((id) => memberWith(id));

const detoured = (id: number, to: number, via: number): MemberFacts =>
  memberWith(id, { metrics: metricsWith({ [`quoin_network_peer_detour{To="${to}",Via="${via}"}`]: 1 }) });

const linesOf = (...members: MemberFacts[]): string[] =>
  diagnose(factsOf(members)).map(({ severity, code, subjects }) => `${severity} ${code} ${subjects}`);

function consoleOf(facts: Facts) {
  const picture = pictureOf({ facts, electionMs: 1000 });
  const rows = facts.members.map((member) => rowOf(picture, member));
  return { state: picture.state, rows, votersWithout: rows.map((row) => row.votersWithout) };
}

test('a broken link is reported once, whether one end has a detour or both', () => {
  for (const ends of [
    [detoured(1, 2, 3), b],
    [a, detoured(2, 1, 3)],
    [detoured(1, 2, 3), detoured(2, 1, 3)],
  ]) {
    assert.deepEqual(linesOf(...ends, c), ['error link-broken a,b']);
    const [{ problem, reason }] = diagnose(factsOf([...ends, c]));
    assert.match(`${problem}. ${reason}`, /go through c\..*loses its quorum if c stops/);
  }
});

test('the relay of three members cannot be spared, but either end can', () => {
  const facts = factsOf([detoured(1, 2, 3), b, c]);
  const { state, rows, votersWithout } = consoleOf(facts);
  assert.deepEqual([state, votersWithout], ['at-risk', [2, 2, 1]]);
  assert.deepEqual(
    rows.map(({ isRelay, detours }) => [isRelay, detours]),
    [
      [false, [{ to: 'b', via: ['c'] }]],
      [false, [{ to: 'a', via: ['c'] }]],
      [true, []],
    ],
  );
  assert.ok(assess(facts, undefined).blockers.some(({ code }) => code === 'link-broken'));
});

test('five members keep their quorum without the relay, unless two more are of no use', () => {
  const members = [detoured(1, 2, 3), b, c, d, e];
  assert.deepEqual(linesOf(...members), ['warning link-broken a,b']);
  const { state, votersWithout } = consoleOf(factsOf(members));
  assert.deepEqual([state, votersWithout], ['attention', [4, 4, 4, 4, 4]]);
  assert.ok(
    linesOf(...members.with(3, silentMember(4)).with(4, silentMember(5))).includes('error link-broken a,b'),
  );
});

test('a detour to a member that is down is no broken link', () => {
  assert.doesNotMatch(linesOf(detoured(1, 2, 3), silentMember(2), c).join(), /link-broken/);
});

test('a read that fails or is very slow is reported, unless a stalled disk explains it', () => {
  const reading = (ms: number, problem = '') => memberWith(3, { read: { ms, problem } });
  assert.deepEqual(linesOf(a, b, reading(600)), []);
  assert.deepEqual(linesOf(a, b, reading(2500)), ['warning read-slow c']);
  assert.deepEqual(linesOf(a, b, reading(5000, 'timed out')), ['error read-fails c']);
  const metrics = metricsWith({ quoin_disk_wal_fsync_pending_seconds: 9 });
  assert.deepEqual(linesOf(a, b, { ...reading(5000, 'timed out'), metrics }), ['error disk-stalled c']);
});

test('a member that its peers see, but that cannot check the token of a status, is reported', () => {
  const condition = MemberCondition.create({ name: 'c', memberId: '3', phase: 'serving' });
  for (const state of ['silent', 'denied'] as const) {
    const endpoints = [endpointWith(c.clientUrls[0], { state, problem: 'no', condition })];
    assert.deepEqual(linesOf(a, b, { ...silentMember(3), endpoints, seenByPeer: 'running' }), [
      'error read-fails c',
    ]);
  }
});
