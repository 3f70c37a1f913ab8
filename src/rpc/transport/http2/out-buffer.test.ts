import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import type { ByteStream } from '../../../base/platform/index.ts';
import { takeBlock } from '../../../base/stdx/index.ts';
import { FlushQueue } from './flush-queue.ts';
import { OUT_BORROWERS_MAX, TURN_BYTES_MAX } from './limits.ts';
import { OutBuffer } from './out-buffer.ts';
import { QueueContent } from './send-queue.ts';
import { Sender } from './sender.ts';
import { Http2Stream } from './stream.ts';

class OpenStream extends Http2Stream {
  writeEnd(): void {}
  drained(): void {}
}

test('a long response takes several iterations even if the peer reads everything at once', () => {
  const clock = new ManualClock();
  let written = 0;
  const write = (bytes: Uint8Array): void => void (written += bytes.length);
  const peer = { bufferedBytes: 0, write, writeAll: (pieces: Uint8Array[]) => pieces.forEach(write) };
  const out = new OutBuffer(peer as unknown as ByteStream, new FlushQueue(clock), () => sender.pump());
  const sender: Sender = new Sender(out);
  sender.window = 2 ** 30;
  const bytes = new Uint8Array(10 * TURN_BYTES_MAX);
  sender.pieces(new OpenStream(1, 2 ** 30, 0), [{ bytes, block: undefined }], QueueContent.LONG_RESPONSE);
  assert.ok(written < 2 * TURN_BYTES_MAX, `${written} bytes in the first turn`);
  while (clock.runDeferred());
  assert.ok(written > bytes.length, `${written} bytes in all`);
});

test('a buffer is used again only after the stream has sent it', () => {
  const clock = new ManualClock();
  const written: Uint8Array[] = [];
  const peer = {
    bufferedBytes: 0,
    write(bytes: Uint8Array) {
      written.push(bytes);
      peer.bufferedBytes += bytes.length;
    },
  };
  const out = new OutBuffer(peer as unknown as ByteStream, new FlushQueue(clock), () => {});
  const send = (byte: number): void => {
    out.reserve(1);
    out.buf[out.len++] = byte;
    clock.runDeferred();
  };
  for (let i = 0; i < 5; i++) send(i);
  assert.deepEqual(
    written.splice(0).map(([byte]) => byte),
    [0, 1, 2, 3, 4],
  );
  for (let i = 0; i < 6; i++) {
    peer.bufferedBytes = 0;
    send(i);
  }
  assert.equal(new Set(written.map(({ buffer }) => buffer)).size, 2);
});

test('a connection has small buffers until it needs more, and then keeps the larger ones', () => {
  const clock = new ManualClock();
  const buffers = new Set<ArrayBufferLike>();
  // As with TLS, no write finishes at once.
  const peer = {
    bufferedBytes: 0,
    write(bytes: Uint8Array) {
      buffers.add(bytes.buffer);
      peer.bufferedBytes = bytes.length;
    },
  };
  const out = new OutBuffer(peer as unknown as ByteStream, new FlushQueue(clock), () => {});
  for (const bytes of [100, 100, 100, 3000, 3000, 100, 3000, 3000]) {
    peer.bufferedBytes = 0;
    out.reserve(bytes);
    out.len += bytes;
    clock.runDeferred();
  }
  assert.deepEqual(
    [...buffers].map(({ byteLength }) => byteLength),
    [512, 512, 4096, 4096],
  );
});

/** As with TLS, no write finishes at once. */
function deferringPeer() {
  const clock = new ManualClock();
  const written: Uint8Array[] = [];
  const ends: ((isSent: boolean) => void)[] = [];
  const writeAll = (pieces: Uint8Array[], onEnd = (_: boolean) => {}): void => {
    written.push(...pieces);
    ends.push(onEnd);
    peer.bufferedBytes = 1;
  };
  const peer = {
    bufferedBytes: 0,
    write: (bytes: Uint8Array, onEnd?: () => void) => writeAll([bytes], onEnd),
    writeAll,
  };
  const out = new OutBuffer(peer as unknown as ByteStream, new FlushQueue(clock), () => {});
  return { clock, written, ends, peer, out };
}

test('a block is used again only after its own write has succeeded, whatever else ends', () => {
  const { clock, ends, peer, out } = deferringPeer();
  const blocks = Array.from({ length: 3 }, takeBlock);
  for (const block of blocks) {
    out.refer(block.subarray(0, 3000));
    out.giveBackOnceSent(block);
    clock.runDeferred();
  }
  peer.bufferedBytes = 0;
  out.drained();
  out.close();
  ends[0]!(true);
  ends[1]!(false);
  const taken = Array.from({ length: 3 }, takeBlock);
  assert.deepEqual(
    blocks.map((block) => taken.includes(block)),
    [true, false, false],
  );
});

for (const bytes of [5000, 70_000]) {
  test(`a stream that stalls holds only a few blocks that are partly empty, with writes of ${bytes} bytes`, () => {
    const { clock, written, ends, out } = deferringPeer();
    for (let i = 0; i < 2 * OUT_BORROWERS_MAX; i++) {
      out.reserve(bytes);
      out.buf.fill(i, 0, bytes);
      out.len = bytes;
      clock.runDeferred();
    }
    assert.equal(written.filter(({ buffer }) => buffer.byteLength > bytes).length, OUT_BORROWERS_MAX);
    assert.ok(written.every((sent, i) => sent.every((byte) => byte === i)));
    for (const end of ends) end(true);
  });
}
