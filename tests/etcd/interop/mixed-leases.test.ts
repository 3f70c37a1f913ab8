/**
 * Leases with each kind leading: none ends early, none stays. A lease's time is counted from before it was asked for to after
 * it was seen gone, so that a slow machine makes none look short.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TestClient } from '../../support/harness/clients/client.ts';
import { eventually, sleep } from '../../support/harness/index.ts';
import { untilEqual } from '../mixed/equality.ts';
import { MixedCluster, skipWithoutBoth as skip } from '../mixed/mixed-cluster.ts';

const TTL_SECONDS = 6;
const TTL_MS = TTL_SECONDS * 1000;
const JUST_BEFORE_MS = 700;
/** A new leader may give the whole time anew, and an election time-out. */
const END_MS_MAX = 40_000;

interface Lease {
  readonly client: TestClient;
  readonly id: bigint;
  promisedUntilMs: number;
}

/** With one key, which is its id. */
async function grant(client: TestClient): Promise<Lease> {
  const promisedUntilMs = performance.now() + TTL_MS;
  const { id } = await client.lease.grant({ ttl: TTL_SECONDS });
  await client.kv.put({ key: `${id}`, lease: id });
  return { client, id, promisedUntilMs };
}

function assertMayEnd({ client, promisedUntilMs }: Lease): void {
  const earlyMs = promisedUntilMs - performance.now();
  assert.ok(earlyMs <= 0, `a lease at ${client.endpoint} has ended ${earlyMs.toFixed(0)} ms early`);
}

async function renew(lease: Lease): Promise<void> {
  const { client, id } = lease;
  const askedMs = performance.now();
  const stream = client.lease.keepAlive();
  stream.send({ id });
  const { ttl } = await stream.must().finally(() => stream.cancel());
  if (ttl <= 0) return assertMayEnd(lease);
  assert.equal(ttl, TTL_SECONDS);
  lease.promisedUntilMs = askedMs + TTL_MS;
  const left = await client.lease.timeToLive({ id, keys: true });
  if (left.ttl < 0) return assertMayEnd(lease);
  const leftMin = Math.floor((lease.promisedUntilMs - performance.now()) / 1000);
  assert.ok(leftMin <= left.ttl && left.ttl <= TTL_SECONDS, `${left.ttl} s left at ${client.endpoint}`);
  assert.deepEqual(
    [left.grantedTtl, left.keys.map((key) => Buffer.from(key).toString())],
    [TTL_SECONDS, [`${id}`]],
  );
}

async function untilEnded(lease: Lease): Promise<void> {
  const { client, id } = lease;
  await eventually(async () => {
    const { count } = await client.kv.range({ key: `${id}`, serializable: true });
    assert.equal(count, 0, `a lease at ${client.endpoint} stays`);
  }, END_MS_MAX);
  assertMayEnd(lease);
}

/** Two leases through each member, one of which is renewed half-way; `nearTheEnd` runs just before the others are due. */
async function liveAndEnd(cluster: MixedCluster, nearTheEnd?: () => Promise<void>): Promise<void> {
  for (const member of cluster.members) await cluster.untilServing(member);
  const grantAll = (): Promise<Lease[]> =>
    Promise.all(cluster.members.map((member) => grant(cluster.at(member))));
  const [left, renewed] = await Promise.all([grantAll(), grantAll()]);
  const untilBefore = (ms: number): Promise<void> =>
    sleep(Math.max(0, left[0]!.promisedUntilMs - ms - performance.now()));
  const meanwhile = async (): Promise<void> => {
    await untilBefore(TTL_MS / 2);
    await Promise.all(renewed.map(renew));
    await untilBefore(JUST_BEFORE_MS);
    await nearTheEnd?.();
  };
  await Promise.all([meanwhile(), ...[...left, ...renewed].map(untilEnded)]);
  for (const { client, id } of renewed) assert.equal((await client.lease.timeToLive({ id })).ttl, -1);
  const state = await untilEqual(cluster.members);
  assert.deepEqual(
    state.filter((line) => line.startsWith('lease:')),
    [],
  );
}

test('leases in a cluster of both kinds', { skip }, async (t) => {
  const cluster = await MixedCluster.launch(t, ['etcd', 'quoin']);
  for (const [from, to] of [
    ['etcd', 'quoin'],
    ['quoin', 'etcd'],
  ] as const) {
    await cluster.processes.lead(cluster.first(from));
    await t.test(`${from} leads`, () => liveAndEnd(cluster));
    await t.test(`${to} takes the lead just before they are due`, () =>
      liveAndEnd(cluster, () => cluster.processes.lead(cluster.first(to))),
    );
  }
});
