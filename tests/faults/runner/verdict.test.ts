/** The checker on right and wrong histories that are made by hand. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeUtf8 } from '../../../src/base/stdx/index.ts';
import {
  Compare,
  CompareTarget,
  Event,
  EventType,
  KeyValue,
  PutRequest,
  PutResponse,
  RangeRequest,
  RangeResponse,
  RequestOp,
  type ResponseHeader,
  TxnRequest,
  TxnResponse,
} from '../../../src/rpc/wire/index.ts';
import { execute, type KvRequest } from '../../../src/simulation/sim/check/model.ts';
import type { Operation, WatchRecord } from '../../../src/simulation/sim/check/record.ts';
import { Truth } from '../../../src/simulation/sim/check/truth.ts';
import { Session } from '../../../src/simulation/sim/workload/session.ts';
import { freePort } from '../../support/harness/index.ts';
import { agreesInEtcd } from './load.ts';
import { checkFailovers } from './presets/chaos.ts';
import { checkHashes, checkHistory, checkLogs, type History } from './verdict.ts';

const ALL = new Uint8Array([0]);

function kv(key: string, value: string, create: number, mod: number, version: number): KeyValue {
  const [keyBytes, valueBytes] = [encodeUtf8(key), encodeUtf8(value)];
  return KeyValue.create({
    key: keyBytes,
    value: valueBytes,
    createRevision: create,
    modRevision: mod,
    version,
  });
}

/** Revision 2: a=1; 3: b=2; 4: a=3. */
const CHANGES = [kv('a', '1', 2, 2, 1), kv('b', '2', 3, 3, 1), kv('a', '3', 2, 4, 2)].map((changed) =>
  Event.create({ type: EventType.PUT, kv: changed }),
);

function watchOf(events: readonly Event[], key: Uint8Array = ALL): WatchRecord {
  return {
    key,
    rangeEnd: key === ALL ? ALL : new Uint8Array(0),
    wantsPuts: true,
    wantsDeletes: true,
    prevKv: false,
    start: 2,
    deliveries: events.map((event) => ({
      events: [event],
      revision: event.kv!.modRevision,
      compactedCeiling: 0,
    })),
    compactRevision: undefined,
    next: 5,
  };
}

function putOf(key: string, value: string): KvRequest {
  return { kind: 'put', put: PutRequest.create({ key: encodeUtf8(key), value: encodeUtf8(value) }) };
}

function read(serializable: boolean): KvRequest {
  return { kind: 'range', range: RangeRequest.create({ key: ALL, rangeEnd: ALL, serializable }) };
}

/** Puts `value` if the key still holds `expected`. */
function swap(key: string, expected: string, value: string): KvRequest {
  const [keyBytes, old] = [encodeUtf8(key), encodeUtf8(expected)];
  const compare = Compare.create({ key: keyBytes, target: CompareTarget.VALUE, value: old });
  const requestPut = PutRequest.create({ key: keyBytes, value: encodeUtf8(value) });
  const success = [RequestOp.create({ requestPut })];
  return { kind: 'txn', txn: TxnRequest.create({ compare: [compare], success }) };
}

const RESPONSES = { put: PutResponse, range: RangeResponse, txn: TxnResponse } as const;

/** A client's record in which every response is right, unless a test changes it. */
class Clients {
  readonly session = new Session();
  readonly #truth = new Truth(watchOf(CHANGES));

  /** The request was answered from, or made, the revision; `seen`: the newest that any client knew when it began. */
  answered(request: KvRequest, revision: number, seen: number): Operation {
    this.session.seenRevision = seen;
    const operation = this.session.begin(request);
    const before = request.kind === 'range' ? revision : revision - 1;
    const { answer } = execute(this.#truth.states, before, request);
    const header: ResponseHeader = { clusterId: 1n, memberId: 1n, revision, raftTerm: 2 };
    const codec = RESPONSES[request.kind as keyof typeof RESPONSES];
    const record = { ...(codec.decode(answer) as object), header };
    operation.outcome = { kind: 'answered', bytes: codec.toBytes(record as never) };
    operation.ceiling = 4;
    return operation;
  }

  lost(request: KvRequest, seen: number): void {
    this.session.seenRevision = seen;
    this.session.begin(request).outcome = { kind: 'lost' };
  }

  history(changes: Partial<History> = {}): History {
    const { operations } = this.session;
    return { operations, observer: watchOf(CHANGES), watches: [], ...changes };
  }
}

/** The three writes, all answered. */
function threeWrites(): Clients {
  const clients = new Clients();
  clients.answered(putOf('a', '1'), 2, 1);
  clients.answered(putOf('b', '2'), 3, 1);
  clients.answered(swap('a', '1', '3'), 4, 2);
  return clients;
}

const faultsOf = (history: History): string => checkHistory(history).join('\n');

test('a history in which all is right has no fault', () => {
  const clients = threeWrites();
  clients.answered(read(false), 4, 4);
  clients.answered(read(true), 2, 4);
  const watches = [watchOf([CHANGES[0]!, CHANGES[2]!], encodeUtf8('a')), watchOf(CHANGES)];
  assert.equal(faultsOf(clients.history({ watches })), '');
});

test('an acknowledged write that no member holds is reported', () => {
  const clients = threeWrites();
  clients.answered(putOf('c', '9'), 4, 1);
  assert.match(
    faultsOf(clients.history()),
    /acknowledged at revision 4, but that revision is not what it does/,
  );
});

test('an acknowledged write beyond the end of the history is reported', () => {
  const clients = threeWrites();
  const observer = watchOf(CHANGES.slice(0, 2));
  assert.match(
    faultsOf(clients.history({ observer })),
    /answered at revision 4; the watch over all keys ended at 3/,
  );
});

test('a linearizable read of a state older than what had been seen is reported', () => {
  const clients = threeWrites();
  clients.answered(read(false), 3, 4);
  assert.match(faultsOf(clients.history()), /answered at revision 3, but 4 had been seen before it began/);
});

test('a read of a value that was never written is reported', () => {
  const clients = threeWrites();
  const operation = clients.answered(read(true), 3, 3);
  const header: ResponseHeader = { clusterId: 1n, memberId: 1n, revision: 3, raftTerm: 2 };
  const response = { header, kvs: [CHANGES[0]!.kv!], more: false, count: 1 };
  operation.outcome = { kind: 'answered', bytes: RangeResponse.toBytes(response) };
  assert.match(faultsOf(clients.history()), /got a wrong answer at revision 3/);
});

test('a swap that won although the value had changed is reported', () => {
  const clients = new Clients();
  clients.answered(putOf('a', '1'), 2, 1);
  clients.answered(putOf('b', '2'), 3, 1);
  const lost = clients.answered(swap('a', '1', '3'), 4, 2);
  clients.session.operations[2] = { ...lost, request: swap('a', '0', '3') };
  assert.match(
    faultsOf(clients.history()),
    /acknowledged at revision 4, but that revision is not what it does/,
  );
});

test('a write without a response may have happened, once', () => {
  const clients = new Clients();
  clients.answered(putOf('a', '1'), 2, 1);
  clients.lost(putOf('b', '2'), 1);
  clients.lost(putOf('c', '7'), 1);
  clients.answered(swap('a', '1', '3'), 4, 2);
  assert.equal(faultsOf(clients.history()), '');
});

test('a change without a request is reported, and so is one before its request', () => {
  const clients = new Clients();
  clients.answered(putOf('a', '1'), 2, 1);
  clients.answered(swap('a', '1', '3'), 4, 2);
  assert.match(faultsOf(clients.history()), /nobody asked for what revision 3 did/);
  clients.lost(putOf('b', '2'), 3);
  assert.match(faultsOf(clients.history()), /nobody asked for what revision 3 did/);
});

test('one write that made two revisions is reported', () => {
  const clients = threeWrites();
  const again = Event.create({ type: EventType.PUT, kv: kv('a', '3', 2, 5, 3) });
  const observer = watchOf([...CHANGES, again]);
  assert.match(faultsOf(clients.history({ observer })), /nobody asked for what revision 5 did/);
});

test('a watch that leaves out, repeats, or stops short is reported', () => {
  const clients = threeWrites();
  const onlyA = (events: readonly Event[]): string =>
    faultsOf(clients.history({ watches: [watchOf(events, encodeUtf8('a'))] }));
  assert.match(onlyA([CHANGES[2]!]), /got a at 4, but revision 2 was next/);
  assert.match(onlyA([CHANGES[0]!, CHANGES[0]!, CHANGES[2]!]), /got a at 2, but revision 4 was next/);
  assert.match(onlyA([CHANGES[0]!]), /never got revision 4/);
  assert.match(onlyA([CHANGES[0]!, CHANGES[1]!]), /got b at 3, but revision 4 was next/);
});

test('a gap in the history of all keys is reported', () => {
  const clients = threeWrites();
  const observer = watchOf([CHANGES[0]!, CHANGES[2]!]);
  assert.match(faultsOf(clients.history({ observer })), /delivered revision 4 where 3 was next/);
});

test('only the keys of a preset may change without a request', () => {
  const clients = new Clients();
  clients.answered(putOf('a', '1'), 2, 1);
  clients.answered(swap('a', '1', '3'), 4, 2);
  assert.equal(faultsOf(clients.history({ ownPrefix: 'b' })), '');
  assert.match(faultsOf(clients.history({ ownPrefix: 'c' })), /nobody asked for what revision 3 did/);
});

test('a stored history that differs from the live one is reported', () => {
  const reread = (...events: Event[]): string =>
    faultsOf(threeWrites().history({ rereads: [watchOf(events)] }));
  assert.equal(reread(CHANGES[0]!, CHANGES[1]!), '');
  assert.match(reread(CHANGES[0]!, CHANGES[2]!), /got a at 4, but revision 3 was next/);
});

test('different hashes and forbidden log lines are reported', async () => {
  const endpoint = `127.0.0.1:${await freePort()}`;
  const members = ['m1', 'm2'].map((name) => ({ name, endpoint, log: `ready\n${name} panics` }));
  await checkHashes(members, [7, 7], 10, 9);
  await assert.rejects(checkHashes(members, [7, 8], 10, 9), /at revision 9 differ:\nm1 7.*\nm2 8/);
  assert.throws(() => checkLogs(members, /m2 panics/), /m2 has logged: m2 panics/);
});

test('failovers are too slow if their median is, and if there are at least three', () => {
  checkFailovers([1500, 9000, 1900]);
  assert.throws(() => checkFailovers([2500, 9000, 1900]), /too slow/);
  checkFailovers([9000, 9000]);
});

test('etcd members disagree on a historical read within a transaction', () => {
  const past = RangeRequest.create({ key: ALL, revision: 3 });
  const inner = TxnRequest.create({ failure: [RequestOp.create({ requestRange: past })] });
  const txn = TxnRequest.create({ success: [RequestOp.create({ requestTxn: inner })] });
  assert.equal(agreesInEtcd({ kind: 'txn', txn }), false);
  assert.equal(agreesInEtcd({ kind: 'range', range: past }), true);
  assert.equal(agreesInEtcd(swap('a', '1', '2')), true);
});
