import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { REPOSITORY_ROOT } from '../../support/harness/index.ts';

test("Compose's members keep their peer URLs, and listen for peers only on their internal network", () => {
  const text = readFileSync(join(REPOSITORY_ROOT, 'deploy/compose/compose.yaml'), 'utf8');
  const { services, networks } = parse(text, { merge: true });
  assert.equal(networks.peers.internal, true);
  for (const name of ['a', 'b', 'c']) {
    const { environment, networks: joined } = services[name];
    const address = joined.peers.ipv4_address;
    assert.equal(environment.ETCD_INITIAL_ADVERTISE_PEER_URLS, `http://${name}:2380`);
    assert.equal(environment.ETCD_LISTEN_PEER_URLS, `http://${address}:2380`);
    for (const other of ['a', 'b', 'c'])
      assert.ok(services[other].extra_hosts.includes(`${name}:${address}`));
  }
});
