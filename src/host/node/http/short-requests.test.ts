import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { type TestContext, test } from 'node:test';
import { eventually } from '../../../../tests/support/harness/wait.ts';
import type { HttpRequest, Respond } from '../../../base/platform/index.ts';
import { createHttpServer } from './http-server.ts';
import { parseShortHead } from './short-head.ts';
import { ShortRequests } from './short-requests.ts';

const HEAD = 'POST /v3/kv/put HTTP/1.1\r\nHost: a\r\nContent-Length: 2';
const request = (body: string, more = ''): string => `${HEAD}${more}\r\n\r\n${body}`;

/** The handler echoes the body. `ch` gets a chunked response, `lt` a late one, and `nv` none. */
async function serve(t: TestContext) {
  const events: string[] = [];
  const handlerOf = (path: string) => (asked: HttpRequest, respond: Respond) => {
    let body = '';
    asked.onGone = () => events.push('gone');
    const answer = (): void => {
      const headers = { 'Content-Type': 'text/plain' };
      if (body !== 'ch') return respond({ status: 200, headers, body: `<${body}é>` });
      respond({
        status: 200,
        headers,
        body: (writer) => void [writer.write('<ch'), writer.write('>'), writer.end()],
      });
    };
    const onEnd = (): void => {
      events.push(`${path} ${body}`);
      if (body === 'lt') setTimeout(answer, 20);
      else if (body !== 'nv') answer();
    };
    asked.readBody({ onChunk: (bytes) => (body += Buffer.from(bytes).toString()), onEnd });
  };
  const http = createHttpServer(handlerOf('node'));
  const server = createServer((socket) => {
    socket.on('error', () => {});
    const handOver = (): void => void [http.emit('connection', socket), socket.resume()];
    new ShortRequests(socket, { handle: handlerOf('short'), handOver, onBusy: () => {} });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1').setNoDelay(true);
  let text = '';
  socket.on('data', (chunk) => (text += chunk));
  t.after(() => void [socket.destroy(), server.close()]);
  const responses = async (count: number): Promise<string[]> => {
    await eventually(() => text.split('>').length > count && /(>|0\r\n\r\n)$/.test(text), {
      details: () => text,
    });
    return text.replace(/^Date: .* GMT/gm, 'Date').split(/(?=HTTP\/1\.1 )/);
  };
  return { socket, events, responses };
}

test('pipelined requests get responses in order, with the same bytes as from node:http', async (t) => {
  const { socket, events, responses } = await serve(t);
  socket.write([request('lt'), request('ab'), request('ab', '\r\nX: 1\r\nX: 2'), request('lt')].join(''));
  const [first, second, third, fourth] = await responses(4);
  assert.deepEqual(events, ['short lt', 'short ab', 'node ab', 'node lt']);
  assert.deepEqual([first, second], [fourth, third]);
});

test('a body may follow its head, and a response may be chunked', async (t) => {
  const { socket, events, responses } = await serve(t);
  for (const part of [request(''), 'c', 'h'])
    await new Promise((done) => socket.write(part, () => setTimeout(done, 10)));
  assert.match(
    (await responses(1))[0]!,
    /Transfer-Encoding: chunked\r\n.*\r\n\r\n3\r\n<ch\r\n1\r\n>\r\n0\r\n\r\n$/s,
  );
  socket.write(request('ab'));
  await responses(2);
  assert.deepEqual(events, ['short ch', 'short ab']);
});

test('the handler learns once that its client has gone', async (t) => {
  const { socket, events } = await serve(t);
  socket.end(request('nv') + request('ab'));
  await once(socket, 'close');
  assert.deepEqual(events, ['short nv', 'gone']);
});

test('a probe that asks for it ends the connection, with the same bytes as from node:http', async (t) => {
  const probe = 'GET /readyz?verbose HTTP/1.1\r\nHost: a\r\nConnection: close';
  const seen: string[][] = [];
  for (const [more, parser] of [
    ['', 'short'],
    ['\r\nX: 1\r\nX: 2', 'node'],
  ]) {
    const { socket, events, responses } = await serve(t);
    socket.write(`${probe}${more}\r\n\r\n${parser === 'short' ? request('ab') : ''}`);
    await once(socket, 'close');
    assert.deepEqual(events, [`${parser} `]);
    seen.push((await responses(1))[0]!.split('\r\n').sort());
  }
  assert.deepEqual(seen[0], seen[1]);
  assert.equal(parseShortHead(probe)?.query, 'verbose');
});

test('an ambiguous request head is left to node:http', () => {
  assert.equal(parseShortHead(`${HEAD}\r\nConnection: Keep-Alive`)?.bodyBytes, 2);
  const added = [
    'Transfer-Encoding: chunked',
    'content-length: 2',
    'Expect: 100-continue',
    'Connection: close, upgrade',
    'Upgrade: h2c',
    ' folded',
    'A : b',
    'A: b\nTransfer-Encoding: chunked',
    'A: b\r',
    'A: é',
    '',
  ];
  const changed = [
    ['h: 2', 'h: +2'],
    ['h: 2', 'h: 2 '],
    ['h: 2', 'h: 2,2'],
    ['h: 2', 'h: 65537'],
    ['1.1', '1.0'],
    ['POST', 'GET'],
    ['put', 'put?a'],
    ['kv/put', 'watch'],
    ['kv/', 'kv//'],
    ['Host: a\r\n', ''],
  ];
  const heads = [
    ...added.map((line) => `${HEAD}\r\n${line}`),
    ...changed.map(([from, to]) => HEAD.replace(from!, to!)),
  ];
  assert.deepEqual(
    heads.filter((head) => parseShortHead(head) !== undefined),
    [],
  );
});
