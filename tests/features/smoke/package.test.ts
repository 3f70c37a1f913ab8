/** The bundles, imported by the package's name. tests/release/package installs the package, which needs the registry. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { REPOSITORY_ROOT, runCommand, tempDir, WAIT_TIMEOUT_MS } from '../../support/harness/index.ts';

const PROGRAM = `
  import { startServer } from 'quoin';
  import { connect } from 'quoin/client';
  for (const value of ['first', 'second']) {
    const server = await startServer({ dataDir: process.argv[1], listen: 'http://127.0.0.1:0' });
    const client = connect(server.endpoints);
    console.log(String((await client.get('key'))?.value));
    await client.put('key', value);
    await client.close();
    await server.close();
  }
`;

test("the package's server keeps what its client has written across a restart", async () => {
  const args = ['--input-type=module', '--eval', PROGRAM, tempDir('package')];
  const options = { cwd: REPOSITORY_ROOT, timeoutMs: WAIT_TIMEOUT_MS };
  const { code, stdout, stderr } = await runCommand(process.execPath, args, options);
  assert.equal(code, 0, stderr);
  assert.equal(stdout, 'undefined\nfirst\n');
});
