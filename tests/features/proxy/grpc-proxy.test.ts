/** `quoin grpc-proxy` before three members: what it adds to what a member answers. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { type Client, connect } from '../../../src/programs/exports/client.ts';
import {
  ClusterProcess,
  type CommandResult,
  eventually,
  findServer,
  freePort,
  httpGet,
  programUnderTest,
  runCommand,
  skipWithoutServer,
  TestAuthority,
  tempDir,
} from '../../support/harness/index.ts';
import { ProxyProcess } from './proxy-process.ts';

const program = programUnderTest();

describe('quoin grpc-proxy', { skip: skipWithoutServer(program) }, () => {
  let cluster: ClusterProcess;
  let direct: Client;
  const proxies: ProxyProcess[] = [];
  const clients: Client[] = [];

  before(async () => {
    cluster = await ClusterProcess.launch(program);
    direct = connect(cluster.endpoints);
    clients.push(direct);
  });
  after(async () => {
    for (const client of clients) client.close();
    await Promise.all(proxies.filter((proxy) => proxy.isRunning).map((proxy) => proxy.stop('SIGKILL')));
    await cluster.stop();
  });

  async function launch(...flags: string[]): Promise<{ proxy: ProxyProcess; client: Client }> {
    const proxy = await ProxyProcess.launch('grpc-proxy', [`--endpoints=${cluster.endpoints}`, ...flags]);
    const client = connect(proxy.endpoint);
    proxies.push(proxy);
    clients.push(client);
    return { proxy, client };
  }

  test('a killed leader costs callers a delay, and their watches and leases nothing', async () => {
    const { client } = await launch();
    const lease = await client.lease({ ttl: 20 });
    const watches = Array.from({ length: 10 }, () => client.rpc.watch());
    for (const watch of watches) {
      watch.send({ createRequest: { key: Uint8Array.of(119) } });
      assert.equal((await watch.next()).value?.created, true);
    }
    const seen = watches.map(async (watch) => {
      const values: string[] = [];
      for await (const { events } of watch) {
        for (const { kv } of events) values.push(Buffer.from(kv!.value).toString());
        if (values.at(-1) === 'end') return values;
      }
      throw new Error('the stream has ended');
    });
    const name = Buffer.from('election');
    await client.rpc.election.campaign({ name, lease: lease.id, value: Buffer.from('first') });
    const observer = client.rpc.observe({ name });
    assert.equal(Buffer.from((await observer.next()).value!.kv!.value).toString(), 'first');
    const written: string[] = [];
    const put = async (value: string): Promise<void> => {
      await client.put('w', value);
      written.push(value);
    };
    await put('before');
    const leader = await cluster.leader();
    await leader.kill9();
    assert.equal((await client.get('w'))?.value, 'before');
    await put('between');
    await leader.start();
    await put('end');
    for (const values of await Promise.all(seen)) assert.deepEqual(values, written);
    const leading = (await client.rpc.election.leader({ name })).kv!;
    const own = { name, key: leading.key, rev: leading.createRevision, lease: leading.lease };
    assert.equal(Buffer.from(leading.value).toString(), 'first');
    await client.rpc.election.proclaim({ leader: own, value: Buffer.from('second') });
    // The present leader comes from each member that is asked, and not again from the proxy.
    assert.equal(Buffer.from((await observer.next()).value!.kv!.value).toString(), 'second');
    observer.cancel();
    assert.equal(lease.isAlive, true);
    await lease.revoke();
  });

  test('callers of a namespace see their keys alone, under the names that they gave them', async () => {
    const { client } = await launch('--namespace=space/');
    await direct.put('outside', 'x');
    const watch = client.watch({ key: 'a' });
    await watch.started;
    await client.put('a', '1');
    assert.equal((await watch.next()).value?.key, 'a');
    watch.close();
    assert.equal((await direct.get('space/a'))?.value, '1');
    assert.deepEqual(await client.keys(), ['a']);
    const lock = await client.lock('l');
    assert.equal(await client.tryLock('l'), undefined);
    await lock.release();
    assert.equal(await client.deleteAll(), 1);
    assert.equal((await direct.get('outside'))?.value, 'x');
  });

  test('proxies register themselves, and the member list shows them instead of the members', async () => {
    const flags = ['--resolver-prefix=proxies', '--resolver-ttl=10'];
    const [one, two] = await Promise.all(
      ['one:1', 'two:2'].map((address) => launch(...flags, `--advertise-client-url=${address}`)),
    );
    const urls = async (): Promise<string[]> =>
      (await one!.client.members.list()).flatMap(({ clientUrls }) => clientUrls).sort();
    await eventually(async () => assert.deepEqual(await urls(), ['one:1', 'two:2']));
    const entry = JSON.parse((await direct.get('proxies/one:1'))!.value) as Record<string, unknown>;
    assert.deepEqual([entry['Op'], entry['Addr']], [0, 'one:1']);
    await two!.proxy.stop();
    assert.equal(await direct.get('proxies/two:2'), undefined);
  });

  test('health, its own metrics and those of a member', async () => {
    const { proxy, client } = await launch();
    await Promise.all(Array.from({ length: 50 }, () => client.get('a', { serializable: true })));
    const at = (path: string) => httpGet(`http://${proxy.endpoint}${path}`);
    assert.equal((await at('/health')).body, '{"health":"true","reason":""}');
    assert.equal((await at('/proxy/health')).status, 200);
    assert.match((await at('/metrics')).body, /^etcd_server_has_leader 1$/m);
    for (const path of ['/metrics', '/proxy/metrics']) {
      const small = await fetch(`http://${proxy.endpoint}${path}`, {
        headers: { 'Accept-Encoding': 'gzip' },
      });
      assert.equal(small.headers.get('content-encoding'), 'gzip');
      assert.match(await small.text(), /^grpc_server_started_total/m);
    }
    const own = (await at('/proxy/metrics')).body;
    assert.match(own, /^quoin_build_info\{version="\d/m);
    assert.match(own, /^etcd_grpc_proxy_watchers_coalescing_total 0$/m);
    assert.match(own, /^etcd_grpc_proxy_cache_hits_total [1-9]/m);
    assert.match(own, /grpc_server_handled_total\{grpc_code="OK",grpc_method="Range".* 50$/m);
  });

  test('requests are logged if that is enabled, without passwords', async () => {
    const { proxy, client } = await launch('--experimental-enable-grpc-logging');
    await client.put('logged', 'value');
    await client.rpc.auth.authenticate({ name: 'u', password: 'hidden' }).catch(() => {});
    assert.match(proxy.log, /"grpc\.request\.content":"\{\\"key\\":\\"bG9nZ2Vk\\".*"grpc\.method":"Put"/);
    assert.match(proxy.log, /"grpc\.response\.content".*"grpc\.method":"Put"/);
    assert.match(proxy.log, /"grpc\.method":"Authenticate"/);
    assert.doesNotMatch(proxy.log, /hidden|aGlkZGVu/);
  });

  test('serializable reads do not go back in time if ordering is enabled', async () => {
    const { client } = await launch('--experimental-serializable-ordering');
    for (let i = 0; i < 50; i++) {
      await client.put('ordered', String(i));
      assert.equal((await client.get('ordered', { serializable: true }))?.value, String(i));
    }
  });

  test('TLS for callers', async () => {
    const authority = await TestAuthority.make('proxy');
    const { cert, key } = await authority.issue();
    const { proxy } = await launch(`--cert-file=${cert}`, `--key-file=${key}`);
    const client = connect({ endpoints: proxy.endpoint, tls: { caFile: authority.ca } });
    clients.push(client);
    await client.put('tls', 'yes');
    assert.equal((await direct.get('tls'))?.value, 'yes');
    const health = await httpGet(`https://${proxy.endpoint}/health`, 5000, { ca: authority.ca });
    assert.equal(health.status, 200);
    const folder = tempDir('proxy');
    const self = await launch('--auto-tls', `--data-dir=${folder}`);
    const trusting = connect({ endpoints: self.proxy.endpoint, tls: { skipVerify: true } });
    clients.push(trusting);
    assert.equal((await trusting.get('tls'))?.value, 'yes');
  });

  test("a revocation closes a caller's connection", async () => {
    const authority = await TestAuthority.make('proxy');
    const [{ cert, key }, leaked] = await Promise.all([authority.issue(), authority.issue()]);
    const crl = `${authority.folder}/crl`;
    await authority.revoke(crl, []);
    const checks = [`--trusted-ca-file=${authority.ca}`, `--client-crl-file=${crl}`];
    const { proxy } = await launch(`--cert-file=${cert}`, `--key-file=${key}`, ...checks);
    const tls = { caFile: authority.ca, certFile: leaked.cert, keyFile: leaked.key };
    const client = connect({ endpoints: proxy.endpoint, tls });
    clients.push(client);
    await client.put('revoked', 'not yet');
    await authority.revoke(crl, [leaked.serial]);
    await eventually(() => proxy.log.includes('closed the connections of a revoked certificate'));
    await assert.rejects(client.get('revoked', { timeoutMs: 500 }));
  });
});

describe("quoin grpc-proxy's command line", () => {
  /** Nothing listens at the members' address. */
  async function run(...words: string[]): Promise<CommandResult> {
    const addresses = [
      `--endpoints=127.0.0.1:${await freePort()}`,
      `--listen-addr=127.0.0.1:${await freePort()}`,
    ];
    return runCommand(findServer('quoin')!, ['grpc-proxy', 'start', ...addresses, ...words]);
  }

  test('--help has each flag of etcd with an example', async () => {
    const { stdout } = await run('--help');
    const flags = [...stdout.matchAll(/^ {2}--([\w-]+).*\n.*Example: --([\w-]+)/gm)];
    assert.deepEqual(
      flags.map(([, name]) => name),
      flags.map(([, , example]) => example),
    );
    assert.equal(flags.length, 39);
  });

  for (const [words, message] of [
    [['--resolver-prefix=x'], 'invalid resolver-ttl 0'],
    [['--resolver-ttl=3'], 'invalid resolver-prefix ""'],
    [['--tls-min-version=foo'], 'tls-min-version is invalid: unexpected TLS version "foo"'],
    [['--auto-tls', '--self-signed-cert-validity=0'], 'selfSignedCertValidity is invalid'],
    [['--cert-file=x'], 'KeyFile and CertFile must both be present'],
    [['--listen-addr=foo'], 'failed to validate listen address: foo'],
    [['--namespace'], 'flag needs an argument: --namespace'],
  ] as const) {
    test(`${words.join(' ')} is refused`, async () => {
      const { code, stderr } = await run(...words);
      assert.equal(code, 1);
      assert.ok(stderr.includes(message), stderr);
    });
  }

  test('a certificate for the members that names a user is refused', async () => {
    const authority = await TestAuthority.make('proxy');
    const { cert, key } = await authority.issue({ commonName: 'root' });
    const { code, stderr } = await run(`--cert=${cert}`, `--key=${key}`, `--cacert=${authority.ca}`);
    assert.equal(code, 1);
    assert.match(stderr, /cert has non empty Common Name \(root\)/);
  });
});
