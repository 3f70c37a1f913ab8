import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fakePieceFile } from '../../../../../tests/support/fixtures/api/fake-temporary-files.ts';
import { frame, type RawFrame, uint32 } from '../../../../../tests/support/fixtures/transport/raw-peer.ts';
import { resets, ServerFixture } from '../../../../../tests/support/fixtures/transport/server-fixture.ts';
import { concatBytes, equalBytes, movePieces, PieceWriter, Prng } from '../../../../base/stdx/index.ts';
import type { StreamCall } from '../../grpc/call.ts';
import { UnsentBytes } from '../../unsent-bytes.ts';
import { ErrorCode, FrameType } from '../frame.ts';
import { UNSENT_BYTES_MAX, WINDOW_BYTES_LIMIT } from '../limits.ts';

const LATER = '/test.Echo/Later';

/** The settings of a peer that sets no limits to streams. */
const WIDE = concatBytes([Uint8Array.of(0, 4), uint32(WINDOW_BYTES_LIMIT)]);

function windowUpdate(increment: number): Uint8Array {
  return frame(FrameType.WINDOW_UPDATE, 0, 0, uint32(increment));
}

/** A long message of random bytes, some of them referred to. */
function write(prng: Prng, parts: Uint8Array[]): PieceWriter {
  const writer = new PieceWriter();
  for (let i = prng.between(1, 30); i > 0; i--) {
    const part = prng.bytes(prng.pick([10, 1000, 5000, 20_000]));
    parts.push(part);
    if (part.length > 10_000) writer.refer(part, 0, part.length);
    else {
      writer.makeRoom(part.length);
      writer.out.raw(part);
    }
  }
  return writer;
}

/** DATA by stream. */
class Received {
  readonly #payloads = new Map<number, Uint8Array[]>();

  take(frames: readonly RawFrame[]): void {
    for (const { type, streamId, payload } of frames) {
      if (type !== FrameType.DATA) continue;
      const payloads = this.#payloads.get(streamId) ?? [];
      payloads.push(payload);
      this.#payloads.set(streamId, payloads);
    }
  }

  of(streamId: number): Uint8Array {
    return concatBytes(this.#payloads.get(streamId) ?? []);
  }
}

test('responses in pieces arrive intact, although their memory is reused as early as allowed', () => {
  const seed = Number(process.env['SEED'] ?? 11);
  console.log(`SEED=${seed}`);
  const prng = new Prng(seed);
  for (let round = 0; round < 20; round++) {
    const f = new ServerFixture();
    f.send(f.peer.opening(WIDE));
    const received = new Received();
    const expected = new Map<number, Uint8Array>();
    for (let id = 1; id < 60; id += 2) {
      f.sendUnread(f.peer.call(id, new Uint8Array(1), LATER));
      // A request waits as long as the peer does not read.
      while (f.log.later.length === 0) received.take(f.frames());
      const parts: Uint8Array[] = [];
      f.log.later.pop()!.replyPieces(write(prng, parts).finish());
      const message = concatBytes(parts);
      expected.set(id, concatBytes([Uint8Array.of(0), uint32(message.length), message]));
      if (prng.chance(0.5)) f.sendUnread(windowUpdate(prng.between(1, 300_000)));
      if (prng.chance(0.4)) received.take(f.frames());
    }
    received.take(f.send(windowUpdate(100_000_000)));
    // Writes while the peer reads leave in a later turn.
    for (let frames = f.frames(); frames.length > 0; frames = f.frames()) received.take(frames);
    for (const [id, bytes] of expected) assert.deepEqual(received.of(id), bytes, `round ${round}, ${id}`);
  }
});

test('the producer of a long response waits while much is unsent', () => {
  const f = new ServerFixture();
  f.send(f.peer.opening(WIDE));
  f.send(f.peer.call(1, new Uint8Array(1), LATER), f.peer.call(3, new Uint8Array(1), LATER));
  const [first, second] = f.log.later;
  assert.equal(second!.hasRoom, true);
  const long = new Uint8Array(UNSENT_BYTES_MAX + 100_000);
  first!.replyPieces([{ bytes: long, block: undefined }]);
  assert.equal(second!.hasRoom, false);
  let calls = 0;
  second!.whenRoom(() => calls++);
  f.send(windowUpdate(10_000));
  assert.equal(calls, 0);
  for (let i = 0; i < 5 && calls === 0; i++) f.send(windowUpdate(100_000));
  assert.deepEqual([calls, second!.hasRoom], [1, true]);
});

test('a stream has long messages among short ones, and holds up no other call', () => {
  const seed = Number(process.env['SEED'] ?? 12);
  console.log(`SEED=${seed}`);
  const prng = new Prng(seed);
  for (let round = 0; round < 20; round++) {
    const f = new ServerFixture();
    f.send(f.peer.opening(WIDE));
    f.sendUnread(f.peer.call(1, new Uint8Array(1), LATER), f.peer.call(3, new Uint8Array(1), LATER));
    const [stream, other] = f.log.later as [StreamCall, StreamCall];
    const received = new Received();
    const expected: Uint8Array[] = [];
    for (let i = 0; i < 20; i++) {
      const parts: Uint8Array[] = [];
      if (prng.chance(0.5)) {
        const pieces = write(prng, parts).finish();
        // Every other message begins in a file.
        const stored = i % 2 === 0 ? 0 : prng.between(1, pieces.length);
        const inFile = pieces.slice(0, stored).map((piece) => ({ ...piece, block: undefined }));
        stream.sendPieces([...movePieces(inFile, fakePieceFile().file), ...pieces.slice(stored)]);
      } else {
        parts.push(prng.bytes(prng.pick([1, 3000, 100_000])));
        stream.send(parts[0]!, 0, parts[0]!.length);
      }
      const message = concatBytes(parts);
      expected.push(Uint8Array.of(0), uint32(message.length), message);
      if (prng.chance(0.3)) f.sendUnread(windowUpdate(prng.between(1, 300_000)));
      if (prng.chance(0.3)) received.take(f.frames());
    }
    if (round === 0) {
      const long = new Uint8Array(UNSENT_BYTES_MAX + 1);
      stream.sendPieces([{ bytes: long, block: undefined }]);
      expected.push(Uint8Array.of(0), uint32(long.length), long);
    }
    assert.equal(other.hasRoom, true);
    received.take(f.send(windowUpdate(100_000_000)));
    for (let frames = f.frames(); frames.length > 0; frames = f.frames()) received.take(frames);
    assert.ok(equalBytes(received.of(1), concatBytes(expected)), `round ${round}`);
  }
});

/** The first window of a response of 1 MB has been sent from its file. */
function replyFromFile() {
  const unsent = new UnsentBytes();
  const f = new ServerFixture({ unsent });
  f.send(f.peer.opening(WIDE));
  f.send(f.peer.call(1, new Uint8Array(1), LATER));
  const { file, disk } = fakePieceFile();
  f.log.later[0]!.replyPieces(movePieces([{ bytes: new Uint8Array(1_000_000), block: undefined }], file));
  f.frames();
  return { f, file, disk, unsent };
}

test('a response in a file holds one block of memory, and reports each block that it loads', () => {
  const { f, disk, unsent } = replyFromFile();
  for (let i = 0; i < 9; i++) {
    const heldBytes = unsent.recount();
    f.send(windowUpdate(100_000));
    // Without these reports a client that reads would count as stalled.
    assert.ok(heldBytes <= 65_536 && unsent.bound > heldBytes);
  }
  f.send(windowUpdate(100_000));
  assert.deepEqual([unsent.recount(), disk.openCount], [0, 0]);
});

test('the file is closed when the stream is reset or the connection is lost', () => {
  const [reset, lost] = [replyFromFile(), replyFromFile()];
  reset.f.send(frame(FrameType.RST_STREAM, 0, 1, uint32(ErrorCode.CANCEL)));
  lost.f.serverEnd.handlers.onClose('lost');
  assert.deepEqual([reset.disk.openCount, lost.disk.openCount], [0, 0]);
});

test('a response that has lost its file resets its stream, and the connection continues', () => {
  const { f, file } = replyFromFile();
  file.close();
  assert.deepEqual(resets(f.send(windowUpdate(1_000_000))), [`1: ${ErrorCode.INTERNAL_ERROR}`]);
  f.send(f.peer.call(3, new Uint8Array(1), LATER));
  assert.equal(f.log.later.length, 2);
});
