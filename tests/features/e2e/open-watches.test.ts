/** Watches that are open while permissions change, through each way to a member. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { type TestContext, test } from 'node:test';
import { connectRpc } from '../../../src/host/node/client/rpc-client.ts';
import { WatchSession } from '../../../src/programs/ctl/watch-session.ts';
import { type Client, connect } from '../../../src/programs/exports/client.ts';
import { startServer } from '../../../src/programs/exports/server.ts';
import { LineStream, post } from '../../support/harness/clients/gateway.ts';
import { eventually, findEtcdProgram, skipWithoutServer } from '../../support/harness/index.ts';
import { ProxyProcess } from '../proxy/proxy-process.ts';

const OPTIONS = { skip: skipWithoutServer('quoin'), timeout: 120_000 };
const etcdctl = findEtcdProgram('etcdctl');
const WITH_ETCDCTL = { ...OPTIONS, skip: OPTIONS.skip || skipWithoutServer('etcd') };
const ANN = { name: 'ann', password: 'a' };

async function stage(t: TestContext) {
  const server = await startServer({ memory: true, flags: { 'bcrypt-cost': 4 } });
  t.after(server.close);
  const url = server.endpoints[0]!;
  const proxy = await ProxyProcess.launch('grpc-proxy', [`--endpoints=${url}`]);
  t.after(() => proxy.stop('SIGKILL'));
  const open = (endpoints: string, more = {}): Client => {
    const client = connect({ endpoints, ...more });
    t.after(() => client.close());
    return client;
  };
  const root = open(url, { user: { name: 'root', password: 'r' } });
  for (const { name, password } of [{ name: 'root', password: 'r' }, ANN]) {
    await root.users.add(name, password);
    await root.roles.add(name);
    await root.users.grant(name, name);
  }
  await root.roles.grant('ann', 'read', { prefix: 'k' });
  return { url, proxy, open, root };
}

/** Collects the values of `k`, and last the reason of the error. */
async function watched(client: Client): Promise<string[]> {
  const seen: string[] = [];
  const { revision } = (await client.rpc.kv.range({ key: Buffer.from('k') })).header!;
  const watch = client.watch({ key: 'k', from: revision + 1 });
  const read = async (): Promise<void> => {
    for await (const event of watch) if (event.type === 'put') seen.push(event.entry.value);
  };
  read().catch(({ reason }) => seen.push(reason));
  return seen;
}

const tokenOfAnn = async (url: string): Promise<string> =>
  JSON.parse((await post(url, '/v3/auth/authenticate', ANN)).text).token;

const become = (lists: readonly string[][], expected: readonly string[]): Promise<void> =>
  eventually(() => {
    for (const list of lists) assert.deepEqual(list, expected);
  });

test(
  'clients resume when auth is enabled, and get an error when their role is revoked',
  OPTIONS,
  async (t) => {
    const { url, proxy, open, root } = await stage(t);
    // The proxy shares one watch between its callers.
    const ways = [url, proxy.endpoint, proxy.endpoint];
    const users = await Promise.all(ways.map((way) => watched(open(way, { user: ANN }))));
    const strangers = await Promise.all(ways.map((way) => watched(open(way))));
    const tool = connectRpc({ endpoints: url, user: ANN });
    t.after(() => tool.close());
    const session = new WatchSession(tool, () => {}, {
      key: Buffer.from('k'),
      startRevision: 1,
    });
    const printed: string[] = [];
    const print = async (): Promise<void> => {
      for await (const { events, cancelReason } of session.answers())
        printed.push(cancelReason || Buffer.from(events[0]!.kv!.value).toString());
    };
    print().catch(({ reason }) => printed.push(reason));
    await root.put('k', 'open');
    await become([...users, ...strangers, printed], ['open']);
    await root.auth.enable();
    await root.put('k', 'closed');
    await become([...users, printed], ['open', 'closed']);
    await become(strangers, ['open', 'USER_EMPTY']);
    await root.users.revoke('ann', 'ann');
    await root.put('k', 'secret');
    await become(users, ['open', 'closed', 'PERMISSION_DENIED']);
  },
);

test('JSON, WebSocket, shared watches and observers give a deleted user nothing', OPTIONS, async (t) => {
  const { url, proxy, open, root } = await stage(t);
  await root.auth.enable();
  const { token } = await root.rpc.auth.authenticate(ANN);
  const lease = (await root.rpc.lease.grant({ ttl: 600 })).id;
  const leaderKey = Buffer.from('k/1');
  const proclaim = (value: string) => root.rpc.kv.put({ key: leaderKey, value: Buffer.from(value), lease });
  await proclaim('first');
  const texts = new Map<string, string>();
  const add = (way: string, text: string): void => void texts.set(way, (texts.get(way) ?? '') + text);
  const post = async (path: string, body: object): Promise<void> => {
    const init = { method: 'POST', body: JSON.stringify(body), headers: { authorization: token } };
    const response = await fetch(`${url}/v3/${path}`, init);
    for await (const chunk of response.body!) add(path, Buffer.from(chunk).toString());
  };
  const request = { create_request: { key: btoa('k/1'), start_revision: 1 } };
  post('watch', request).catch(() => {});
  post('election/observe', { name: btoa('k') }).catch(() => {});
  const socket = new WebSocket(`${url.replace('http', 'ws')}/v3/watch`, ['Bearer', token]);
  t.after(() => socket.close());
  socket.onopen = () => socket.send(JSON.stringify(request));
  socket.onmessage = ({ data }) => add('socket', String(data));
  const shared = await Promise.all([1, 2].map(() => watched(open(proxy.endpoint, { token }))));
  await root.put('k', 'first');
  await become(shared, ['first']);
  const allHave = (part: string) =>
    eventually(() => {
      assert.equal(texts.size, 3);
      for (const text of texts.values()) assert.ok(text.includes(part), text);
    });
  await allHave(btoa('first'));
  await root.users.remove('ann');
  await proclaim('secret');
  await root.put('k', 'secret');
  await allHave('etcdserver: permission denied');
  await become(shared, ['first', 'PERMISSION_DENIED']);
  for (const text of texts.values()) assert.ok(!text.includes(btoa('secret')), text);
});

test(
  "a Go program's watches outlive a brief loss of permission, and show the error of a lasting one",
  WITH_ETCDCTL,
  async (t) => {
    const { url, proxy, root } = await stage(t);
    for (const prefix of ['other', 'quiet']) await root.roles.grant('ann', 'read', { prefix });
    await root.auth.enable();
    const outputs = [url, proxy.endpoint].map((endpoint) => {
      const child = spawn(etcdctl!, [`--endpoints=${endpoint}`, '--user=ann:a', 'watch', '--interactive']);
      t.after(() => child.kill('SIGKILL'));
      child.stdin.write('watch --rev=1 k\nwatch --rev=1 other\nwatch --rev=1 quiet\nwatch --rev=1 quiet\n');
      const output = { text: '' };
      for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output.text += text));
      return output;
    });
    const allShow = (part: string) =>
      eventually(() =>
        assert.ok(
          outputs.every(({ text }) => text.includes(part)),
          `${part}: ${JSON.stringify(outputs)}`,
        ),
      );
    const putAndSee = (key: string, value: string) => root.put(key, value).then(() => allShow(value));
    await putAndSee('k', 'first');
    await putAndSee('other', 'second');
    // The proxy shares the two equal watches. Their last event is compacted when the stream is opened again.
    await putAndSee('quiet', 'third');
    await root.roles.revoke('ann', { prefix: 'k' });
    await root.put('k', 'withheld');
    await putAndSee('other', 'meanwhile');
    assert.ok(outputs.every(({ text }) => !text.includes('withheld')));
    await root.roles.grant('ann', 'read', { prefix: 'k' });
    await allShow('withheld');
    await root.rpc.kv.compact({
      revision: (await root.rpc.kv.range({ key: Buffer.from('k') })).header!.revision,
    });
    await root.roles.revoke('ann', { prefix: 'k' });
    await root.put('k', 'secret');
    await allShow('etcdserver: permission denied');
    await putAndSee('other', 'last');
    await putAndSee('quiet', 'awake');
    for (const { text } of outputs)
      assert.ok(!/secret|compacted/.test(text) && text.split('meanwhile').length === 2, text);
  },
);

test(
  'a new password ends the watches of the old one, and the same password ends none',
  OPTIONS,
  async (t) => {
    const { url, proxy, open, root } = await stage(t);
    await root.auth.enable();
    const ways = [url, proxy.endpoint];
    const watches = await Promise.all(ways.map((way) => watched(open(way, { user: ANN }))));
    const stream = new LineStream(url, '/v3/watch', { authorization: await tokenOfAnn(url) });
    t.after(() => stream.close());
    stream.send({ create_request: { key: btoa('k') } });
    await stream.read();
    await root.put('k', '1');
    await become(watches, ['1']);
    await stream.read();

    await root.users.changePassword('ann', ANN.password);
    await root.put('k', '2');
    await become(watches, ['1', '2']);
    assert.match(JSON.stringify(await stream.read()), new RegExp(btoa('2')));

    await root.users.changePassword('ann', 'new');
    await root.put('k', 'secret');
    await become(watches, ['1', '2', 'AUTH_FAILED']);
    assert.match(JSON.stringify(await stream.read()), /invalid auth token/);
  },
);
