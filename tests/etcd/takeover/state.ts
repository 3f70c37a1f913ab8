/** All of a member's state that clients can see, as lines that are compared. */
import assert from 'node:assert/strict';
import { type Client, connect } from '../../../src/programs/exports/client.ts';
import { ROOT } from './load.ts';

const REVISIONS = 6;
const SAVED = ', saved before the compaction';

/**
 * A member that replays a compaction saves the hash from before it. etcd does so only once the compaction is complete, and not at
 * all if the previous one was still running. So a saved hash is compared only with another saved one, as etcd's members do.
 */
export function assertSameState(actual: readonly string[], expected: readonly string[]): void {
  const isSaved = (line = ''): boolean => line.endsWith(SAVED);
  const isComparable = (_: string, i: number): boolean => isSaved(actual[i]) === isSaved(expected[i]);
  assert.deepEqual(actual.filter(isComparable), expected.filter(isComparable));
}

export async function stateOf(endpoint: string, hasAuth = false): Promise<string[]> {
  await using client = connect({ endpoints: [endpoint], ...(hasAuth && { user: ROOT }) });
  const lines: string[] = [];
  const { maintenance, cluster } = client.rpc;
  const { header, hash, compactRevision } = await maintenance.hashKv({});
  const { clusterId, memberId, revision } = header!;
  lines.push(`cluster ${clusterId} member ${memberId} revision ${revision} compacted ${compactRevision}`);
  lines.push(`hash ${hash}`);
  const first = Math.max(1, compactRevision);
  for (let i = 0; i <= REVISIONS; i++) {
    const at = Math.floor(first + ((revision - first) * i) / REVISIONS);
    const past = await maintenance.hashKv({ revision: at });
    lines.push(`hash at ${at}: ${past.hash}${past.compactRevision === compactRevision ? '' : SAVED}`);
    lines.push(...(await keysAt(client, at)));
  }
  lines.push(...(await leasesOf(client)), ...(await usersOf(client)));
  for (const member of (await cluster.memberList({})).members) {
    lines.push(`member ${member.id} ${member.name} ${member.peerUrls} ${member.isLearner}`);
  }
  for (const { alarm } of (await maintenance.alarm({})).alarms) lines.push(`alarm ${alarm}`);
  return lines;
}

async function keysAt({ rpc }: Client, revision: number): Promise<string[]> {
  const { kvs, count } = await rpc.kv.range({ key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0), revision });
  const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');
  const lines = kvs.map((kv) =>
    [revision, text(kv.key), text(kv.value), kv.createRevision, kv.modRevision, kv.version, kv.lease].join(
      ' ',
    ),
  );
  return [`${count} keys at ${revision}`, ...lines];
}

async function leasesOf({ rpc }: Client): Promise<string[]> {
  const { leases } = await rpc.lease.leases({});
  const lines: string[] = [];
  for (const { id } of leases) {
    const { grantedTtl, keys } = await rpc.lease.timeToLive({ id, keys: true });
    const names = keys.map((key) => Buffer.from(key).toString()).sort();
    lines.push(`lease ${id} of ${grantedTtl} s: ${names}`);
  }
  return lines.sort();
}

async function usersOf({ rpc: { auth } }: Client): Promise<string[]> {
  const { enabled, authRevision } = await auth.authStatus({});
  const lines = [`auth ${enabled} ${authRevision}`];
  for (const name of (await auth.userList({})).users) {
    lines.push(`user ${name}: ${(await auth.userGet({ name })).roles}`);
  }
  for (const role of (await auth.roleList({})).roles) {
    const { perm } = await auth.roleGet({ role });
    const shown = perm.map(
      (each) => `${each.permType} ${Buffer.from(each.key)}-${Buffer.from(each.rangeEnd)}`,
    );
    lines.push(`role ${role}: ${role === 'root' ? '' : shown}`);
  }
  return lines;
}
