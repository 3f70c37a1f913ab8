import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from 'quoin/testing';
import { addJob, runWorker } from './worker.ts';

test('the job of a worker that is cut off is run by another, and every job is finished', async (t) => {
  const cluster = await simulate(3, { seed: 1 });
  t.after(() => cluster.close());
  const stop = new AbortController();
  const log: string[] = [];
  const start = (name: string, jobMs: number) => {
    const client = cluster.client();
    const { sleep } = cluster.clockOf(client);
    const handle = async (job: string, signal: AbortSignal) => {
      log.push(`${name} started ${job}`);
      await sleep(jobMs, { signal });
      log.push(`${name} finished ${job}`);
    };
    return { client, done: runWorker(client, { handle, sleep, signal: stop.signal, log: () => {} }) };
  };
  const producer = cluster.client();
  for (const job of ['first', 'second']) await addJob(producer, job);

  const a = start('a', 60_000);
  await cluster.until(() => log.length > 0);
  cluster.cutOff(a.client, { silently: true });
  const b = start('b', 100);
  await cluster.advance(15_000);
  cluster.reconnect(a.client);
  await cluster.advance(5000);
  stop.abort();
  await cluster.until(Promise.all([a.done, b.done]));

  assert.deepEqual(log, [
    'a started first',
    'b started second',
    'b finished second',
    'b started first',
    'b finished first',
  ]);
  assert.deepEqual(await producer.keys({ startsWith: 'jobs/' }), []);
});
