import assert from 'node:assert/strict';
import { Writable } from 'node:stream';
import { test } from 'node:test';
import { Prng } from '../../base/stdx/index.ts';
import { Output } from './output.ts';

test('texts and bytes come out in order, also if the stream keeps what it was given', () => {
  const chunks: Buffer[] = [];
  const out = new Output(
    new Writable({
      write(chunk, _encoding, done) {
        chunks.push(chunk);
        done();
      },
    }),
  );
  const prng = new Prng(1);
  const expected: Uint8Array[] = [];
  for (let i = 0; i < 2000; i++) {
    const length = prng.pick([0, 5, 20_000]);
    const part = prng.chance(0.5) ? `é${i}`.repeat(length / 5) : prng.bytes(length);
    const isLine = prng.chance(0.5);
    if (isLine) out.line(part);
    else out.write(part);
    expected.push(Buffer.from(part), Buffer.from(isLine ? '\n' : ''));
  }
  assert.ok(chunks.length > 3, 'long output is not kept until the end');
  out.flush();
  assert.ok(Buffer.concat(chunks).equals(Buffer.concat(expected)));
});
