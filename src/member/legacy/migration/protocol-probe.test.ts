import assert from 'node:assert/strict';
import { test } from 'node:test';
import { usesLegacyProtocol } from './protocol-probe.js';

/** Probes a member that responds to the given paths with the given status, and to all others with 404. */
function probe(statuses: Readonly<Record<string, number>>): Promise<boolean> {
  return usesLegacyProtocol('http://b:1', {
    get: async (url) => ({
      status: statuses[new URL(url).pathname] ?? 404,
      body: '',
      header: () => undefined,
    }),
  });
}

test("a member that responds to probes uses etcd's protocol, and one of release 0.1 does not", async () => {
  assert.equal(await probe({ '/raft/probing': 200 }), false);
  assert.equal(await probe({}), true);
});

test('a cluster counts as legacy while its log may contain legacy entries', async () => {
  assert.equal(await probe({ '/quoin/peer-protocol': 200, '/raft/probing': 200 }), true);
});

test('any other status is an error', async () => {
  await assert.rejects(probe({ '/raft/probing': 503 }), { message: 'http://b:1/raft/probing: status 503' });
});
