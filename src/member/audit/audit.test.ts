import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fakePieceFile } from '../../../tests/support/fixtures/api/fake-temporary-files.ts';
import { FakeCall } from '../../../tests/support/fixtures/api/service-fixture.ts';
import { ManualClock } from '../../../tests/support/fixtures/manual-clock.ts';
import { EMPTY_BYTES, encodeUtf8 } from '../../base/stdx/index.ts';
import { INSPECTION_METHODS } from '../../clients/client/index.ts';
import type { MethodHandler, ServerCall, StreamCall } from '../../rpc/transport/index.ts';
import * as wire from '../../rpc/wire/index.ts';
import { AuditLog } from './audit-log.ts';
import { audited } from './audited-services.ts';
import { DENIAL_PERIOD_MS, DENIALS_PER_HOST_MAX } from './limits.ts';
import { RULES } from './rules.ts';

const { Reason } = wire;
const bytes = encodeUtf8;
const header = wire.ResponseHeader.create({ clusterId: 2n ** 63n, revision: 300 });
const encode = <T>(type: wire.MessageType<T>, fields: Partial<T>): Uint8Array =>
  type.toBytes(type.create(fields));
const put = (key: string | Uint8Array) =>
  wire.RequestOp.create({
    requestPut: wire.PutRequest.create({ key: typeof key === 'string' ? bytes(key) : key }),
  });
const get = (key: string) =>
  wire.RequestOp.create({ requestRange: wire.RangeRequest.create({ key: bytes(key) }) });

class Fixture {
  readonly clock = new ManualClock();
  text = '';
  user: string | undefined = 'ann';
  readonly log = new AuditLog({
    member: 'm1',
    reads: [bytes('s/')],
    clock: this.clock,
    timeText: String,
    write: (chunks) => void (this.text += chunks.join('')),
  });

  /** Returns the call as the transport and as the handler see it. */
  begin(method: string, request?: Uint8Array, address = '10.0.0.1:5'): { outer: FakeCall; call: StreamCall } {
    const path = [...RULES.keys()].find((each) => each.endsWith(method))!;
    let call!: StreamCall;
    const handle = (given: ServerCall): void => void (call = given as StreamCall);
    const handler: MethodHandler =
      request === undefined ? { kind: 'stream', handle } : { kind: 'unary', handle };
    const wrapped = audited(new Map([[path, handler]]), this.log, {
      userOf: () => this.user,
      txnItemsMax: () => 1000,
    }).get(path)!;
    const outer = Object.assign(new FakeCall(), { remoteAddress: address });
    if (wrapped.kind === 'stream') wrapped.handle(outer);
    else wrapped.handle(outer, request!, 0, request!.length);
    return { outer, call };
  }

  reply(method: string, request: Uint8Array, response: Uint8Array = EMPTY_BYTES) {
    this.begin(method, request).call.reply(response, 0, response.length);
    return this.take();
  }

  take() {
    this.log.finish();
    const lines = this.text.split('\n').slice(0, -1);
    this.text = '';
    return lines.map((line) => JSON.parse(line));
  }
}

test('every RPC has a rule, and one without a rule is not served', () => {
  const paths = [...wire.RPC_METHODS, ...Object.values(INSPECTION_METHODS)].map(({ path }) => path);
  assert.deepEqual([...RULES.keys()].sort(), paths.sort());
  const services = new Map([['/new.Service/Method', { kind: 'unary', handle() {} } as const]]);
  assert.throws(
    () => audited(services, new Fixture().log, { userOf: () => '', txnItemsMax: () => 1 }),
    /has a rule/,
  );
});

test('a read gets a line if it overlaps a prefix', () => {
  const fixture = new Fixture();
  for (const [key, end, isCovered] of [
    ['s/a', '', true],
    ['s/', '', true],
    ['s', '', false],
    ['t', '', false],
    ['a', 's/', false],
    ['a', 's/\0', true],
    ['\0', '\0', true],
    ['s0', '\0', false],
    ['s/z', 'z', true],
  ] as const) {
    const lines = fixture.reply(
      'KV/Range',
      encode(wire.RangeRequest, { key: bytes(key), rangeEnd: bytes(end) }),
    );
    assert.equal(lines.length, Number(isCovered), `${key} to ${end}`);
  }
  for (const [prefix, isCovered] of [
    ['', true],
    ['s/a', true],
    ['t', false],
  ] as const)
    assert.equal(
      fixture.reply('Search', encode(wire.SearchRequest, { prefix: bytes(prefix) })).length,
      Number(isCovered),
    );
  assert.equal(
    fixture.reply('Txn', encode(wire.TxnRequest, { failure: [get('t')], success: [get('s/a')] })).length,
    0,
  );
  assert.equal(fixture.reply('Txn', encode(wire.TxnRequest, { failure: [get('s/a')] })).length, 1);
});

test('a transaction lists the branches that it took, also from a response in a file, and all without a response', () => {
  const fixture = new Fixture();
  const nested = wire.RequestOp.create({
    requestTxn: wire.TxnRequest.create({ success: [put('b')], failure: [put('c')] }),
  });
  const request = encode(wire.TxnRequest, { success: [put('d')], failure: [get('a'), nested] });
  const kvs = [wire.KeyValue.create({ value: new Uint8Array(1000) })];
  const responses = [
    wire.ResponseOp.create({ responseRange: wire.RangeResponse.create({ kvs }) }),
    wire.ResponseOp.create({ responseTxn: wire.TxnResponse.create({ succeeded: true }) }),
  ];
  const response = encode(wire.TxnResponse, { header, responses });
  const { file } = fakePieceFile();
  file.append(response.subarray(13));
  const pieces = [
    { bytes: response.subarray(0, 13), block: undefined },
    { file, start: 0, length: response.length - 13 },
  ];
  fixture.begin('Txn', request).call.replyPieces(pieces);
  fixture.begin('Txn', request).outer.onCancel!();
  assert.deepEqual(
    fixture
      .take()
      .map(({ keys, outcome, revision }) => [
        keys.map(({ key }: { key: string }) => key).join(),
        outcome,
        revision,
      ]),
    [
      ['a,b', 'ok', 300],
      ['d,a,b,c', 'unknown', undefined],
    ],
  );
});

test('a change counts as failed only if it cannot have been made', () => {
  const fixture = new Fixture();
  const txn = encode(wire.TxnRequest, { success: [put('a')] });
  for (const [method, request, { code, message }, outcome] of [
    ['Put', EMPTY_BYTES, Reason.TIMEOUT, 'unknown'],
    ['Put', EMPTY_BYTES, Reason.STOPPED, 'unknown'],
    ['Put', EMPTY_BYTES, { code: 8, message: 'grpc: trying to send message larger than max' }, 'unknown'],
    ['Put', EMPTY_BYTES, Reason.NO_SPACE, 'failed'],
    ['Put', EMPTY_BYTES, Reason.PERMISSION_DENIED, 'denied'],
    ['Txn', txn, Reason.COMPACTED, 'unknown'],
    ['Txn', txn, Reason.TOO_LARGE, 'failed'],
    ['Lock/Lock', EMPTY_BYTES, Reason.TOO_MANY_REQUESTS, 'unknown'],
    ['KV/Range', EMPTY_BYTES, Reason.TIMEOUT, undefined],
    ['Maintenance/Status', EMPTY_BYTES, Reason.INVALID_AUTH_TOKEN, 'denied'],
    ['Put', Uint8Array.of(10, 9), { code: 13, message: 'grpc: error unmarshalling request' }, 'failed'],
    ['MemberRemove', EMPTY_BYTES, Reason.MEMBER_NOT_FOUND, 'unknown'],
  ] as const) {
    fixture.begin(method, request).call.finish(code, message);
    assert.equal(fixture.take()[0]?.outcome, outcome, `${method}: ${message}`);
  }
});

test('any bytes stay inside one line of a bounded size, which says what was cut', () => {
  const fixture = new Fixture();
  const keysOf = (...keys: (string | Uint8Array)[]) =>
    fixture.reply('Txn', encode(wire.TxnRequest, { failure: keys.map(put) }))[0];
  assert.deepEqual(keysOf('a"\n\\\u2028\x1b\u0085é', Uint8Array.of(255, 10), `a${'é'.repeat(600)}`).keys, [
    { op: 'put', key: 'a"\n\\\u2028\x1b\u0085é' },
    { op: 'put', key_base64: '/wo=' },
    { op: 'put', key: `a${'é'.repeat(511)}`, key_cut: true },
  ]);
  const failure = [...Array.from({ length: 200 }, () => get('\0'.repeat(1000))), get('s/a'), put('last')];
  const [line] = fixture.reply('Txn', encode(wire.TxnRequest, { failure }));
  assert.deepEqual(
    [line.keys[0].key, line.keys[1].key, line.keys.length + line.keys_cut],
    ['s/a', 'last', 202],
  );
  assert.ok(JSON.stringify(line).length < 50_000);
  const peerUrls = ['http://ann:hush@host:2380'];
  assert.equal(
    fixture.reply('MemberAdd', encode(wire.MemberAddRequest, { peerUrls }))[0].peer_urls,
    'http://host:2380',
  );
});

test('each watcher of a stream gets its own outcome', () => {
  const fixture = new Fixture();
  const { outer, call } = fixture.begin('Watch/Watch');
  call.onMessage = () => {};
  for (const key of ['s/a', 'open', 'closed', 's/late']) {
    const request = encode(wire.WatchRequest, {
      createRequest: wire.WatchCreateRequest.create({ key: bytes(key) }),
    });
    outer.onMessage!(request, 0, request.length);
  }
  const cancelReason = Reason.PERMISSION_DENIED.message;
  for (const fields of [
    { created: true },
    {},
    { created: true },
    { created: true, canceled: true, cancelReason },
  ]) {
    const response = encode(wire.WatchResponse, { header, ...fields });
    call.send(response, 0, response.length);
  }
  outer.onCancel!();
  assert.deepEqual(
    fixture.take().map(({ keys, outcome }) => `${keys[0].key} ${outcome}`),
    ['s/a ok', 'closed denied', 's/late failed'],
  );
});

test('a flood of denials is summarized, and displaces neither writes nor the denials of another host', () => {
  const fixture = new Fixture();
  const { code, message } = Reason.PERMISSION_DENIED;
  for (let port = 0; port < 1000; port++)
    fixture.begin('Put', EMPTY_BYTES, `10.0.0.1:${port}`).call.finish(code, message);
  fixture.begin('Put', EMPTY_BYTES, '10.0.0.2:1').call.finish(code, message);
  fixture.begin('Put', EMPTY_BYTES).call.reply(EMPTY_BYTES, 0, 0);
  fixture.clock.advance(DENIAL_PERIOD_MS);
  fixture.begin('Put', EMPTY_BYTES).call.finish(code, message);
  assert.deepEqual(
    fixture
      .take()
      .slice(DENIALS_PER_HOST_MAX)
      .map(({ address, outcome, count }) => [address, outcome, count]),
    [
      ['10.0.0.2:1', 'denied', undefined],
      ['10.0.0.1:5', 'ok', undefined],
      ['10.0.0.1', 'denied', 950],
      ['10.0.0.1:5', 'denied', undefined],
    ],
  );
});

test('a campaign that is denied after it has put its key is unknown, and names its lease', () => {
  const fixture = new Fixture();
  const { code, message } = Reason.INVALID_AUTH_TOKEN;
  fixture.begin('Campaign', EMPTY_BYTES).call.finish(code, message);
  const { call } = fixture.begin('Campaign', EMPTY_BYTES);
  call.notePut!(255n);
  call.finish(code, message);
  assert.deepEqual(
    fixture.take().map(({ outcome, lease }) => [outcome, lease]),
    [
      ['denied', undefined],
      ['unknown', 'ff'],
    ],
  );
});

test('a streamed range gets no revision from its first part, and a password may be any bytes', () => {
  const fixture = new Fixture();
  const part = encode(wire.RangeStreamResponse, { rangeResponse: wire.RangeResponse.create({ more: true }) });
  const [line] = fixture.reply('RangeStream', encode(wire.RangeRequest, { key: bytes('s/a') }), part);
  assert.deepEqual([line.outcome, line.revision], ['ok', undefined]);
  assert.equal(fixture.reply('Authenticate', Uint8Array.of(10, 1, 97, 18, 1, 255))[0].user, 'a');
});

test('anonymous failures take little room, and calls that a fatal error interrupts are a gap', () => {
  const fixture = new Fixture();
  fixture.user = undefined;
  const request = encode(wire.TxnRequest, {
    success: Array.from({ length: 200 }, () => put('k'.repeat(500))),
  });
  for (let i = 0; i < 100; i++)
    fixture.begin('Txn', request).call.finish(Reason.TOO_MANY_OPS.code, Reason.TOO_MANY_OPS.message);
  fixture.begin('Txn', request);
  const lines = fixture.take();
  assert.ok(JSON.stringify(lines).length < DENIALS_PER_HOST_MAX * 3000);
  assert.deepEqual(
    lines.slice(-2).map(({ operation, outcome, count }) => [operation, outcome, count]),
    [
      ['Txn', 'failed', 50],
      ['gap', undefined, 1],
    ],
  );
});

test('a call whose handler throws gets its line, and logins count as anonymous', () => {
  const fixture = new Fixture();
  const path = '/etcdserverpb.KV/Put';
  const services = new Map([[path, { kind: 'unary', handle: () => assert.fail('damage') } as const]]);
  const handler = audited(services, fixture.log, { userOf: () => 'ann', txnItemsMax: () => 1 }).get(path)!;
  assert.throws(() => handler.handle(new FakeCall(), EMPTY_BYTES, 0, 0), /damage/);
  assert.deepEqual(
    fixture.take().map(({ operation, outcome }) => `${operation} ${outcome}`),
    ['Put unknown'],
  );
  const { code, message } = Reason.AUTH_NOT_ENABLED;
  for (let i = 0; i < 100; i++) fixture.begin('Authenticate', EMPTY_BYTES).call.finish(code, message);
  assert.equal(fixture.take().length, DENIALS_PER_HOST_MAX + 1);
});

test('a transaction is served only if its line can name its keys, whenever the limit changes', () => {
  const [fixture, path] = [new Fixture(), '/etcdserverpb.KV/Txn'];
  const handle = (call: ServerCall): void => call.reply(EMPTY_BYTES, 0, 0);
  let limit = 1;
  const member = { userOf: () => 'ann', txnItemsMax: () => limit };
  const handler = audited(new Map([[path, { kind: 'unary', handle }]]), fixture.log, member).get(path)!;
  const request = encode(wire.TxnRequest, { failure: [get('s/a'), put('b')] });
  for (limit of [1, 100]) handler.handle(new FakeCall(), request, 0, request.length);
  assert.deepEqual(
    fixture.take().map(({ outcome, keys }) => [outcome, keys?.length]),
    [
      ['failed', undefined],
      ['ok', 2],
    ],
  );
});
