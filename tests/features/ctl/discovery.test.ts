/**
 * Members found by DNS: lines for etcdctl and quoinctl in a namespace with a DNS server of its own. It has no network but
 * loopback: no other server can be asked.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { DnsServer, KNOWN_HOST, type Services } from '../../support/fixtures/dns-server.js';
import { removeDir, skipWithoutServer, tempDir } from '../../support/harness/index.js';
import { skipWithoutNamespaces } from '../e2e/namespaces.js';
import { DISCOVERY, SECURE_DISCOVERY } from './lines/discovery.js';
import { besideEtcd, besideRecorded } from './suites.js';

/** The domain says where its one member serves, and which service it is: `plain2379.etcd.test`. */
const SERVICES: Readonly<Record<string, string>> = {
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
} else {
  const skip = skipWithoutServer('quoin') || skipWithoutNamespaces('--mount', '--net');
  test('members are found by DNS', { skip }, () => {
    const folder = tempDir('dns');
    const settings = join(folder, 'resolv.conf');
    writeFileSync(settings, 'nameserver 127.0.0.1\n');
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
