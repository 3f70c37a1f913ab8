import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { test } from 'node:test';
import { eventually } from '../../../../tests/support/harness/index.ts';
import type { HttpResponse } from '../../../base/platform/index.ts';
import { createHttpServer } from '../../node/http/http-server.ts';
import { OpenResponses } from './open-responses.ts';

const DONE: HttpResponse = { status: 200, headers: {}, body: 'done' };

/** All that a connection has received when it is closed. */
function told(port: number, requests: string): Promise<string> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1');
    let text = '';
    socket.on('data', (chunk: Buffer) => {
      text += chunk.toString('latin1');
    });
    socket.on('error', () => {});
    socket.on('close', () => resolve(text));
    socket.write(requests);
  });
}

const get = (path: string): string => `GET ${path} HTTP/1.1\r\nHost: h\r\n\r\n`;

test('a shutdown waits for pending responses, and for nothing else', async () => {
  const owed: (() => void)[] = [];
  const asked: string[] = [];
  const http = createHttpServer((request, respond) => {
    asked.push(request.path);
    if (request.path === '/now') respond(DONE);
    else if (request.path === '/later') owed.push(() => respond(DONE));
    else respond({ status: 200, headers: {}, body: (writer) => void writer.write('endless') });
  });
  const responses = new OpenResponses();
  responses.follow(http);
  const sockets = new Set<Socket>();
  const listener = createServer((socket) => {
    sockets.add(socket);
    http.emit('connection', socket);
  });
  await new Promise<void>((resolve) => listener.listen(0, '127.0.0.1', resolve));
  const { port } = listener.address() as AddressInfo;
  const resting = told(port, get('/now'));
  const watching = told(port, get('/endless'));
  const waiting = told(port, get('/later'));
  const twice = told(port, get('/later') + get('/later'));
  await eventually(() => asked.length === 4);
  let isSettled = false;
  const settled = responses.settled(sockets).then(() => {
    isSettled = true;
  });
  assert.match(await resting, /done$/);
  assert.match(await watching, /endless/);
  assert.equal(isSettled, false);
  for (const answer of owed.splice(0)) answer();
  assert.match(await waiting, /done$/);
  // A pipelined request is served after the one before it.
  await eventually(() => owed.length === 1);
  assert.equal(isSettled, false);
  owed[0]();
  assert.equal((await twice).match(/done/g)?.length, 2);
  await settled;
  listener.close();
});

test('a shutdown does not wait for a client that has disconnected, or if there are no clients', async () => {
  const http = createHttpServer(() => {});
  const responses = new OpenResponses();
  responses.follow(http);
  const sockets: Socket[] = [];
  const listener = createServer((socket) => {
    sockets.push(socket);
    http.emit('connection', socket);
  });
  await new Promise<void>((resolve) => listener.listen(0, '127.0.0.1', resolve));
  await responses.settled(sockets);
  const client = connect((listener.address() as AddressInfo).port, '127.0.0.1');
  const asked = new Promise((resolve) => http.once('request', resolve));
  client.write(get('/'));
  await asked;
  const settled = responses.settled(sockets);
  client.destroy();
  await settled;
  listener.close();
});

test('the pipelined requests of a closed connection are forgotten', async (t) => {
  const http = createHttpServer(() => {});
  const responses = new OpenResponses();
  responses.follow(http);
  let arrived = 0;
  http.on('request', () => arrived++);
  const listener = createServer((socket) => http.emit('connection', socket)).listen(0, '127.0.0.1');
  t.after(() => listener.close());
  await once(listener, 'listening');
  const client = connect((listener.address() as AddressInfo).port, '127.0.0.1');
  const [socket] = (await once(listener, 'connection')) as [Socket];
  client.write(get('/first') + get('/second') + get('/third'));
  await eventually(() => arrived === 3);
  let isSettled = false;
  void responses.settled([socket]).then(() => {
    isSettled = true;
  });
  client.destroy();
  await eventually(() => isSettled, { timeoutMs: 5000 });
});
