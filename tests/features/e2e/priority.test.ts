/** Real processes: the leadership goes where the priorities want it, unnoticed by clients. The scenarios have the times. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connect } from '../../../src/programs/exports/client.ts';
import {
  ClusterProcess,
  encode,
  eventually,
  type MemberProcess,
  RawClient,
  skipWithoutServer,
  sleep,
  WAIT_TIMEOUT_MS,
} from '../../support/harness/index.ts';

/** A stall of a busy machine restarts the probation, and a failed transfer adds a pause. */
const HANDOVER_TIMEOUT_MS = 120_000;
const PUT = encode('PutRequest', { key: Buffer.from('key') });

test('an arbiter hands over to the returning favourite, while no put fails and a lock is kept', {
  skip: skipWithoutServer('quoin'),
}, async (t) => {
  const cluster = await ClusterProcess.launch('quoin', { flags: ['--leader-priority=m1=2,m2=0,m3=0'] });
  const [favourite, other, arbiter] = cluster.members as [MemberProcess, MemberProcess, MemberProcess];
  const raw = new RawClient(arbiter.endpoint);
  const client = connect({ endpoints: [arbiter.endpoint] });
  t.after(async () => {
    raw.close();
    await client.close();
    await cluster.stop();
  });
  const put = () => raw.unary('/etcdserverpb.KV/Put', PUT, {}, WAIT_TIMEOUT_MS);

  // The favourite lacks the lock's entry when it returns, so only the arbiter can win.
  await favourite.stop();
  await eventually(async () => (await put()).code === 0);
  const lock = await client.lock('lock', { ttl: 300 });
  await other.kill9();
  await favourite.start();

  const errors: string[] = [];
  let isOver = false;
  const writing = (async () => {
    for (; !isOver; await sleep(10)) {
      const { code, message } = await put();
      if (code !== 0) errors.push(message);
    }
  })();
  try {
    // On a busy machine, starvation or an election may move the leadership first, so the reason is not checked.
    await eventually(async () => (await cluster.leader()) === favourite, HANDOVER_TIMEOUT_MS);
  } finally {
    isOver = true;
    await writing;
  }
  assert.deepEqual(errors, []);
  assert.deepEqual([lock.isHeld, await client.tryLock('lock')], [true, undefined]);
});
