import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { MultiRangeBuilder } from '../../../src/clients/etcd3/builders/multi-range-builder.ts';
import { Etcd3 } from '../../../src/programs/exports/etcd3.ts';
import { startServer } from '../../../src/programs/exports/server.ts';

test('an observer reads the leader again if the changes since its read are compacted', async (t) => {
  const server = await startServer({ memory: true });
  const client = new Etcd3({ hosts: [...server.endpoints] });
  t.after(() => {
    client.close();
    return server.close();
  });
  const staleRead = await client.getAll().exec();
  await client.put('election/e/1').value('leader');
  const { header } = await client.put('other').value('');
  await client.kv.compact({ revision: header.revision });
  t.mock.method(MultiRangeBuilder.prototype, 'exec', async () => staleRead, { times: 1 });
  const observer = await client.election('e').observe();
  assert.equal(observer.hasLeader, false);
  assert.deepEqual(await once(observer, 'change'), ['leader']);
  await observer.cancel();
});
