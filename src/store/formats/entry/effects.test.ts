import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ByteWriter, encodeUtf8, MalformedError } from '../../../base/stdx/index.ts';
import { EMPTY_CONF_STATE, type Entry, EntryKind } from '../../../raft/index.ts';
import {
  CompactionRequest,
  HeaderEncoder,
  LeaseGrantRequest,
  MemberChange,
  PutRequest,
  ReplicatedRequestView,
  RequestKind,
  TxnRequest,
} from '../../../rpc/wire/index.ts';
import { Cluster } from '../../membership/index.ts';
import { Store } from '../../mvcc/index.ts';
import { StateMachine } from '../../state-machine/index.ts';
import { MemoryBackend } from '../../storage/index.ts';
import { EtcdEntries } from './etcd-entries.ts';

const entries = new EtcdEntries({ memberId: 2n, leaseTtlMin: 2, learnersMax: () => 1 });

/** An entry of etcd's: {field: body, 100: {1 id, 2 user, 3 auth revision}}. */
function etcdEntry(index: number, field: number, body: Uint8Array, user = '', authRevision = 0): Entry {
  const header = new ByteWriter(32);
  header.intField(1, 7);
  header.stringField(2, user);
  header.intField(3, authRevision);
  const out = new ByteWriter(64);
  out.bytesFieldAlways(field, body);
  out.bytesField(100, header.finish());
  return { index, term: 2, kind: EntryKind.NORMAL, data: out.finish() };
}

function request(entry: Entry): ReplicatedRequestView {
  const view = new ReplicatedRequestView();
  assert.equal(entries.decodeRequest(entry, view), true);
  return view;
}

function newMachine(): StateMachine {
  const store = new Store(new MemoryBackend(), { hashSeed: 1 });
  store.restore();
  return new StateMachine(store, new Cluster(), new HeaderEncoder(1n, 2n), 'etcd');
}

test('a request that etcd authorized before proposing is applied for any user', () => {
  const machine = newMachine();
  const put = (key: string): Uint8Array => PutRequest.toBytes(PutRequest.create({ key: encodeUtf8(key) }));
  for (const index of [1, 2, 3]) {
    const entry = etcdEntry(index, 4, put(`k${index}`));
    assert.equal(machine.apply(entry, request(entry), undefined), undefined);
  }
  machine.auth.addUser('root', new Uint8Array(0), true);
  machine.auth.grantRole('root', 'root');
  machine.auth.enable();
  const refused = etcdEntry(4, 4, put('k4'));
  assert.notEqual(machine.apply(refused, request(refused), undefined), undefined, 'a put needs a user');
  const compaction = etcdEntry(5, 7, CompactionRequest.toBytes({ revision: 3, physical: false }));
  assert.equal(machine.apply(compaction, request(compaction), undefined), undefined);
  assert.equal(machine.store.compactedRevision, 3);
  const grant = etcdEntry(6, 8, LeaseGrantRequest.toBytes({ id: 9n, ttl: 1 }));
  assert.equal(machine.apply(grant, request(grant), undefined), undefined);
  assert.equal(machine.lessor.get(9n)?.ttl, 2, 'no shorter than etcd allows');
});

test('before 3.7, transactions skip their ranges on members where no client waits', () => {
  const key = encodeUtf8('k');
  const body = TxnRequest.toBytes({
    compare: [],
    success: [{ requestRange: { key, revision: 99 } }, { requestPut: { key, value: key } }],
    failure: [],
  } as unknown as TxnRequest);
  const machine = newMachine();
  const entry = etcdEntry(1, 6, body);
  machine.apply(entry, request(entry), undefined);
  assert.equal(machine.store.revision, 2);
  machine.version.apply('3.7.0');
  const later = { ...entry, index: 2 };
  assert.notEqual(machine.apply(later, request(later), undefined), undefined);
});

test('names of members come from requests of both kinds, and changes of members keep their ids', () => {
  const old = new ByteWriter(64);
  old.intField(1, 5);
  old.stringField(2, 'PUT');
  old.stringField(3, '/0/members/8e9e05c52164694d/attributes');
  old.stringField(4, '{"name":"a","clientURLs":["http://a:2379"]}');
  const view = request({ index: 1, term: 2, kind: EntryKind.NORMAL, data: old.finish() });
  assert.equal(view.kind, RequestKind.MEMBER_ATTRIBUTES);
  const change = new ByteWriter(64);
  change.int64Field(3, 0x8e9e05c52164694dn);
  change.stringField(4, '{"id":10276657743932975437,"peerURLs":["http://a:2380"],"name":"a"}');
  const entry = { index: 2, term: 1, kind: EntryKind.CONF_CHANGE, data: change.finish() };
  const { changes, context } = entries.decodeChange(entry);
  assert.deepEqual(changes, [{ type: 'add-voter', nodeId: 0x8e9e05c52164694dn }]);
  assert.deepEqual(MemberChange.decode(context).peerUrls, ['http://a:2380']);
  const machine = newMachine();
  machine.applyConfChange(
    { ...entry, index: 1 },
    { transition: 'auto', changes, context },
    () => EMPTY_CONF_STATE,
  );
  assert.equal(machine.cluster.get(0x8e9e05c52164694dn)?.name, 'a');
});

test('a request that no known version has is refused', () => {
  assert.throws(() => request(etcdEntry(1, 4242, new Uint8Array(3))), MalformedError);
});
