/** The gateway over services that the tests play: what HTTP sees of calls, and what calls see of HTTP. */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { fakePieceFile } from '../../../../tests/support/fixtures/api/fake-temporary-files.ts';
import { errorBody, errorLine } from '../../../../tests/support/fixtures/api/gateway-errors.ts';
import { Exchange, intakeOf } from '../../../../tests/support/fixtures/api/gateway-exchange.ts';
import { MalformedError, movePieces } from '../../../base/stdx/index.ts';
import type { MethodHandler, ServerCall, StreamCall } from '../../../rpc/transport/index.ts';
import { KeyValue, PutRequest, PutResponse, WatchRequest, WatchResponse } from '../../../rpc/wire/index.ts';

const PUT = '/etcdserverpb.KV/Put';
const WATCH = '/etcdserverpb.Watch/Watch';
const OBSERVE = '/v3electionpb.Election/Observe';

function unary(handle: (call: ServerCall, bytes: Uint8Array) => void): MethodHandler {
  return { kind: 'unary', handle: (call, bytes, start, end) => handle(call, bytes.slice(start, end)) };
}

function stream(handle: (call: StreamCall) => void): MethodHandler {
  return { kind: 'stream', handle };
}

const EMPTY = PutResponse.toBytes(PutResponse.create({}));
const replies = unary((call) => call.reply(EMPTY, 0, EMPTY.length));

describe('unary methods', () => {
  test('a request reaches the service as soon as it is complete, and trailing bytes are ignored', () => {
    const keys: string[] = [];
    const exchange = new Exchange(
      {
        [PUT]: unary((call, bytes) => {
          keys.push(Buffer.from(PutRequest.decode(bytes).key).toString());
          call.reply(EMPTY, 0, EMPTY.length);
        }),
      },
      '/v3/kv/put',
    );
    exchange.send('{"key":');
    assert.equal(exchange.answers.length, 0);
    exchange.send('"YQ"} {"key":"Yg"} trailing').close();
    assert.deepEqual(keys, ['a']);
    assert.deepEqual(exchange.answer, [200, {}]);
    assert.equal(exchange.answers[0]!.headers['Grpc-Metadata-Content-Type'], 'application/grpc');
  });

  test("an empty body is an empty message; broken JSON is the client's fault", () => {
    assert.deepEqual(new Exchange({ [PUT]: replies }, '/v3/kv/put').send(' ').close().answer, [200, {}]);
    const broken = new Exchange({ [PUT]: unary(() => assert.fail('not called')) }, '/v3/kv/put')
      .send('{"key":')
      .close();
    assert.deepEqual(broken.answer, [400, errorBody(3, 'unexpected EOF')]);
  });

  test('calls are counted with those that come by gRPC', () => {
    const exchange = new Exchange({ [PUT]: replies }, '/v3/kv/put').send('{"key":"YQ"}');
    const { started, received, receivedBytes, sent, sentBytes, handled } = exchange.counters.of(PUT);
    assert.deepEqual([started, received, receivedBytes, sent, sentBytes, handled[0]], [1, 1, 3, 1, 0, 1]);
    assert.deepEqual([...exchange.counters.clients()], [{ kind: 'unary', version: 'unknown', count: 1 }]);
    const invalid = new Exchange({ [PUT]: replies }, '/v3/kv/put').send('{"key":').close().counters.of(PUT);
    assert.deepEqual([invalid.started, Math.max(...invalid.handled)], [0, 0]);
    const left = new Exchange({ [PUT]: unary(() => {}) }, '/v3/kv/put').send('{}');
    left.request.onGone!();
    assert.equal(left.counters.of(PUT).handled[1], 1);
  });

  test('an escaped path and the name of the beta are understood', () => {
    for (const path of ['/v3/kv/%70ut', '/v3beta/kv/put']) {
      assert.deepEqual(new Exchange({ [PUT]: replies }, path).send('{}').answer, [200, {}]);
    }
  });

  test('codes become statuses', () => {
    const statuses: [number, number][] = [
      [1, 499],
      [2, 500],
      [3, 400],
      [4, 504],
      [5, 404],
      [6, 409],
      [7, 403],
      [8, 429],
      [9, 400],
      [10, 409],
      [11, 400],
      [12, 501],
      [13, 500],
      [14, 503],
      [15, 500],
      [16, 401],
    ];
    for (const [code, status] of statuses) {
      const exchange = new Exchange({ [PUT]: unary((call) => call.finish(code, 'a "text"')) }, '/v3/kv/put');
      assert.deepEqual(exchange.send('{}').answer, [status, errorBody(code, 'a "text"')]);
      assert.deepEqual(exchange.answers[0]!.headers, { 'Content-Type': 'application/json' });
    }
  });

  test('other paths and other verbs', () => {
    const none = errorBody(5, 'Not Found');
    for (const path of ['/v3/', '/v3/nope', '/v3/kv/put/', '/v3/kv/range', '/v3/%']) {
      assert.deepEqual(new Exchange({ [PUT]: replies }, path).answer, [404, none]);
    }
    const verb = new Exchange({ [PUT]: replies }, '/v3/kv/put', { method: 'GET' });
    assert.deepEqual(verb.answer, [501, errorBody(12, 'Method Not Allowed')]);
  });

  test('messages beyond the limit are refused by their size as protobuf', () => {
    const exchange = new Exchange({ [PUT]: unary(() => assert.fail('not called')) }, '/v3/kv/put');
    exchange.send(JSON.stringify({ value: Buffer.alloc(1001).toString('base64') }));
    assert.deepEqual(exchange.answer, [
      429,
      errorBody(8, 'grpc: received message larger than max (1004 vs. 1000)'),
    ]);
    const endless = new Exchange({ [PUT]: unary(() => assert.fail('not called')) }, '/v3/kv/put');
    endless.send(`{"value":"${'x'.repeat(10_000)}`);
    assert.equal(endless.answer[0], 429);
  });

  test('a request is refused as soon as it is certain to be too large', () => {
    const start = (headers = {}): Exchange =>
      new Exchange({ [PUT]: replies }, '/v3/kv/put', {
        headers,
        maxRecvMessageBytes: 20_000,
        intake: intakeOf(1e6, 1e6),
      });
    const refusal = (bytes: number) => [
      429,
      errorBody(8, `grpc: received message larger than max (${bytes} vs. 20000)`),
    ];
    const long = start({ 'Content-Length': '80012' }).send(`{"value":"${'A'.repeat(26_000)}`);
    assert.equal(long.answers.length, 0);
    assert.deepEqual(long.send('A'.repeat(1000)).answer, refusal(60_004));
    assert.equal(long.intake.heldBytes, 0);
    // None of this is a part of the message.
    const padded = start()
      .send(`{"other":"${'A'.repeat(30_000)}`)
      .send(`","value":"${'\\n'.repeat(30_000)}`);
    assert.deepEqual(padded.send('AAAA"}').answer, [200, {}]);
  });

  test('a long text is read over several iterations, and its error is short', () => {
    const exchange = new Exchange({ [PUT]: replies }, '/v3/kv/put', {
      maxRecvMessageBytes: 1e6,
      intake: intakeOf(1e7, 1e7),
    });
    exchange.send(`{"value":"${'é'.repeat(200_000)}"}`).close();
    assert.deepEqual([exchange.answers.length, exchange.isPaused], [0, true]);
    exchange.clock.settle();
    const text = `proto: (line 1:10): invalid value for bytes field value: "${'é'.repeat(255)}...`;
    assert.deepEqual(exchange.answer, [400, errorBody(3, text)]);
  });

  test('headers become metadata', () => {
    let seen: ServerCall | undefined;
    const headers = {
      Authorization: 'Bearer t',
      'Grpc-Metadata-HasLeader': 'true',
      'Grpc-Metadata-x-bin': 'AP8',
      'Grpc-Metadata-odd': 'ü',
      'User-Agent': 'agent',
      Token: 'no',
      'X-Other': 'no',
    };
    new Exchange({ [PUT]: unary((call) => void (seen = call)) }, '/v3/kv/put', { headers }).send('{}');
    const names = [
      'authorization',
      'hasleader',
      'x-bin',
      'odd',
      'grpcgateway-user-agent',
      'grpcgateway-authorization',
      'token',
      'x-other',
      'user-agent',
      'grpcgateway-x-other',
    ];
    assert.deepEqual(
      names.map((name) => seen!.metadata(name)),
      ['Bearer t', 'true', '\0ÿ', undefined, 'agent', 'Bearer t', undefined, undefined, undefined, undefined],
    );
    assert.equal(seen!.remoteAddress, '10.0.0.1:5');
    const bad = new Exchange({ [PUT]: replies }, '/v3/kv/put', { headers: { 'grpc-metadata-x-bin': 'a%' } });
    assert.deepEqual(bad.answer, [
      400,
      errorBody(3, 'invalid binary header Grpc-Metadata-X-Bin: illegal base64 data at input byte 1'),
    ]);
  });

  test('Grpc-Timeout sets a deadline that is passed to the service', () => {
    let cancelled = 0;
    const slow = unary((call) => {
      call.onCancel = () => void cancelled++;
    });
    const exchange = new Exchange({ [PUT]: slow }, '/v3/kv/put', { headers: { 'Grpc-Timeout': '2S' } }).send(
      '{}',
    );
    assert.equal(exchange.clock.timers[0]!.ms, 2000);
    exchange.clock.fire();
    assert.deepEqual(exchange.answer, [504, errorBody(4, 'context deadline exceeded')]);
    assert.equal(cancelled, 1);
    for (const timeout of ['1x', 'S', '', '1.5S']) {
      const refused = new Exchange({ [PUT]: replies }, '/v3/kv/put', {
        headers: { 'Grpc-Timeout': timeout },
      });
      assert.deepEqual(refused.answer, [400, errorBody(3, `invalid grpc-timeout: ${timeout}`)]);
    }
    const passed = new Exchange({ [PUT]: replies }, '/v3/kv/put', { headers: { 'Grpc-Timeout': '-1S' } });
    assert.equal(passed.answer[0], 504);
    const answered = new Exchange({ [PUT]: replies }, '/v3/kv/put', {
      headers: { 'Grpc-Timeout': '2S' },
    }).send('{}');
    assert.equal(answered.clock.timers[0]!.live, false, 'the timer of an answered call is gone');
  });

  test('only a client over HTTP/1.1 that names no deadline may leave unseen', () => {
    const mayLeaveUnseen = (isHttp1: boolean, headers: Record<string, string>) => {
      let call: ServerCall | undefined;
      const exchange = new Exchange({ [PUT]: unary((each) => void (call = each)) }, '/v3/kv/put', {
        headers,
      });
      Object.assign(exchange.request, { isHttp1 });
      exchange.send('{}');
      return call!.mayLeaveUnseen;
    };
    assert.deepEqual(
      [mayLeaveUnseen(true, {}), mayLeaveUnseen(true, { 'Grpc-Timeout': '2S' }), mayLeaveUnseen(false, {})],
      [true, false, false],
    );
  });

  test('a client that disconnects cancels the call, and gets no response', () => {
    let call: ServerCall | undefined;
    let cancelled = 0;
    const slow = unary((each) => {
      call = each;
      each.onCancel = () => void cancelled++;
    });
    const exchange = new Exchange({ [PUT]: slow }, '/v3/kv/put').send('{}');
    exchange.request.onGone!();
    assert.deepEqual([cancelled, call!.finished], [1, true]);
    call!.reply(EMPTY, 0, 0);
    assert.equal(exchange.answers.length, 0);
  });

  test('malformed bytes give the client an error, and any other exception is reported as a bug', () => {
    const malformed = new Exchange(
      {
        [PUT]: unary(() => {
          throw new MalformedError('proto: bad');
        }),
      },
      '/v3/kv/put',
    ).send('{}');
    assert.deepEqual(malformed.answer, [500, errorBody(13, 'grpc: error unmarshalling request: proto: bad')]);
    const bug = new Exchange(
      {
        [PUT]: unary(() => {
          throw new Error('bug');
        }),
      },
      '/v3/kv/put',
    ).send('{}');
    assert.deepEqual(bug.answer, [500, errorBody(13, 'internal error')]);
    assert.equal(bug.errors.length, 1);
  });

  test('a client with a certificate gets an error that its common name is not used', () => {
    const exchange = new Exchange({ [PUT]: replies }, '/v3/kv/put', { certificateName: 'root' });
    assert.equal(exchange.answers[0]!.status, 400);
    assert.match(
      String(exchange.answers[0]!.body),
      /^CommonName of client sending a request against gateway will be ignored/,
    );
    const off = new Exchange({ [PUT]: replies }, '/v3/kv/put', { certificateName: 'root', auth: false });
    assert.deepEqual(off.send('{}').answer, [200, {}]);
  });
});

/** A watch service that does as the test says. */
function watching(): { handler: MethodHandler; call: () => StreamCall; log: string[] } {
  const log: string[] = [];
  let call: StreamCall | undefined;
  const handler = stream((each) => {
    call = each;
    each.onMessage = (bytes, start, end) => {
      const { createRequest } = WatchRequest.decode(bytes, start, end);
      log.push(`create ${Buffer.from(createRequest!.key).toString()}`);
    };
    each.onHalfClose = () => void log.push('half-closed');
    each.onCancel = () => void log.push('cancelled');
    each.onDrain = () => void log.push('drained');
  });
  return { handler, call: () => call!, log };
}

const created = WatchResponse.toBytes(WatchResponse.create({ created: true, watchId: 3 }));

describe('streams', () => {
  test('requests are read one by one, each response is a line, and nothing is sent before the first', () => {
    const { handler, call, log } = watching();
    const exchange = new Exchange({ [WATCH]: handler }, '/v3/watch');
    exchange.send('{"create_request":{"key":"YQ"}}{"createRequest":').send('{"key":"Yg"}}');
    assert.deepEqual(log, ['create a', 'create b']);
    assert.equal(exchange.answers.length, 0);
    assert.equal(call().send(created, 0, created.length), true);
    assert.equal(call().bufferedBytes, 7);
    assert.deepEqual(exchange.lines, ['{"result":{"watch_id":"3","created":true}}\n']);
    assert.equal(exchange.answers[0]!.status, 200);
    exchange.close();
    assert.deepEqual(log.slice(2), ['half-closed']);
    call().finish(11, 'compacted');
    assert.deepEqual(exchange.lines.slice(1), [errorLine(11, 'compacted', 400)]);
    assert.equal(exchange.isEnded, true);
  });

  test('an error before the first message sets the status, and an empty stream has an empty body', () => {
    const refused = new Exchange({ [WATCH]: stream((call) => call.finish(16, 'who?')) }, '/v3/watch');
    assert.equal(refused.answers[0]!.status, 401);
    assert.deepEqual(refused.lines, [errorLine(16, 'who?', 401)]);
    const silent = new Exchange(
      { [WATCH]: stream((call) => void (call.onHalfClose = () => call.finish(0, ''))) },
      '/v3/watch',
    ).close();
    assert.deepEqual(
      [silent.answers[0]!.status, silent.answers[0]!.headers, silent.isEnded],
      [200, {}, true],
    );
  });

  test('invalid JSON ends the request stream, but not the response stream', () => {
    const { handler, call, log } = watching();
    const exchange = new Exchange({ [WATCH]: handler }, '/v3/watch').send(
      '{"create_request":{"key":"YQ"}} garbage {"create_request":{}}',
    );
    assert.deepEqual(log, ['create a', 'half-closed']);
    call().send(created, 0, created.length);
    assert.equal(exchange.lines.length, 1);
    exchange.close();
    assert.deepEqual(log, ['create a', 'half-closed']);
  });

  test('a slow reader is waited for, a service that pauses holds the client back', () => {
    const { handler, call, log } = watching();
    const exchange = new Exchange({ [WATCH]: handler }, '/v3/watch');
    exchange.hasRoom = false;
    assert.equal(call().send(created, 0, created.length), false);
    exchange.onDrain!();
    assert.deepEqual(log, ['drained']);
    call().pause();
    exchange.send('{"create_request":{"key":"YQ"}}');
    assert.deepEqual([log.length, exchange.isPaused], [1, true]);
    call().resume();
    assert.deepEqual([log[1], exchange.isPaused], ['create a', false]);
  });

  test('a client that goes away cancels, and so does a deadline', () => {
    const left = watching();
    new Exchange({ [WATCH]: left.handler }, '/v3/watch').request.onGone!();
    assert.deepEqual([left.log, left.call().finished], [['cancelled'], true]);
    const late = watching();
    const exchange = new Exchange({ [WATCH]: late.handler }, '/v3/watch', {
      headers: { 'Grpc-Timeout': '1m' },
    });
    exchange.clock.fire();
    assert.deepEqual(late.log, ['cancelled']);
    assert.equal(exchange.answers[0]!.status, 504);
    assert.deepEqual(exchange.lines, [errorLine(4, 'context deadline exceeded', 504)]);
  });

  test('a method that takes one message and streams has it and the end of the requests', () => {
    const log: string[] = [];
    const observe = stream((call) => {
      call.onMessage = () => void log.push('message');
      call.onHalfClose = () => void log.push('half-closed');
      call.onCancel = () => void log.push('cancelled');
    });
    new Exchange({ [OBSERVE]: observe }, '/v3/election/observe').send('{"name":"YQ"}{"name":"Yg"}');
    assert.deepEqual(log, ['message', 'half-closed']);
    const bad = new Exchange({ [OBSERVE]: observe }, '/v3/election/observe').send('{"name":5}');
    assert.deepEqual(bad.answer, [
      400,
      errorBody(3, 'proto: (line 1:9): invalid value for bytes field name: 5'),
    ]);
    assert.deepEqual(log.slice(2), ['cancelled']);
  });
});

test('a long message is converted as the client reads, and later messages and the end follow it', () => {
  let call!: StreamCall;
  const exchange = new Exchange(
    { [WATCH]: { kind: 'stream', handle: (each) => void (call = each) } },
    '/v3/watch',
  );
  const events = Array.from({ length: 100 }, (_, i) => ({ kv: { value: new Uint8Array(10_000).fill(i) } }));
  const long = WatchResponse.toBytes({ events } as never);
  let drains = 0;
  call.onDrain = () => void drains++;
  exchange.hasRoom = false;
  assert.equal(call.send(long, 0, long.length), false);
  long.fill(0);
  assert.equal(call.send(Uint8Array.of(0x18, 1), 0, 2), false);
  exchange.clock.settle();
  assert.equal(exchange.lines.length, 1);
  assert.ok(call.bufferedBytes > 700_000);
  call.finish(14, 'stopped');
  assert.equal(exchange.isEnded, false);
  exchange.hasRoom = true;
  exchange.onDrain!();
  exchange.clock.settle();
  const [first, second, last] = exchange.lines
    .join('')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  assert.deepEqual(
    first.result.events,
    events.map(({ kv }) => ({ kv: { value: Buffer.from(kv.value).toString('base64') } })),
  );
  assert.deepEqual([second, last.error.message], [{ result: { created: true } }, 'stopped']);
  assert.deepEqual([exchange.isEnded, drains], [true, 0]);
});

test('incoming bodies share one memory limit across connections', () => {
  const handlers = { [PUT]: unary((call) => call.reply(new Uint8Array(0), 0, 0)) };
  const intake = intakeOf(0, 500);
  const begin = (): Exchange =>
    new Exchange(handlers, '/v3/kv/put', { intake }).send(`{"key":"${'x'.repeat(60)}`);
  const first = begin();
  // The text, and one level of nesting.
  assert.equal(intake.heldBytes, 336);
  assert.deepEqual(begin().answer, [500, errorBody(2, 'too many')]);
  assert.equal(intake.heldBytes, 336);
  first.send('"}').close();
  assert.equal(first.answer[0], 200);
  assert.equal(intake.heldBytes, 0);
  begin().request.onGone?.();
  assert.equal(intake.heldBytes, 0);
});

test('a response in a file is converted as it is read, and the file is freed however that ends', () => {
  const value = new Uint8Array(300_000).map((_, i) => i % 251);
  const bytes = PutResponse.toBytes(PutResponse.create({ prevKv: KeyValue.create({ value }) }));
  for (const end of ['read', 'client gone', 'file lost']) {
    const { file, disk } = fakePieceFile();
    const handler = unary((call) => call.replyPieces(movePieces([{ bytes, block: undefined }], file)));
    const exchange = Object.assign(new Exchange({ [PUT]: handler }, '/v3/kv/put'), {
      destroy: () => exchange.lines.push('destroyed'),
    });
    exchange.send('{}');
    if (end === 'client gone') exchange.request.onGone!();
    if (end === 'file lost') file.close();
    exchange.clock.settle();
    const json = JSON.stringify({ prev_kv: { value: Buffer.from(value).toString('base64') } });
    assert.ok(
      exchange.lines.join('') === { read: json, 'client gone': '', 'file lost': 'destroyed' }[end],
      end,
    );
    assert.equal(disk.openCount, 0, end);
  }
});

test('a large body is not read until there is room for it', () => {
  const calls: ServerCall[] = [];
  const handlers = { [PUT]: unary((call) => void calls.push(call)) };
  const intake = intakeOf(100_000, 100_000);
  const body = `{"key":"${'x'.repeat(60_000)}"}`;
  const begin = (headers: Record<string, string>): Exchange =>
    new Exchange(handlers, '/v3/kv/put', { intake, headers, maxRecvMessageBytes: 60_000 });
  const sized = { 'content-length': String(body.length) };
  const [first, gone, unsized] = [begin(sized), begin(sized), begin({}).send(body.slice(0, 20_000))];
  assert.deepEqual([first.isPaused, gone.isPaused, unsized.isPaused], [false, true, true]);
  first.send(body);
  gone.request.onGone?.();
  assert.deepEqual([unsized.isPaused, intake.waitingCount, calls[0]!.isMetered], [true, 1, true]);
  calls[0]!.reply(new Uint8Array(0), 0, 0);
  assert.equal(unsized.isPaused, false);
  unsized.send(body.slice(20_000));
  calls[1]!.reply(new Uint8Array(0), 0, 0);
  assert.deepEqual([first.answer[0], unsized.answer[0], intake.heldBytes], [200, 200, 0]);
});
