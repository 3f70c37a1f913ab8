import assert from 'node:assert/strict';
import { appendFileSync, copyFileSync, mkdirSync, promises, readFileSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { eventually, TestAuthority, tempDir } from '../../../tests/support/harness/index.ts';
import type { CopyStore } from '../../member/lifecycle/index.ts';
import { readServerConfig } from '../config/server-config.ts';
import { HostFactsReader } from './host-facts.ts';
import { openTls } from './listeners/tls-files.ts';

const path = tempDir('host');
const folders = { path, memberDir: path, walDir: path };
const inDays = (days: number): Date => new Date((Math.floor(Date.now() / 1000) + days * 86_400) * 1000);

const readHostFacts = (...args: ConstructorParameters<typeof HostFactsReader>) =>
  new HostFactsReader(...args).read();

function tlsOf(...flags: string[]): ReturnType<typeof openTls> {
  const command = readServerConfig(flags, {});
  assert.ok(command.kind === 'run');
  return openTls(command.config, path, { log: () => {} });
}

test('each volume is reported once, and only if it is there', async () => {
  const tls = await tlsOf();
  const copies = {} as CopyStore;
  const [data, ...others] = readHostFacts({ folders, copies }, tls).volumes;
  assert.deepEqual([data?.volume, others], ['data', []]);
  assert.ok(data!.freeBytes > 0 && data!.freeBytes <= data!.sizeBytes);
  const moved = { ...folders, walDir: join(path, 'moved') };
  assert.equal(readHostFacts({ folders: moved, copies }, tls).volumes.length, 1);
  assert.deepEqual(
    readHostFacts({ folders }, tls),
    {
      volumes: [],
      unusedDatabaseBytes: 0,
      isCacheUnknown: false,
      certificates: [],
      admitsClientsAsPeers: false,
      droppedLogLines: 0,
    },
    'a member in memory',
  );
});

test('a file expires with its earliest certificate, and a renewal counts without a handshake', async () => {
  const authority = await TestAuthority.make('authority');
  const [soon, later, renewed] = [inDays(1 / 64), inDays(20), inDays(200)];
  const served = await authority.issue({ notAfter: later });
  appendFileSync(authority.ca, `\n${readFileSync((await authority.issue({ notAfter: soon })).cert)}`);
  const tls = await tlsOf(
    ...['--listen-client-urls=https://127.0.0.1:1', '--advertise-client-urls=https://127.0.0.1:1'],
    ...['--listen-peer-urls=https://127.0.0.1:2', '--initial-advertise-peer-urls=https://127.0.0.1:2'],
    ...[`--cert-file=${served.cert}`, `--key-file=${served.key}`],
    ...(await authority.peerFlags()),
  );
  const expiries = () =>
    Object.fromEntries(
      readHostFacts({ folders }, tls).certificates.map(({ flag, untilMs }) => [flag, untilMs]),
    );
  assert.deepEqual(Object.keys(expiries()), ['cert-file', 'peer-cert-file', 'peer-trusted-ca-file']);
  assert.deepEqual([expiries()['cert-file'], expiries()['peer-trusted-ca-file']], [+later, +soon]);
  const next = await authority.issue({ notAfter: renewed });
  copyFileSync(next.cert, served.cert);
  await new HostFactsReader({ folders }, tls).refresh();
  assert.equal(expiries()['cert-file'], +later, 'the old pair stays in use until the key fits');
  copyFileSync(next.key, served.key);
  // A refresh waits for the files only briefly.
  await eventually(async () => {
    await new HostFactsReader({ folders }, tls).refresh();
    assert.equal(expiries()['cert-file'], +renewed);
  });
});

test('clients could join if the peers trust their CA or its issuer, and allow any name', async () => {
  const [root, other] = [await TestAuthority.make('root'), await TestAuthority.make('root')];
  const below = await TestAuthority.make('below', { issuer: root });
  const bundle = join(tempDir('bundle'), 'ca.crt');
  for (const { ca } of [other, root]) appendFileSync(bundle, `${readFileSync(ca)}\n`);
  const { cert, key } = await root.issue();
  const admits = async (clientCa: string, peerCa: string, ...more: string[]): Promise<boolean> => {
    const tls = await tlsOf(
      ...['--listen-client-urls=https://127.0.0.1:1', '--advertise-client-urls=https://127.0.0.1:1'],
      ...[`--cert-file=${cert}`, `--key-file=${key}`, `--peer-cert-file=${cert}`, `--peer-key-file=${key}`],
      ...[`--trusted-ca-file=${clientCa}`, `--peer-trusted-ca-file=${peerCa}`, ...more],
    );
    return readHostFacts({ folders }, tls).admitsClientsAsPeers;
  };
  for (const clientCa of [root.ca, bundle, below.ca]) assert.ok(await admits(clientCa, root.ca), clientCa);
  for (const clientCa of [other.ca, '']) assert.ok(!(await admits(clientCa, root.ca)), clientCa);
  assert.ok(!(await admits(root.ca, below.ca)));
  for (const flag of ['--peer-cert-allowed-cn=member', '--peer-cert-allowed-hostname=member'])
    assert.ok(!(await admits(root.ca, root.ca, flag)), flag);
});

test('while a listing hangs, the facts have the previous size, and no further listing begins', {
  timeout: 10_000,
}, async (t) => {
  const memberDir = tempDir('unused');
  mkdirSync(join(memberDir, 'replaced'));
  writeFileSync(join(memberDir, 'replaced', 'db'), 'seven b');
  const files = { folders: { ...folders, memberDir }, copies: {} as CopyStore };
  const facts = new HostFactsReader(files, await tlsOf());
  while (facts.read().unusedDatabaseBytes !== 7) await setTimeout(5);
  const listing = t.mock.method(promises, 'readdir', () => new Promise(() => {}));
  syncBuiltinESMExports();
  t.after(() => {
    listing.mock.restore();
    syncBuiltinESMExports();
  });
  while (listing.mock.callCount() === 0) await setTimeout(5, facts.refresh());
  for (let i = 0; i < 5; i++) await facts.refresh();
  assert.deepEqual([facts.read().unusedDatabaseBytes, listing.mock.callCount()], [7, 1]);
});
