/** Leases on real processes. tests/simulated/scenarios checks when they expire, and `npm run test:long -- leases` keeps tens of thousands alive. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connect } from '../../support/harness/clients/client.ts';
import {
  ClusterProcess,
  eventually,
  programUnderTest,
  skipWithoutServer,
} from '../../support/harness/index.ts';

const program = programUnderTest();
const skip = skipWithoutServer(program);

test('a keep-alive stream outlasts the leader, and the next leader expires leases', { skip }, async (t) => {
  const cluster = await ClusterProcess.launch(program, { size: 3 });
  t.after(() => cluster.stop());
  const leader = await cluster.leader();
  const client = connect((await cluster.followers())[0]!.endpoint);
  t.after(() => client.close());
  const grant = async (key: string, ttl: number): Promise<bigint> => {
    const { id } = await client.lease.grant({ ttl });
    await client.kv.put({ key, lease: id });
    return id;
  };
  const id = await grant('kept', 600);
  await eventually(() => grant('left', 2));
  const stream = client.lease.keepAlive();
  stream.send({ id });
  assert.equal((await stream.must()).ttl, 600);
  await leader.kill9();
  await eventually(async () => assert.equal((await client.kv.range({ key: 'left' })).count, 0));
  stream.send({ id });
  assert.equal((await stream.must()).ttl, 600);
  assert.equal((await client.kv.range({ key: 'kept' })).count, 1);
  stream.cancel();
});
