/**
 * Members found by DNS: lines for etcdctl and quoinctl in a namespace with a DNS server of its own. It has no network but
 * loopback: no other server can be asked.
 */
import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { connect } from '../../../src/programs/exports/client.ts';
import { DnsServer, KNOWN_HOST, type Services } from '../../support/fixtures/dns-server.ts';
import {
  MemberProcess,
  REPOSITORY_ROOT,
  removeDir,
  skipWithoutServer,
  tempDir,
} from '../../support/harness/index.ts';
import { skipWithoutNamespaces } from '../e2e/namespaces.ts';
import { ProxyProcess } from '../proxy/proxy-process.ts';
import { DISCOVERY, SECURE_DISCOVERY } from './lines/discovery.ts';
import { besideEtcd, besideRecorded } from './suites.ts';

/** The domain says where its one member serves, and which service it is: `plain2379.etcd.test`. */
const SERVICES: Readonly<Record<string, string>> = {
  '_etcd-server': 'peer',
  '_etcd-client': 'plain',
  '_etcd-client-ssl': 'secure',
  '_etcd-client-blue': 'blue',
};

const services: Services = (name) => {
  const [, service, kind, port] = /^([\w-]+)\._tcp\.([a-z]+)(\d+)\.etcd\.test$/.exec(name) ?? [];
  return service !== undefined && SERVICES[service] === kind
    ? [{ host: KNOWN_HOST, port: Number(port) }]
    : undefined;
};

if (process.env['QUOIN_OWN_NETWORK'] === '1') {
  let server: DnsServer;
  before(async () => {
    server = await DnsServer.serve(services, 53);
  });
  after(() => server.close());
  besideRecorded([DISCOVERY, SECURE_DISCOVERY]);
  besideEtcd([DISCOVERY, SECURE_DISCOVERY]);
  test('a member, the client, quoinctl and a proxy complete a short domain from the search list', async (t) => {
    const member = await MemberProcess.prepare('quoin');
    const [peer, client] = [member.peerUrl, member.clientUrl].map((url) => new URL(url).port);
    const flags = member.flags().filter((flag) => !flag.startsWith('--initial-cluster='));
    member.flags = () => [...flags, `--discovery-srv=peer${peer}`];
    t.after(() => member.stop());
    await member.start();
    const domain = `plain${client}`;
    const direct = connect({ discovery: domain });
    t.after(() => direct.close());
    await direct.put('k', 'v');
    const ctl = join(REPOSITORY_ROOT, 'bin/quoinctl');
    assert.equal(
      (await promisify(execFile)(ctl, [`--discovery-srv=${domain}`, 'get', 'k'])).stdout,
      'k\nv\n',
    );
    const proxy = await ProxyProcess.launch('grpc-proxy', [
      `--discovery-srv=${domain}`,
      '--insecure-discovery',
    ]);
    t.after(() => proxy.stop('SIGKILL'));
    assert.match(proxy.log, new RegExp(`discovered cluster from SRV.*${KNOWN_HOST}:${client}`));
  });
} else {
  const skip = skipWithoutServer('quoin') || skipWithoutNamespaces('--mount', '--net');
  test('members are found by DNS', { skip }, () => {
    const folder = tempDir('dns');
    const settings = join(folder, 'resolv.conf');
    writeFileSync(settings, 'nameserver 127.0.0.1\nsearch other.test etcd.test\n');
    const env: NodeJS.ProcessEnv = { ...process.env, QUOIN_OWN_NETWORK: '1' };
    // It would make the tests within report to the runner, and end well whatever came.
    delete env['NODE_TEST_CONTEXT'];
    const prepare = `ip link set lo up && mount --bind '${settings}' /etc/resolv.conf && exec "$@"`;
    const words = ['--mount', '--net', 'sh', '-c', prepare, 'sh'];
    const file = fileURLToPath(import.meta.url);
    const run = spawnSync('unshare', [...words, process.execPath, file], { env, encoding: 'utf8' });
    removeDir(folder);
    assert.equal(run.status, 0, run.stdout + run.stderr);
  });
}
