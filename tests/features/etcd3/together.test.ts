/** While a program moves, some of its processes have npm's `etcd3` and some `quoin/etcd3`: they heed each other. */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as original from 'etcd3';
import * as ours from '../../../src/programs/exports/etcd3.ts';
import { WAIT_TIMEOUT_MS } from '../../support/harness/index.ts';
import { next, type Package } from './scenarios.ts';
import { openQuoin, releaseTimers, stageOn } from './stage.ts';

const PACKAGES = { etcd3: original, 'quoin/etcd3': ours as unknown as Package };

releaseTimers();
describe('etcd3 and quoin/etcd3 together', () => {
  const run = stageOn(openQuoin);
  for (const [first, second] of [
    ['etcd3', 'quoin/etcd3'],
    ['quoin/etcd3', 'etcd3'],
  ] as const) {
    const other = PACKAGES[second];

    test(`a lock held by ${first} is refused to ${second}`, { timeout: WAIT_TIMEOUT_MS }, async () => {
      await run(PACKAGES[first], async ({ client, hosts }) => {
        const neighbour = new other.Etcd3({ hosts });
        const lock = await client.lock('resource').acquire();
        await assert.rejects(neighbour.lock('resource').acquire(), other.EtcdLockFailedError);
        await lock.release();
        assert.equal(await neighbour.lock('resource').do(() => 'done'), 'done');
        neighbour.close();
      });
    });

    test(`${second} leads when ${first} resigns`, { timeout: WAIT_TIMEOUT_MS }, async () => {
      await run(PACKAGES[first], async ({ client, hosts }) => {
        const neighbour = new other.Etcd3({ hosts });
        const leader = await client.election('job').campaign('first').wait();
        const observer = await neighbour.election('job').observe();
        assert.equal(observer.leader(), 'first');
        const successor = neighbour.election('job').campaign('second');
        let isElected = false;
        const elected = next(successor, 'elected').then(() => (isElected = true));
        while ((await client.getAll().prefix('election/job/').count()) < 2) await new Promise(setImmediate);
        await neighbour.get('a');
        assert.equal(isElected, false, 'there is a leader');
        const changed = next(observer, 'change');
        await leader.resign();
        await elected;
        assert.deepEqual(await changed, ['second']);
        await observer.cancel();
        await successor.resign();
        neighbour.close();
      });
    });
  }
});
