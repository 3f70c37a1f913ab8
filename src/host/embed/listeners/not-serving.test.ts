/** What the client port and the metrics port answer while the member does not serve. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { freePort } from '../../../../tests/support/harness/index.ts';
import type { Condition } from '../../../member/lifecycle/index.ts';
import { readServerConfig } from '../../config/server-config.ts';
import { OpenConnections } from '../../node/net/open-connections.ts';
import { ClientListeners } from './client-listeners.ts';
import { MetricsListeners } from './metrics-listeners.ts';

const WAITING: Condition = {
  ...{ name: 'a', phase: 'waiting', reason: 'no leader has confirmed it', isForced: true, recoveries: 2 },
  ...{ clusterId: 'cafe', memberId: '1', history: 'beef', copies: { count: 1, bytes: 4096 } },
  wanted: ['b=http://private-b:2380', 'a=http://private-a:2380', 'a=http://private-a:2390'],
  conflicts: [{ kind: 'twin', text: 'at private-c' }],
};

async function listen(
  t: TestContext,
  Listeners: typeof ClientListeners | typeof MetricsListeners,
  flag: string,
  condition = () => WAITING,
) {
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  const command = readServerConfig([`--${flag}=${url}`, `--advertise-client-urls=${url}`], {});
  assert.ok(command.kind === 'run');
  const log = { log: () => {} };
  const listeners = new Listeners(command.config, undefined, log, new OpenConnections(1000, log), condition);
  await listeners.bind();
  t.after(() => listeners.close(0));
  /** Resolves with all that arrives until the connection closes. */
  const send = async (request: string): Promise<{ response: Promise<string> }> => {
    const socket = connect(port, '127.0.0.1');
    const response = text(socket).catch(() => '');
    await once(socket, 'connect');
    socket.write(request);
    return { response };
  };
  const begin = (path: string) => send(`GET ${path} HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n`);
  const get = async (path: string): Promise<string> => (await begin(path)).response;
  return { listeners, send, begin, get };
}

test('the client port gives the condition without addresses, and holds other requests', async (t) => {
  const { listeners, begin, get } = await listen(t, ClientListeners, 'listen-client-urls');
  const held = await begin('/health');
  const page = await get('/quoin/condition');
  assert.match(page, /"phase":"waiting","reason":"no leader has confirmed it".*"wantedCount":2/);
  assert.doesNotMatch(page, /private/);
  listeners.serve({
    options: { services: new Map(), maxRecvMessageBytes: 0, gunzip: () => undefined },
    http: createServer((request, response) => response.end(`served ${request.url}`)),
  });
  assert.match(await held.response, /served \/health$/);
});

test('a client port that turns clients away still gives the condition', async (t) => {
  const { listeners, send, begin, get } = await listen(t, ClientListeners, 'listen-client-urls');
  const held = await begin('/health');
  await get('/quoin/condition');
  listeners.turnAway();
  const grpc = await send('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
  assert.deepEqual([await held.response, await grpc.response, await get('/metrics')], ['', '', '']);
  assert.match(await get('/quoin/condition'), /^HTTP\/1.1 200/);
});

test('the metrics port says why the member is not ready, and that it is alive unless it is still opening', async (t) => {
  let condition = WAITING;
  const { get, send } = await listen(t, MetricsListeners, 'listen-metrics-urls', () => condition);
  const small = await send(
    'GET /metrics HTTP/1.1\r\nHost: a\r\nAccept-Encoding: gzip\r\nConnection: close\r\n\r\n',
  );
  assert.match(await small.response, /^Content-Encoding: gzip/m);
  assert.match(await get('/readyz'), /^HTTP\/1.1 503.*the member is waiting: no leader has confirmed it/s);
  assert.match(await get('/livez'), /^HTTP\/1.1 200/);
  const lines = (await get('/metrics')).split('\n');
  for (const line of [
    'etcd_server_has_leader 0',
    'quoin_member_phase{phase="waiting"} 1',
    'quoin_member_phase{phase="serving"} 0',
    'quoin_members_wanted 2',
    'quoin_conflicts{kind="twin"} 1',
    'quoin_copies_bytes 4096',
    'quoin_recoveries 2',
    'quoin_forced_start 1',
  ])
    assert.ok(lines.includes(line), line);
  const info = lines.find((line) => line.startsWith('quoin_member_info'))!;
  assert.match(info, /cluster_id="cafe",history="beef",wanted_digest="\w{8}"/);
  condition = { ...WAITING, phase: 'starting', reason: '', wanted: [...WAITING.wanted!].reverse() };
  assert.ok((await get('/metrics')).includes(info), 'the order of a list does not matter');
  assert.match(await get('/livez'), /^HTTP\/1.1 503/);
});
