import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { describe, test } from 'node:test';
import { WebSocket } from 'ws';
import type { HttpRequest, HttpResponse } from '../../../base/platform/index.ts';
import { createHttpServer, type HttpHandler, type UpgradeHandler } from './http-server.ts';

/** Sends bytes to a server that is given its sockets, and reads until it closes the connection. */
async function exchange(handler: HttpHandler, request: string): Promise<string> {
  const http = createHttpServer(handler);
  const listener = createServer((socket) => http.emit('connection', socket));
  await new Promise<void>((resolve) => listener.listen(0, '127.0.0.1', resolve));
  const { port } = listener.address() as AddressInfo;
  try {
    return await new Promise((resolve, reject) => {
      const socket = connect(port, '127.0.0.1');
      let text = '';
      socket.on('data', (chunk: Buffer) => {
        text += chunk.toString('utf8');
      });
      socket.on('error', reject);
      socket.on('close', () => resolve(text));
      socket.write(request);
    });
  } finally {
    http.closeAllConnections();
    listener.close();
  }
}

const OK: HttpResponse = { status: 200, headers: { 'X-Test': 'yes' }, body: 'grüße\n' };

test('a request has its path, query and headers, and the response has its length in bytes', async () => {
  const seen: HttpRequest[] = [];
  const response = await exchange((request, respond) => {
    seen.push(request);
    respond(OK);
  }, 'GET /a%20b?x=1&x=2&y HTTP/1.1\r\nHost: h:1\r\nOrigin: o\r\nConnection: close\r\n\r\n');
  const [request] = seen;
  assert.deepEqual([request!.method, request!.path], ['GET', '/a%20b']);
  assert.deepEqual([request!.query.getAll('x'), request!.query.has('y')], [['1', '2'], true]);
  assert.deepEqual(
    [request!.header('host'), request!.header('origin'), request!.header('z')],
    ['h:1', 'o', undefined],
  );
  assert.match(response, /^HTTP\/1\.1 200 OK\r\n/);
  assert.match(response, /\r\nX-Test: yes\r\n/);
  assert.match(response, /\r\nContent-Length: 8\r\n/);
  assert.ok(response.endsWith('\r\n\r\ngrüße\n'));
});

test('a paused body is not read, although its beginning was put back into the socket', async (t) => {
  const BODY_BYTES = 2_000_000;
  let readWhilePaused = 0;
  let received = 0;
  const http = createHttpServer(async (request, respond) => {
    const flow = request.readBody({
      onChunk: ({ length }) => void (received += length),
      onEnd: () => respond(OK),
    });
    flow.pause();
    for (let turn = 0; turn < 200; turn++) await new Promise(setImmediate);
    readWhilePaused = (request.connection as Socket).bytesRead;
    flow.resume();
  });
  const listener = createServer((socket) =>
    socket.once('data', (head) => {
      socket.pause().unshift(head);
      http.emit('connection', socket);
      socket.resume();
    }),
  );
  t.after(() => listener.close());
  await new Promise<void>((resolve) => listener.listen(0, '127.0.0.1', resolve));
  const client = connect((listener.address() as AddressInfo).port, '127.0.0.1');
  client.write(
    `POST / HTTP/1.1\r\nHost: h\r\nConnection: close\r\nContent-Length: ${BODY_BYTES}\r\n\r\n${'x'.repeat(BODY_BYTES)}`,
  );
  await new Promise((resolve) => client.resume().on('close', resolve));
  assert.ok(readWhilePaused < BODY_BYTES / 4, `${readWhilePaused} bytes`);
  assert.equal(received, BODY_BYTES);
});

test('a target may be a whole URL', async () => {
  const paths: string[] = [];
  for (const target of ['http://h:1/a/b?x', 'HTTPS://h/a/b', 'http://h']) {
    await exchange((request, respond) => {
      paths.push(request.path);
      respond(OK);
    }, `GET ${target} HTTP/1.1\r\nHost: h:1\r\nConnection: close\r\n\r\n`);
  }
  assert.deepEqual(paths, ['/a/b', '/a/b', '/']);
});

test('HEAD gets the head alone, and a body that is sent is read away', async () => {
  const head = await exchange(
    (_request, respond) => respond(OK),
    'HEAD / HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n',
  );
  assert.ok(head.endsWith('\r\n\r\n'));
  const post = await exchange(
    (_request, respond) => setImmediate(respond, OK),
    'POST / HTTP/1.1\r\nHost: h\r\nContent-Length: 5\r\n\r\nhelloGET / HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n',
  );
  assert.equal(post.split('HTTP/1.1 200 OK').length, 3, 'both requests are answered');
});

test('a response to a disconnected client is dropped', async () => {
  let late: ((response: HttpResponse) => void) | undefined;
  const http = createHttpServer((_request, respond) => {
    late = respond;
  });
  const listener = createServer((socket) => http.emit('connection', socket));
  await new Promise<void>((resolve) => listener.listen(0, '127.0.0.1', resolve));
  const socket = connect((listener.address() as AddressInfo).port, '127.0.0.1');
  socket.write('GET / HTTP/1.1\r\nHost: h\r\n\r\n');
  while (late === undefined) await new Promise((resolve) => setImmediate(resolve));
  const closed = new Promise((resolve) => listener.once('close', resolve));
  socket.destroy();
  http.closeAllConnections();
  listener.close();
  await closed;
  late(OK);
});

test('an incomplete request times out, but a slow response does not', async () => {
  const http = createHttpServer(
    (request, respond) => {
      setTimeout(respond, request.path === '/slow' ? 150 : 0, OK);
    },
    { headTimeoutMs: 50, closesIdle: true },
  );
  const listener = createServer((socket) => http.emit('connection', socket));
  await new Promise<void>((resolve) => listener.listen(0, '127.0.0.1', resolve));
  const { port } = listener.address() as AddressInfo;
  const text = (request: string): Promise<string> =>
    new Promise((resolve) => {
      const socket = connect(port, '127.0.0.1');
      let got = '';
      socket.on('data', (chunk: Buffer) => {
        got += chunk.toString('utf8');
      });
      socket.on('error', () => {});
      socket.on('close', () => resolve(got));
      socket.write(request);
    });
  assert.equal(await text('GET / HTTP/1.1\r\nHost'), '');
  assert.match(await text('GET /slow HTTP/1.1\r\nHost: h\r\n\r\n'), /grüße/);
  assert.match(await text('GET / HTTP/1.1\r\nHost: h\r\n\r\nGET / HTTP/1.1\r\n'), /grüße/);
  const both = await text('GET / HTTP/1.1\r\nHost: h\r\n\r\nGET /slow HTTP/1.1\r\nHost: h\r\n\r\n');
  assert.equal(both.match(/grüße/g)?.length, 2, 'a slow answer behind another one, too');
  listener.close();
});

test("a client's connection may stay idle for longer than the first head may take", async (t) => {
  const http = createHttpServer((_request, respond) => respond(OK), { headTimeoutMs: 1 });
  // The request is there when its time begins, so no delay can fail it.
  const listener = createServer((socket) =>
    socket.once('data', (head) => {
      http.emit('connection', socket);
      socket.emit('data', head);
    }),
  ).listen(0, '127.0.0.1');
  t.after(() => listener.close());
  await once(listener, 'listening');
  const client = connect((listener.address() as AddressInfo).port, '127.0.0.1');
  t.after(() => client.destroy());
  const [accepted] = await once(listener, 'connection');
  client.write('GET / HTTP/1.1\r\nHost: h\r\n\r\n');
  await once(client, 'data');
  await new Promise((resolve) => setTimeout(resolve, 20));
  assert.equal(accepted.destroyed, false);
});

test('the body is streamed to the handler, and a response can be written meanwhile', async () => {
  const response = await exchange((request, respond) => {
    assert.deepEqual(
      request.headers.map(([name]) => name),
      ['Host', 'X-Spelled-So', 'Transfer-Encoding', 'Connection'],
    );
    respond({
      status: 200,
      headers: {},
      body: (writer) => {
        request.readBody({
          onChunk: (bytes) => void writer.write(`<${Buffer.from(bytes).toString('utf8')}>`),
          onEnd: () => writer.end(),
        });
      },
    });
  }, 'POST / HTTP/1.1\r\nHost: h\r\nX-Spelled-So: 1\r\nTransfer-Encoding: chunked\r\nConnection: close\r\n\r\n3\r\nabc\r\n0\r\n\r\n');
  assert.match(response, /\r\nTransfer-Encoding: chunked\r\n/);
  assert.ok(response.endsWith('\r\n\r\n5\r\n<abc>\r\n0\r\n\r\n'), response);
});

test('a disconnect before the response is complete is reported once', async () => {
  let gone = 0;
  let begun: (() => void) | undefined;
  const told = new Promise<void>((resolve) => {
    begun = resolve;
  });
  const http = createHttpServer((request, respond) => {
    request.onGone = () => {
      gone++;
      begun!();
    };
    respond({ status: 200, headers: {}, body: (writer) => void writer.write('begun') });
  });
  const listener = createServer((socket) => http.emit('connection', socket));
  await new Promise<void>((resolve) => listener.listen(0, '127.0.0.1', resolve));
  const socket = connect((listener.address() as AddressInfo).port, '127.0.0.1');
  socket.on('data', (chunk: Buffer) => {
    if (chunk.toString('latin1').includes('begun')) socket.destroy();
  });
  socket.write('POST / HTTP/1.1\r\nHost: h\r\nContent-Length: 100\r\n\r\n{');
  await told;
  assert.equal(gone, 1);
  http.closeAllConnections();
  listener.close();
});

test('a connection may rest between requests, and nothing else is announced', async () => {
  const http = createHttpServer((_request, respond) => respond(OK));
  const listener = createServer((socket) => http.emit('connection', socket));
  await new Promise<void>((resolve) => listener.listen(0, '127.0.0.1', resolve));
  const socket = connect((listener.address() as AddressInfo).port, '127.0.0.1');
  const answered = new Promise<string>((resolve) => {
    socket.once('data', (chunk: Buffer) => resolve(chunk.toString('latin1')));
  });
  socket.write('GET / HTTP/1.1\r\nHost: h\r\n\r\n');
  // Node.js announces the time it would wait, which by default is five seconds.
  assert.doesNotMatch(await answered, /keep-alive: timeout/i);
  assert.equal(http.keepAliveTimeout, 0);
  socket.destroy();
  http.closeAllConnections();
  listener.close();
});

describe('offers to speak something else', () => {
  async function served(
    use: (port: number) => Promise<void>,
    handler: UpgradeHandler = () => undefined,
  ): Promise<void> {
    const seen: HttpHandler = (request, respond) => {
      let body = '';
      request.readBody({
        onChunk: (bytes) => {
          body += Buffer.from(bytes).toString('utf8');
        },
        onEnd: () => respond({ ...OK, body: `${request.method} ${request.header('upgrade')} ${body}` }),
      });
    };
    const http = createHttpServer(seen, { upgrade: { handler, messageBytesMax: 100 } });
    const listener = createServer((socket) => http.emit('connection', socket));
    await new Promise<void>((resolve) => listener.listen(0, '127.0.0.1', resolve));
    try {
      await use((listener.address() as AddressInfo).port);
    } finally {
      http.closeAllConnections();
      listener.close();
    }
  }

  function textOf(port: number, request: string): Promise<string> {
    return new Promise((resolve, reject) => {
      const socket = connect(port, '127.0.0.1');
      let text = '';
      socket.on('data', (chunk: Buffer) => {
        text += chunk.toString('utf8');
      });
      socket.on('error', reject);
      socket.on('close', () => resolve(text));
      socket.write(request);
    });
  }

  test('that are not taken are overlooked, bodies and later requests included', async () => {
    const offer =
      'Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABkAAQCAAAAAAIAAAAA\r\n';
    await served(async (port) => {
      const head = `POST / HTTP/1.1\r\nHost: h\r\n${offer}Connection: close\r\n`;
      for (const rest of [
        'Content-Length: 5\r\n\r\nhello',
        'Transfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n0\r\n\r\n',
      ])
        assert.match(await textOf(port, head + rest), /POST \w+ hello$/);
      const text = await textOf(
        port,
        `POST / HTTP/1.1\r\nHost: h\r\n${offer}Content-Length: 0\r\n\r\nGET / HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n`,
      );
      assert.match(text, /POST undefined /);
      assert.match(text, /GET undefined $/);
      const socketOffer = 'Connection: Upgrade, close\r\nUpgrade: websocket\r\n';
      assert.match(await textOf(port, `GET / HTTP/1.1\r\nHost: h\r\n${socketOffer}\r\n`), /GET undefined $/);
    });
  });

  test('never leave a pipelined request without a response on an open connection', {
    timeout: 30_000,
  }, async () => {
    await served(async (port) => {
      const post =
        'POST / HTTP/1.1\r\nHost: h\r\nConnection: Upgrade\r\nUpgrade: h2c\r\nContent-Length: 1\r\n\r\nx';
      const text = await textOf(port, `${post}GET / HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n`);
      assert.match(text, /Connection: close/);
    });
  });

  test('close the connection only if Node.js has dropped later requests', { timeout: 30_000 }, async () => {
    const next = 'GET / HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n';
    const connectionHeaders = async (connection: string) => {
      const first = `GET / HTTP/1.1\r\nHost: h\r\nConnection: ${connection}\r\nUpgrade: h2c\r\n\r\n`;
      return (await exchange((_, respond) => respond(OK), first + next)).match(/(?<=Connection: )\S+/g);
    };
    assert.deepEqual(await connectionHeaders('keep-alive'), ['keep-alive', 'close']);
    assert.deepEqual(await connectionHeaders('Upgrade'), ['close']);
  });

  test('leave no state on a connection, however many there are', async () => {
    const listeners: number[] = [];
    const http = createHttpServer(
      (request, respond) => {
        request.readBody({ onChunk: () => {}, onEnd: () => respond(OK) });
      },
      { upgrade: { handler: () => undefined, messageBytesMax: 100 } },
    );
    const listener = createServer((socket) => {
      http.on('request', () => void listeners.push(socket.listenerCount('close')));
      http.emit('connection', socket);
    });
    await new Promise<void>((resolve) => listener.listen(0, '127.0.0.1', resolve));
    const client = connect((listener.address() as AddressInfo).port, '127.0.0.1');
    for (let i = 0; i < 10; i++) {
      const answered = new Promise((resolve) => client.once('data', resolve));
      client.write('GET / HTTP/1.1\r\nHost: h\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n');
      await answered;
    }
    client.destroy();
    listener.close();
    assert.equal(listeners.length, 10);
    assert.ok(listeners.at(-1)! <= listeners[0]!, String(listeners));
  });

  test('WebSockets carry messages in both directions, close, and report a disconnect', async () => {
    let gone: (() => void) | undefined;
    const told = new Promise<void>((resolve) => {
      gone = resolve;
    });
    const echo: UpgradeHandler = (request) => (socket) => {
      socket.onMessage = (bytes) => {
        socket.send(`${request.path} ${Buffer.from(bytes).toString('utf8')}`);
        if (bytes.length === 3) socket.close();
      };
      socket.onClose = () => gone!();
    };
    await served(async (port) => {
      const client = new WebSocket(`ws://127.0.0.1:${port}/x`, ['Bearer', 'token']);
      const got: string[] = [];
      client.on('open', () => {
        client.send('hello');
        client.send(Buffer.from('bye'));
      });
      client.on('message', (message: Buffer, isBinary) => void got.push(`${isBinary} ${message.toString()}`));
      const code = await new Promise((resolve) => client.on('close', resolve));
      assert.deepEqual([code, client.protocol, got], [1000, 'Bearer', ['false /x hello', 'false /x bye']]);
      await told;
      const large = new WebSocket(`ws://127.0.0.1:${port}/x`);
      large.on('open', () => large.send('x'.repeat(101)));
      assert.equal(await new Promise((resolve) => large.on('close', resolve)), 1009);
    }, echo);
  });
});

test('pipelined requests are served one at a time, also around an upgrade that is declined', async (t) => {
  const events: string[] = [];
  const http = createHttpServer(
    ({ path }, respond) => {
      events.push(`${path} begins`);
      setImmediate(() => {
        events.push(`${path} ends`);
        respond(OK);
      });
    },
    { upgrade: { handler: () => undefined, messageBytesMax: 100 } },
  );
  const listener = createServer((socket) => http.emit('connection', socket)).listen(0, '127.0.0.1');
  t.after(() => listener.close());
  await once(listener, 'listening');
  const socket = connect((listener.address() as AddressInfo).port, '127.0.0.1');
  const get = (path: string, more = ''): string => `GET ${path} HTTP/1.1\r\nHost: h\r\n${more}\r\n`;
  socket.write(
    get('/a') +
      get('/odd', 'Expect: x\r\n') +
      get('/b') +
      get('/c', 'Connection: Upgrade, close\r\nUpgrade: h2c\r\n'),
  );
  const text = Buffer.concat(await socket.toArray()).toString();
  assert.deepEqual(text.match(/(?<=HTTP\/1\.1 )\d+/g), ['200', '417', '200', '200']);
  assert.deepEqual(
    events,
    ['/a', '/b', '/c'].flatMap((path) => [`${path} begins`, `${path} ends`]),
  );
});
