/** Calls under way when a client is closed end with an error, and so do later ones. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ClientClosedError, Etcd3 } from '../../../src/programs/exports/etcd3.ts';
import { startServer } from '../../../src/programs/exports/server.ts';

test('a closed client leaves no call pending', async () => {
  const server = await startServer({ memory: true });
  const client = new Etcd3({ hosts: [...server.endpoints] });
  await client.put('a').value('1');
  const lock = await client.lock('lock').acquire();
  const open = [client.get('a').string(), client.watch().key('a').create()];
  client.close();
  const later = [client.get('a').string(), client.watch().key('a').create(), client.lease(5).grant()];
  const all = [...open, ...later, lock.release()];
  await Promise.all(all.map((each) => assert.rejects(each, ClientClosedError)));
  await server.close();
});
