import assert from 'node:assert/strict';
import { once } from 'node:events';
import { closeSync, openSync, statSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { tempDir } from '../../../../tests/support/harness/index.ts';
import { Prng } from '../../../base/stdx/index.ts';
import { SocketWriter } from './socket-writer.ts';

async function pair(t: TestContext): Promise<{ near: Socket; far: Socket; writer: SocketWriter }> {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const near = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [[far]] = await Promise.all([once(server, 'connection'), once(near, 'connect')]);
  server.close();
  t.after(() => {
    near.destroy();
    far.destroy();
  });
  return { near, far, writer: new SocketWriter(near) };
}

test('bytes arrive once and in order, whether the system takes all of them, some or none', async (t) => {
  const { near, far, writer } = await pair(t);
  const prng = new Prng(1);
  const source = prng.bytes(300_000);
  const sent: Uint8Array[] = [];
  const received: Buffer[] = [];
  far.on('data', (chunk: Buffer) => received.push(chunk));
  const piece = (): Uint8Array => source.subarray(prng.below(source.length), prng.below(source.length));
  for (let round = 0; round < 6; round++) {
    far.pause();
    for (let refusals = 0; refusals < 3;) {
      const pieces = Array.from({ length: round % 2 === 0 ? 1 : prng.below(6) }, piece);
      sent.push(...pieces);
      if (!(round % 2 === 0 ? writer.write(pieces[0]!) : writer.writeAll(pieces))) refusals++;
    }
    assert.equal(writer.hasRoom, false);
    far.resume();
    await once(near, 'drain');
  }
  near.end();
  await once(far, 'end');
  assert.ok(Buffer.concat(received).equals(Buffer.concat(sent)));
});

test('nothing is written to the file that has got the descriptor of a closed socket', async (t) => {
  const { near, writer } = await pair(t);
  const path = join(tempDir('socket'), 'file');
  near.destroy();
  const files = Array.from({ length: 20 }, () => openSync(path, 'a'));
  writer.write(Uint8Array.of(1));
  writer.writeAll([Uint8Array.of(1), Uint8Array.of(2)]);
  for (const file of files) closeSync(file);
  assert.equal(statSync(path).size, 0);
});

test('the socket reports a connection that is lost', async (t) => {
  const { near, far, writer } = await pair(t);
  near.pause();
  far.resetAndDestroy();
  const failed = once(near, 'error');
  while (near.writable) writer.write(Uint8Array.of(1));
  assert.match((await failed)[0].code, /EPIPE|ECONNRESET|ECONNABORTED/);
});
