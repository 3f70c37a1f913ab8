import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '../../support/harness/index.ts';
import { failureOf, runScenarios, type Scenarios } from './scenarios.ts';

const scenarios: Scenarios = {
  'a key ends with its lease': async ({ client, keys }) => {
    const lease = await client.lease();
    await keys.put('a', '1', { lease });
    assert.equal((await keys.get('a'))?.lease, lease.id);
    await lease.revoke();
    assert.equal(await keys.get('a'), undefined);
    assert.equal(lease.isAlive, false);
    assert.equal((lease.signal.reason as Error).name, 'LeaseLostError');
  },
  'it outlives its time, as it is kept alive': async ({ client, keys }) => {
    // If the machine stalls for the whole TTL, the lease rightly expires, and the attempt begins again.
    await eventually(async () => {
      await using lease = await client.lease({ ttl: 2 });
      await keys.put('a', '1', { lease });
      await sleep(lease.ttl * 1000 + 1500);
      assert.equal(lease.isAlive, true);
      assert.equal((await keys.get('a'))?.value, '1');
    });
  },
  'it is lost when somebody else revokes it': async ({ client }) => {
    const lease = await client.lease({ ttl: 2 });
    const lost = new Promise((resolve) => lease.signal.addEventListener('abort', resolve));
    await client.rpc.lease.revoke({ id: lease.id });
    await lost;
    assert.equal(lease.isAlive, false);
    assert.equal(lease.remainingMs, 0);
  },
  'a lease that is released ends by itself': async ({ client, keys }) => {
    const lease = await client.lease({ ttl: 1 });
    await keys.put('a', '1', { lease });
    lease.release();
    assert.equal(lease.signal.aborted, true);
    await eventually(async () => assert.equal(await keys.get('a'), undefined));
  },
  'await using revokes': async ({ client, keys }) => {
    {
      await using lease = await client.lease();
      await keys.put('a', '1', { lease });
    }
    assert.equal(await keys.get('a'), undefined);
  },
  'a put with a lease that does not exist is refused': async ({ keys }) => {
    const error = await failureOf(keys.put('a', '1', { lease: 12345n }));
    assert.equal(error['reason'], 'LEASE_NOT_FOUND');
    assert.equal(error['code'], 5);
  },
  'a put keeps the lease if told so': async ({ client, keys }) => {
    const lease = await client.lease();
    await keys.put('a', '1', { lease });
    await keys.put('a', '2', { keepLease: true });
    assert.equal((await keys.get('a'))?.lease, lease.id);
    await keys.put('a', '3');
    assert.equal((await keys.get('a'))?.lease, 0n);
    await lease.revoke();
  },
  'a time that is none is refused': async ({ client }) => {
    for (const ttl of [0, -1, Number.NaN]) {
      assert.equal((await failureOf(client.lease({ ttl })))['reason'], 'INVALID_ARGUMENT');
    }
  },
};

runScenarios('leases', scenarios);
