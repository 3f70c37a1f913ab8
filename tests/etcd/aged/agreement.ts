/** What must hold at every stop of a history. */
import assert from 'node:assert/strict';
import { BoltFile, bytesSource } from '../../../src/store/bolt/index.ts';
import { readEtcdDatabase } from '../../../src/store/formats/index.ts';
import { eventually } from '../../support/harness/index.ts';
import type { AgedCluster } from './aged-cluster.ts';
import type { AgedMember } from './aged-member.ts';

const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

export function snapshotOf(cluster: AgedCluster, member: AgedMember): Promise<Buffer> {
  return cluster.asRoot(async ({ maintenance }, options) => {
    const blobs: Uint8Array[] = [];
    for await (const { blob } of maintenance.snapshot({}, options)) blobs.push(blob);
    return Buffer.concat(blobs);
  }, member);
}

/** All voters have the same members, keys, leases, roles and alarms, and every acknowledged write. */
export async function checkAgreement(cluster: AgedCluster): Promise<void> {
  await eventually(async () => {
    for (const { name, isRunning } of cluster.members)
      if (!isRunning) return assert.fail(`${name} has exited`);
    const states: string[][] = [];
    for (const member of cluster.voters) states.push(await stateOf(cluster, member));
    const differences = cluster.voters.flatMap(({ name, program }, i) =>
      states[i]!.filter((line) => !states.every((state) => state.includes(line))).map(
        (line) => `${name} (${program}) ${line.slice(0, 400)}`,
      ),
    );
    assert.ok(differences.length === 0, `the members differ:\n${differences.join('\n')}`);
  });
  for (const member of cluster.voters) {
    const request = { key: 'ledger/', rangeEnd: 'ledger0' };
    const { kvs } = await cluster.asRoot(({ kv }, options) => kv.range(request, options), member);
    assert.deepEqual(
      new Map(kvs.map(({ key, value }) => [text(key), text(value)])),
      cluster.ledger,
      member.name,
    );
    if (member.program === 'quoin') await checkVoters(cluster, member);
  }
}

/** The member list does not show who really votes. A snapshot file has Raft's configuration. */
async function checkVoters(cluster: AgedCluster, member: AgedMember): Promise<void> {
  const expected = new Set(cluster.voters.map(({ id }) => id));
  await eventually(async () => {
    const { voters } = readEtcdDatabase(
      new BoltFile(bytesSource(await snapshotOf(cluster, member))),
      'snapshot',
    );
    assert.deepEqual(new Set(voters), expected, `the voters according to ${member.name}`);
  });
}

function stateOf(cluster: AgedCluster, member: AgedMember): Promise<string[]> {
  return cluster.asRoot(async (client, options) => {
    await client.kv.range({ key: 'any' }, options);
    const { members } = await client.cluster.memberList({}, options);
    const { header, hash, compactRevision } = await client.maintenance.hashKV({}, options);
    const { leases } = await client.lease.leases({}, options);
    const { alarms } = await client.maintenance.alarm({}, options);
    const role = cluster.isAuthEnabled ? await client.auth.roleGet({ role: 'app' }, options) : { perm: [] };
    assert.equal(alarms.length, cluster.isUnderAlarm ? 1 : 0, `alarms on ${member.name}`);
    return [
      `keys: hash ${hash} at ${header!.revision} above ${compactRevision}`,
      ...members.map(
        ({ id, name, peerUrls, clientUrls, isLearner }) =>
          `${isLearner ? 'learner' : 'voter'}: ${name} ${id.toString(16)} ${peerUrls} ${clientUrls}`,
      ),
      ...leases.map(({ id }) => `lease: ${id}`),
      `role: ${role.perm.map(({ permType, key, rangeEnd }) => `${permType}:${text(key)}-${text(rangeEnd)}`).join(' ')}`,
    ];
  }, member);
}
