import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Exposition } from './exposition.ts';
import { writeNetworkMetrics } from './network-metrics.ts';

test('only a peer that is reached through another has a detour, which names both by their IDs', () => {
  const out = new Exposition();
  const relayTo = (peer: bigint) => (peer === 0x2bn ? 0x3cn : undefined);
  writeNetworkMetrics(out, { counters: { all: () => [] }, connectedSince: () => 0, relayTo }, 0x1an, [
    0x2bn,
    0x3cn,
  ]);
  assert.deepEqual(out.text('').match(/^quoin_network_peer_detour.*/gm), [
    'quoin_network_peer_detour{To="2b",Via="3c"} 1',
  ]);
});
