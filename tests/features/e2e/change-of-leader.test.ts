/** Writes while the leader changes, or is missing. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Status } from '../../../src/rpc/transport/index.ts';
import { connect, type TestClient } from '../../support/harness/clients/client.ts';
import {
  ClusterProcess,
  eventually,
  programUnderTest,
  skipWithoutServer,
  sleep,
  WAIT_TIMEOUT_MS,
} from '../../support/harness/index.ts';

const program = programUnderTest();
const skip = skipWithoutServer(program);
/** Of sixteen under way; on a busy machine one may be on the wire when the connection ends. */
const LOST_MAX = 2;

interface Failure {
  readonly code: number;
}

const outcome = (call: Promise<unknown>): Promise<number> =>
  call.then(
    () => 0,
    (error: Failure) => error.code,
  );

test('a write that failed for want of a leader is not carried out later', { skip }, async () => {
  const cluster = await ClusterProcess.launch(program, { size: 3 });
  const [alone, ...others] = cluster.members;
  const client = connect(alone!.endpoint);
  try {
    await client.kv.put({ key: 'k', value: 'before' });
    for (const other of others) await other.kill9();
    await eventually(async () => (await client.maintenance.status()).leader === 0n);
    const failed = await Promise.all([
      // One is given up by its client, one by the member.
      outcome(client.kv.put({ key: 'k', value: 'stale' }, { timeoutMs: 500 })),
      outcome(client.kv.put({ key: 'k', value: 'stale, too' }, { timeoutMs: WAIT_TIMEOUT_MS })),
    ]);
    assert.deepEqual(failed, [Status.DEADLINE_EXCEEDED, Status.DEADLINE_EXCEEDED]);
    for (const other of others) await other.start();
    await cluster.leader();
    const { header } = await client.kv.put({ key: 'k', value: 'after' });
    await sleep(500);
    const { kvs } = await client.kv.range({ key: 'k' });
    assert.deepEqual([Buffer.from(kvs[0]!.value).toString(), kvs[0]!.version], ['after', 2]);
    assert.equal(kvs[0]!.modRevision, header!.revision);
  } finally {
    client.close();
    await cluster.stop();
  }
});

test('a graceful stop of the leader fails almost no writes', {
  // etcd's followers wait in vain for what they have forwarded, and tell their clients after 7 s.
  skip: skip || (program === 'etcd' ? 'etcd loses what was forwarded' : false),
}, async (t) => {
  const cluster = await ClusterProcess.launch(program, { size: 3 });
  const leader = await cluster.leader();
  const followers = cluster.members.filter((member) => member !== leader);
  const clients: TestClient[] = [];
  try {
    let isOver = false;
    let slowestMs = 0;
    let writes = 0;
    const failures: unknown[] = [];
    const write = async (client: TestClient, key: string): Promise<void> => {
      while (!isOver) {
        const began = performance.now();
        await client.kv.put({ key, value: String(writes) }).catch((error: unknown) => failures.push(error));
        slowestMs = Math.max(slowestMs, performance.now() - began);
        writes++;
      }
    };
    const writers = followers.flatMap(({ endpoint }, at) =>
      Array.from({ length: 8 }, (_, i) => {
        const client = connect(endpoint);
        clients.push(client);
        return write(client, `${at}/${i}`);
      }),
    );
    await eventually(() => writes > 200, { details: () => 'the writers write' });
    await leader.stop('SIGTERM');
    const atStop = writes;
    await eventually(() => writes > atStop + 200, { details: () => 'and go on' });
    isOver = true;
    await Promise.all(writers);
    t.diagnostic(`${writes} writes, the slowest took ${slowestMs.toFixed(0)} ms`);
    assert.ok(failures.length <= LOST_MAX, `${failures.length} writes were lost: ${failures[0]}`);
  } finally {
    for (const client of clients) client.close();
    await cluster.stop();
  }
});
