import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { type HttpBodyWriter, writeResponse } from './http-exchange.ts';

test('each write of a response is one chunk, in the order of the calls', async (t) => {
  const body = (writer: HttpBodyWriter): void => {
    writer.write('a');
    writer.write(Buffer.from('b'));
    writer.writeAll([Buffer.from('c'), Buffer.from('d')]);
    setImmediate(() => {
      writer.write('e');
      writer.write('f');
      writer.end();
    });
  };
  const server = createServer((_, response) =>
    writeResponse('GET', response, { status: 200, headers: {}, body }),
  );
  t.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
  socket.write('GET / HTTP/1.1\r\nHost: test\r\nConnection: close\r\n\r\n');
  const [, chunks] = (await text(socket)).split('\r\n\r\n');
  assert.equal(chunks!.replaceAll('\r\n', ' '), '1 a 1 b 2 cd 1 e 1 f 0');
});
