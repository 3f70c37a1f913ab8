/** A revocation closes the connections that are already open, and no others. etcd leaves them open. */
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { connect as connectByTls } from 'node:tls';
import { WebSocket } from 'ws';
import { connect } from '../../support/harness/clients/client.ts';
import {
  ClusterProcess,
  channelCredentials,
  eventually,
  httpGet,
  MemberProcess,
  put,
  RawClient,
  TestAuthority,
  type TlsAccess,
  tlsOptions,
} from '../../support/harness/index.ts';

const CLOSED = /closed the connections of a revoked certificate/;
const countOf = (pattern: RegExp, log: string): number => log.split(pattern).length - 1;

/** Opens a watch, a WebSocket and an idle connection. Returns a function that counts those that are still open. */
async function hold(t: TestContext, member: MemberProcess, access: TlsAccess): Promise<() => number> {
  const client = connect(member.endpoint, { credentials: channelCredentials(access) });
  const watch = client.watch();
  const webSocket = new WebSocket(`wss://${member.endpoint}/v3/watch`, tlsOptions(access));
  const idle = connectByTls({ host: '127.0.0.1', port: member.clientPort, ...tlsOptions(access) }).resume();
  t.after(() => {
    client.close();
    webSocket.terminate();
    idle.destroy();
  });
  watch.send({ createRequest: { key: 'k' } });
  await Promise.all([watch.must(), once(webSocket, 'open'), once(idle, 'secureConnect')]);
  let open = 3;
  const noteEnd = (): void => void open--;
  for (const each of [webSocket, idle]) each.on('error', () => {}).on('close', noteEnd);
  void watch.must().catch(noteEnd);
  return () => open;
}

test("a revocation closes a client's connections, also by way of its intermediate CA", async (t) => {
  const authority = await TestAuthority.make('clients');
  const intermediate = await TestAuthority.make('department', { issuer: authority });
  const [own, leaked, below] = await Promise.all([
    authority.issue(),
    authority.issue(),
    intermediate.issue(),
  ]);
  appendFileSync(below.cert, `\n${intermediate.pem}`);
  const crl = join(authority.folder, 'crl');
  await authority.revoke(crl, []);
  const { ca } = authority;
  const member = await MemberProcess.launch('quoin', {
    tls: { clients: { ca, ...own } },
    flags: [
      `--cert-file=${own.cert}`,
      `--key-file=${own.key}`,
      `--trusted-ca-file=${ca}`,
      `--client-crl-file=${crl}`,
    ],
  });
  t.after(() => member.kill9());
  const holders = await Promise.all([own, leaked, below].map((files) => hold(t, member, { ca, ...files })));
  const open = (): string => holders.map((count) => count()).join();

  const failures = (): number => countOf(/failed to reload TLS files/, member.log);
  rmSync(crl);
  await eventually(() => failures() === 1);
  await authority.revoke(`${crl}.whole`, [own.serial], 'der');
  writeFileSync(crl, readFileSync(`${crl}.whole`).subarray(0, 100));
  await eventually(() => failures() >= 2);
  assert.equal(open(), '3,3,3', 'a missing or half-written list closes nothing');

  await authority.revoke(crl, [leaked.serial]);
  await eventually(() => open() === '3,0,3', { details: open });
  await authority.revoke(crl, [new X509Certificate(intermediate.pem).serialNumber]);
  await eventually(() => open() === '3,0,0', { details: open });
  assert.match(member.log, CLOSED);
});

test('a revocation cuts a member off in both directions, and a new certificate brings it back', async (t) => {
  const authority = await TestAuthority.make('peers');
  const pairs = await Promise.all([0, 1, 2].map(() => authority.issue()));
  const listOf = (i: number): string => join(authority.folder, `crl-${i}`);
  for (const i of pairs.keys()) await authority.revoke(listOf(i), []);
  const cluster = await ClusterProcess.prepare('quoin', { tls: { peers: true } });
  t.after(() => cluster.stop('SIGKILL'));
  for (const [i, { cert, key }] of pairs.entries()) {
    const checks = [`--peer-trusted-ca-file=${authority.ca}`, `--peer-crl-file=${listOf(i)}`];
    cluster.members[i]!.addFlags(`--peer-cert-file=${cert}`, `--peer-key-file=${key}`, ...checks);
  }
  await Promise.all(cluster.members.map((member) => member.start()));
  const [stolen, ...others] = [...(await cluster.followers()), await cluster.leader()];
  const { serial, cert } = pairs[cluster.members.indexOf(stolen!)]!;
  // Whoever has stolen a certificate does not install the list.
  for (const each of others) await authority.revoke(listOf(cluster.members.indexOf(each)), [serial]);
  await eventually(() => others.every(({ log }) => CLOSED.test(log)));
  await eventually(() => others.every(({ log }) => /cannot connect to a peer.* revoked/.test(log)));
  const activePeers = async ({ clientUrl }: MemberProcess): Promise<number> =>
    countOf(/^etcd_network_active_peers\{.*\} 1$/m, (await httpGet(`${clientUrl}/metrics`)).body);
  await eventually(async () => (await activePeers(stolen!)) === 0);

  const client = new RawClient(others[1]!.endpoint);
  t.after(() => client.close());
  await eventually(() => put(client, 'secret', 'value'));
  const reader = connect(stolen!.endpoint);
  t.after(() => reader.close());
  await eventually(async () => (await reader.maintenance.status({})).leader === 0n);
  assert.equal((await reader.kv.range({ key: 'secret', serializable: true })).kvs.length, 0);

  await authority.issue({ path: cert.replace(/\.pem$/, '') });
  await cluster.agree();
});
