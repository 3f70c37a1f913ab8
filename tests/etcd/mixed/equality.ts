/**
 * When members are equal. HashKV covers the keys alone, so the rest is read from the list of members and from the snapshot
 * file that each member gives.
 */
import assert from 'node:assert/strict';
import { BoltFile, bytesSource } from '../../../src/store/bolt/index.ts';
import { connect, type TestClient } from '../../support/harness/clients/client.ts';
import { eventually, type MemberProcess } from '../../support/harness/index.ts';

const BUCKETS = ['lease', 'alarm', 'auth', 'authUsers', 'authRoles'];

/** Waits until voters to which nothing is written any more are equal, and gives their state; else fails with the difference. */
export function untilEqual(members: readonly MemberProcess[], token = ''): Promise<string[]> {
  return eventually(async () => {
    const states = await Promise.all(members.map((member) => stateOf(member, token)));
    const differences = members.flatMap(({ name, program }, i) =>
      states[i]!.filter((line) => !states.every((state) => state.includes(line))).map(
        (line) => `${name} (${program}) ${line.slice(0, 300)}`,
      ),
    );
    assert.ok(differences.length === 0, `the members differ:\n${differences.join('\n')}`);
    return states[0]!;
  });
}

/** One line for the keys, each member and each record. */
async function stateOf(member: MemberProcess, token: string): Promise<string[]> {
  const client = connect(member.endpoint, { token });
  try {
    const { members } = await client.cluster.memberList({ linearizable: true });
    const { header, hash, compactRevision } = await client.maintenance.hashKV();
    return [
      `keys: hash ${hash} at ${header!.revision} above ${compactRevision}`,
      ...members.map(
        ({ id, name, peerUrls, clientUrls, isLearner }) =>
          `${isLearner ? 'learner' : 'voter'}: ${name} ${id.toString(16)} ${peerUrls} ${clientUrls}`,
      ),
      ...(await recordsOf(client)),
    ];
  } finally {
    client.close();
  }
}

async function recordsOf(client: TestClient): Promise<string[]> {
  const blobs: Uint8Array[] = [];
  for await (const { blob } of client.maintenance.snapshot()) blobs.push(blob);
  const file = new BoltFile(bytesSource(Buffer.concat(blobs)));
  const lines: string[] = [];
  for (const name of BUCKETS) {
    const cursor = file.bucket(Buffer.from(name));
    while (cursor?.next()) {
      const hex = (start: number, end: number): string =>
        Buffer.from(cursor.buf.subarray(start, end)).toString('hex');
      lines.push(`${name}: ${hex(cursor.keyStart, cursor.keyEnd)} ${hex(cursor.keyEnd, cursor.valueEnd)}`);
    }
  }
  return lines;
}
