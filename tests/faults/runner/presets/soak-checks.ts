/** A feature that has stopped uses no resources, so the bounds alone would pass it. These checks follow the load of a soak. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { summarizeAll } from '../../../../src/member/backup/index.ts';
import type { Client } from '../../../../src/programs/exports/client.ts';
import { archiveAt, archived, succeeds } from '../../../features/backup/support.ts';
import { eventually } from '../../../support/harness/index.ts';

/** The retention and the interval of the bases are three minutes together, and a restart can delay a deletion. */
const ARCHIVE_MS_MAX = 8 * 60_000;

/** `clients` has one client for each member. */
export async function checkFeatures(
  clients: readonly Client[],
  backup: string,
  audit: string,
): Promise<void> {
  const visitors = clients[0]!.prefix('/registry/visitors/');
  await eventually(async () => assert.equal(await visitors.count(), 0, 'leases have not expired'));

  let revision = 0;
  for (const [i, client] of clients.entries()) {
    const key = `last write ${i + 1}`;
    ({ revision } = await client.put(key, 'v'));
    const hasKey = (name: string): boolean => readFileSync(join(audit, name), 'utf8').includes(key);
    await eventually(() => assert.ok(readdirSync(audit).some(hasKey), `no audit log has "${key}"`));
  }

  await eventually(async () => {
    const responses = await Promise.all(clients.map((client) => client.maintenance.hash(revision)));
    assert.equal(new Set(responses.map(({ hash }) => hash)).size, 1, 'the hashes differ');
  });

  const archive = await archiveAt(backup);
  await archived(archive, revision);
  for (const { first, last } of await summarizeAll(archive))
    assert.ok(last.time - first.time < ARCHIVE_MS_MAX, 'the archive keeps more than its retention');
}

/** The members must have stopped, so that their retention deletes nothing meanwhile. */
export async function verifyBackup(backup: string): Promise<void> {
  await succeeds('quoinutl', ['backup', 'verify', `--from=${backup}`]);
}
