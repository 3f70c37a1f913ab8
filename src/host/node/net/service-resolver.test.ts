import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { DnsServer } from '../../../../tests/support/fixtures/dns-server.js';
import { NodeServiceResolver } from './service-resolver.js';

const RECORDS = [
  { host: 'one.test', port: 2380 },
  { host: 'two.test', port: 2390 },
];

let server: DnsServer;
let resolver: NodeServiceResolver;

before(async () => {
  server = await DnsServer.serve((name) => (name === '_etcd-server._tcp.example.test' ? RECORDS : undefined));
  resolver = new NodeServiceResolver([server.address]);
});
after(() => server.close());

test('the records of a service', async () => {
  const records = await resolver.services('_etcd-server._tcp.example.test');
  assert.deepEqual(
    records.sort((a, b) => a.port - b.port),
    [
      { host: 'one.test', port: 2380, priority: 1, weight: 10 },
      { host: 'two.test', port: 2390, priority: 1, weight: 10 },
    ],
  );
});

test('a service that is not there', async () => {
  const name = '_etcd-server._tcp.other.test';
  await assert.rejects(resolver.services(name), {
    message: `lookup ${name} on ${server.address}: no such host`,
  });
});

test('addresses are as the system knows them', async () => {
  assert.match(await resolver.address('localhost'), /^(127\.0\.0\.1|::1)$/);
});
