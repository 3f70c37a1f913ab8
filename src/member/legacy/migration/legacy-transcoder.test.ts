import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EMPTY_BYTES, encodeUtf8 } from '../../../base/stdx/index.js';
import { type Entry, EntryKind, type ProposedEntry, type Role } from '../../../raft/index.js';
import {
  CompactionRequest,
  MemberChange,
  PutRequest,
  ReplicatedRequestView,
  RequestKind,
  StateHash,
} from '../../../rpc/wire/index.js';
import { EtcdEntries } from '../../../store/formats/index.js';
import { QuoinEntries } from '../log/quoin-entries.js';
import { ChangingEntries } from './changing-entries.js';
import { LegacyTranscoder } from './legacy-transcoder.js';

const LEADER = 1n;
const FOLLOWER = 2n;

/** A leader whose log has `unapplied` behind what is applied. */
function leader() {
  const protocol = { changedAt: 0, usesEtcdFormat: false };
  const unapplied: Entry[] = [];
  const node = { role: 'leader' as Role, term: 1, unapplied: () => unapplied };
  const quoin = new QuoinEntries();
  const etcds = new Map(
    [LEADER, FOLLOWER].map((memberId) => [
      memberId,
      new EtcdEntries({ memberId, leaseTtlMin: 2, learnersMax: () => 1 }),
    ]),
  );
  const etcdOf = (member: bigint): EtcdEntries => etcds.get(member)!;
  const auth = { enabled: false };
  const words = new LegacyTranscoder({ node, protocol, auth, quoin, etcdOf });
  return { words, auth, node, protocol, unapplied, quoin, etcdOf };
}

const PUT = PutRequest.toBytes(PutRequest.create({ key: encodeUtf8('k'), value: encodeUtf8('v') }));
const ANN = { username: encodeUtf8('ann'), authRevision: 3 };

function proposal(kind: RequestKind, body: Uint8Array, user?: typeof ANN): ProposedEntry {
  const data = new QuoinEntries().encodeRequest(kind, 77, user, body, 0, body.length);
  return { kind: EntryKind.NORMAL, data };
}

const CHANGE = proposal(RequestKind.PROTOCOL_CHANGE, EMPTY_BYTES);

test('proposals after the format change are re-encoded, and keep their user and proposer', () => {
  const { words, etcdOf } = leader();
  const put = proposal(RequestKind.PUT, PUT, ANN);
  assert.equal(words.fit([put], FOLLOWER), undefined, 'there is no change yet');
  const [before, change, behind] = words.fit([put, CHANGE, put], FOLLOWER)!;
  assert.deepEqual([before, change], [put, CHANGE]);
  const view = new ReplicatedRequestView();
  assert.equal(etcdOf(FOLLOWER).decodeRequest({ ...behind!, index: 9, term: 1 }, view), true);
  assert.deepEqual([view.kind, view.requestId, view.username()], [RequestKind.PUT, 77, 'ann']);
  assert.deepEqual(view.buf.slice(view.requestStart, view.requestEnd), PUT);
  etcdOf(LEADER).decodeRequest({ ...behind!, index: 9, term: 1 }, view);
  assert.equal(view.requestId, 0, 'nobody else waits for it');
});

test('a change that raft did not take has changed nothing, one of an earlier leader has', () => {
  const { words, node, unapplied } = leader();
  const put = proposal(RequestKind.PUT, PUT);
  words.fit([CHANGE], LEADER);
  assert.equal(words.fit([put], LEADER), undefined);
  unapplied.push({ ...CHANGE, index: 5, term: 1 });
  assert.equal(words.fit([put], LEADER), undefined, 'in its own term a leader knows all of its log');
  node.term = 2;
  assert.notDeepEqual(words.fit([put], LEADER), [put]);
  node.role = 'follower';
  assert.equal(words.fit([put], LEADER), undefined, 'the leader will word it');
});

test("proposals in etcd's format are kept, and duplicates and those that need a permission are dropped", () => {
  const { words, protocol, etcdOf } = leader();
  protocol.usesEtcdFormat = true;
  protocol.changedAt = 5;
  const own = etcdOf(FOLLOWER).encodeRequest(RequestKind.PUT, 5, undefined, PUT, 0, PUT.length);
  const change = { type: 'add-voter', nodeId: 9n } as const;
  const context = MemberChange.create({ id: 9n, peerUrls: ['http://n:1'], requestId: 4 });
  const kept: ProposedEntry[] = [
    { kind: EntryKind.NORMAL, data: own },
    { kind: EntryKind.CONF_CHANGE, data: etcdOf(FOLLOWER).encodeChange(change, context) },
    {
      kind: EntryKind.CONF_CHANGE,
      data: etcdOf(FOLLOWER).encodeChange({ type: 'remove', nodeId: 9n }, context),
    },
    { kind: EntryKind.NORMAL, data: EMPTY_BYTES },
  ];
  assert.deepEqual(words.fit(kept, FOLLOWER), kept);
  const compaction = CompactionRequest.toBytes({ revision: 3, physical: false });
  const dropped: ProposedEntry[] = [
    CHANGE,
    proposal(RequestKind.STATE_HASH, StateHash.toBytes({ revision: 1, compactRevision: -1, hash: 2 })),
    proposal(RequestKind.COMPACTION, compaction, ANN),
    { kind: EntryKind.CONF_CHANGE, data: new QuoinEntries().encodeChange(change, context) },
    { kind: EntryKind.NORMAL, data: Uint8Array.of(255, 255) },
  ];
  for (const { data } of words.fit(dropped, FOLLOWER)!) assert.equal(data.length, 0);
  assert.notEqual(words.fit([proposal(RequestKind.COMPACTION, compaction)], FOLLOWER)![0]!.data.length, 0);
});

test('entries are read by their place', () => {
  const { protocol, quoin, etcdOf } = leader();
  const entries = new ChangingEntries(protocol, quoin, etcdOf(LEADER));
  const view = new ReplicatedRequestView();
  const old = proposal(RequestKind.PUT, PUT);
  assert.equal(entries.name, 'quoin');
  protocol.usesEtcdFormat = true;
  protocol.changedAt = 5;
  assert.equal(entries.name, 'etcd');
  const data = entries.encodeRequest(RequestKind.PUT, 78, undefined, PUT, 0, PUT.length);
  for (const [entry, id] of [
    [{ ...old, index: 4, term: 1 }, 77],
    [{ kind: EntryKind.NORMAL, data, index: 6, term: 1 }, 78],
  ] as const) {
    assert.equal(entries.decodeRequest(entry, view), true);
    assert.equal(view.requestId, id);
  }
});

test('a follower that has reached the format change re-encodes its waiting proposals itself', () => {
  const { words, node, protocol, etcdOf } = leader();
  node.role = 'follower';
  const waiting = [proposal(RequestKind.PUT, PUT)];
  Object.assign(protocol, { changedAt: 5, usesEtcdFormat: true });
  const [sent] = words.fit(waiting, FOLLOWER) ?? waiting;
  const view = new ReplicatedRequestView();
  assert.equal(etcdOf(FOLLOWER).decodeRequest({ ...sent!, index: 9, term: 1 }, view), true);
  assert.deepEqual([view.kind, view.requestId], [RequestKind.PUT, 77]);
});

test('with auth on, a compaction without a user is dropped: it would be done as root', () => {
  const { words, protocol, auth } = leader();
  Object.assign(protocol, { changedAt: 5, usesEtcdFormat: true });
  auth.enabled = true;
  const compaction = CompactionRequest.toBytes({ revision: 3, physical: false });
  assert.equal(words.fit([proposal(RequestKind.COMPACTION, compaction)], FOLLOWER)![0]!.data.length, 0);
});
