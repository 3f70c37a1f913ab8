import assert from 'node:assert/strict';
import { test } from 'node:test';
import { json } from 'quoin/client';
import { simulate } from 'quoin/testing';
import { runJob } from './job.ts';

test('the job moves when its leader is cut off or paused, and a former leader writes nothing', async (t) => {
  const cluster = await simulate(3, { seed: 1 });
  t.after(() => cluster.close());
  const stop = new AbortController();
  const log: string[] = [];
  const start = (name: string) => {
    const client = cluster.client();
    const { sleep } = cluster.clockOf(client);
    return {
      client,
      done: runJob(client, { name, sleep, signal: stop.signal, log: (line) => log.push(line) }),
    };
  };
  const a = start('a');
  await cluster.advance(3500);
  const b = start('b');

  cluster.cutOff(a.client, { silently: true });
  await cluster.advance(10_000);
  cluster.reconnect(a.client);
  await cluster.advance(5500);
  cluster.pause(b.client);
  await cluster.advance(10_000);
  cluster.resume(b.client);
  await cluster.advance(3000);
  stop.abort();
  await cluster.until(Promise.all([a.done, b.done]));

  const invoices = [
    ...(
      await cluster.client().prefix('billing/invoices/', json<{ by: string; term: number }>()).list().toMap()
    ).values(),
  ];
  const authors = invoices.map(({ by }) => by).join('');
  assert.match(authors, /^a+b+a+$/);
  assert.ok(invoices.every(({ term }, i) => i === 0 || term >= invoices[i - 1].term));
  assert.ok(log.some((line) => line.startsWith('b stopped: nothing was written')));
});
