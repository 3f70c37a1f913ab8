/** The promises of `quoin/testing`: whole clusters inside a test, under faults, by a clock that the test turns. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EtcdError } from '../../../src/programs/exports/client.ts';
import { simulate } from '../../../src/programs/exports/testing.ts';

/** One run as text: equal texts, equal runs. */
async function story(seed: number): Promise<string> {
  await using cluster = await simulate(3, { seed, messageMs: 3, messageJitterMs: 5 });
  const client = cluster.client();
  const lines = [`leader ${cluster.leader?.name} at ${cluster.now}`];
  for (let i = 0; i < 5; i++) await client.put('number', String(i));
  cluster.leader?.crash();
  const found = await cluster.until(() => cluster.leader);
  lines.push(`then ${found?.name} at ${cluster.now}`);
  lines.push(`revision ${(await client.get('number'))?.modRevision} at ${cluster.now}`);
  return lines.join('\n');
}

test('a seed gives the same run again, another one another run', async () => {
  assert.equal(await story(11), await story(11));
  assert.notEqual(await story(11), await story(12));
});

test('acknowledged writes survive the loss of the leader, and a power failure of all members', async () => {
  await using cluster = await simulate(3, { seed: 1 });
  const client = cluster.client();
  await client.put('kept', 'yes');
  cluster.leader?.crash();
  await cluster.until(() => cluster.leader);
  assert.equal((await client.get('kept'))?.value, 'yes');
  for (const member of cluster.members) member.crash({ losesUnsynced: true });
  for (const member of cluster.members) member.restart();
  assert.equal((await client.get('kept', { timeoutMs: 30_000 }))?.value, 'yes');
});

test('a minority neither writes nor reads, the majority continues, and all agree after healing', async () => {
  await using cluster = await simulate(5, { seed: 2 });
  const [old] = [cluster.leader!];
  const cutOff = [old, cluster.followers[0]!];
  const rest = cluster.members.filter((member) => !cutOff.includes(member));
  const client = cluster.client({ members: rest });
  const lonely = cluster.client({ members: cutOff });
  cluster.partition(cutOff, rest);
  await cluster.until(() => rest.some((member) => member.isLeader));
  await client.put('side', 'majority');
  await assert.rejects(lonely.put('side', 'minority', { timeoutMs: 3000 }), EtcdError);
  await assert.rejects(lonely.get('side', { timeoutMs: 3000 }), EtcdError);
  cluster.heal();
  await cluster.advance(3000);
  assert.equal((await lonely.get('side'))?.value, 'majority');
});

test('time advances only on request, so a lease expires without a real wait', async () => {
  await using cluster = await simulate(1, { seed: 3 });
  const client = cluster.client();
  // Granted and left alone: a lease of `client.lease()` is kept alive.
  const { id } = await client.rpc.lease.grant({ ttl: 10 });
  await client.put('presence', 'here', { lease: id });
  const before = cluster.now;
  await new Promise((resolve) => setTimeout(resolve, 50));
  assert.ok(cluster.now - before < 1000, 'the test has thought for 50 ms, the cluster not for long');
  assert.equal((await client.get('presence'))?.value, 'here');
  await cluster.advance(12_000);
  assert.equal(await client.get('presence'), undefined);
});

test('ten minutes of leases, over a partition and the election that it causes', async () => {
  await using cluster = await simulate(3, { seed: 7 });
  const old = cluster.leader!;
  const rest = cluster.followers;
  const client = cluster.client({ members: rest });
  for (const ttl of [400, 900]) {
    const { id } = await client.rpc.lease.grant({ ttl });
    await client.put(`for ${ttl} s`, 'here', { lease: id });
  }
  cluster.partition([old], rest);
  await cluster.advance(60_000);
  cluster.heal();
  await cluster.advance(540_000);
  assert.notEqual(cluster.leader, old);
  assert.equal(await client.get('for 400 s'), undefined);
  assert.equal((await client.get('for 900 s'))?.value, 'here');
});

test('a paused member delays its clients, and resumes where it was', async () => {
  await using cluster = await simulate(1, { seed: 4 });
  const client = cluster.client();
  await client.put('a', '1');
  const [member] = cluster.members;
  member!.pause();
  const put = client.put('a', '2', { timeoutMs: 60_000 });
  await cluster.advance(5000);
  member!.resume();
  await cluster.until(put);
  assert.equal((await client.get('a'))?.value, '2');
});

test('a client avoids a member that has not answered its ping, before it gives that connection up', async () => {
  await using cluster = await simulate(3, { seed: 4 });
  const client = cluster.client({ pingTimeoutMs: 60_000 });
  for (let i = 0; i < 6; i++) await client.put('a', '1');
  cluster.followers[0]!.pause();
  const waiting = Promise.allSettled([1, 2, 3].map(() => client.put('a', '2', { timeoutMs: 11_000 })));
  await cluster.until(waiting);
  const began = cluster.now;
  for (let i = 0; i < 6; i++) await client.put('a', '3');
  assert.ok(cluster.now - began < 1000);
});

test('a member that clients lose is still there for the others', async () => {
  await using cluster = await simulate(3, { seed: 5 });
  const hidden = cluster.leader!;
  const client = cluster.client();
  await client.put('a', '1');
  hidden.closeToClients();
  await client.put('a', '2');
  assert.equal(cluster.leader, hidden);
});

test('a watch hears of all changes, over the death of its member', async () => {
  await using cluster = await simulate(3, { seed: 6 });
  const client = cluster.client();
  const seen: string[] = [];
  const watch = client.watch({ key: 'n' });
  const reading = (async () => {
    for await (const change of watch) if (change.type === 'put') seen.push(change.entry.value);
  })().catch(() => {});
  await cluster.advance(100);
  for (let i = 0; i < 20; i++) {
    if (i === 10) {
      cluster.leader?.crash();
      await cluster.until(() => cluster.leader);
    }
    await client.put('n', String(i));
  }
  await cluster.advance(5000);
  assert.deepEqual(
    seen,
    Array.from({ length: 20 }, (_, i) => String(i)),
  );
  await cluster.close();
  await reading;
});
