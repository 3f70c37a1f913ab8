import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { test } from 'node:test';
import { eventually, sleep } from '../../../../tests/support/harness/index.ts';
import { systemClock } from '../clock.ts';
import { heldSince, holdInput, releaseInput } from './held-input.ts';

test('each held chunk has its own time of arrival, and later ones have none', async (t) => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  t.after(() => {
    client.destroy();
    server.close();
  });
  const [socket] = (await once(server, 'connection')) as [Socket];
  holdInput(socket);
  client.write('a');
  await eventually(() => socket.bytesRead === 1);
  await sleep(20);
  const between = systemClock.now();
  client.write('b');
  await eventually(() => socket.bytesRead === 2);
  releaseInput(socket);
  const times: (number | undefined)[] = [];
  socket.on('data', () => times.push(heldSince(socket))).resume();
  client.write('c');
  await eventually(() => times.length === 3);
  assert.deepEqual(
    times.map((time) => time && time > between),
    [false, true, undefined],
  );
});
