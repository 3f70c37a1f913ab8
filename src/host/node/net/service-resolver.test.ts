import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { DnsServer } from '../../../../tests/support/fixtures/dns-server.ts';
import { NodeServiceResolver, searchListOf } from './service-resolver.ts';

const RECORDS = [
  { host: 'one.test', port: 2380 },
  { host: 'two.test', port: 2390 },
];

let server: DnsServer;
let resolver: NodeServiceResolver;

before(async () => {
  server = await DnsServer.serve((name) => (name === '_etcd-server._tcp.example.test' ? RECORDS : undefined));
  resolver = new NodeServiceResolver([server.address], () => []);
});
after(() => server.close());

async function recordsOf(from: NodeServiceResolver, name: string) {
  const [outcome] = await from.services([name]);
  if (outcome!.status === 'rejected') throw outcome.reason;
  return outcome.value;
}

test('the records of a service', async () => {
  const records = await recordsOf(resolver, '_etcd-server._tcp.example.test');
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
  await assert.rejects(recordsOf(resolver, name), {
    message: `lookup ${name} on ${server.address}: no such host`,
  });
});

test('the search list is tried in order, and only for a relative name that does not exist', async (t) => {
  const asked = new Set<string>();
  const ports: Record<string, number> = {
    's.b.test': 1,
    's.c.test': 2,
    both: 3,
    'both.a.test': 4,
    'empty.a.test': 5,
  };
  const dns = await DnsServer.serve((name) => {
    asked.add(name);
    if (name === 'broken' || name === 'half.a.test') throw new Error('the server fails');
    if (name === 'empty') return [];
    return name in ports ? [{ host: 'one.test', port: ports[name]! }] : undefined;
  });
  t.after(() => dns.close());
  const tooLong = `${'x'.repeat(64)}.test`;
  const searching = new NodeServiceResolver([dns.address], () => [tooLong, 'a.test', 'b.test', 'c.test']);
  const lookUp = async (name: string) => {
    asked.clear();
    const outcome = await recordsOf(searching, name).then(
      ([record]) => record!.port,
      ({ message }) => message.replace(`lookup ${name} on ${dns.address}: `, ''),
    );
    return [outcome, ...asked];
  };
  assert.deepEqual(await lookUp('s'), [1, 's', 's.a.test', 's.b.test']);
  assert.deepEqual(await lookUp('both'), [3, 'both']);
  assert.deepEqual(await lookUp('empty'), [5, 'empty', 'empty.a.test']);
  assert.deepEqual(await lookUp('s.'), ['no such host', 's']);
  assert.deepEqual(await lookUp('no'), ['no such host', 'no', 'no.a.test', 'no.b.test', 'no.c.test']);
  assert.deepEqual(await lookUp('broken'), ['server misbehaving', 'broken']);
  assert.deepEqual(await lookUp('half'), ['server misbehaving', 'half', 'half.a.test']);

  asked.clear();
  const pair = await searching.services(['s', 'both']);
  assert.deepEqual(
    pair.map(({ status }) => status),
    ['rejected', 'fulfilled'],
  );
  assert.deepEqual([...asked].sort(), ['both', 's'], 'one name that exists ends the search for its pair');
});

test("the search list is the last one in the file, or else the host's domain", () => {
  assert.deepEqual(searchListOf('domain a\nsearch b.\tc . # d\r\n;search e\nsearch\n', 'h.f'), ['b', 'c']);
  assert.deepEqual(searchListOf('search a b\ndomain c d', 'h.f'), ['c']);
  assert.deepEqual(searchListOf('search .', 'h.f'), []);
  assert.deepEqual(searchListOf('options ndots:5', 'h.f.g'), ['f.g']);
  assert.deepEqual(searchListOf('', 'h'), []);
});

test('addresses are as the system knows them', async () => {
  assert.match(await resolver.address('localhost'), /^(127\.0\.0\.1|::1)$/);
});
