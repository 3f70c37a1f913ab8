import assert from 'node:assert/strict';
import { test } from 'node:test';
import { grpcMessage } from '../../../../tests/support/fixtures/transport/raw-peer.ts';
import { ServerFixture } from '../../../../tests/support/fixtures/transport/server-fixture.ts';
import { Status } from '../../../base/stdx/index.ts';
import { CallCounters, type MethodCounters } from './call-counters.ts';
import { CLIENT_VERSIONS_MAX } from './limits.ts';

const HELLO = Uint8Array.of(104, 105);

/** Ended calls as `code: count`. */
function handled({ handled }: MethodCounters): string[] {
  return [...handled].flatMap((count, code) => (count === 0 ? [] : [`${code}: ${count}`]));
}

test('responses, errors and cancelled calls are counted by status', () => {
  const counters = new CallCounters();
  const f = new ServerFixture({ counters }).open();
  f.send(f.peer.call(1, HELLO), f.peer.call(3, HELLO));
  const unary = counters.of('/test.Echo/Unary');
  assert.deepEqual([unary.started, unary.received, unary.sent], [2, 2, 2]);
  assert.deepEqual([unary.receivedBytes, unary.sentBytes], [4, 4], 'messages without their frames');
  assert.deepEqual(handled(unary), [`${Status.OK}: 2`]);

  f.send(f.peer.call(5, HELLO, '/test.Echo/Fail'));
  const fail = counters.of('/test.Echo/Fail');
  assert.deepEqual([fail.started, fail.received, fail.sent], [1, 1, 0]);
  assert.deepEqual(handled(fail), [`${Status.NOT_FOUND}: 1`]);

  f.send(f.peer.call(7, HELLO, '/test.Echo/Nope'));
  assert.equal(counters.of('/test.Echo/Nope').started, 0, 'nobody serves it');
  assert.deepEqual(handled(counters.unserved), [`${Status.UNIMPLEMENTED}: 1`]);

  f.send(f.peer.call(9, HELLO, '/test.Echo/Later'));
  const later = counters.of('/test.Echo/Later');
  assert.deepEqual([later.started, handled(later).length], [1, 0], 'it is open');
  f.breakConnection();
  assert.deepEqual(handled(later), [`${Status.CANCELLED}: 1`]);
});

test('messages of a stream are counted one by one, and its end once', () => {
  const counters = new CallCounters();
  const f = new ServerFixture({ counters }).open();
  f.send(f.peer.request(1, '/test.Echo/Bidi'));
  f.send(f.peer.data(1, grpcMessage(HELLO), false), f.peer.data(1, grpcMessage(HELLO), false));
  f.send(f.peer.data(1, grpcMessage(HELLO), true));
  const bidi = counters.of('/test.Echo/Bidi');
  assert.deepEqual([bidi.started, bidi.received, bidi.sent], [1, 3, 3]);
  assert.deepEqual(handled(bidi), [`${Status.OK}: 1`]);
});

test('calls are timed if that is wanted', () => {
  const counters = new CallCounters(true);
  const f = new ServerFixture({ counters }).open();
  f.send(f.peer.call(1, HELLO, '/test.Echo/Later'));
  f.clock.advance(400);
  f.log.later[0]!.reply(HELLO, 0, 2);
  const { handlingSeconds } = counters.of('/test.Echo/Later');
  assert.deepEqual([handlingSeconds!.count, handlingSeconds!.sum], [1, 0.4]);
  assert.equal(new CallCounters().of('/test.Echo/Later').handlingSeconds, undefined);
});

test('names that clients give themselves are bounded', () => {
  const counters = new CallCounters();
  counters.client('unary', undefined).count++;
  for (let i = 0; i < 10 * CLIENT_VERSIONS_MAX; i++) counters.client('unary', `3.${i}`).count++;
  counters.client('stream', '3.5').count++;
  const all = [...counters.clients()];
  assert.ok(all.length <= CLIENT_VERSIONS_MAX + 1);
  assert.equal(
    all.reduce((sum, { count }) => sum + count, 0),
    10 * CLIENT_VERSIONS_MAX + 2,
    'none is lost',
  );
  assert.ok(counters.client('unary', undefined).count > 1, 'those beyond count as unknown');
});

test("the caller's deadline and unreadable input are not failures of the server", () => {
  const counters = new CallCounters();
  const f = new ServerFixture({ counters }).open();
  f.send(
    f.peer.request(1, '/test.Echo/Later', [['grpc-timeout', '1S']]),
    f.peer.data(1, grpcMessage(HELLO), true),
  );
  f.clock.advance(5000);
  f.send(f.peer.call(3, HELLO, '/test.Echo/Later'));
  f.log.later[1]!.finish(Status.DEADLINE_EXCEEDED, 'no leader in time');
  assert.deepEqual(handled(counters.of('/test.Echo/Later')), [
    `${Status.CANCELLED}: 1`,
    `${Status.DEADLINE_EXCEEDED}: 1`,
  ]);

  f.send(f.peer.call(5, HELLO, '/test.Echo/Later'));
  f.log.later[2]!.finish(Status.INTERNAL, 'grpc: error unmarshalling request: unexpected EOF');
  assert.equal(counters.of('/test.Echo/Later').handled[Status.CANCELLED], 2);

  const tooLarge = Uint8Array.of(0, 0x7f, 0, 0, 0);
  f.send(f.peer.request(7, '/test.Echo/Unary'), f.peer.data(7, tooLarge, false));
  f.send(f.peer.request(9, '/test.Echo/Bidi'), f.peer.data(9, tooLarge, false));
  const unary = counters.of('/test.Echo/Unary');
  assert.deepEqual([unary.started, handled(unary)], [0, []]);
  assert.deepEqual(handled(counters.of('/test.Echo/Bidi')), [`${Status.CANCELLED}: 1`]);
});
