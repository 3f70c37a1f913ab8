/** `grpc-proxy --endpoints-auto-sync-interval` before a member that advertises URLs with and without TLS. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readCommandLine, type Settings } from '../../../src/programs/cmd/proxy/command-line.ts';
import { GRPC_PROXY } from '../../../src/programs/cmd/proxy/grpc-proxy-command.ts';
import { ProxiedMembers } from '../../../src/programs/cmd/proxy/proxied-members.ts';
import { startServer } from '../../../src/programs/exports/server.ts';
import { eventually, freePort, TestAuthority } from '../../support/harness/index.ts';

test('a proxy that uses TLS takes no plain URL from the member list', async (t) => {
  const authority = await TestAuthority.make('sync');
  const { cert, key } = await authority.issue({ hosts: ['127.0.0.1'] });
  const listen = await Promise.all(
    ['https', 'https', 'http'].map(async (scheme) => `${scheme}://127.0.0.1:${await freePort()}`),
  );
  const server = await startServer({ memory: true, listen, flags: { 'cert-file': cert, 'key-file': key } });
  t.after(() => server.close());
  const words = [
    `--endpoints=${listen[0]}`,
    `--cacert=${authority.ca}`,
    '--endpoints-auto-sync-interval=50ms',
  ];
  const members = await ProxiedMembers.find(readCommandLine(GRPC_PROXY, ['start', ...words]) as Settings, {
    log() {},
  });
  try {
    await eventually(() => members.engine.endpoints.length > 1);
    assert.deepEqual(
      members.engine.endpoints.map(({ isSecure }) => isSecure),
      [true, true],
    );
  } finally {
    members.close();
  }
});
