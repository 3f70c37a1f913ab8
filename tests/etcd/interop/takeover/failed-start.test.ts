/** A start of etcd's that found no cluster to join leaves an empty database: Quoin begins anew in that directory. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  freePort,
  get,
  MemberProcess,
  put,
  RawClient,
  skipWithoutServer,
  tempDir,
} from '../../../support/harness/index.ts';

const skip = skipWithoutServer('etcd') || skipWithoutServer('quoin');
const EXIT_MS = 60_000;

test('the directory of a failed start is as good as none', { skip }, async (t) => {
  const dataDir = tempDir('failed');
  const peerPort = await freePort();
  const nobody = `http://127.0.0.1:${await freePort()}`;
  const etcd = await MemberProcess.prepare('etcd', {
    dataDir,
    peerPort,
    initialCluster: `m1=http://127.0.0.1:${peerPort},m2=${nobody}`,
    flags: ['--initial-cluster-state=existing'],
  });
  etcd.spawn();
  assert.notEqual((await etcd.waitExit(EXIT_MS)).code, 0);
  const quoin = await MemberProcess.launch('quoin', { dataDir });
  t.after(() => quoin.kill9());
  const client = new RawClient(quoin.endpoint);
  t.after(() => client.close());
  await put(client, 'key', 'value');
  await quoin.stop();
  await quoin.start();
  assert.equal(await get(client, 'key'), 'value');
});
