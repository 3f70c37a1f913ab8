/** The JSON gateway of a running member: conversations, slow readers, WebSockets, noise, and the flags around it. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { Agent } from 'node:http';
import { after, before, describe, test } from 'node:test';
import { WebSocket } from 'ws';
import { Prng } from '../../../src/base/stdx/index.ts';
import { RPC_METHODS } from '../../../src/rpc/wire/index.ts';
import { errorBody } from '../../support/fixtures/api/gateway-errors.ts';
import { LineStream, post, postJson } from '../../support/harness/clients/gateway.ts';
import { eventually, httpGet, MemberProcess } from '../../support/harness/index.ts';

const SEED = Number(process.env['QUOIN_SEED'] ?? 1);
const BODIES = Number(process.env['QUOIN_GATEWAY_BODIES'] ?? 2000);

const base64 = (text: string): string => Buffer.from(text).toString('base64');

interface WatchLine {
  readonly result: {
    readonly created?: boolean;
    readonly events?: readonly { readonly type?: string; readonly kv: { readonly mod_revision: string } }[];
  };
}

describe('the JSON gateway', () => {
  let member: MemberProcess;
  let url: string;

  before(async () => {
    member = await MemberProcess.launch('quoin');
    url = member.clientUrl;
  });
  after(async () => {
    await member.stop();
  });

  const put = (key: string, value: string): Promise<Record<string, unknown>> =>
    postJson(url, '/v3/kv/put', { key: base64(key), value: base64(value) });

  test('a watch accepts requests while it sends responses and events', async () => {
    const stream = new LineStream(url, '/v3/watch');
    stream.send({ create_request: { key: base64('w1') } });
    assert.equal(((await stream.read()) as unknown as WatchLine).result.created, true);
    await put('w1', 'x');
    const event = ((await stream.read()) as unknown as WatchLine).result.events![0]!;
    assert.equal(event.type, undefined);
    stream.send({ createRequest: { key: base64('w2'), watchId: '7' } });
    const { result } = (await stream.read()) as { result: Record<string, unknown> };
    assert.deepEqual([result['watch_id'], result['created']], ['7', true]);
    stream.send({ cancel_request: { watch_id: 7 } });
    const cancelled = ((await stream.read()) as { result: Record<string, unknown> }).result;
    assert.equal(cancelled['canceled'], true);
    stream.close();
  });

  test('each keep-alive gets a response, and the responses end with the requests', async () => {
    await postJson(url, '/v3/lease/grant', { ID: '77', TTL: '600' });
    const stream = new LineStream(url, '/v3/lease/keepalive');
    for (let i = 0; i < 3; i++) {
      stream.send({ ID: '77' });
      const { result } = (await stream.read()) as { result: Record<string, unknown> };
      assert.deepEqual([result['ID'], result['TTL']], ['77', '600']);
    }
    stream.finish();
    assert.equal(await stream.read(), undefined);
  });

  test('a slow client delays only itself, and misses nothing', async () => {
    const rounds = 150;
    const value = 'v'.repeat(64 * 1024);
    const slow = new LineStream(url, '/v3/watch');
    const quick = new LineStream(url, '/v3/watch');
    for (const stream of [slow, quick]) stream.send({ create_request: { key: base64('slow') } });
    assert.ok(await quick.read());
    const revisions: string[] = [];
    for (let i = 0; i < rounds; i++) {
      const { header } = (await put('slow', value)) as { header: { revision: string } };
      revisions.push(header.revision);
    }
    const seen = async (stream: LineStream): Promise<string[]> => {
      const found: string[] = [];
      while (found.length < rounds) {
        const line = (await stream.read()) as unknown as WatchLine;
        for (const { kv } of line.result.events ?? []) found.push(kv.mod_revision);
      }
      return found;
    };
    assert.deepEqual(await seen(quick), revisions);
    assert.deepEqual(await seen(slow), revisions);
    slow.close();
    quick.close();
  });

  test('a client that disconnects leaves no state behind', async () => {
    const watchers = async (): Promise<number> => {
      const { body } = await httpGet(`${url}/metrics`);
      return Number(/^etcd_debugging_mvcc_watcher_total (\S+)$/m.exec(body)?.[1] ?? Number.NaN);
    };
    const settle = (count: number) => eventually(async () => assert.equal(await watchers(), count));
    await settle(0);
    const stream = new LineStream(url, '/v3/watch');
    stream.send({ create_request: { key: base64('gone') } });
    assert.ok(await stream.read());
    await settle(1);
    stream.close();
    await settle(0);
  });

  test('a watch over a WebSocket', async () => {
    const socket = new WebSocket(`${url.replace('http', 'ws')}/v3/watch`);
    const lines: WatchLine[] = [];
    socket.on('message', (message: Buffer) => void lines.push(JSON.parse(message.toString()) as WatchLine));
    await new Promise((resolve) => socket.on('open', resolve));
    socket.send(JSON.stringify({ create_request: { key: base64('ws') } }));
    await eventually(() => lines.length === 1);
    await put('ws', '1');
    await eventually(() => lines.length === 2);
    assert.equal(lines[1]!.result.events!.length, 1);
    socket.terminate();
  });

  test('a slow reader of a WebSocket misses nothing either', async () => {
    const socket = new WebSocket(`${url.replace('http', 'ws')}/v3/watch`);
    const revisions: string[] = [];
    let created = 0;
    socket.on('message', (message: Buffer) => {
      const { result } = JSON.parse(message.toString()) as WatchLine;
      if (result.created === true) created++;
      for (const { kv } of result.events ?? []) revisions.push(kv.mod_revision);
    });
    await new Promise((resolve) => socket.on('open', resolve));
    socket.send(JSON.stringify({ create_request: { key: base64('ws-slow') } }));
    await eventually(() => created === 1);
    socket.pause();
    const expected: string[] = [];
    for (let i = 0; i < 100; i++) {
      const { header } = (await put('ws-slow', 'v'.repeat(64 * 1024))) as { header: { revision: string } };
      expected.push(header.revision);
    }
    assert.deepEqual(revisions, []);
    socket.resume();
    await eventually(() => revisions.length >= expected.length);
    assert.deepEqual(revisions, expected);
    socket.terminate();
  });

  test('a long response comes whole, over HTTP and as one message of a WebSocket', async () => {
    const values = Array.from({ length: 30 }, (_, i) => String(i % 10).repeat(100_000 + i));
    for (const [i, value] of values.entries()) await put(`long/${10 + i}`, value);
    const range = { key: base64('long/'), range_end: base64('long0') };
    const response = await postJson(url, '/v3/kv/range', range);
    assert.deepEqual(
      (response['kvs'] as { value: string }[]).map(({ value }) => value),
      values.map(base64),
    );
    const socket = new WebSocket(`${url.replace('http', 'ws')}/v3/kv/range`);
    await once(socket, 'open');
    socket.send(JSON.stringify(range));
    const [message, isBinary] = await once(socket, 'message');
    assert.deepEqual([JSON.parse(String(message)), isBinary], [response, false]);
  });

  test('a snapshot comes whole', async () => {
    const stream = new LineStream(url, '/v3/maintenance/snapshot');
    stream.send({});
    let bytes = 0;
    let remaining = 0;
    for (let line = await stream.read(); line !== undefined; line = await stream.read()) {
      const { blob, remaining_bytes } = line['result'] as { blob: string; remaining_bytes?: string };
      bytes += Buffer.from(blob, 'base64').length;
      remaining = Number(remaining_bytes ?? 0);
    }
    assert.equal(remaining, 0);
    assert.equal(bytes % 4096, 32, 'pages, and their hash');
  });

  test('bodies above the limit are rejected, whatever their headers say', async () => {
    const large = await post(url, '/v3/kv/put', {
      key: 'YQ',
      value: Buffer.alloc(3_000_000).toString('base64'),
    });
    assert.deepEqual(
      [large.status, JSON.parse(large.text)],
      [429, errorBody(8, 'grpc: received message larger than max (3000008 vs. 2097152)')],
    );
    const endless = await post(url, '/v3/kv/put', `{"key":"${'A'.repeat(16 * 1024 * 1024)}`);
    assert.equal(endless.status, 429);
    const spaces = await post(url, '/v3/kv/range', `${' '.repeat(16 * 1024 * 1024)}{"key":"YQ"}`);
    assert.equal(spaces.status, 200);
  });

  test(`${BODIES} random bodies get responses, and do not affect other clients (seed ${SEED})`, async () => {
    const prng = new Prng(SEED);
    const agent = new Agent({ keepAlive: true, maxSockets: 8 });
    const methods = RPC_METHODS.filter(({ kind, path }) => kind === 'unary' && /KV|Lease|Lock/.test(path));
    const paths = methods
      .flatMap(({ gatewayPaths }) => gatewayPaths)
      .filter((path) => !path.startsWith('/v3/lock/lock'));
    const statuses = new Map<number, number>();
    const one = async (): Promise<void> => {
      const { status, text } = await post(url, prng.pick(paths), noise(prng), { agent });
      statuses.set(status, (statuses.get(status) ?? 0) + 1);
      const { code } = JSON.parse(text) as { code?: number };
      // etcd's Unlock has no better code for a key that is missing.
      const isExpected = [200, 400, 404].includes(status) || (status === 500 && code === 2);
      assert.ok(isExpected, `${status} ${text}`);
    };
    const each = 100;
    for (let done = 0; done < BODIES; done += each) {
      await Promise.all(Array.from({ length: each }, one));
      const { header } = await put('untouched', String(done));
      assert.ok(header);
    }
    agent.destroy();
    assert.ok(
      (statuses.get(200) ?? 0) > 0 && (statuses.get(400) ?? 0) > BODIES / 4,
      JSON.stringify([...statuses]),
    );
  });
});

/** Requests as a client might send them, and then damaged. */
function noise(prng: Prng): Buffer {
  const field = (): string =>
    prng.pick([
      '"key":"YQ=="',
      '"key":"Yg"',
      '"value":"/+8="',
      '"range_end":"AA=="',
      '"limit":"5"',
      '"limit":1e1',
      '"sortOrder":"DESCEND"',
      '"sort_target":3',
      '"serializable":true',
      '"lease":"0"',
      '"ID":"12345"',
      '"TTL":"60"',
      '"revision":-1',
      '"success":[{"requestPut":{"key":"YQ=="}}]',
      '"compare":[{"key":"YQ","version":"1"}]',
      '"failure":[{"requestRange":{"key":"YQ"}},{"request_delete_range":{"key":"eA"}}]',
      '"keys":true',
      '"bogus":{}',
    ]);
  const fields = Array.from({ length: prng.below(4) }, field);
  const bytes = Buffer.from(`{${fields.join(',')}}`);
  for (let damage = prng.below(4); damage > 0 && bytes.length > 0; damage--) {
    bytes[prng.below(bytes.length)] = prng.chance(0.3)
      ? prng.below(256)
      : prng.pick([...'{}[]",:\\0e-']).charCodeAt(0);
  }
  return prng.chance(0.1) ? bytes.subarray(0, prng.below(bytes.length + 1)) : bytes;
}

describe('the gateway follows its flags', () => {
  test('--enable-grpc-gateway=false and --enable-lab=false leave nothing of them', async () => {
    const member = await MemberProcess.launch('quoin', {
      flags: ['--enable-grpc-gateway=false', '--enable-lab=false'],
    });
    try {
      const answer = await post(member.clientUrl, '/v3/kv/range', { key: 'YQ' });
      assert.deepEqual([answer.status, answer.text], [404, '404 page not found\n']);
      assert.deepEqual((await httpGet(`${member.clientUrl}/lab/`)).body, '404 page not found\n');
      const socket = new WebSocket(`ws://${member.endpoint}/v3/watch`);
      const status = await new Promise((resolve) => {
        socket.on('unexpected-response', (_request, response) => resolve(response.statusCode));
        socket.on('open', () => resolve('open'));
      });
      assert.equal(status, 404);
      socket.on('error', () => {});
      socket.terminate();
    } finally {
      await member.stop();
    }
  });

  test('by default the Lab is there, or says how to build it', async () => {
    const member = await MemberProcess.launch('quoin', { flags: ['--cors=http://ok.example:80,no.example'] });
    try {
      const { status, body, headers } = await httpGet(`${member.clientUrl}/lab/`);
      if (status === 200) assert.match(String(headers['content-security-policy']), /^default-src 'self'/);
      else assert.match(body, /npm run build/);
      const from = async (origin: string): Promise<unknown> => {
        const answer = await post(member.clientUrl, '/v3/kv/range', { key: 'YQ' }, { headers: { origin } });
        return answer.headers['access-control-allow-origin'] ?? answer.status;
      };
      assert.equal(await from('http://ok.example'), 'http://ok.example');
      assert.equal(await from('http://other.example'), 403);
      const opens = (origin: string | undefined): Promise<boolean> => {
        const options = origin === undefined ? {} : { origin };
        const socket = new WebSocket(`ws://${member.endpoint}/v3/watch`, options);
        return new Promise((resolve) => {
          socket.on('open', () => resolve(true));
          socket.on('error', () => resolve(false));
        }).then((isOpen) => {
          socket.terminate();
          return isOpen as boolean;
        });
      };
      assert.equal(await opens('http://ok.example'), true);
      assert.equal(await opens('http://socket.example'), false);
      await eventually(() => member.log.includes('"origin":"http://socket.example"'));
      assert.match(member.log, /"origin":"http:\/\/other.example"/);
      assert.match(member.log, /no.example.* of --cors can never match/);
      assert.equal(await opens(undefined), true, 'no browser');
      assert.equal(await opens(`http://${member.endpoint}`), true, 'a page of the server');
      assert.equal(await opens('http://other.example'), false);
      const asked = await post(member.clientUrl, '/v3/kv/range', '', { method: 'OPTIONS' });
      assert.deepEqual([asked.status, asked.text], [200, '']);
    } finally {
      await member.stop();
    }
  });

  test('by default no web page reads or changes a key, through any port', async (t) => {
    const member = await MemberProcess.launch('quoin');
    t.after(() => member.stop());
    const statusOf = async (url: string, path: string, headers: Record<string, string>, method = 'POST') =>
      (await post(url, path, method === 'GET' ? '' : { key: 'YQ' }, { headers, method })).status;
    const rebound = { host: 'site.example:1', origin: 'http://site.example:1' };
    for (const headers of [{ origin: 'https://site.example' }, rebound]) {
      assert.equal(await statusOf(member.clientUrl, '/v3/kv/put', headers), 403);
      assert.equal(await statusOf(member.peerUrl, '/raft', headers), 403);
      assert.notEqual(await statusOf(member.clientUrl, '/lab/', headers, 'GET'), 403);
      const [error] = await once(new WebSocket(`ws://${member.endpoint}/v3/watch`, { headers }), 'error');
      assert.match(error.message, /403/);
    }
    const withoutOrigin = { host: rebound.host, 'accept-language': 'en' };
    assert.equal(await statusOf(member.peerUrl, '/raft/stream/message/1', withoutOrigin, 'GET'), 403);
    assert.equal(await statusOf(member.peerUrl, '/members', withoutOrigin, 'GET'), 200);
    const { status, text } = await post(
      member.clientUrl,
      '/v3/kv/range',
      { key: 'YQ' },
      { headers: withoutOrigin },
    );
    assert.deepEqual([status, JSON.parse(text).kvs], [200, undefined]);
  });
});
