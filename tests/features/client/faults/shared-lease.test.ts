/** A client gives up without learning the outcome, and the retry goes through a second client with the same lease. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Client, HoldOptions, Lock } from '../../../../src/programs/exports/client.ts';
import { simulate } from '../../../../src/programs/exports/testing.ts';

const RECIPES: Record<string, (client: Client, options: HoldOptions) => Promise<Lock>> = {
  lock: (client, options) => client.lock('job', options),
  leadership: (client, options) => client.election('job').campaign('me', options),
  barrier: (client, options) => client.barrier('job').hold(options),
};

for (const [name, acquire] of Object.entries(RECIPES)) {
  test(`a clean-up leaves the ${name} to another client that shares the lease`, async () => {
    await using cluster = await simulate(3, { seed: 1 });
    const [first, second] = [cluster.client(), cluster.client()];
    const lease = await first.lease({ ttl: 600 });
    cluster.cutOff(first, { silently: true });
    await assert.rejects(acquire(first, { lease, timeoutMs: 500 }));
    const held = await acquire(second, { lease: await second.adoptLease(lease.id) });
    cluster.reconnect(first);
    await cluster.advance(20_000);
    assert.ok(held.isHeld);
    await assert.rejects(acquire(first, { lease }), { reason: 'CONFLICT' });
    await assert.rejects(acquire(cluster.client(), { timeoutMs: 3000 }));
    await held.release();
    assert.ok((await acquire(first, { lease })).isHeld);
  });
}
