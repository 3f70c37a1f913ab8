/** A scheduled verification that does not fit beside the member. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import { boundMemory } from '../../../src/host/embed/backup/verifier-memory.ts';
import { anonymousBytes } from '../../../src/host/node/runtime/memory-limit.ts';
import { tempDir } from '../../support/harness/index.ts';
import { backedUp, logs, metricOf } from './support.ts';

test('a verifier that outgrows the room is ended', async () => {
  if (process.platform !== 'linux') return;
  const memoryBytes = ((anonymousBytes() + 40e6) * 8) / 7;
  const grow = 'globalThis.held = Buffer.alloc(300e6, 1); setTimeout(() => {}, 5000)';
  const child = spawn(process.execPath, ['-e', grow], { stdio: 'ignore' });
  boundMemory(child, { memoryBytes, dataBytes: 0 });
  assert.deepEqual(await once(child, 'exit'), [null, 'SIGKILL']);
});

test('a member without room skips the verification, and says so', async (t) => {
  const flags = ['--memory-limit=64MiB', '--backup-verify-interval=1s'];
  const { member, put } = await backedUp(t, tempDir('archive'), flags);
  await logs(member, /"warn".*skipped the verification of the backup.*memory/);
  assert.equal(await metricOf(member, 'quoin_backup_verification_skipped'), 1);
  assert.equal(await metricOf(member, 'quoin_backup_failing'), 0);
  await put('key');
});
