import assert from 'node:assert/strict';
import { test } from 'node:test';
import { allocateWithHeadroom, encodeUtf8, equalBytes, Prng, Slab } from '../../../base/stdx/index.ts';
import { PutRequest, RequestKind } from '../../../rpc/wire/index.ts';
import { writeRequest } from './write-request.ts';

test('a large request becomes its entry in place, with the bytes that a copy would have', () => {
  const slab = new Slab({ first: 64, others: 64, pieceMax: 32 });
  const put = PutRequest.toBytes(
    PutRequest.create({ key: encodeUtf8('k'), value: new Prng(1).bytes(70_000) }),
  );
  for (const nameBytes of [0, 150, 300]) {
    const credentials =
      nameBytes === 0 ? undefined : { username: new Uint8Array(nameBytes).fill(0x61), authRevision: 9 };
    const entryOf = (buf: Uint8Array, count: number): Uint8Array =>
      writeRequest(slab, RequestKind.PUT, { owner: 7, count, credentials }, buf, 0, buf.length);
    const received = allocateWithHeadroom(put.length);
    received.set(put);
    const [first, second] = [entryOf(received, 1), entryOf(received, 2)];
    assert.ok(equalBytes(first, entryOf(put, 1)) && equalBytes(second, entryOf(put, 2)));
    assert.deepEqual(
      [first.buffer === received.buffer, second.buffer === received.buffer],
      [nameBytes < 300, false],
    );
  }
});
