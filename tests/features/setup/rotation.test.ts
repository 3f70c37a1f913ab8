/** Users with certificates, and the replacement of the secret, on a cluster of `init` and `join`. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { connect as connectHttp2 } from 'node:http2';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { connect } from 'node:tls';
import {
  type ClusterFile,
  issueTls,
  readClusterFile,
  rootPasswordOf,
} from '../../../src/host/cluster-file/index.ts';
import { connect as connectClient } from '../../../src/host/node/client/connect.ts';
import { connectRpc } from '../../../src/host/node/client/rpc-client.ts';
import { PutRequest } from '../../../src/rpc/wire/index.ts';
import { eventually, TestAuthority, tempDir, WAIT_TIMEOUT_MS } from '../../support/harness/index.ts';
import { output, rotateAll, run, SetupHost } from './hosts.ts';

const folder = tempDir('rotation');
const at = (name: string): string => join(folder, name);
const tlsOf = (name: string) => ({
  ca: readFileSync(at(`${name}/ca.crt`)),
  cert: readFileSync(at(`${name}/client.crt`)),
  key: readFileSync(at(`${name}/client.key`)),
});
const urlOf = (host: SetupHost): string => `https://${host.address}`;
const as = (name: string, ...words: string[]) =>
  run('quoinctl', [`--cluster-file=${at(name)}`, '--command-timeout=30s', '--dial-timeout=30s', ...words]);

/** Puts keys without ever repeating a request, as kube-apiserver does. The result stops that, and resolves with the count. */
function keepPutting(t: TestContext, host: SetupHost, name: string): () => Promise<number> {
  const session = connectHttp2(urlOf(host), tlsOf(name)).on('error', () => {});
  t.after(() => session.destroy());
  let [count, isStopped] = [0, false];
  const put = async (): Promise<void> => {
    const body = PutRequest.toBytes(
      PutRequest.create({ key: Buffer.from(`/${name}/${host.name}/${count++}`) }),
    );
    const headers = {
      ':method': 'POST',
      ':path': '/etcdserverpb.KV/Put',
      'content-type': 'application/grpc',
    };
    const stream = session.request(headers).resume();
    const seen: Record<string, string> = {};
    for (const event of ['response', 'trailers']) stream.on(event, (each) => Object.assign(seen, each));
    await once(stream.end(Buffer.concat([Buffer.of(0, 0, 0, 0, body.length), body])), 'close');
    assert.equal(seen['grpc-status'], '0', seen['grpc-message']);
  };
  const putting = (async () => {
    while (!isStopped) await put();
  })();
  putting.catch(() => {});
  return async () => {
    isStopped = true;
    await putting;
    return count;
  };
}

async function checkCertificates(t: TestContext, hosts: readonly SetupHost[]): Promise<void> {
  const [a, b] = hosts as [SetupHost, SetupHost];
  const printed = await a.ctl('user', 'add', 'kube', '--admin', '--cert', at('kube'));
  assert.match(
    printed,
    /--etcd-servers=https:.*,.*\n.*--etcd-cafile=.*\n.*--etcd-certfile=.*\n.*--etcd-keyfile=/,
  );
  const stops = hosts.map((host) => keepPutting(t, host, 'kube'));
  await a.ctl('user', 'add', 'app', '--readwrite=/app/', `--cert=${at('app')}`);
  const { serial } = JSON.parse(await b.ctl('cert', 'issue', 'app', at('app2'), '-w=json'));
  assert.match((await as('app/access.quoin', 'get', '/other')).stderr, /permission denied/);
  assert.match((await as('kube/access.quoin', 'cert', 'issue', 'app', at('x'))).stderr, /needs the secret/);
  assert.match(
    (await run('quoinctl', [`--cluster-file=${a.file}`, 'cert', 'issue', 'app', at('kube')])).stderr,
    /exists already/,
  );

  const client = connectClient({ endpoints: [urlOf(b)], tls: tlsOf('app2'), timeoutMs: WAIT_TIMEOUT_MS });
  t.after(() => client.close());
  const events = client
    .watch({ key: '/app/a', from: 1, signal: AbortSignal.timeout(WAIT_TIMEOUT_MS) })
    [Symbol.asyncIterator]();
  await client.put('/app/a', '1');
  await events.next();
  const ended = assert.rejects(events.next(), /withdrawn/);
  assert.equal((await as('kube/access.quoin', 'cert', 'withdraw', serial)).code, 0);
  await ended;
  await assert.rejects(client.put('/app/a', '2'), /withdrawn/);
  client.close();
  assert.equal((await as('app/access.quoin', 'put', '/app/a', '3')).stdout, 'OK\n');

  await as('kube/access.quoin', 'user', 'delete', 'app');
  await a.ctl('user', 'add', 'app:secret', '--admin');
  assert.match((await as('app/access.quoin', 'get', '/app/a')).stderr, /withdrawn/);
  assert.match(await a.ctl('cert', 'list'), /^\w+ kube\n$/);
  const foreign = await (await TestAuthority.make('other')).issue({ subject: 'CN=kube' });
  const asForeign = [`--cert=${foreign.cert}`, `--key=${foreign.key}`, 'get', '/app/a'];
  assert.match((await as('kube/access.quoin', ...asForeign)).stderr, /user name is empty/);
  assert.equal((await as('kube/access.quoin', '--user=app:secret', ...asForeign)).stdout, '/app/a\n3\n');
  assert.equal(await isAdmitted(a, tlsOf('kube')), false, "a user's certificate opens no peer port");
  // Users and roles have changed many times meanwhile.
  for (const stop of stops) assert.ok((await stop()) > 0);
}

function dialPeerPort(host: SetupHost, pair: object) {
  const socket = connect({
    ...pair,
    host: '127.0.0.1',
    port: Number(host.address.split(':')[1]) + 1,
    rejectUnauthorized: false,
  });
  socket.on('error', () => {});
  return socket;
}

async function isAdmitted(host: SetupHost, pair: object): Promise<boolean> {
  const socket = dialPeerPort(host, pair);
  socket.write('GET /members HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n');
  return (await socket.toArray().catch(() => [])).join('').startsWith('HTTP/1.1 200');
}

async function refusal(host: SetupHost, step: string, ...more: string[]): Promise<string> {
  const before = readFileSync(host.file, 'utf8');
  const { code, stdout, stderr } = await host.rotate(step, ...more);
  assert.equal(code, 1, stdout + stderr);
  assert.equal(readFileSync(host.file, 'utf8'), before);
  return stderr;
}

async function rotate(t: TestContext, [d, ...hosts]: readonly SetupHost[], old: ClusterFile): Promise<void> {
  const [a, b, c] = hosts as [SetupHost, SetupHost, SetupHost];
  for (const name of ['new', 'other']) writeFileSync(at(name), await a.ctl('cluster-file', '--new-secret'));
  const next = `--cluster-file=${at('new')}`;
  assert.match(await refusal(a, 'trust', `--cluster-file=${b.file}`), /no new secret/);
  await c.kill();
  assert.match(
    await eventually(() =>
      refusal(a, 'trust', next).then((text) => (/remove c/.test(text) ? text : assert.fail(text))),
    ),
    /not respond/,
  );
  await c.start().voters('abc');
  assert.match(await rotateAll([a], 'trust', next), /same command on (b, c|c, b)/);
  assert.match(
    await refusal(b, 'trust', `--cluster-file=${at('other')}`),
    /another secret is unfinished on a/,
  );
  assert.match(await refusal(a, 'present', '--yes'), /Run "quoin rotate trust" on (b, c|c, b)/);
  await rotateAll([a, b, c], 'trust', next);
  assert.match(await d!.refusal('join', `--cluster-file=${at('old')}`), /another step of a rotation/);
  assert.match(
    (await as('kube/access.quoin', 'doctor', '--hashes=false')).stdout,
    /"quoin rotate present" on/,
  );

  await b.ctl('user', 'add', 'new-kube', '--admin', `--cert=${at('new-kube')}`);
  const stops = hosts.map((host) => keepPutting(t, host, 'new-kube'));
  const user = { name: 'app', password: 'secret' };
  const client = connectRpc({
    endpoints: hosts.map(urlOf),
    tls: { ca: tlsOf('new-kube').ca },
    user,
    timeoutMs: WAIT_TIMEOUT_MS,
  });
  t.after(() => client.close());
  let isStopped = false;
  const byPassword = (async () => {
    while (!isStopped) await client.rpc.kv.put({ key: Buffer.from('/app/b') });
  })();
  byPassword.catch(() => {});
  const oldSockets = [
    dialPeerPort(a, await issueTls(old, 'peer', [])),
    connect({ ...tlsOf('kube'), host: '127.0.0.1', port: Number(a.address.split(':')[1]) }),
  ];
  const closed = oldSockets.map(
    (socket) =>
      new Promise((resolve) =>
        socket
          .on('error', () => {})
          .resume()
          .on('close', resolve),
      ),
  );
  // This request stays open, so the peer port keeps the connection.
  oldSockets[0]!.write('GET /members HTTP/1.1\r\n');

  assert.match(await refusal(a, 'present'), /ca.crt that has both CAs.*--yes/s);
  await Promise.all(hosts.map((host) => rotateAll([host], 'present', '--yes')));
  assert.match(await refusal(a, 'drop'), /have no other: kube\.\n.*connected with one now: kube\./);
  assert.ok(oldSockets.every(({ destroyed }) => !destroyed));
  await rotateAll([a], 'drop', '--yes');
  await Promise.race([
    Promise.all(closed),
    once(AbortSignal.timeout(10_000), 'abort').then(() => assert.fail('an old connection is open')),
  ]);
  assert.equal(await a.ctl('put', 'root', 'still has the former password'), 'OK\n');
  const last = await rotateAll([b, c], 'drop', '--yes');
  assert.match(
    last,
    /finished. Root has the password of the new.*Holders of the role root: app, kube, new-kube, root/s,
  );
  isStopped = true;
  await byPassword;
  for (const [i, stop] of stops.entries()) {
    const count = await stop();
    assert.match(
      await a.ctl('get', '--prefix', `/new-kube/${hosts[i]!.name}/`, '--count-only', '-w=fields'),
      new RegExp(`"Count" : ${count}\\b`),
    );
  }
}

test('users log in by certificates, and the secret is replaced under their writes', async (t) => {
  const hosts = await SetupHost.prepare(t, 'abcd');
  const [a, b, c, d] = hosts as [SetupHost, SetupHost, SetupHost, SetupHost];
  await a.init(`--backup-url=${at('archive')}`);
  await Promise.all([b.join(a), c.join(a)]);
  await c.voters('abc');
  await checkCertificates(t, [a, b, c]);
  const old = readClusterFile(a.file);
  copyFileSync(a.file, at('old'));
  writeFileSync(at('old-backup'), await a.ctl('cluster-file', '--backup-only'));
  await eventually(() => output('quoinutl', [`--cluster-file=${at('old-backup')}`, 'backup', 'verify']));
  await rotate(t, [d, a, b, c], old);

  assert.match(readFileSync(b.file, 'utf8'), /^format: 1$/m);
  assert.equal(await isAdmitted(b, await issueTls(old, 'peer', [])), false);
  assert.equal(await isAdmitted(b, await issueTls(readClusterFile(at('new')), 'peer', [])), true);
  assert.match(await d.refusal('join', `--cluster-file=${at('old')}`), /of another cluster/);
  assert.match(
    (await as('new', `--user=root:${rootPasswordOf(old)}`, 'get', 'a')).stderr,
    /authentication failed/,
  );
  assert.match(
    (await as('kube/access.quoin', `--cacert=${a.folder}/etc/ca.crt`, 'get', 'a')).stderr,
    /user name is empty/,
  );
  const { revision } = JSON.parse((await as('new', 'put', 'last', '1', '-w=json')).stdout).header;
  await eventually(async () =>
    assert.match(
      await output('quoinutl', [`--cluster-file=${at('new')}`, 'backup', 'verify']),
      new RegExp(`intact.*to revision ${revision} `, 's'),
    ),
  );
  assert.notEqual(
    (await run('quoinutl', [`--cluster-file=${at('old')}`, 'restore', `--output=${at('old.db')}`])).code,
    0,
  );
  assert.doesNotMatch((await as('new', 'doctor', '--hashes=false')).stdout, /rotation/);

  await a.ctl('snapshot', 'save', at('saved.db'));
  assert.match(
    await d.refusal('init', `--restore-from=${at('saved.db')}`, `--cluster-file=${at('old')}`),
    /has been replaced/,
  );

  copyFileSync(at('old'), b.file);
  await b.logs(/no step of a rotation/);
  assert.match((await as('new', 'doctor', '--hashes=false')).stdout, /has a cluster file with other secrets/);
});
