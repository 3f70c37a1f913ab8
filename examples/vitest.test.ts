// The same with Vitest: npx vitest run
import { simulate } from 'quoin/testing';
import { expect, test, vi } from 'vitest';

test('presence ends with its lease', async () => {
  const cluster = await simulate(1, { seed: 7 });
  const client = cluster.client();
  const { id } = await client.rpc.lease.grant({ ttl: 10 });
  await client.put('presence/ada', 'here', { lease: id });
  await cluster.advance(11_000);
  expect(await client.get('presence/ada')).toBeUndefined();
  await cluster.close();
});

test('fake timers do not stop the simulation', async () => {
  vi.useFakeTimers();
  const cluster = await simulate(1, { seed: 7 });
  const client = cluster.client();
  await client.put('a', '1');
  expect((await client.get('a'))?.value).toBe('1');
  await cluster.close();
  vi.useRealTimers();
});
