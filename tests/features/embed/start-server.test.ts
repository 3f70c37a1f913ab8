/** The server as a library: what `import { startServer } from 'quoin'` promises. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect } from '../../../src/programs/exports/client.ts';
import { ConfigError, startServer } from '../../../src/programs/exports/server.ts';
import { eventually, freePort, removeDir, tempDir } from '../../support/harness/index.ts';

async function withFolder(use: (folder: string) => Promise<void>): Promise<void> {
  const folder = tempDir('embed');
  try {
    await use(folder);
  } finally {
    removeDir(folder);
  }
}

test('a server in memory serves at a free port, and leaves no file', async () => {
  const before = existsSync('default.etcd');
  const server = await startServer({ memory: true });
  const client = connect(server.endpoints);
  await client.put('greeting', 'hello');
  assert.equal((await client.get('greeting'))?.value, 'hello');
  await client.close();
  await server.close();
  assert.deepEqual(await server.ended, { kind: 'closed' });
  assert.equal(existsSync('default.etcd'), before);
});

test('acknowledged writes survive a restart in the same process', async () => {
  await withFolder(async (folder) => {
    const dataDir = join(folder, 'data');
    const listen = `http://127.0.0.1:${await freePort()}`;
    for (let round = 1; round <= 3; round++) {
      const server = await startServer({ dataDir, listen });
      assert.deepEqual(server.endpoints, [listen]);
      const client = connect(listen);
      assert.equal((await client.get('round'))?.value, round === 1 ? undefined : String(round - 1));
      await client.put('round', String(round));
      await client.close();
      await server.close();
    }
  });
});

test('a port in use is an error that leaves nothing open, and the same options work once it is free', async () => {
  await withFolder(async (folder) => {
    const blocker = createServer();
    const port = await new Promise<number>((resolve) => {
      blocker.listen(0, '127.0.0.1', () => resolve((blocker.address() as { port: number }).port));
    });
    const options = { dataDir: join(folder, 'data'), listen: `http://127.0.0.1:${port}` };
    await assert.rejects(startServer(options), /EADDRINUSE/);
    await new Promise((resolve) => blocker.close(resolve));
    const server = await startServer(options);
    await server.close();
  });
});

test('invalid options give the same errors as on the command line', async () => {
  const unknown = startServer({ memory: true, flags: { 'no-such-flag': 1 } });
  await assert.rejects(
    unknown,
    (error) => error instanceof ConfigError && /no-such-flag/.test(error.message),
  );
  await assert.rejects(startServer({ memory: true, listen: 'nonsense' }), ConfigError);
  await assert.rejects(startServer({ memory: true, flags: { 'auto-tls': true } }), ConfigError);
});

test('a hundred servers side by side keep their data apart', async (t) => {
  const servers = await Promise.all(Array.from({ length: 100 }, () => startServer({ memory: true })));
  const clients = servers.map((server) => connect(server.endpoints));
  t.after(async () => {
    await Promise.all(clients.map((client) => client.close()));
    await Promise.all(servers.map((server) => server.close()));
  });
  for (const [i, client] of clients.entries()) await client.put('number', String(i));
  const found = await Promise.all(clients.map(async (client) => (await client.get('number'))?.value));
  assert.deepEqual(
    found,
    clients.map((_, i) => String(i)),
  );
});

test('a protection that has no effect is reported in the log, or else as a process warning', async () => {
  const flags = { 'client-crl-file': 'list' };
  const lines: string[] = [];
  await (
    await startServer({ memory: true, flags, log: (_level, message) => void lines.push(message) })
  ).close();
  assert.ok(lines.some((line) => line.startsWith('--client-crl-file is ignored')));
  const warnings: string[] = [];
  const note = ({ message }: Error): void => void warnings.push(message);
  process.on('warning', note);
  await (await startServer({ memory: true, flags })).close();
  await eventually(() => assert.match(warnings.join(), /--client-crl-file is ignored/));
  process.off('warning', note);
});
