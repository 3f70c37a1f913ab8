/** A script with quoin/etcd3 ends when its work is done, and not before. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startServer } from '../../../src/programs/exports/server.ts';
import { REPOSITORY_ROOT, removeDir, runCommand, TestAuthority } from '../../support/harness/index.ts';

test('the process exits without close, over TLS with NODE_EXTRA_CA_CERTS and another name', {
  timeout: 60_000,
}, async (t) => {
  const authority = await TestAuthority.make('one');
  t.after(() => removeDir(authority.folder));
  const { cert, key } = await authority.issue();
  const flags = { 'cert-file': cert, 'key-file': key };
  await using server = await startServer({ memory: true, listen: 'https://127.0.0.1:0', flags });
  const script = `import { Etcd3 } from 'quoin/etcd3';
    const hosts = '${server.endpoints[0]}';
    const named = (name) => new Etcd3({ hosts, grpcOptions: { 'grpc.ssl_target_name_override': name } });
    console.log(await named('stranger').get('a').catch(({ message }) => /not stranger/.test(message)));
    const client = named('localhost');
    await client.lock('l').do(() => client.put('a').value('1'));
    await client.lease(60, { autoKeepAlive: false }).keepaliveOnce();
    const lease = client.lease(2, { autoKeepAlive: false });
    await lease.put('b').value('1');
    const watcher = await client.watch().key('b').create();
    // Only the watcher keeps the process alive until the lease has expired.
    watcher.on('delete', () => watcher.cancel().then(() => console.log('expired')));`;
  const { code, stdout, stderr } = await runCommand(process.execPath, ['--input-type=module', '-e', script], {
    cwd: REPOSITORY_ROOT,
    env: { NODE_EXTRA_CA_CERTS: authority.ca },
    timeoutMs: 30_000,
  });
  assert.deepEqual([code, stdout], [0, 'true\nexpired\n'], stderr);
});
