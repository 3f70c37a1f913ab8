/** One member advertises a plain URL before its secure one, and another has only a plain one. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { connect } from '../../../src/programs/exports/client.ts';
import { DnsServer } from '../../support/fixtures/dns-server.ts';
import {
  eventually,
  freePort,
  httpGet,
  MemberProcess,
  REPOSITORY_ROOT,
  TestAuthority,
} from '../../support/harness/index.ts';
import { enableAuth, tool } from '../backup/support.ts';
import { ProxyProcess } from '../proxy/proxy-process.ts';

const ROOT = { name: 'root', password: 'pw' };
let plainConnections = 0;
const listener = createServer((socket) => {
  plainConnections++;
  socket.destroy();
});
const members: MemberProcess[] = [];
let plain: string;
let caFile: string;
let flags: string[];

before(async () => {
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  plain = `http://127.0.0.1:${(listener.address() as AddressInfo).port}`;
  const authority = await TestAuthority.make('authority');
  caFile = authority.ca;
  const { cert, key } = await authority.issue();
  const peerPorts = [await freePort(), await freePort(), await freePort()];
  const initialCluster = peerPorts.map((port, i) => `m${i}=http://127.0.0.1:${port}`).join();
  for (const [i, peerPort] of peerPorts.entries()) {
    const clientPort = await freePort();
    const own = `https://127.0.0.1:${clientPort}`;
    const advertised = [own, `${plain},${own}`, plain][i];
    const tls = [`--cert-file=${cert}`, `--key-file=${key}`, `--advertise-client-urls=${advertised}`];
    const options = { name: `m${i}`, clientPort, peerPort, initialCluster, tls: { clients: { ca: caFile } } };
    members.push(await MemberProcess.prepare('quoin', { ...options, flags: [...tls, '--bcrypt-cost=4'] }));
  }
  await Promise.all(members.map((member) => member.start()));
  await using client = connect({ endpoints: members[0]!.clientUrl, tls: { caFile } });
  await enableAuth(client.rpc, ROOT.password);
  flags = [`--endpoints=${members[0]!.clientUrl}`, `--cacert=${caFile}`, '--user=root:pw'];
});

after(async () => {
  listener.close();
  await Promise.all(members.map((member) => member.kill9()));
});

test('doctor, top and preflight ask at the secure URL, and say whom they did not ask', async () => {
  const rolesIn = (json: string): string[] =>
    (JSON.parse(json) as { members: { role: string }[] }).members.map(({ role }) =>
      role.replace(/leader|follower/, 'voter'),
    );
  await eventually(async () => {
    const { stdout } = await tool('quoinctl', [...flags, 'doctor', '--json']);
    assert.deepEqual(rolesIn(stdout), ['voter', 'voter', 'not asked']);
    assert.match(stdout, /m2: credentials are not sent to a URL without TLS/);
    assert.doesNotMatch(stdout, /"(member-(closed|not-asked)|advertised-url-wrong|quorum-[\w-]+)"/);
  });
  const top = await tool('quoinctl', [...flags, 'top', '--once', '--write-out=json']);
  assert.deepEqual(rolesIn(top.stdout), ['voter', 'voter', 'no TLS']);
  assert.match((await tool('quoinctl', [...flags, 'preflight'])).stdout, /m2 .*--endpoints/);
  assert.equal(plainConnections, 0);
});

/** Counts the calls of a method at the member that advertises both URLs. */
async function callsAtSecond(method: string): Promise<number> {
  const { body } = await httpGet(`${members[1]!.clientUrl}/metrics`, 5000, { ca: caFile });
  const pattern = new RegExp(`^grpc_server_started_total\\{.*grpc_method="${method}".* (\\d+)$`, 'm');
  return Number(pattern.exec(body)?.[1] ?? 0);
}

test('so does the console', async (t) => {
  const before = await callsAtSecond('Status');
  const child = spawn(join(REPOSITORY_ROOT, 'bin/quoinctl'), [...flags, 'console']);
  t.after(() => child.kill('SIGKILL'));
  await eventually(async () => (await callsAtSecond('Status')) > before);
  assert.equal(plainConnections, 0);
});

test('a client follows the member list and DNS to no plain URL that its user did not name', async (t) => {
  const [first, second] = members.map(({ endpoint }) => endpoint) as [string, string];
  await using client = connect({
    endpoints: [first, `http://127.0.0.1:${await freePort()}`],
    tls: { caFile },
    user: ROOT,
  });
  await client.syncEndpoints();
  assert.deepEqual(new Set(client.endpoints), new Set([first, second]));

  const records = [{ host: 'localhost', port: Number(new URL(plain).port) }];
  const dns = await DnsServer.serve((name) => (name.startsWith('_etcd-client.') ? records : []));
  t.after(() => dns.close());
  const discovery = { domain: 'example.test', servers: [dns.address] };
  await using lost = connect({ discovery, tls: { caFile }, user: ROOT, offlineMs: 200 });
  await eventually(() => assert.rejects(lost.get('key'), /only plain endpoints/));
  assert.equal(plainConnections, 0);
});

test('nor does the gRPC proxy', async (t) => {
  // The proxy has no login with which to read the member list.
  await using root = connect({ endpoints: members[0]!.clientUrl, tls: { caFile }, user: ROOT });
  await root.auth.disable();
  const sync = '--endpoints-auto-sync-interval=50ms';
  const proxy = await ProxyProcess.launch('grpc-proxy', [...flags.slice(0, 2), sync]);
  t.after(() => proxy.stop('SIGKILL'));
  await using client = connect(proxy.endpoint);
  await eventually(async () => {
    // Each sync makes the proxy begin with the first member again.
    await Promise.all(members.map(({ name }) => client.put(name, 'value')));
    return (await callsAtSecond('Put')) > 0;
  });
  assert.equal(plainConnections, 0);
  await root.auth.enable();
});
