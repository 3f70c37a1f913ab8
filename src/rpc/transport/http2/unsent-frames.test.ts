import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  frame,
  grpcMessage,
  type RawFrame,
  uint32,
} from '../../../../tests/support/fixtures/transport/raw-peer.ts';
import { ServerFixture } from '../../../../tests/support/fixtures/transport/server-fixture.ts';
import { concatBytes, Prng } from '../../../base/stdx/index.ts';
import type { StreamCall } from '../grpc/call.ts';
import { RESET_WAIT_MS } from '../grpc/limits.ts';
import { ErrorCode, FrameType } from './frame.ts';

const HELLO = Uint8Array.of(104, 105);
const reset = (id: number): Uint8Array => frame(FrameType.RST_STREAM, 0, id, uint32(ErrorCode.CANCEL));
const of = (frames: readonly RawFrame[], id: number): RawFrame[] =>
  frames.filter(({ streamId }) => streamId === id);
const fieldsOf = (frames: readonly RawFrame[], id: number): string[] =>
  of(frames, id).flatMap(({ fields }) => fields);
const OK = [':status: 200', 'content-type: application/grpc', 'grpc-status: 0'];

/** A server whose only method is a stream that ends with its client's side. */
function streaming() {
  const calls: StreamCall[] = [];
  const handle = (call: StreamCall): void => {
    calls.push(call);
    call.onHalfClose = () => call.finish(0, '');
  };
  const f = new ServerFixture({
    services: new Map([['/test.Echo/Unary', { kind: 'stream', handle }]]),
  }).open();
  return { f, calls };
}

test('nothing is written for a call that is reset in the same read, and later headers can be decoded', () => {
  const f = new ServerFixture().open();
  assert.deepEqual(f.send(f.peer.call(1, HELLO), reset(1)), []);
  assert.deepEqual(fieldsOf(f.send(f.peer.call(3, HELLO)), 3), OK);
  const frames = f.send(f.peer.call(5, HELLO), f.peer.call(7, HELLO), f.peer.call(9, HELLO), reset(7));
  assert.deepEqual(
    [5, 7, 9].map((id) => fieldsOf(frames, id)),
    [OK, [], OK],
  );
});

test('headers on which those of another call depend are still written', () => {
  const f = new ServerFixture().open();
  const frames = f.send(f.peer.call(1, HELLO), f.peer.call(3, HELLO), reset(1));
  assert.deepEqual(fieldsOf(frames, 3), OK);
  assert.ok(of(frames, 1).every(({ type }) => type === FrameType.HEADERS));
});

test("withdrawn data does not use up the connection's window", () => {
  const f = new ServerFixture().open();
  const large = new Uint8Array(10_000);
  for (let id = 1; id < 40; id += 2) assert.deepEqual(of(f.send(f.peer.call(id, large), reset(id)), id), []);
  assert.deepEqual(fieldsOf(f.send(f.peer.call(41, large)), 41), OK);
});

test('a stream that is cancelled as by Node.js gets neither its last message nor trailers', () => {
  const { f, calls } = streaming();
  f.send(f.peer.request(1));
  calls[0]!.send(HELLO, 0, HELLO.length);
  assert.deepEqual(f.send(f.peer.data(1, new Uint8Array(0), true), reset(1)), []);
});

test('the answer to an empty last frame waits a moment for a reset in another read', () => {
  const { f, calls } = streaming();
  f.send(f.peer.request(1), f.peer.request(3), f.peer.request(5));
  calls[0]!.send(HELLO, 0, HELLO.length);
  f.frames();
  assert.deepEqual(f.send(...[1, 3, 5].map((id) => f.peer.data(id, new Uint8Array(0), true))), []);
  f.send(reset(1), reset(3));
  f.clock.advance(RESET_WAIT_MS);
  assert.deepEqual(
    f.frames().map(({ streamId }) => streamId),
    [5],
  );
});

test("the empty last frame of Python's client and of ours is answered at once", () => {
  for (const agent of ['grpc-python/1.76.0 grpc-c/51.0.0 (linux; chttp2)', 'quoin']) {
    const { f, calls } = streaming();
    f.send(f.peer.request(1, undefined, [['user-agent', agent]]));
    calls[0]!.send(HELLO, 0, HELLO.length);
    f.frames();
    assert.equal(f.send(f.peer.data(1, new Uint8Array(0), true)).length, 1);
  }
});

test('a stream that ends silently is freed after its last message', () => {
  const { f, calls } = streaming();
  f.send(f.peer.request(1));
  calls[0]!.send(HELLO, 0, HELLO.length);
  calls[0]!.onHalfClose = () => calls[0]!.finishSilently!();
  const frames = f.send(f.peer.data(1, grpcMessage(HELLO), true));
  assert.deepEqual([fieldsOf(frames, 1), frames.length, f.server.streamCount], [OK.slice(0, 2), 2, 0]);
});

test('the messages of other streams stay whole, whatever their sizes and pieces', () => {
  for (let seed = 1; seed <= 60; seed++) {
    const prng = new Prng(seed);
    const { f, calls } = streaming();
    const ids = [1, 3, 5, 7];
    const widen = (id: number): Uint8Array => frame(FrameType.WINDOW_UPDATE, 0, id, uint32(2 ** 30));
    f.send(...ids.map((id) => f.peer.request(id)), ...[0, ...ids].map(widen));
    const sent = ids.map((): Uint8Array[] => []);
    for (let count = prng.below(40); count > 0; count--) {
      const at = prng.below(ids.length);
      const pieces = [0, 1, 2].map(() =>
        new Uint8Array(1 + prng.below(prng.pick([20, 5000, 40_000]))).fill(count),
      );
      const whole = concatBytes(pieces);
      if (prng.chance(0.5)) calls[at]!.send(whole, 0, whole.length);
      else calls[at]!.sendPieces(pieces.map((bytes) => ({ bytes, block: undefined })));
      sent[at]!.push(grpcMessage(whole));
    }
    const frames = f.send(reset(1), reset(5));
    for (let more = f.frames(); more.length > 0; more = f.frames()) frames.push(...more);
    for (const at of [1, 3]) {
      const data = of(frames, ids[at]!).filter(({ type }) => type === FrameType.DATA);
      const got = Buffer.concat(data.map(({ payload }) => payload));
      assert.ok(got.equals(concatBytes(sent[at]!)), `seed ${seed}`);
    }
  }
});
