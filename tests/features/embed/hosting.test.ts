/** An embedded server in the places where programs put it. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { connect } from '../../../src/programs/exports/client.ts';
import { startServer } from '../../../src/programs/exports/server.ts';
import { freePort, REPOSITORY_ROOT, removeDir, runCommand, tempDir } from '../../support/harness/index.ts';

const BOUNDED = { timeout: 60_000 };

test('reset empties a server, and its clients keep working', BOUNDED, async () => {
  await using server = await startServer({ memory: true });
  await using client = connect(server.endpoints);
  let hasEnded = false;
  void server.ended.then(() => (hasEnded = true));
  for (let round = 0; round < 5; round++) {
    assert.equal((await client.put('a', '1', { ttl: 60, ifRevision: 0 })).revision, 2);
    await client.roles.add('reader');
    await server.reset();
  }
  assert.equal(hasEnded, false);
  await server.close();
  assert.deepEqual(await server.ended, { kind: 'closed' });
  await assert.rejects(server.reset(), /closed/);
});

test('a start without a majority can be aborted at any moment, and frees its ports', BOUNDED, async () => {
  const url = async () => `http://127.0.0.1:${await freePort()}`;
  const [listen, a, b] = [await url(), await url(), await url()];
  const flags = {
    'listen-peer-urls': a,
    'initial-advertise-peer-urls': a,
    'initial-cluster': `a=${a},b=${b}`,
  };
  const options = { name: 'a', memory: true, listen, flags };
  for (const ms of [1, 5, 20, 300]) {
    await assert.rejects(startServer({ ...options, startTimeoutMs: ms }), { name: 'TimeoutError' });
  }
  const giveUp = new AbortController();
  const starting = startServer({ ...options, signal: giveUp.signal });
  giveUp.abort(new Error('enough'));
  await assert.rejects(starting, /enough/);
  await (await startServer({ ...options, flags: { ...flags, 'initial-cluster': `a=${a}` } })).close();
});

test('options that name a place or a cluster are not ignored', async () => {
  for (const options of [
    { datadir: 'x' },
    { inMemory: true },
    { memory: true, port: 1 },
    { memory: 'yes' },
  ]) {
    await assert.rejects(startServer(options as object), { name: 'ConfigError' });
  }
});

test('workers of node:cluster do not share a port', BOUNDED, async (t) => {
  const folder = tempDir('workers');
  t.after(() => removeDir(folder));
  const program = `import cluster from 'node:cluster';
    import { once } from 'node:events';
    if (cluster.isPrimary) {
      const workers = [cluster.fork(), cluster.fork()];
      const said = await Promise.all(workers.map(async (worker) => (await once(worker, 'message'))[0]));
      console.log(said.sort().join());
      for (const worker of workers) worker.process.kill('SIGKILL');
    } else {
      const { startServer } = await import('${pathToFileURL(join(REPOSITORY_ROOT, 'dist/package/index.js'))}');
      const started = startServer({ memory: true, listen: 'http://127.0.0.1:${await freePort()}' });
      process.send(await started.then(() => 'serves', () => 'refused'));
    }`;
  writeFileSync(join(folder, 'program.mjs'), program);
  const { stdout, stderr } = await runCommand(process.execPath, ['program.mjs'], { cwd: folder });
  assert.equal(stdout, 'refused,serves\n', stderr);
});
