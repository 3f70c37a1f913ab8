import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import type { OutgoingRequest } from '../../../base/platform/index.ts';
import { BUSY_LINK_BYTES, PROBE_BYTES } from './detour/limits.ts';
import type { EtcdPeerEnvironment } from './environment.ts';
import { PROBE_MS } from './limits.ts';
import { Prober } from './prober.ts';

test('the periodic probe is large only while the link is quiet', () => {
  const clock = new ManualClock();
  const traffic = { sentBytes: 0, receivedBytes: 0 };
  const sizes: number[] = [];
  const env = {
    clock,
    version: () => '3.6.0',
    self: { memberId: 1n, clusterId: 1n, peerUrls: [] },
    counters: { of: () => traffic },
    requests: { send: ({ body }: OutgoingRequest) => sizes.push((body as Uint8Array).length) },
  };
  const link = { peer: 2n, url: 'http://b', hasExtensions: true, onProbed() {} };
  new Prober(env as unknown as EtcdPeerEnvironment, link);
  for (const bytes of [BUSY_LINK_BYTES - 1, BUSY_LINK_BYTES, 0]) {
    traffic.sentBytes += bytes;
    clock.advance(PROBE_MS);
  }
  assert.deepEqual(sizes, [PROBE_BYTES, 0, PROBE_BYTES]);
});
