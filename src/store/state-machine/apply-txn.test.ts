import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import {
  accepted,
  bytes,
  CLUSTER_ID,
  compare,
  MEMBER_ID,
  putOp,
  rangeOp,
  removeOp,
  StateMachineFixture,
  shown,
  TERM,
  txnOp,
} from '../../../tests/support/fixtures/state-machine/state-machine-fixture.ts';
import { ByteWriter } from '../../base/stdx/index.ts';
import {
  ClusterVersion,
  Compare,
  CompareResult,
  CompareTarget,
  RequestKind,
  type RequestOp,
  type ResponseOp,
  TxnRequest,
  TxnResponse,
} from '../../rpc/wire/index.ts';
import { Reason } from '../../rpc/wire/refusal.ts';
import { MemoryBackend } from '../storage/index.ts';
import { isReadOnlyTxn, isSerializableTxn } from './apply-txn.ts';
import { ResponseBuilder } from './response-builder.ts';
import { atOnce } from './slices.ts';

const { EQUAL, GREATER, LESS, NOT_EQUAL } = CompareResult;
const { VERSION, CREATE, MOD, VALUE, LEASE } = CompareTarget;

/** a (two puts), b, bb, c; revision 6. */
function filled(): StateMachineFixture {
  const fixture = new StateMachineFixture();
  for (const [key, value] of [
    ['a', '0'],
    ['a', '1'],
    ['b', '2'],
    ['bb', '3'],
    ['c', '4'],
  ] as const) {
    accepted(fixture.put({ key, value }));
  }
  return fixture;
}

/** Summarizes an operation's response, starting with its header revision. */
function outline(op: ResponseOp): string {
  if (op.responsePut !== undefined) {
    const { header, prevKv } = op.responsePut;
    return `put @${header!.revision}${prevKv === undefined ? '' : ` was ${shown(prevKv)}`}`;
  }
  if (op.responseDeleteRange !== undefined) {
    const { header, deleted, prevKvs } = op.responseDeleteRange;
    return `delete @${header!.revision} ${deleted} [${prevKvs.map(shown).join(', ')}]`;
  }
  if (op.responseRange !== undefined) {
    const { header, kvs, count, more } = op.responseRange;
    return `range @${header!.revision} ${count}${more ? '+' : ''} [${kvs.map(shown).join(', ')}]`;
  }
  const { header, succeeded, responses } = op.responseTxn!;
  return `txn @${header!.revision} ${succeeded} {${responses.map(outline).join('; ')}}`;
}

function run(fixture: StateMachineFixture, fields: Partial<TxnRequest>): string[] | string {
  const response = fixture.txn(fields);
  if (typeof response === 'string') return response;
  return [`@${response.header!.revision} ${response.succeeded}`, ...response.responses.map(outline)];
}

describe('compares', () => {
  const cases: [string, Compare, boolean][] = [
    ['version', compare({ key: 'a', target: VERSION, result: EQUAL, version: 2 }), true],
    ['version below', compare({ key: 'a', target: VERSION, result: LESS, version: 2 }), false],
    ['create', compare({ key: 'a', target: CREATE, result: EQUAL, createRevision: 2 }), true],
    ['create not', compare({ key: 'a', target: CREATE, result: NOT_EQUAL, createRevision: 2 }), false],
    ['mod above', compare({ key: 'a', target: MOD, result: GREATER, modRevision: 2 }), true],
    ['mod not above', compare({ key: 'a', target: MOD, result: GREATER, modRevision: 3 }), false],
    ['lease', compare({ key: 'a', target: LEASE, result: EQUAL, lease: 0n }), true],
    ['lease below', compare({ key: 'a', target: LEASE, result: LESS, lease: 1n }), true],
    ['lease, negative', compare({ key: 'a', target: LEASE, result: GREATER, lease: -1n }), true],
    ['value', compare({ key: 'a', target: VALUE, result: EQUAL, value: '1' }), true],
    ['value above', compare({ key: 'a', target: VALUE, result: GREATER, value: '0zz' }), true],
    ['value below a longer one', compare({ key: 'a', target: VALUE, result: LESS, value: '10' }), true],
    ['another member of the union reads as 0', compare({ key: 'a', target: MOD, version: 3 }), false],
    ['no member of the union reads as 0', compare({ key: 'a', target: MOD, result: GREATER }), true],
    ['no value reads as empty', compare({ key: 'a', target: VALUE, result: GREATER }), true],
    ['absent: numbers are 0', compare({ key: 'x', target: CREATE, result: EQUAL, createRevision: 0 }), true],
    ['absent: version below 1', compare({ key: 'x', target: VERSION, result: LESS, version: 1 }), true],
    ['absent: a value never equals', compare({ key: 'x', target: VALUE, result: EQUAL, value: '' }), false],
    [
      'absent: a value never differs',
      compare({ key: 'x', target: VALUE, result: NOT_EQUAL, value: 'y' }),
      false,
    ],
    ['an unknown result holds', compare({ key: 'a', target: VERSION, result: 9, version: 77 }), true],
    ['an unknown result of an absent value', compare({ key: 'x', target: VALUE, result: 9 }), false],
    ['an unknown target is equal', compare({ key: 'a', target: 9, result: EQUAL, version: 77 }), true],
    ['an unknown target is not above', compare({ key: 'a', target: 9, result: GREATER }), false],
    [
      'all of a range',
      compare({ key: 'b', rangeEnd: 'c', target: VERSION, result: EQUAL, version: 1 }),
      true,
    ],
    [
      'not all of a range',
      compare({ key: 'a', rangeEnd: 'c', target: VERSION, result: EQUAL, version: 1 }),
      false,
    ],
    [
      'the last of a range counts',
      compare({ key: 'a', rangeEnd: '\0', target: VALUE, result: NOT_EQUAL, value: '4' }),
      false,
    ],
    ['a prefix', compare({ key: 'b', rangeEnd: 'c', target: MOD, result: GREATER, modRevision: 3 }), true],
    [
      'an empty range is an absent key',
      compare({ key: 'x', rangeEnd: 'z', target: CREATE, result: EQUAL }),
      true,
    ],
    [
      'a reversed range is empty',
      compare({ key: 'c', rangeEnd: 'a', target: VALUE, result: NOT_EQUAL }),
      false,
    ],
  ];
  const fixture = filled();
  for (const [name, condition, expected] of cases) {
    test(name, () => {
      assert.equal(accepted(fixture.txn({ compare: [condition] })).succeeded, expected);
    });
  }

  test('all of them must hold, and none always does', () => {
    const yes = compare({ key: 'a', target: VERSION, version: 2 });
    const no = compare({ key: 'a', target: VERSION, version: 3 });
    assert.equal(accepted(fixture.txn({ compare: [yes, yes] })).succeeded, true);
    assert.equal(accepted(fixture.txn({ compare: [yes, no] })).succeeded, false);
    assert.equal(accepted(fixture.txn({})).succeeded, true);
    assert.equal(fixture.store.revision, 6, 'nothing was changed by any of these');
  });

  test('a deleted key is an absent one', () => {
    const deleted = filled();
    accepted(deleted.remove({ key: 'a' }));
    const gone = compare({ key: 'a', target: VERSION, result: EQUAL, version: 0 });
    assert.equal(accepted(deleted.txn({ compare: [gone] })).succeeded, true);
  });
});

test('the chosen branch runs in order under one revision, and ranges see its earlier writes', () => {
  const fixture = filled();
  const response = run(fixture, {
    success: [
      rangeOp({ key: 'a', rangeEnd: 'b' }),
      removeOp({ key: 'x' }),
      putOp({ key: 'd', value: '5' }),
      rangeOp({ key: 'd' }),
      removeOp({ key: 'b', rangeEnd: 'c', prevKv: true }),
      putOp({ key: 'a', value: '6', prevKv: true }),
      rangeOp({ key: '\0', rangeEnd: '\0', limit: 2 }),
      rangeOp({ key: 'a', revision: 2 }),
    ],
    failure: [putOp({ key: 'never', value: '' })],
  });
  assert.deepEqual(response, [
    '@7 true',
    'range @6 1 [a=1 2/3/2]',
    'delete @6 0 []',
    'put @7',
    'range @7 1 [d=5 7/7/1]',
    'delete @7 2 [b=2 4/4/1, bb=3 5/5/1]',
    'put @7 was a=1 2/3/2',
    'range @7 3+ [a=6 2/7/3, c=4 6/6/1]',
    'range @7 1 [a=0 2/2/1]',
  ]);
  assert.deepEqual(fixture.all(), ['a=6 2/7/3', 'c=4 6/6/1', 'd=5 7/7/1']);
});

test('the failure branch runs when a compare does not hold', () => {
  const fixture = filled();
  const response = run(fixture, {
    compare: [compare({ key: 'a', target: VALUE, value: 'no' })],
    success: [putOp({ key: 'yes', value: '' })],
    failure: [putOp({ key: 'no', value: '' })],
  });
  assert.deepEqual(response, ['@7 false', 'put @7']);
  assert.ok(fixture.all().some((line) => line.startsWith('no=')));
});

test('a nested transaction compares the state before the whole transaction, and its response has an empty header', () => {
  const fixture = filled();
  const nested = txnOp({
    compare: [compare({ key: 'n', target: VERSION, result: EQUAL, version: 0 })],
    success: [rangeOp({ key: 'n' }), txnOp({ success: [putOp({ key: 'm', value: '' })] })],
    failure: [putOp({ key: 'wrong', value: '' })],
  });
  assert.deepEqual(run(fixture, { success: [putOp({ key: 'n', value: '1' }), nested] }), [
    '@7 true',
    'put @7',
    'txn @0 true {range @7 1 [n=1 7/7/1]; txn @0 true {put @7}}',
  ]);
});

test('put and open-ended deletion of one key both happen, under the same revision', () => {
  const fixture = new StateMachineFixture();
  const both = [putOp({ key: 'x', value: '' }), removeOp({ key: 'w', rangeEnd: '\0' })];
  assert.deepEqual(run(fixture, { success: both }), ['@2 true', 'put @2', 'delete @2 1 []']);
  assert.deepEqual(fixture.all(), []);
  assert.equal(fixture.store.revision, 2);
});

test('a transaction that changes nothing adds no revision', () => {
  const fixture = filled();
  const nothing = [removeOp({ key: 'x' }), txnOp({ success: [removeOp({ key: 'y', rangeEnd: 'z' })] })];
  assert.deepEqual(run(fixture, { success: nothing }), [
    '@6 true',
    'delete @6 0 []',
    'txn @0 true {delete @6 0 []}',
  ]);
});

describe('checks of the chosen path, before anything happens', () => {
  const refusals: [string, Partial<TxnRequest>, string][] = [
    [
      'a range may not name the revision to come',
      { success: [putOp({ key: 'x' }), rangeOp({ key: 'x', revision: 7 })] },
      Reason.FUTURE_REVISION.message,
    ],
    [
      'a compacted revision, nested',
      { success: [putOp({ key: 'x' }), txnOp({ success: [rangeOp({ key: 'a', revision: 2 })] })] },
      Reason.COMPACTED.message,
    ],
    [
      'a negative revision once something was compacted',
      { success: [rangeOp({ key: 'a', revision: -1 })] },
      Reason.COMPACTED.message,
    ],
    ['a lease', { success: [putOp({ key: 'x', lease: 1n })] }, Reason.LEASE_NOT_FOUND.message],
    [
      'the value of an absent key',
      { success: [putOp({ key: 'x', ignoreValue: true })] },
      Reason.KEY_NOT_FOUND.message,
    ],
    [
      'the key comes before the lease here',
      { success: [putOp({ key: 'x', ignoreValue: true, lease: 1n })] },
      Reason.KEY_NOT_FOUND.message,
    ],
    [
      'puts come before ranges',
      { success: [rangeOp({ key: 'a', revision: 99 }), putOp({ key: 'x', lease: 1n })] },
      Reason.LEASE_NOT_FOUND.message,
    ],
  ];
  for (const [name, request, expected] of refusals) {
    test(name, () => {
      const fixture = filled();
      accepted(fixture.compact(3));
      // Before 3.7, a range that fails does not stop the writes: see the last test.
      fixture.machine.version.apply('3.7.0');
      const before = fixture.all();
      assert.equal(fixture.txn(request), expected);
      assert.deepEqual([fixture.all(), fixture.store.revision], [before, 6]);
    });
  }

  test('the branch that is not taken is not checked', () => {
    const fixture = filled();
    assert.deepEqual(run(fixture, { failure: [putOp({ key: 'x', lease: 1n })] }), ['@6 true']);
  });

  test('a negative revision passes while nothing was compacted', () => {
    const response = run(filled(), { success: [rangeOp({ key: 'c', revision: -1 })] });
    assert.deepEqual(response, ['@6 true', 'range @6 1 [c=4 6/6/1]']);
  });
});

describe('a put that needs a key which the same transaction takes away', () => {
  const keep = putOp({ key: 'a', ignoreValue: true });
  const openEnded = removeOp({ key: 'a', rangeEnd: '\0' });
  const refused = Reason.KEY_NOT_FOUND.message;
  const cases: [string, Partial<TxnRequest>, string | string[]][] = [
    ['before it', { success: [openEnded, keep] }, refused],
    ['behind it', { success: [keep, openEnded] }, ['@7 true', 'put @7', 'delete @7 4 []']],
    [
      'elsewhere',
      { success: [removeOp({ key: 'b', rangeEnd: '\0' }), keep] },
      ['@7 true', 'delete @7 3 []', 'put @7'],
    ],
    [
      'in a nested one before it',
      { success: [txnOp({ success: [openEnded] }), txnOp({ success: [keep] })] },
      refused,
    ],
    [
      'in a nested branch that is not taken',
      { success: [txnOp({ failure: [openEnded] }), txnOp({ success: [keep] })] },
      ['@7 true', 'txn @0 true {}', 'txn @0 true {put @7}'],
    ],
  ];
  for (const [name, request, expected] of cases) {
    test(name, () => {
      assert.deepEqual(run(filled(), request), expected);
    });
  }

  test('and puts back', () => {
    // The static check would refuse this; a member of another version may have let it pass.
    const again = [openEnded, putOp({ key: 'a', value: '9' }), putOp({ key: 'a', ignoreValue: true })];
    const fixture = filled();
    assert.deepEqual(run(fixture, { success: again }), ['@7 true', 'delete @7 4 []', 'put @7', 'put @7']);
    assert.deepEqual(fixture.all(), ['a=9 7/7/2']);
  });
});

test('a read-only transaction that is served directly equals one that goes through the log', () => {
  const fixture = filled();
  const request = TxnRequest.create({
    compare: [compare({ key: 'a', target: VERSION, version: 2 })],
    success: [rangeOp({ key: 'b', rangeEnd: 'c', keysOnly: true }), rangeOp({ key: 'zz', countOnly: true })],
  });
  const out = new ByteWriter();
  const read = (asked: TxnRequest) => atOnce(fixture.machine.readTxn(asked, new ResponseBuilder(out)));
  assert.equal(read(request), undefined);
  const response = TxnResponse.decode(out.buf, 0, out.len);
  assert.deepEqual(out.buf.slice(0, out.len), TxnResponse.toBytes(response));
  assert.deepEqual(response, fixture.txn(request));
  assert.deepEqual(response.header, {
    clusterId: CLUSTER_ID,
    memberId: MEMBER_ID,
    revision: 6,
    raftTerm: TERM,
  });
  assert.deepEqual(response.responses.map(outline), ['range @6 2 [b= 4/4/1, bb= 5/5/1]', 'range @6 0 []']);
  out.reset();
  const future = TxnRequest.create({ success: [rangeOp({ key: 'a', revision: 9 })] });
  assert.equal(read(future), Reason.FUTURE_REVISION);
  assert.equal(out.len, 0);
});

test('a transaction with thousands of keys responds like one with a few', () => {
  const fixture = new StateMachineFixture();
  const keyOf = (i: number): string => `k${String(i).padStart(4, '0')}`;
  for (let i = 0; i < 2500; i++) fixture.put({ key: keyOf(i), value: 'v'.repeat(i % 50) });
  const all = { key: 'k', rangeEnd: 'l' };
  const request = {
    success: [
      putOp({ key: 'm' }),
      rangeOp(all),
      txnOp({ success: [rangeOp(all), removeOp({ ...all, prevKv: true })] }),
    ],
  };
  const response = accepted(fixture.txn(request));
  const [, range, nested] = response.responses;
  const { responses } = nested!.responseTxn!;
  const kvs = range!.responseRange!.kvs;
  assert.deepEqual([kvs.length, kvs[2499]!.value.length], [2500, 49]);
  assert.deepEqual(responses[0]!.responseRange!.kvs, kvs);
  assert.deepEqual(responses[1]!.responseDeleteRange!.prevKvs, kvs);
  assert.deepEqual(fixture.all(), ['m= 2502/2502/1']);
});

test('transactions are classified as read-only and serializable as in etcd', () => {
  const read = rangeOp({ key: 'a' });
  const stale = rangeOp({ key: 'a', serializable: true });
  const kinds = (fields: Partial<TxnRequest>): [boolean, boolean] => {
    const request = TxnRequest.create(fields);
    return [isReadOnlyTxn(request), isSerializableTxn(request)];
  };
  assert.deepEqual(kinds({}), [true, true]);
  assert.deepEqual(kinds({ success: [stale], failure: [stale] }), [true, true]);
  assert.deepEqual(kinds({ success: [stale], failure: [read] }), [true, false]);
  assert.deepEqual(kinds({ success: [stale], failure: [putOp({ key: 'a' })] }), [false, false]);
  assert.deepEqual(kinds({ success: [txnOp({ success: [stale] })] })[0], false);
});

test('compares are made with the bytes of the key, not its text', () => {
  const fixture = new StateMachineFixture();
  accepted(fixture.put({ key: '\xff\xfe', value: '\xff' }));
  const condition = Compare.create({
    key: Uint8Array.of(0xff, 0xfe),
    target: VALUE,
    result: GREATER,
    value: bytes('z'),
  });
  assert.equal(accepted(fixture.txn({ compare: [condition] })).succeeded, true);
});

test('beside etcd members up to 3.6, a transaction changes keys although its range fails', () => {
  const wanted = (key: string) => ({ success: [putOp({ key }), rangeOp({ key, revision: 99 })] });
  const own = new StateMachineFixture(new MemoryBackend(), 'quoin');
  assert.equal(own.txn(wanted('k')), Reason.FUTURE_REVISION.message);
  assert.equal(own.store.revision, 1);

  const shared = new StateMachineFixture(new MemoryBackend(), 'etcd');
  assert.equal(shared.txn(wanted('k')), Reason.TIMEOUT.message, 'it may have been done');
  assert.equal(shared.store.revision, 2, 'the others have changed it, too');
  const nested = { success: [putOp({ key: 'k' }), txnOp(wanted('k'))] };
  assert.equal(shared.txn(nested), Reason.FUTURE_REVISION.message);
  assert.equal(shared.store.revision, 2, 'an inner range stops everything everywhere');
  const body = ClusterVersion.toBytes({ version: '3.7.0' });
  shared.applyBytes(RequestKind.CLUSTER_VERSION, body);
  assert.equal(shared.txn(wanted('k')), Reason.FUTURE_REVISION.message);
  assert.equal(shared.store.revision, 2, 'from 3.7 on all members look at all ranges');
});

describe('a response that is too long', () => {
  const all = { key: 'a', rangeEnd: 'z' };
  const repeated = (op: RequestOp): RequestOp[] => Array.from({ length: 20 }, () => op);
  const shapes: Record<string, RequestOp[]> = {
    'single keys': repeated(rangeOp({ key: 'a' })),
    ranges: repeated(rangeOp(all)),
    'a nested transaction': [txnOp({ success: [...repeated(rangeOp(all)), putOp({ key: 'inner' })] })],
    'previous values': [removeOp({ key: 'b', rangeEnd: 'd', prevKv: true })],
  };
  for (const [name, ops] of Object.entries(shapes)) {
    test(`with ${name} is dropped, and the changes equal those on other members`, () => {
      const [limited, other] = [filled(), filled()];
      limited.machine.limitResponses(30);
      const request = { success: [putOp({ key: '1' }), ...ops, putOp({ key: '2' })] };
      assert.match(limited.txn(request) as string, /was applied, but its response is larger than 30 bytes/);
      accepted(other.txn(request));
      assert.deepEqual(limited.all(), other.all());
      accepted(limited.txn({ success: [rangeOp({ key: 'x', rangeEnd: 'y' })] }));
    });
  }

  test('of a plain deletion is an error too', () => {
    const limited = filled();
    limited.machine.limitResponses(1);
    assert.match(String(limited.remove({ ...all, prevKv: true })), /was applied, but its response is larger/);
  });
});
