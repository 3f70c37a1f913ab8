/** Real processes: the clients of the other members do not notice that the leader fails. `npm run bench -- failover` has the times. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ClusterProcess,
  decode,
  encode,
  eventually,
  RawClient,
  skipWithoutServer,
  WAIT_TIMEOUT_MS,
} from '../../support/harness/index.ts';

const KEY = Buffer.from('counted');
const WRITERS = 8;
const PUTS_AROUND_FAULT = 200;

for (const signal of ['SIGKILL', 'SIGSTOP'] as const) {
  test(`after ${signal} to the leader, each put succeeds and is applied once`, {
    skip: skipWithoutServer('quoin'),
  }, async (t) => {
    const cluster = await ClusterProcess.launch('quoin');
    const leader = await cluster.leader();
    const client = new RawClient(cluster.members.find((member) => member !== leader)!.endpoint);
    t.after(async () => {
      client.close();
      await leader.kill9();
      await cluster.stop();
    });
    const errors: string[] = [];
    let puts = 0;
    let isOver = false;
    const write = async (): Promise<void> => {
      while (!isOver) {
        const { code, message } = await client.unary(
          '/etcdserverpb.KV/Put',
          encode('PutRequest', { key: KEY }),
          {},
          WAIT_TIMEOUT_MS,
        );
        if (code === 0) puts++;
        else errors.push(message);
      }
    };
    const writers = Array.from({ length: WRITERS }, write);
    await eventually(() => puts >= PUTS_AROUND_FAULT);
    process.kill(leader.pid, signal);
    const before = puts;
    await eventually(() => puts >= before + PUTS_AROUND_FAULT || errors.length > 0);
    isOver = true;
    await Promise.all(writers);
    assert.deepEqual(errors, []);
    const { body } = await client.unary('/etcdserverpb.KV/Range', encode('RangeRequest', { key: KEY }));
    const { kvs } = decode('RangeResponse', body!) as { kvs: { version: unknown }[] };
    assert.equal(Number(kvs[0]!.version), puts);
  });
}
