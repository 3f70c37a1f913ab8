/** The package's bundle for `quoin/etcd3` needs nothing but Node.js: no native code, and no other package. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { REPOSITORY_ROOT, runCommand } from '../../support/harness/index.ts';

const PROGRAM = `
  const { Etcd3 } = await import('./dist/package/etcd3.js');
  new Etcd3().close();
  const native = process.report.getReport().sharedObjects.filter((path) => path.endsWith('.node'));
  const { createRequire } = await import('node:module');
  console.log(JSON.stringify([...native, ...Object.keys(createRequire(import.meta.url).cache)]));
`;

test('importing quoin/etcd3 loads no other package', async () => {
  const args = ['--input-type=module', '--eval', PROGRAM];
  const { code, stdout, stderr } = await runCommand(process.execPath, args, {
    cwd: REPOSITORY_ROOT,
    env: { NODE_OPTIONS: '' },
  });
  assert.equal(code, 0, stderr);
  assert.deepEqual(JSON.parse(stdout), []);
});
