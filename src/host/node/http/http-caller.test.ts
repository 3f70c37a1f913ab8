import assert from 'node:assert/strict';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { after, test } from 'node:test';
import type { HttpCallHandlers } from '../../../base/platform/index.ts';
import { NodeHttpCaller } from './http-caller.ts';

const closing: (() => void)[] = [];
after(() => {
  for (const close of closing) close();
});

interface Served {
  readonly server: string;
  readonly caller: NodeHttpCaller;
  /** Connections that were made. */
  readonly dialled: () => number;
}

async function serve(respond: (request: IncomingMessage, response: ServerResponse) => void): Promise<Served> {
  const http = createServer(respond);
  await new Promise<void>((resolve) => http.listen(0, '127.0.0.1', resolve));
  let count = 0;
  const dial = (url: string): Promise<Socket> => {
    count++;
    return new Promise((resolve, reject) => {
      const socket = connect(Number(new URL(url).port), '127.0.0.1', () => resolve(socket)).once(
        'error',
        reject,
      );
    });
  };
  const caller = new NodeHttpCaller(dial);
  closing.push(
    () => caller.close(),
    () => http.closeAllConnections(),
    () => http.close(),
  );
  return { server: `http://127.0.0.1:${(http.address() as AddressInfo).port}`, caller, dialled: () => count };
}

/** Status and body, or what was wrong. */
function whole(begin: (handlers: HttpCallHandlers) => void): Promise<string> {
  return new Promise((resolve) => {
    let text = '';
    begin({
      onHead: (status) => {
        text = `${status} `;
      },
      onData: (chunk) => {
        text += Buffer.from(chunk).toString();
      },
      onEnd: (failure) => resolve(failure?.text ?? text),
    });
  });
}

function echo(request: IncomingMessage, response: ServerResponse): void {
  response.setHeader('X-Method', request.method ?? '');
  request.pipe(response);
}

test('short requests share connections, others have one of their own', async () => {
  const { server, caller, dialled } = await serve(echo);
  const ask = (sharesConnection: boolean): Promise<string> =>
    whole((handlers) => {
      const request = { method: 'POST', server, path: '/', headers: {}, sharesConnection } as const;
      caller.call({ ...request, body: Buffer.from('hello') }, handlers);
    });
  for (let i = 0; i < 5; i++) assert.equal(await ask(true), '200 hello');
  assert.equal(dialled(), 1);
  for (let i = 0; i < 2; i++) assert.equal(await ask(false), '200 hello');
  assert.equal(dialled(), 3);
});

test('a body is written by and by, and a GET may have one', async () => {
  const { server, caller } = await serve(echo);
  const request = { server, path: '/', headers: {}, sharesConnection: false };
  const streamed = await whole((handlers) => {
    const call = caller.call({ ...request, method: 'POST' }, handlers);
    call.write(Buffer.from('one '));
    setTimeout(() => {
      call.write(Buffer.from('two'));
      call.endBody();
    }, 10);
  });
  assert.equal(streamed, '200 one two');
  const body = Buffer.from('{}');
  assert.equal(
    await whole((handlers) => caller.call({ ...request, method: 'GET', body }, handlers)),
    '200 {}',
  );
});

test('an error is reported once, and never after the call was cancelled', async () => {
  const { server, caller } = await serve((_request, response) => {
    response.write('a part');
    setTimeout(() => response.destroy(), 20);
  });
  const request = {
    method: 'GET',
    path: '/',
    headers: {},
    body: new Uint8Array(0),
    sharesConnection: false,
  } as const;
  assert.match(await whole((handlers) => caller.call({ ...request, server }, handlers)), /aborted|closed/);
  // A server that is gone.
  const gone = createServer(echo);
  await new Promise<void>((resolve) => gone.listen(0, '127.0.0.1', resolve));
  const { port } = gone.address() as AddressInfo;
  await new Promise((resolve) => gone.close(resolve));
  const refused = { ...request, server: `http://127.0.0.1:${port}` };
  assert.match(await whole((handlers) => caller.call(refused, handlers)), /ECONNREFUSED/);
  const events: string[] = [];
  const call = caller.call(
    { ...request, server },
    { onHead: () => events.push('head'), onData: () => events.push('data'), onEnd: () => events.push('end') },
  );
  call.destroy();
  await new Promise((resolve) => setTimeout(resolve, 60));
  assert.deepEqual(events, []);
});

test('a call that is given up takes its dial with it', () => {
  const signals: AbortSignal[] = [];
  const caller = new NodeHttpCaller((_server, signal) => new Promise(() => signals.push(signal)));
  const handlers = { onHead: () => {}, onData: () => {}, onEnd: () => {} };
  for (const sharesConnection of [true, false]) {
    const request = {
      method: 'GET',
      server: 'http://slow',
      path: '/',
      headers: {},
      body: new Uint8Array(),
    } as const;
    caller.call({ ...request, sharesConnection }, handlers).destroy();
  }
  assert.deepEqual(
    signals.map(({ aborted }) => aborted),
    [true, true],
  );
});
