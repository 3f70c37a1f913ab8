/** The client when servers, connections and time fail it. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ClientOptions, connect } from '../../../src/programs/exports/client.ts';
import { eventually, freePort } from '../../support/harness/index.ts';
import { failureOf } from './scenarios.ts';
import { type Act, ScriptedServer } from './scripted-server.ts';

interface Stage {
  readonly servers: readonly ScriptedServer[];
  connect(options?: ClientOptions): ReturnType<typeof connect>;
}

/** One server for each script. */
function scenario(
  name: string,
  scripts: readonly (readonly Act[])[],
  run: (stage: Stage) => Promise<void>,
): void {
  test(name, async () => {
    const servers = await Promise.all(scripts.map((script) => ScriptedServer.start(script)));
    const clients: ReturnType<typeof connect>[] = [];
    const endpoints = servers.map((server) => server.endpoint);
    try {
      await run({
        servers,
        connect: (options) => {
          const client = connect({ endpoints, ...options });
          clients.push(client);
          return client;
        },
      });
    } finally {
      for (const client of clients) client.close();
      for (const server of servers) server.close();
    }
  });
}

const NO_LEADER: Act = { code: 14, message: 'etcdserver: no leader' };

scenario('a read survives a broken connection', [['break']], async ({ servers, connect }) => {
  assert.equal(await connect().get('a'), undefined);
  assert.deepEqual(servers[0]!.requests, ['Range', 'Range']);
});

scenario(
  'a write on a broken connection is not repeated, and may have been done',
  [['break']],
  async (stage) => {
    const error = await failureOf(stage.connect().put('a', '1'));
    assert.deepEqual([error['reason'], error['mayHaveBeenDone']], ['CONNECTION_LOST', true]);
    assert.deepEqual(stage.servers[0]!.requests, ['Put']);
  },
);

scenario('a member without a leader is left for another', [Array(50).fill(NO_LEADER), []], async (stage) => {
  const client = stage.connect();
  for (let i = 0; i < 20; i++) await client.put('a', '1');
  assert.ok(stage.servers[0]!.requests.length <= 2, `${stage.servers[0]!.requests.length} requests`);
  assert.equal(stage.servers[1]!.requests.length, 20);
});

scenario('requests are spread over all members', [[], [], []], async (stage) => {
  const client = stage.connect();
  for (let i = 0; i < 100; i++) await client.get('a');
  while (stage.servers.some((server) => server.requests.length === 0)) await client.get('a');
  for (let i = 0; i < 30; i++) await client.get('a');
  for (const server of stage.servers) assert.ok(server.requests.length >= 10);
});

scenario('one endpoint can be asked alone', [[], []], async (stage) => {
  const client = stage.connect();
  for (let i = 0; i < 10; i++) await client.get('a', { endpoint: stage.servers[1]!.endpoint });
  assert.deepEqual([stage.servers[0]!.requests.length, stage.servers[1]!.requests.length], [0, 10]);
});

scenario('also one that is not in the list', [[], []], async ({ servers, connect }) => {
  const client = connect({ endpoints: servers[0]!.endpoint });
  await client.get('a', { endpoint: servers[1]!.endpoint });
  assert.equal(servers[1]!.requests.length, 1);
});

scenario(
  'the time of a request ends it, and tells the server',
  [['ignore']],
  async ({ servers, connect }) => {
    const error = await failureOf(connect().put('a', '1', { timeoutMs: 2000 }));
    assert.deepEqual(
      [error['reason'], error['code'], error['mayHaveBeenDone']],
      ['DEADLINE_EXCEEDED', 4, true],
    );
    await eventually(() => servers[0]!.cancelled > 0);
  },
);

scenario('so does the time that all requests have', [['ignore']], async ({ connect }) => {
  const error = await failureOf(connect({ timeoutMs: 100 }).get('a'));
  assert.deepEqual([error['reason'], error['mayHaveBeenDone']], ['DEADLINE_EXCEEDED', false]);
});

scenario(
  'a refusal that lasts is what a request ends with',
  [Array(500).fill(NO_LEADER)],
  async ({ connect }) => {
    // A deadline that passes while an attempt is on its way is reported as a time-out, so the test tries again.
    const client = connect();
    await eventually(
      async () =>
        assert.equal((await failureOf(client.put('a', '1', { timeoutMs: 300 })))['reason'], 'NO_LEADER'),
      10_000,
    );
  },
);

scenario('an aborted signal ends a request, and tells the server', [['ignore', 'ignore']], async (stage) => {
  const client = stage.connect();
  for (const [request, isUnknown] of [
    [(signal: AbortSignal) => client.put('a', '1', { signal }), true],
    [(signal: AbortSignal) => client.get('a', { signal }), false],
  ] as const) {
    const controller = new AbortController();
    const failure = failureOf(request(controller.signal));
    const before = stage.servers[0]!.requests.length;
    while (stage.servers[0]!.requests.length === before)
      await new Promise((resolve) => setTimeout(resolve, 1));
    controller.abort('enough');
    const error = await failure;
    assert.deepEqual(
      [error.name, error.cause, error['mayHaveBeenDone']],
      ['AbortError', 'enough', isUnknown],
    );
  }
});

scenario('a signal that was aborted before sends nothing', [[]], async ({ servers, connect }) => {
  const error = await failureOf(connect().put('a', '1', { signal: AbortSignal.abort() }));
  assert.deepEqual([error.name, error['mayHaveBeenDone']], ['AbortError', false]);
  assert.equal(servers[0]!.requests.length, 0);
});

scenario('writes ask for a leader, serializable reads do not', [[]], async ({ servers, connect }) => {
  const client = connect();
  await client.put('a', '1');
  assert.deepEqual(servers[0]!.metadata.splice(0), ['hasleader: true']);
  await client.get('a', { serializable: true });
  assert.deepEqual(servers[0]!.metadata, []);
});

scenario('metadata of the caller goes along', [[]], async ({ servers, connect }) => {
  const client = connect();
  for (let i = 0; i < 3; i++) await client.get('a', { metadata: [['traceparent', `t${i}`]] });
  const seen = servers[0]!.metadata.filter((line) => line.startsWith('traceparent'));
  assert.deepEqual(seen, ['traceparent: t0', 'traceparent: t1', 'traceparent: t2']);
});

scenario('a closed client refuses, and ends what is open', [['ignore']], async ({ servers, connect }) => {
  const client = connect();
  const open = failureOf(client.put('a', '1'));
  await eventually(() => servers[0]!.requests.length > 0);
  client.close();
  assert.deepEqual([(await open)['reason'], (await open)['mayHaveBeenDone']], ['CLOSED', true]);
  const late = await failureOf(client.put('a', '1'));
  assert.deepEqual([late['reason'], late['mayHaveBeenDone']], ['CLOSED', false]);
  assert.equal((await failureOf(client.watch().next()))['reason'], 'CLOSED');
});

scenario('other endpoints can take the place of the first', [[], []], async ({ servers, connect }) => {
  const client = connect({ endpoints: servers[0]!.endpoint });
  await client.get('a');
  client.setEndpoints([servers[1]!.endpoint]);
  await client.get('a');
  assert.deepEqual([servers[0]!.requests.length, servers[1]!.requests.length], [1, 1]);
  assert.deepEqual(client.endpoints, [servers[1]!.endpoint]);
});

test('a request waits while no member is reachable, and succeeds when one is', async () => {
  const port = await freePort();
  const client = connect(`127.0.0.1:${port}`);
  const put = client.put('a', '1');
  await new Promise((resolve) => setTimeout(resolve, 200));
  const server = await ScriptedServer.start([], port);
  assert.equal((await put).revision, 7);
  client.close();
  server.close();
});

test('it does not wait for ever', async () => {
  const port = await freePort();
  const client = connect({ endpoints: `127.0.0.1:${port}`, offlineMs: 200 });
  const error = await failureOf(client.put('a', '1'));
  assert.deepEqual([error['reason'], error['code'], error['mayHaveBeenDone']], ['UNREACHABLE', 14, false]);
  assert.match(error.message, new RegExp(`127.0.0.1:${port}: connect ECONNREFUSED`));
  assert.equal((await failureOf(client.watch().next()))['reason'], 'UNREACHABLE');
  client.close();
});

test('a server that accepts connections but never responds counts as unreachable', async () => {
  const { createServer } = await import('node:net');
  const mute = createServer(() => {});
  await new Promise<void>((resolve) => mute.listen(0, '127.0.0.1', resolve));
  const server = await ScriptedServer.start();
  const { port } = mute.address() as { port: number };
  const client = connect({ endpoints: [`127.0.0.1:${port}`, server.endpoint], dialTimeoutMs: 100 });
  for (let i = 0; i < 10; i++) await client.put('a', '1');
  assert.equal(server.requests.length, 10);
  client.close();
  server.close();
  mute.close();
});

const MALFORMED = ['', 'a b', 'ftp://x:1', 'host:0', 'host:99999', 'a:b:c'];
for (const endpoint of MALFORMED) {
  test(`the endpoint ${JSON.stringify(endpoint)} is refused at once`, () => {
    assert.throws(() => connect(endpoint), { reason: 'INVALID_ARGUMENT', name: 'EtcdError' });
  });
}

const WELL_FORMED = [
  ['localhost', 'localhost:2379'],
  ['10.0.0.1:4001', '10.0.0.1:4001'],
  ['http://a:1', 'a:1'],
  ['https://b/', 'b:2379'],
  ['[::1]:5', '[::1]:5'],
  ['unix:///run/etcd.sock', '/run/etcd.sock'],
  [' spaces:7 ', 'spaces:7'],
] as const;
for (const [endpoint, name] of WELL_FORMED) {
  test(`the endpoint ${JSON.stringify(endpoint)} is ${name}`, () => {
    const client = connect(endpoint);
    assert.deepEqual(client.endpoints, [name]);
    client.close();
  });
}

test('several endpoints in one text, each once', () => {
  const client = connect('a:1,b:2,a:1');
  assert.deepEqual(client.endpoints, ['a:1', 'b:2']);
  client.close();
});

test('a time that is none is refused', async () => {
  assert.throws(() => connect({ timeoutMs: -1 }), { reason: 'INVALID_ARGUMENT' });
  const client = connect();
  assert.equal((await failureOf(client.get('a', { timeoutMs: Number.NaN })))['reason'], 'INVALID_ARGUMENT');
  client.close();
});
