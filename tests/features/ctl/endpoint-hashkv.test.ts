import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startServer } from '../../../src/programs/exports/server.ts';
import { runQuoinctl } from './runners.ts';

test('endpoint hashkv prints the hashes that it got, though a member gave none', async () => {
  await using behind = await startServer({ memory: true });
  await using ahead = await startServer({ memory: true });
  const run = (line: string) => runQuoinctl(line.split(' '), { input: '', env: {} });
  await run(`put k v --endpoints=${ahead.endpoints}`);
  const { code, stdout, stderr } = await run(
    `endpoint hashkv --rev=2 --endpoints=${behind.endpoints},${ahead.endpoints}`,
  );
  assert.deepEqual([code, stdout.split(', ')[0]], [1, ahead.endpoints[0]]);
  assert.match(stderr, /^Failed to get the hash .*\nError: .*future revision\n$/);
});
