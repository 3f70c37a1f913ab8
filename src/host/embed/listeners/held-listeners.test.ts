import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { connect as connectHttp2 } from 'node:http2';
import { connect, type Socket } from 'node:net';
import { test } from 'node:test';
import { eventually, freePort, sleep, WAIT_TIMEOUT_MS } from '../../../../tests/support/harness/index.ts';
import type { MethodHandler } from '../../../rpc/transport/index.ts';
import { parseMemberUrl } from '../../config/urls.ts';
import { HELD_MAX, HeldListeners } from './held-listeners.ts';
import { KEEP_AWAY_MS } from './returning-clients.ts';

const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
/** An empty SETTINGS frame, which the server's own begins like. */
const SETTINGS = Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]);

class Client {
  readonly socket: Socket;
  heard = '';
  isClosed = false;

  constructor(port: number, first: string | Buffer) {
    this.socket = connect(port, '127.0.0.1');
    this.socket.on('data', (bytes) => {
      this.heard += bytes.toString('latin1');
    });
    this.socket.on('error', () => {});
    this.socket.on('close', () => {
      this.isClosed = true;
    });
    this.socket.write(first);
  }
}

async function listen() {
  const port = await freePort();
  const listeners = new HeldListeners({
    urls: [parseMemberUrl(`http://127.0.0.1:${port}`)],
    log: { log: () => {} },
    note: 'listening',
    tls: undefined,
    side: 'client',
    maxConcurrentStreams: 10,
    keepalive: { minTimeMs: 0, permitWithoutStream: true, intervalMs: 0, timeoutMs: 0 },
  });
  await listeners.bind();
  return { port, listeners };
}

test('connections wait until the member serves; of too many the oldest go', async () => {
  const { port, listeners } = await listen();
  const clients: Client[] = [];
  const begin = async (count: number, first: string | Buffer): Promise<void> => {
    for (let i = 0; i < count; i++) {
      const client = new Client(port, first);
      clients.push(client);
      // One after the other, so that they are taken in this order.
      await new Promise((resolve) => client.socket.once('connect', resolve));
    }
  };
  const http2 = Buffer.concat([Buffer.from(PREFACE), SETTINGS]);
  try {
    await begin(2, 'GET / HTTP/1.1\r\nHost: x\r\n\r\n');
    await begin(2, http2);
    await begin(HELD_MAX - 2, 'GET / HTTP/1.1\r\nHost: x\r\n\r\n');
    await eventually(() => clients[0]!.isClosed && clients[1]!.isClosed);
    await begin(1, http2);
    await eventually(() => clients[2]!.isClosed);
    assert.equal(clients.filter((client) => client.isClosed).length, 3);
    assert.ok(
      clients.every((client) => client.heard === ''),
      'nobody is answered yet',
    );
    listeners.serve({
      options: { services: new Map(), maxRecvMessageBytes: 1000, gunzip: () => undefined },
      http: createHttpServer((_request, response) => response.end('served')),
    });
    const rest = clients.slice(3);
    await eventually(() => rest.every((client) => client.heard !== ''));
    assert.ok(rest.every(({ heard }) => heard.startsWith('HTTP/1.1 200') || heard.charCodeAt(3) === 4));
    assert.equal(rest.filter(({ heard }) => heard.charCodeAt(3) === 4).length, 2);
  } finally {
    for (const { socket } of clients) socket.destroy();
    await listeners.close(0);
  }
});

test('a member that sends clients away asks a new connection later if it has many', async () => {
  const { port, listeners } = await listen();
  listeners.serve({
    options: { services: new Map(), maxRecvMessageBytes: 1000, gunzip: () => undefined },
    http: createHttpServer(),
    sendingAway: () => () => true,
  });
  const sessions = Array.from({ length: 400 }, () =>
    connectHttp2(`http://127.0.0.1:${port}`).on('error', () => {}),
  );
  try {
    let askedCount = 0;
    for (const each of sessions) each.once('goaway', () => askedCount++);
    await eventually(() => askedCount >= 100);
    await sleep(1000);
    assert.ok(askedCount < 400, 'all were asked at once');
  } finally {
    for (const each of sessions) each.destroy();
    await listeners.close(0);
  }
});

test('a client that is kept away is asked to connect again, and is then greeted late', async (t) => {
  const { port, listeners } = await listen();
  t.after(() => listeners.close(0));
  const keepAway: MethodHandler = { kind: 'stream', handle: (call) => call.source!.keepAway!() };
  listeners.serve({
    options: { services: new Map([['/s/m', keepAway]]), maxRecvMessageBytes: 1000, gunzip: () => undefined },
    http: createHttpServer(),
  });
  const dial = () => connectHttp2(`http://127.0.0.1:${port}`).on('error', () => {});
  const begin = performance.now();
  const first = dial();
  first
    .request({ ':method': 'POST', ':path': '/s/m', 'content-type': 'application/grpc' })
    .on('error', () => {});
  const signal = AbortSignal.timeout(WAIT_TIMEOUT_MS);
  await once(first, 'goaway', { signal });
  await once(dial(), 'remoteSettings', { signal });
  assert.ok(performance.now() - begin > KEEP_AWAY_MS / 2);
});
