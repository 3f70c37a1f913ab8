import assert from 'node:assert/strict';
import { createServer as createHttpServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { peerPolls, peerQueries } from './peer-network.ts';

async function serve(t: TestContext, listener: RequestListener): Promise<string> {
  const server = createHttpServer(listener);
  t.after(() => server.close().closeAllConnections());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('a query returns the response, unless that is too large', async (t) => {
  const url = await serve(t, ({ url }, response) =>
    response.end(url === '/version' ? '2\n' : Buffer.alloc(5_000_000)),
  );
  const client = peerQueries(undefined);
  assert.equal((await client.get(`${url}/version`, 60_000)).body, '2\n');
  await assert.rejects(client.get(`${url}/members`, 60_000), /the response is too large/);
});

test('a peer that accepts the connection gets no more time than the timeout', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const url = await serve(t, (_, response) => {
    t.mock.timers.tick(1000);
    response.end('[]');
  });
  await assert.rejects(peerQueries(undefined).get(`${url}/members`, 1000), /no response in time/);
});

test('a poll reuses its connection, and discards it after a timeout', async (t) => {
  const sockets = new Set<{ readonly destroyed: boolean }>();
  const url = await serve(t, ({ url, socket }, response) => {
    sockets.add(socket);
    if (url === '/members') response.end('[]');
  });
  const client = peerPolls(undefined);
  t.after(() => client.close());
  for (let i = 0; i < 3; i++) await client.get(`${url}/members`, 60_000);
  assert.equal(sockets.size, 1);
  await assert.rejects(client.get(`${url}/version`, 50), /no response in time/);
  await client.get(`${url}/members`, 60_000);
  assert.equal(sockets.size, 2);
});
