/** The limit on streams that a server announces, how a client waits for it, and what each connection counts. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Pair } from '../../../../tests/support/fixtures/transport/connection-pair.ts';
import { encodeUtf8, equalBytes } from '../../../base/stdx/index.ts';
import { RESET_BURST, STREAMS_MAX } from '../http2/limits.ts';
import { SharedPiece } from '../http2/shared-piece.ts';
import { UnsentBytes } from '../unsent-bytes.ts';
import type { StreamCall } from './call.ts';
import { RESET_WAIT_MS, WAITING_CALLS_MAX } from './limits.ts';
import type { ServerOptions } from './server-options.ts';

const HELLO = encodeUtf8('hello');

/** A server that asks for at most `count` ordinary calls. The streams and the calls of `Later` can be open-ended. */
function limitedPair(count: number, openEnded = /Bidi/, more: Partial<ServerOptions> = {}): Pair {
  const p = new Pair({ ordinaryCallsMax: () => count, isOpenEnded: (path) => openEnded.test(path), ...more });
  p.settle();
  return p;
}

test('the announced limit grows with the open-ended calls, so that they never block the others', () => {
  const p = limitedPair(64, /Later/);
  for (let i = 0; i < 3000; i++) p.call('Later', HELLO);
  p.call('Unary', HELLO);
  p.settle();
  assert.deepEqual([p.log.later.length, p.results], [3000, ['ok 68656c6c6f']]);
});

test('the announced limit never exceeds the configured one', () => {
  const p = limitedPair(64, /Bidi/, { maxConcurrentStreams: 100 });
  for (let i = 0; i < 200; i++) p.client.stream('/test.Echo/Bidi');
  p.settle();
  assert.deepEqual([p.server.streamCount, p.client.callCount], [100, 200]);
});

test('a client that has not seen the announced limit is not refused', () => {
  const p = new Pair({ ordinaryCallsMax: () => 64 });
  for (let i = 0; i < 500; i++) p.call('Later', HELLO);
  p.settle();
  assert.deepEqual([p.log.later.length, p.results], [500, []]);
});

test('a stream or a read does not wait for writes that are stuck', () => {
  const p = limitedPair(512);
  for (let i = 0; i < 1000; i++) p.call('Later', HELLO);
  p.settle();
  for (let i = 0; i < 2; i++) p.client.stream('/test.Echo/Bidi');
  p.settle();
  p.client.unary('/test.Echo/Unary', HELLO, undefined, () => p.results.push('read'), undefined, true);
  p.settle();
  assert.deepEqual([p.log.later.length, p.log.events, p.results], [488, ['open', 'open'], ['read']]);
});

test('a client at the announced limit cannot reset calls without end', () => {
  const p = limitedPair(512);
  for (let i = 0; i < 480; i++) p.call('Later', HELLO);
  let resets = 0;
  for (; resets < 2 * STREAMS_MAX && !p.server.closed; resets++) {
    p.call('Later', HELLO).cancel();
    if (resets % 1000 === 0) p.settle();
  }
  assert.ok(p.server.closed && resets > 4 * RESET_BURST, `${resets}`);
});

test('streams and reads pass a backlog of writes', () => {
  const p = limitedPair(64);
  for (let i = 0; i < 1000; i++) p.call('Later', HELLO);
  p.client.unary('/test.Echo/Unary', HELLO, undefined, () => p.results.push('read'), undefined, true);
  p.client.stream('/test.Echo/Bidi');
  p.settle();
  for (const call of p.log.later.slice(0, 3)) call.reply(HELLO, 0, 0);
  p.settle();
  assert.deepEqual([p.log.events, p.results.at(-1)], [['open'], 'read']);
});

test('readers that fill the limit do not starve a write', () => {
  const p = limitedPair(64);
  let reads = 0;
  let readsBeforeWrite = 0;
  const read = (): void => {
    if (reads++ < 5000) p.client.unary('/test.Echo/Unary', HELLO, undefined, read, undefined, true);
  };
  for (let i = 0; i < 64; i++) read();
  p.client.unary('/test.Echo/Unary', HELLO, undefined, () => (readsBeforeWrite = reads));
  p.settle();
  assert.ok(readsBeforeWrite > 0 && readsBeforeWrite < 200, `${readsBeforeWrite}`);
});

test('calls that time out just after their wait are not taken for a flood of resets', () => {
  const p = new Pair({ ordinaryCallsMax: () => 512, isOpenEnded: (path) => /Bidi/.test(path) });
  p.settle();
  p.client.stream('/test.Echo/Bidi');
  for (let ms = 0; ms < 700; ms++) {
    if (ms < 300) for (let i = 0; i < 100; i++) p.call('Later', HELLO, 350);
    p.settle();
    p.clock.advance(1);
  }
  assert.ok(p.log.later.length > RESET_BURST, `${p.log.later.length}`);
  assert.deepEqual([p.server.closed, p.client.callCount], [false, 1]);
});

test('writes and reads take turns, and neither waits for ever', () => {
  const p = limitedPair(4);
  for (const name of ['w', 'r'])
    for (let i = 0; i < 20; i++)
      p.client.unary(
        '/test.Echo/Unary',
        HELLO,
        undefined,
        () => p.results.push(name),
        undefined,
        name === 'r',
      );
  p.settle();
  assert.match(p.results.join(''), /^wwww(wr){16}rrrr$/);
});

test('a backlog that is cancelled or times out is never sent', () => {
  for (const isCancelled of [true, false]) {
    const p = limitedPair(64);
    const calls = Array.from({ length: 1000 }, () => p.call('Later', HELLO, 50));
    p.settle();
    if (isCancelled) for (const call of calls) call.cancel();
    else p.clock.advance(60);
    p.settle();
    assert.deepEqual([p.log.later.length, p.results.length], [64, 1000]);
  }
});

for (const isFinished of [false, true]) {
  test(`streams whose readers pause leave room for other calls, also once they have ${isFinished ? 'ended' : 'filled their windows'}`, () => {
    const message = new Uint8Array(isFinished ? 1000 : 100_000);
    const p = new Pair({ ordinaryCallsMax: () => 4 }, { streamWindowBytes: 65_536 });
    p.settle();
    const settle = (): void => {
      for (let round = 0; round < 5; round++) {
        p.settle();
        p.clock.advance(RESET_WAIT_MS);
      }
    };
    const statuses: number[] = [];
    const streams = Array.from({ length: 10 }, () =>
      p.client.stream('/test.Echo/Bidi', undefined, undefined, true),
    );
    for (const stream of streams) {
      stream.onStatus = (status) => statuses.push(status);
      stream.pause();
      stream.send(message, 0, message.length);
      stream.halfClose();
    }
    p.client.unary('/test.Echo/Unary', HELLO, undefined, () => p.results.push('read'), undefined, true);
    settle();
    assert.deepEqual([p.results, statuses], [['read'], []]);
    for (const stream of streams) stream.resume();
    settle();
    assert.deepEqual([statuses, p.client.callCount], [Array(10).fill(0), 0]);
  });
}

test('a queue that never empties takes any number of calls', () => {
  const p = limitedPair(500);
  let begun = 0;
  const next = (status = 0): void => {
    assert.equal(status, 0);
    if (begun++ < WAITING_CALLS_MAX + 5000) p.client.unary('/test.Echo/Unary', HELLO, undefined, next);
  };
  for (let i = 0; i < 2000; i++) next();
  p.settle();
  assert.deepEqual([begun > WAITING_CALLS_MAX, p.client.callCount], [true, 0]);
});

test('the connection leaves the ordinary memory of an open-ended call to its service, until the call ends', () => {
  const p = limitedPair(64, /Later/);
  for (let i = 0; i < 40; i++) p.call('Later', HELLO);
  p.settle();
  assert.ok(p.server.heldBytes < 5000, `${p.server.heldBytes}`);
  // The client reads nothing, so the streams stay.
  const long = new Uint8Array(300_000);
  for (const call of p.log.later) call.replyPieces([{ bytes: long, block: undefined }]);
  assert.ok(p.server.heldBytes - p.ends[1].bufferedBytes > 40_000, `${p.server.heldBytes}`);
});

test('unread responses count for the connection only where the budget for responses does not hold them', () => {
  const heldWith = (bytesMax: number): number => {
    const p = new Pair({ unsent: new UnsentBytes(() => bytesMax) });
    for (let i = 0; i < 40; i++) p.call('Later', HELLO);
    p.settle();
    for (const call of p.log.later) call.reply(new Uint8Array(50_000), 0, 50_000);
    return p.server.heldBytes;
  };
  assert.ok(heldWith(3e6) < 100_000 && heldWith(1e6) > 2e6, `${heldWith(3e6)} and ${heldWith(1e6)}`);
});

test('a shared piece is counted for one connection at a time, until the last has sent it', () => {
  const holds: boolean[] = [];
  const piece = new SharedPiece(new Uint8Array(4e6).fill(3), (isHeld) => holds.push(isHeld));
  const services = new Map([
    ['/s', { kind: 'stream', handle: (call: StreamCall) => void call.sendPieces([piece]) }] as const,
  ]);
  const pairs = [1, 2, 3].map(() => new Pair({ services }));
  const received: boolean[] = [];
  for (const { client, clock, ends } of pairs) {
    client.stream('/s').onMessage = (bytes, start, end) =>
      received.push(equalBytes(bytes.subarray(start, end), piece.bytes));
    clock.runDeferred();
    ends[0].deliver();
  }
  const counting = (): boolean[] => pairs.map(({ server }) => !server.closed && server.heldBytes > 4e6);
  assert.deepEqual(counting(), [true, false, false]);
  pairs[0]!.settle();
  assert.deepEqual(counting(), [false, true, false]);
  pairs[1]!.ends[0].destroy();
  assert.deepEqual([counting(), holds], [[false, false, true], [true]]);
  pairs[2]!.settle();
  assert.deepEqual(
    [counting(), holds, received],
    [
      [false, false, false],
      [true, false],
      [true, true],
    ],
  );
});
