/** Three members of both kinds: whichever leads, is asked or is stopped, all end up equal and keep what was acknowledged. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AlarmAction, AlarmType } from '../../../src/rpc/wire/index.ts';
import type { TestClient } from '../../support/harness/clients/client.ts';
import { eventually, type MemberProcess } from '../../support/harness/index.ts';
import { untilEqual } from '../mixed/equality.ts';
import { MixedCluster, skipWithoutBoth as skip } from '../mixed/mixed-cluster.ts';

const READ_WRITE = 2;
const WRITES_PER_PHASE = 20;

/** Leaves keys, a compaction, a lease, a user and a role. */
async function leaveTraces({ kv, lease, auth }: TestClient, name: string): Promise<void> {
  const [kept, revoked] = await Promise.all([lease.grant({ ttl: 3600 }), lease.grant({ ttl: 3600 })]);
  const { header } = await kv.put({ key: name, value: 'first', lease: kept.id });
  await kv.txn({
    success: [
      { requestPut: { key: name, value: 'second', ignoreLease: true } },
      { requestPut: { key: `${name}/revoked`, lease: revoked.id } },
    ],
  });
  await lease.revoke({ id: revoked.id });
  await kv.compact({ revision: header!.revision, physical: true });
  await auth.userAdd({ name, password: 'first' });
  await auth.userChangePassword({ name, password: 'second' });
  await auth.roleAdd({ name });
  await auth.roleGrantPermission({ name, perm: { permType: READ_WRITE, key: name, rangeEnd: `${name}0` } });
  await auth.roleGrantPermission({ name, perm: { key: 'common' } });
  await auth.userGrantRole({ user: name, role: name });
}

async function workInTurn(cluster: MixedCluster): Promise<void> {
  const { members } = cluster;
  for (const [turn, leader] of members.entries()) {
    await cluster.processes.lead(leader);
    for (const member of members) {
      await cluster.untilServing(member);
      await leaveTraces(cluster.at(member), `${leader.name}/${member.name}`);
    }
    const { maintenance } = cluster.at(leader);
    const alarm = { memberId: (await maintenance.status()).header!.memberId, alarm: AlarmType.NOSPACE };
    await maintenance.alarm({ action: AlarmAction.ACTIVATE, ...alarm });
    const state = await untilEqual(members);
    const count = (what: string): number => state.filter((line) => line.startsWith(`${what}:`)).length;
    const traces = (turn + 1) * members.length;
    assert.deepEqual(['voter', 'alarm', 'lease', 'authUsers', 'authRoles'].map(count), [
      3,
      1,
      traces,
      traces,
      traces,
    ]);
    await maintenance.alarm({ action: AlarmAction.DEACTIVATE, ...alarm });
  }
}

/** The others take writes before the leader stops, while it is away and after it is back. */
async function stopUnderLoad(cluster: MixedCluster, stopped: MemberProcess): Promise<void> {
  await cluster.processes.lead(stopped);
  const acknowledged: string[] = [];
  let isOver = false;
  const write = async (member: MemberProcess): Promise<void> => {
    for (let i = 0; !isOver; i++) {
      const key = `load/${stopped.name}/${member.name}/${i}`;
      await eventually(() => cluster.at(member).kv.put({ key }, { timeoutMs: 2000 }));
      acknowledged.push(key);
    }
  };
  const untilMore = (): Promise<void> => {
    const goal = acknowledged.length + WRITES_PER_PHASE;
    return eventually(() => assert.ok(acknowledged.length >= goal, 'no writes are acknowledged'));
  };
  const loads = Promise.all(cluster.members.filter((member) => member !== stopped).map(write));
  try {
    await untilMore();
    await stopped.stop('SIGTERM', 60_000);
    await untilMore();
    await stopped.start();
    await untilMore();
  } finally {
    isOver = true;
    await loads;
  }
  await untilEqual(cluster.members);
  const { kvs } = await eventually(() => cluster.at(stopped).kv.range({ key: 'load/', rangeEnd: 'load0' }));
  const present = new Set(kvs.map(({ key }) => Buffer.from(key).toString()));
  assert.deepEqual(
    acknowledged.filter((key) => !present.has(key)),
    [],
  );
}

test('two etcd members and one Quoin member each lead', { skip }, async (t) => {
  await workInTurn(await MixedCluster.launch(t, ['etcd', 'quoin']));
});

test('one etcd member and two Quoin members each lead, and one of each kind is stopped', {
  skip,
}, async (t) => {
  const cluster = await MixedCluster.launch(t, ['quoin', 'quoin']);
  await workInTurn(cluster);
  await stopUnderLoad(cluster, cluster.first('quoin'));
  await stopUnderLoad(cluster, cluster.first('etcd'));
});
