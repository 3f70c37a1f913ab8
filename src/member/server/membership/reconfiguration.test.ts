import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sha1 } from '../../../../tests/support/fixtures/server/member-fixture.ts';
import { Setting } from '../../../../tests/support/fixtures/server/reconfiguration-fixture.ts';
import { NOBODY } from '../../../raft/index.ts';
import { Reason } from '../../../rpc/wire/index.ts';
import {
  type Member as ClusterMember,
  computeMemberId,
  HEALTHY_AFTER_MS,
} from '../../../store/membership/index.ts';
import {
  HAND_OVER_MS_MAX,
  HAND_OVER_POLL_MS,
  RECONFIGURATION_RETRY_MS,
  RECONFIGURATIONS_MAX,
} from '../limits.ts';

test('an addition carries the new member, and responds once it is applied', () => {
  const setting = new Setting();
  const added: (ClusterMember | undefined)[] = [];
  setting.reconfiguration.add(['http://b:2', 'http://a:2'], true, (refusal, member) => {
    setting.note('add')(refusal);
    added.push(member);
  });
  assert.equal(setting.scheduled, 1);
  const [entry] = setting.taken();
  const { change, context } = setting.read(entry!);
  const peerUrls = ['http://a:2', 'http://b:2'];
  const id = computeMemberId(sha1, peerUrls, '', Math.floor(setting.clock.wallTime() / 1000));
  assert.deepEqual(change.changes, [{ type: 'add-learner', nodeId: id }]);
  assert.deepEqual([context.peerUrls, context.learnersMax], [peerUrls, 1]);
  assert.deepEqual(setting.outcomes, []);
  setting.apply(entry!);
  assert.deepEqual(setting.outcomes, ['add: done']);
  assert.deepEqual(added, [{ id, name: '', peerUrls, clientUrls: [], isLearner: true }]);
  assert.deepEqual(added[0], setting.state.cluster.get(id));
  assert.deepEqual(setting.lines, ['info: added member']);
});

test('a change that is rejected when it is applied returns the error to its caller', () => {
  const setting = new Setting();
  setting.reconfiguration.update(2n, ['http://m3:1'], setting.note('update'));
  setting.apply(setting.taken()[0]!);
  setting.reconfiguration.remove(9n, setting.note('remove'));
  setting.apply(setting.taken()[0]!);
  assert.deepEqual(setting.outcomes, [
    `update: ${Reason.PEER_URL_EXISTS.message}`,
    `remove: ${Reason.MEMBER_NOT_FOUND.message}`,
  ]);
  assert.deepEqual(setting.lines, []);
});

test('URLs of no use and changes that would cost the quorum are refused before anything is proposed', () => {
  const setting = new Setting();
  setting.reconfiguration.add(['nonsense'], false, setting.note('bad urls'));
  setting.connectedAt.set(3n, setting.clock.now() - HEALTHY_AFTER_MS + 1);
  setting.reconfiguration.add(['http://n:1'], false, setting.note('too young'));
  setting.connectedAt.delete(3n);
  setting.reconfiguration.remove(2n, setting.note('of two'));
  assert.deepEqual(setting.outcomes, [
    `bad urls: ${Reason.MEMBER_BAD_URLS.message}`,
    `too young: ${Reason.UNHEALTHY.message}`,
    `of two: ${Reason.UNHEALTHY.message}`,
  ]);
  assert.equal(setting.proposals.queuedCount, 0);
  assert.equal(setting.lines.length, 2);
  assert.match(setting.lines[0]!, /^warn: rejecting member add request; /);
  setting.reconfiguration.remove(3n, setting.note('the dead one'));
  assert.equal(setting.change().change.changes[0]!.nodeId, 3n);
});

test('a leader that is being removed first transfers leadership, to the best follower or the requester', () => {
  const setting = new Setting();
  setting.successor = 3n;
  setting.reconfiguration.remove(1n, setting.note('itself'));
  assert.deepEqual(setting.transfers, [3n]);
  setting.leader = NOBODY;
  setting.clock.advance(100);
  assert.equal(setting.proposals.queuedCount, 0);
  setting.leader = 3n;
  setting.clock.advance(HAND_OVER_POLL_MS);
  assert.deepEqual(setting.change().change.changes, [{ type: 'remove', nodeId: 1n }]);

  const follower = new Setting();
  follower.role = 'follower';
  follower.leader = 2n;
  follower.reconfiguration.remove(2n, follower.note('the leader'));
  assert.deepEqual([follower.transfers, follower.proposals.queuedCount], [[1n], 0]);
  follower.clock.advance(HAND_OVER_MS_MAX);
  assert.equal(follower.proposals.queuedCount, 1, 'it is removed all the same');
  follower.reconfiguration.stop(Reason.STOPPED);
});

test('a leader without a successor does not try', () => {
  const setting = new Setting();
  setting.reconfiguration.remove(1n, setting.note('itself'));
  assert.deepEqual([setting.transfers, setting.proposals.queuedCount], [[], 1]);
});

test('without the strict check all of them are proposed', () => {
  const setting = new Setting({ strictReconfigCheck: false });
  setting.connectedAt.clear();
  setting.reconfiguration.remove(2n, setting.note('remove'));
  assert.deepEqual([setting.outcomes, setting.proposals.queuedCount], [[], 1]);
});

test('changes run one at a time, and each is checked against the result of the previous one', () => {
  const setting = new Setting();
  for (const name of ['first', 'second', 'third'])
    setting.reconfiguration.add([`http://${name}:1`], false, setting.note(name));
  for (let proposed = 1; proposed <= 2; proposed++) {
    const batch = setting.taken();
    assert.equal(batch.length, 1);
    setting.apply(batch[0]!);
  }
  // Three started members are a quorum of five, but not of six.
  const outcomes = ['first: done', 'second: done', `third: ${Reason.NOT_ENOUGH_STARTED.message}`];
  assert.deepEqual(setting.outcomes, outcomes);
  assert.equal(setting.proposals.queuedCount, 0);
});

test('a lost change is proposed again, and gets one response', () => {
  const setting = new Setting();
  setting.reconfiguration.remove(3n, setting.note('remove'));
  const [first] = setting.taken();
  setting.clock.advance(RECONFIGURATION_RETRY_MS);
  const [second] = setting.taken();
  assert.notEqual(setting.read(first!).context.requestId, setting.read(second!).context.requestId);
  setting.apply(second!);
  setting.apply(first!);
  assert.deepEqual(setting.outcomes, ['remove: done']);
  setting.clock.advance(10 * RECONFIGURATION_RETRY_MS);
  assert.equal(setting.proposals.queuedCount, 0);
});

test('an address update is proposed only once, because a retry could undo a later update', () => {
  const setting = new Setting();
  setting.reconfiguration.update(3n, ['http://x:1'], setting.note('update'));
  assert.equal(setting.taken().length, 1);
  setting.clock.advance(10 * RECONFIGURATION_RETRY_MS);
  assert.equal(setting.proposals.queuedCount, 0);
  setting.proposals.expire(0, 1, () => Reason.TIMEOUT);
  setting.proposals.expire(10, 1, () => Reason.TIMEOUT);
  assert.deepEqual(setting.outcomes, [`update: ${Reason.TIMEOUT.message}`]);
});

test('the leader promotes a learner only when it has caught up', () => {
  const setting = new Setting();
  setting.addMember(9n, 'm9', true);
  for (const match of [899, 900, 1000]) {
    setting.progress = [
      { id: 1n, match: 1000 },
      { id: 9n, match },
    ];
    setting.reconfiguration.promote(9n, setting.note('promote'));
    const taken = setting.taken();
    assert.equal(taken.length, match < 900 ? 0 : 1);
    for (const entry of taken) setting.apply(entry);
  }
  assert.deepEqual(setting.outcomes, [
    `promote: ${Reason.LEARNER_NOT_READY.message}`,
    'promote: done',
    `promote: ${Reason.MEMBER_NOT_LEARNER.message}`,
  ]);
});

test('a learner is not promoted where too few voters have started', () => {
  const setting = new Setting();
  for (const id of [4n, 5n, 6n]) setting.addMember(id, '');
  setting.addMember(9n, 'm9', true);
  setting.state.cluster.amend(3n, { name: '' });
  setting.progress = [
    { id: 1n, match: 1 },
    { id: 9n, match: 1 },
  ];
  setting.reconfiguration.promote(9n, setting.note('promote'));
  assert.deepEqual(setting.outcomes, [`promote: ${Reason.NOT_ENOUGH_STARTED.message}`]);
});

test('a stop rejects waiting and new changes, and too many at once give an error', () => {
  const setting = new Setting();
  const waiting = Array.from({ length: RECONFIGURATIONS_MAX }, (_, i) => `w${i}`);
  for (const name of waiting) setting.reconfiguration.remove(3n, setting.note(name));
  setting.reconfiguration.remove(3n, setting.note('one more'));
  assert.deepEqual(setting.outcomes.splice(0), [`one more: ${Reason.TOO_MANY_REQUESTS.message}`]);
  setting.reconfiguration.stop(Reason.STOPPED);
  const stopped = waiting.map((name) => `${name}: ${Reason.STOPPED.message}`);
  assert.deepEqual(setting.outcomes.splice(0), stopped);
  setting.reconfiguration.remove(NOBODY, setting.note('late'));
  setting.proposals.failAll(Reason.STOPPED);
  setting.clock.advance(10 * RECONFIGURATION_RETRY_MS);
  assert.deepEqual(setting.outcomes, [`late: ${Reason.STOPPED.message}`]);
});
