import assert from 'node:assert/strict';
import { beforeEach, test } from 'node:test';
import { ServiceFixture } from '../../../../tests/support/fixtures/api/service-fixture.ts';
import {
  accepted,
  CLUSTER_ID,
  MEMBER_ID,
  TERM,
} from '../../../../tests/support/fixtures/state-machine/state-machine-fixture.ts';
import {
  MemberAddRequest,
  MemberAddResponse,
  MemberListRequest,
  MemberListResponse,
  MemberPromoteRequest,
  MemberPromoteResponse,
  MemberRemoveRequest,
  MemberRemoveResponse,
  MemberUpdateRequest,
  MemberUpdateResponse,
  Reason,
  type Refusal,
} from '../../../rpc/wire/index.ts';
import type { Member } from '../../../store/membership/index.ts';
import { clusterService } from './cluster.ts';

const SELF: Member = {
  id: MEMBER_ID,
  name: 'm',
  peerUrls: ['http://p'],
  clientUrls: ['http://c'],
  isLearner: false,
};
const ADDED: Member = { id: 5n, name: '', peerUrls: ['http://n:1'], clientUrls: [], isLearner: true };
/** Answers about the cluster carry no revision. */
const HEADER = { clusterId: CLUSTER_ID, memberId: MEMBER_ID, revision: 0, raftTerm: TERM };

type Done = (refusal: Refusal | undefined, member?: Member) => void;

/** Requests to the member, and how to answer them. */
const asked: { readonly what: readonly unknown[]; readonly done: Done }[] = [];

let fixture: ServiceFixture;

beforeEach(() => {
  asked.length = 0;
  fixture = new ServiceFixture((context) => {
    const remember =
      (name: string) =>
      (...given: unknown[]) => {
        const doneAt = given.findIndex((each) => typeof each === 'function');
        assert.equal((given.at(-1) as { finished: boolean }).finished, false, 'the call is passed on');
        asked.push({ what: [name, ...given.slice(0, doneAt)], done: given[doneAt] as Done });
      };
    const reconfiguration = Object.fromEntries(
      ['add', 'remove', 'update', 'promote'].map((name) => [name, remember(name)]),
    );
    return clusterService({ ...context, member: Object.assign(context.member, { reconfiguration }) });
  });
  fixture.state.cluster.add(SELF);
  accepted(fixture.state.put({ key: 'a', value: '1' }));
});

test('a member list is returned at once, and a linearizable one after the read barrier', () => {
  const list = (linearizable: boolean) =>
    fixture.call('/etcdserverpb.Cluster/MemberList', MemberListRequest, { linearizable });
  assert.deepEqual(list(false).answer(MemberListResponse), { header: HEADER, members: [SELF] });
  const waiting = [list(true), list(true)];
  assert.deepEqual(
    waiting.map(({ status }) => status),
    [undefined, undefined],
  );
  fixture.member.reads[0]!(undefined);
  fixture.member.reads[1]!(Reason.TIMEOUT);
  assert.deepEqual(waiting[0]!.answer(MemberListResponse).members, [SELF]);
  assert.equal(waiting[1]!.status, `14 ${Reason.TIMEOUT.message}`);
});

test('an addition returns the new member and the updated list', () => {
  const call = fixture.call('/etcdserverpb.Cluster/MemberAdd', MemberAddRequest, {
    peerUrls: ADDED.peerUrls,
    isLearner: true,
  });
  assert.deepEqual(asked[0]!.what, ['add', ADDED.peerUrls, true]);
  assert.equal(call.finished, false);
  fixture.state.cluster.add(ADDED);
  asked[0]!.done(undefined, ADDED);
  const response = call.answer(MemberAddResponse);
  assert.deepEqual(response, { header: HEADER, member: ADDED, members: [ADDED, SELF] });
});

test('a removal, an update and a promotion return the updated list', () => {
  fixture.state.cluster.add(ADDED);
  const remove = fixture.call('/etcdserverpb.Cluster/MemberRemove', MemberRemoveRequest, { id: 5n });
  const update = fixture.call('/etcdserverpb.Cluster/MemberUpdate', MemberUpdateRequest, {
    id: 5n,
    peerUrls: ['x'],
  });
  const promote = fixture.call('/etcdserverpb.Cluster/MemberPromote', MemberPromoteRequest, { id: 5n });
  assert.deepEqual(
    asked.map(({ what }) => what),
    [
      ['remove', 5n],
      ['update', 5n, ['x']],
      ['promote', 5n],
    ],
  );
  for (const { done } of asked) done(undefined);
  const response = { header: HEADER, members: [ADDED, SELF] };
  assert.deepEqual(remove.answer(MemberRemoveResponse), response);
  assert.deepEqual(update.answer(MemberUpdateResponse), response);
  assert.deepEqual(promote.answer(MemberPromoteResponse), response);
});

test('an error is passed on, unless the call has already ended', () => {
  const add = () => fixture.call('/etcdserverpb.Cluster/MemberAdd', MemberAddRequest, {});
  const calls = [add(), add()];
  asked[0]!.done(Reason.PEER_URL_EXISTS);
  assert.equal(calls[0]!.status, '9 etcdserver: Peer URLs already exists');
  calls[1]!.finish(4, 'too late');
  asked[1]!.done(undefined, ADDED);
  assert.deepEqual([calls[1]!.status, calls[1]!.messages.length], ['4 too late', 0]);
});

test('a learner does not even list the members', () => {
  fixture.member.isLearner = true;
  const list = fixture.call('/etcdserverpb.Cluster/MemberList', MemberListRequest, {});
  assert.equal(list.status, '14 etcdserver: rpc not supported for learner');
});
