import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ByteStream, ByteStreamHandlers } from '../../../base/platform/index.ts';
import { PendingStream } from './pending-stream.ts';

class Recorder implements ByteStream {
  readonly remoteAddress = 'recorder';
  readonly bufferedBytes = 0;
  readonly calls: string[] = [];
  handlers!: ByteStreamHandlers;
  write(bytes: Uint8Array): boolean {
    this.calls.push(Buffer.from(bytes).toString());
    return true;
  }
  writeAll(pieces: readonly Uint8Array[]): boolean {
    for (const piece of pieces) this.write(piece);
    return true;
  }
  pause(): void {
    this.calls.push('pause');
  }
  resume(): void {
    this.calls.push('resume');
  }
  end(): void {
    this.calls.push('end');
  }
  destroy(): void {
    this.calls.push('destroy');
    this.handlers.onClose();
  }
}

function handlers(told: string[]): ByteStreamHandlers {
  return {
    onData: () => {},
    onDrain: () => void told.push('drain'),
    onClose: (reason) => void told.push(`closed: ${reason}`),
  };
}

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

test('data written before the connection is established is sent first, in order', async () => {
  const recorder = new Recorder();
  let connected: (stream: ByteStream) => void = () => {};
  const stream = new PendingStream(() => new Promise((resolve) => (connected = resolve)));
  const told: string[] = [];
  stream.handlers = handlers(told);
  stream.write(Buffer.from('one'));
  stream.write(Buffer.from('two'));
  assert.equal(stream.bufferedBytes, 6);
  stream.pause();
  connected(recorder);
  await settled();
  stream.write(Buffer.from('three'));
  stream.resume();
  stream.end();
  assert.deepEqual(recorder.calls, ['pause', 'one', 'two', 'three', 'resume', 'end']);
  assert.deepEqual(told, ['drain']);
});

test('a connection error is reported, also after a close', async () => {
  const told: string[] = [];
  const failing = new PendingStream(() => Promise.reject(new Error('no way')));
  failing.handlers = handlers(told);
  await settled();
  const recorder = new Recorder();
  const late = new PendingStream(async () => recorder);
  late.handlers = handlers(told);
  late.destroy();
  await settled();
  assert.deepEqual(recorder.calls, ['destroy']);
  assert.deepEqual(told, ['closed: no way', 'closed: undefined']);
});

test('a write before the connection stands is reported as one whose end is unknown', () => {
  const stream = new PendingStream(() => new Promise(() => {}));
  const ends: boolean[] = [];
  stream.write(Uint8Array.of(1), (isSent) => ends.push(isSent));
  stream.writeAll([Uint8Array.of(2), Uint8Array.of(3)], (isSent) => ends.push(isSent));
  assert.deepEqual(ends, [false, false]);
});
