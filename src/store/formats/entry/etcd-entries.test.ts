import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ByteReader,
  ByteWriter,
  decodeUtf8,
  encodeUtf8,
  MalformedError,
  Prng,
} from '../../../base/stdx/index.ts';
import { decodeConfChange, type Entry, EntryKind } from '../../../raft/index.ts';
import {
  ClusterVersion,
  DeleteRangeRequest,
  LeaseRevokeRequest,
  LeaseTimes,
  MemberAttributes,
  MemberChange,
  PutRequest,
  ReplicatedRequestView,
  RequestKind,
  TokenIssue,
} from '../../../rpc/wire/index.ts';
import { EtcdEntries } from './etcd-entries.ts';
import { REQUEST_IDS, readRequestId, writeRequestId } from './request-id.ts';

const MEMBER = 0x8e9e05c52164694dn;
const options = { memberId: MEMBER, leaseTtlMin: 2, learnersMax: () => 1 };
const entries = new EtcdEntries(options);
const view = new ReplicatedRequestView();

function entry(data: Uint8Array, kind: Entry['kind'] = EntryKind.NORMAL): Entry {
  return { index: 9, term: 4, kind, data };
}

/** Another member's view of a request that this one proposes. */
function passed(kind: RequestKind, body: Uint8Array, user = '', reader = entries) {
  const credentials = user === '' ? undefined : { username: encodeUtf8(user), authRevision: 3 };
  const data = entries.encodeRequest(kind, 12345, credentials, body, 0, body.length);
  assert.equal(reader.decodeRequest(entry(data), view), true);
  return { kind: view.kind, id: view.requestId, body: view.buf.slice(view.requestStart, view.requestEnd) };
}

test('a request ID identifies its member, in as many bytes as etcd writes', () => {
  const prng = new Prng(7);
  for (let i = 0; i < 2000; i++) {
    const owner = i < 4 ? i : Math.floor(prng.float() * 65536);
    const count = 1 + Math.floor(prng.float() * (REQUEST_IDS - 1) * 2 ** -Math.floor(prng.float() * 48));
    const out = new ByteWriter(16);
    writeRequestId(out, owner, count);
    assert.equal(new ByteReader(out.finish()).uvarint64(), (BigInt(owner) << 48n) | BigInt(count));
    assert.equal(readRequestId(new ByteReader(out.finish()), owner), count);
    assert.equal(readRequestId(new ByteReader(out.finish()), owner ^ 1), 0);
  }
});

test('requests keep their bytes, their user and their id', () => {
  const put = PutRequest.toBytes(PutRequest.create({ key: encodeUtf8('k'), value: encodeUtf8('v') }));
  assert.deepEqual(passed(RequestKind.PUT, put, 'ann'), { kind: RequestKind.PUT, id: 12345, body: put });
  assert.equal(view.username(), 'ann');
  assert.equal(view.authRevision, 3);
  const other = new EtcdEntries({ ...options, memberId: MEMBER + 1n });
  assert.equal(passed(RequestKind.PUT, put, '', other).id, 0, 'nobody waits on another member');
  assert.equal(view.hasCredentials, false);
});

test('an empty end of a range is not passed on: etcd would take it for all keys that follow', () => {
  const key = new ByteWriter(16);
  key.bytesFieldAlways(1, encodeUtf8('k'));
  const meant = key.finish();
  key.bytesFieldAlways(2, new Uint8Array(0));
  assert.deepEqual(passed(RequestKind.DELETE_RANGE, key.finish()).body, meant);
  assert.equal(DeleteRangeRequest.decode(meant).rangeEnd.length, 0);
});

test('a request that Quoin encodes differently decodes to the same operation', () => {
  const attributes = { memberId: 5n, name: 'm', clientUrls: ['http://a:1', 'http://b:1'] };
  const named = passed(RequestKind.MEMBER_ATTRIBUTES, MemberAttributes.toBytes(attributes));
  assert.deepEqual(
    [named.kind, MemberAttributes.decode(named.body)],
    [RequestKind.MEMBER_ATTRIBUTES, attributes],
  );
  const version = passed(RequestKind.CLUSTER_VERSION, ClusterVersion.toBytes({ version: '3.5.0' }));
  assert.equal(ClusterVersion.decode(version.body).version, '3.5.0');
  const ended = passed(RequestKind.LEASE_REVOKE, LeaseRevokeRequest.toBytes({ id: 77n }), 'root');
  assert.deepEqual([ended.kind, LeaseRevokeRequest.decode(ended.body).id], [RequestKind.LEASE_REVOKE, 77n]);
  assert.equal(view.authRevision, Number.MAX_SAFE_INTEGER, 'root may, whatever has changed');
  const checkpoints = [{ id: 77n, remainingTtl: 9 }];
  const left = passed(RequestKind.LEASE_CHECKPOINT, LeaseTimes.toBytes({ term: 1, checkpoints }));
  assert.deepEqual(LeaseTimes.decode(left.body), { term: 4, checkpoints }, 'of the term of its entry');
  const login = passed(
    RequestKind.AUTHENTICATE,
    TokenIssue.toBytes({ name: 'ann', token: 't', authRevision: 8 }),
  );
  assert.deepEqual(TokenIssue.decode(login.body), { name: 'ann', token: 't', authRevision: -1 });
  assert.throws(() => passed(RequestKind.STATE_HASH, new Uint8Array(0)), /know this kind of request/);
});

test('changes of the members carry their context as JSON', () => {
  const context = MemberChange.create({ peerUrls: ['http://c:2380'], requestId: 99, isLearner: true });
  const data = entries.encodeChange({ type: 'add-learner', nodeId: MEMBER }, context);
  assert.match(
    decodeUtf8(data, 0, data.length),
    /\{"id":10276657743932975437,"peerURLs":\["http:\/\/c:2380"\],"isLearner":true\}/,
  );
  const change = entries.decodeChange(entry(data, EntryKind.CONF_CHANGE));
  assert.deepEqual(change.changes, [{ type: 'add-learner', nodeId: MEMBER }]);
  const read = MemberChange.decode(change.context);
  assert.deepEqual(
    [read.id, read.requestId, read.learnersMax, read.peerUrls],
    [MEMBER, 99, 1, ['http://c:2380']],
  );
  const promotion = entries.encodeChange(
    { type: 'add-voter', nodeId: 5n },
    MemberChange.create({ isPromotion: true }),
  );
  assert.match(decodeUtf8(promotion, 0, promotion.length), /"peerURLs":null,"isPromote":true/);
  const removal = entries.encodeChange(
    { type: 'remove', nodeId: 5n },
    MemberChange.create({ id: 5n, requestId: 7 }),
  );
  assert.equal(
    MemberChange.decode(entries.decodeChange(entry(removal, EntryKind.CONF_CHANGE)).context).requestId,
    7,
  );
});

test('a version of the cluster that etcd cannot read is never written', () => {
  for (const version of ['', '3.5', 'v3.5.0', 'not_decided']) {
    assert.throws(() => passed(RequestKind.CLUSTER_VERSION, ClusterVersion.toBytes({ version })), /semantic/);
  }
});

test('the context of a change is JSON that names the member of the change, whatever it was given', () => {
  const peerUrls = ['http://c:2380/"\\\n'];
  const data = entries.encodeChange(
    { type: 'add-voter', nodeId: 5n },
    MemberChange.create({ id: 6n, peerUrls }),
  );
  const { context } = decodeConfChange(EntryKind.CONF_CHANGE, data);
  assert.deepEqual(JSON.parse(decodeUtf8(context, 0, context.length)), { id: 5, peerURLs: peerUrls });
});

test('of all overlong varints, only an auth revision leaves an entry readable', () => {
  const decode = (...header: number[]): boolean => {
    const out = new ByteWriter();
    out.bytesField(100, Uint8Array.from(header));
    out.bytesField(4, PutRequest.toBytes(PutRequest.create({ key: encodeUtf8('k') })));
    return entries.decodeRequest(entry(out.finish()), view);
  };
  const more = (count: number): number[] => Array(count).fill(0x80);
  assert.equal(decode(0x18, ...more(9), 1), true);
  assert.equal(decode(0x18, ...more(10), 1), false);
  assert.equal(decode(0x18, ...more(146), 1), false);
  assert.throws(() => decode(0x18, ...more(147), 1), MalformedError);
  assert.throws(() => decode(0x18, ...more(14)), MalformedError);
  assert.throws(() => decode(0x08, ...more(14), 1), MalformedError);
});
