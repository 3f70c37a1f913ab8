import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { SocketWriter } from './net/socket-writer.ts';
import { writeChunk } from './write-chunk.ts';

test('chunks that wait for a slow reader do not change when later ones are written', async (t) => {
  const server = createServer().listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const reader = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [socket] = await once(server, 'connection');
  const writer = new SocketWriter(socket);
  const expected: Buffer[] = [];
  for (let i = 0; socket.writableLength < 100_000; i++) {
    const bytes = Buffer.alloc(16_385 - (i % 7), i);
    writeChunk(writer, [bytes.subarray(0, 9), bytes.subarray(9)]);
    expected.push(Buffer.from(`${bytes.length.toString(16)}\r\n`), bytes, Buffer.from('\r\n'));
  }
  socket.end();
  assert.ok((await buffer(reader)).equals(Buffer.concat(expected)));
});
