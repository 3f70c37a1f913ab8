import assert from 'node:assert/strict';
import { join } from 'node:path';
import {
  eventually,
  httpGet,
  MemberProcess,
  type Program,
  REPOSITORY_ROOT,
  runCommand,
} from '../../../support/harness/index.ts';

export async function exportInPlace({ dataDir }: MemberProcess): Promise<void> {
  const args = ['export-data-dir', '--in-place', '--data-dir', dataDir];
  const { code, stderr } = await runCommand(join(REPOSITORY_ROOT, 'bin', 'quoinutl'), args);
  assert.equal(code, 0, stderr);
}

/** Follows the guides for a migration in place. */
export async function convert(
  member: MemberProcess,
  program: Program,
  path?: string,
): Promise<MemberProcess> {
  const { name, dataDir, clientPort, peerPort, initialCluster } = member;
  await member.stop();
  if (program === 'etcd') await exportInPlace(member);
  const options = { name, dataDir, clientPort, peerPort, initialCluster, ...(path && { path }) };
  const converted = await MemberProcess.prepare(program, options);
  converted.spawn();
  const health = `${converted.clientUrl}/health?exclude=NOSPACE`;
  await eventually(async () => assert.equal((await httpGet(health)).status, 200, converted.log));
  return converted;
}
