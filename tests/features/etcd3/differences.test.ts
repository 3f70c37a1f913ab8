/** Each difference in docs/guides/etcd3.md is one, with the original's outcome first: a row that is outdated fails here. */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as original from 'etcd3';
import * as ours from '../../../src/programs/exports/etcd3.ts';
import { WAIT_TIMEOUT_MS } from '../../support/harness/index.ts';
import { next, outcome, type Package, type Scenario } from './scenarios.ts';
import { openQuoin, releaseTimers, stageOn } from './stage.ts';

interface Difference {
  readonly run: Scenario;
  readonly original: unknown;
  readonly ours: unknown;
}

const errorOf = async (etcd3: Package, work: () => unknown): Promise<unknown> => {
  const end = (await outcome(etcd3, work)) as { error?: string } | undefined;
  return end?.error;
};

const DIFFERENCES: Record<string, Difference> = {
  'a software transaction that deletes a range': {
    run: async ({ client, etcd3 }) => {
      const work = () =>
        client.stm().transact(async (tx) => {
          await tx.get('c').string();
          await tx.delete().prefix('a');
        });
      return [await errorOf(etcd3, work), await client.getAll().count()];
    },
    original: ['Error', 4],
    ours: [undefined, 3],
  },
  'a software transaction that writes a key newer than what it has read': {
    run: ({ client, etcd3 }) =>
      errorOf(etcd3, () =>
        client.stm().transact(async (tx) => {
          await tx.get('a').string();
          await tx.put('b').value('3');
        }),
      ),
    original: 'STMConflictError',
    ours: undefined,
  },
  'a software transaction that writes with a lease': {
    run: ({ client, etcd3 }) =>
      errorOf(etcd3, async () => {
        const lease = await client.lease(30, { autoKeepAlive: false }).grant();
        await client.stm().transact((tx) => tx.put('l').value('1').lease(lease).exec());
      }),
    original: 'Error',
    ours: undefined,
  },
  'ranges of one key': {
    run: async ({ etcd3: { Range } }) => [new Range('a').includes('a'), new Range('a').includes('b')],
    original: [true, true],
    ours: [true, false],
  },
  'both kinds of changes': {
    run: async ({ client }) => {
      const watcher = await client.watch().prefix('').only('put', 'delete').create();
      const seen: unknown[] = [];
      watcher.on('put', (kv) => void seen.push(kv.value.toString()));
      const other = await client.watch().key('end').create();
      const end = next(other, 'put');
      await client.put('w').value('1');
      await client.put('end').value('2');
      await end;
      return seen[0];
    },
    original: undefined,
    ours: '1',
  },
  'the hash of keys': {
    run: ({ client, etcd3 }) => errorOf(etcd3, () => client.maintenance.hashKV({ revision: 0 })),
    original: 'TypeError',
    ours: undefined,
  },
  'permissions taken away together': {
    run: async ({ client }) => {
      const role = await client.role('r').create();
      const read = { permission: 'Read', key: 'a' } as const;
      await role.grant(read);
      await role.revoke([read]);
      const { length } = await role.permissions();
      await role.delete();
      return length;
    },
    original: 1,
    ours: 0,
  },
  'the last revision of a watcher': {
    run: async ({ client }) => {
      const watcher = client.watch().key('w').watcher();
      const before = watcher.lastRevision();
      await next(watcher, 'connected');
      return [before, typeof watcher.lastRevision()];
    },
    original: [undefined, 'string'],
    ours: [null, 'number'],
  },
};

releaseTimers();
describe('quoin/etcd3 and etcd3 differ', () => {
  const run = stageOn(openQuoin);
  for (const [name, difference] of Object.entries(DIFFERENCES)) {
    test(name, { timeout: WAIT_TIMEOUT_MS }, async () => {
      assert.deepEqual(await run(original, difference.run), difference.original, 'the original');
      assert.deepEqual(await run(ours as unknown as Package, difference.run), difference.ours, 'ours');
    });
  }
});
