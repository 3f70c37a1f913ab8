import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { MemberProcess, put, RawClient, skipWithoutServer } from '../../support/harness/index.ts';

test("the database holds none of the process's freed memory", {
  skip: skipWithoutServer('quoin'),
}, async (t) => {
  // glibc then fills each allocation with the complement of this byte.
  const member = await MemberProcess.launch('quoin', { env: { MALLOC_PERTURB_: `${0xaa}` } });
  const client = new RawClient(member.endpoint);
  t.after(() => member.isRunning && member.kill9());
  await put(client, 'k', 'a stored value').finally(() => client.close());
  await member.stop('SIGTERM');
  const file = readFileSync(join(member.dataDir, 'member/snap/db'));
  assert.deepEqual([file.includes('a stored value'), file.includes(Buffer.alloc(64, 0x55))], [true, false]);
});
