/** A server may end before it has ever served, as a member does that learns of its removal when it starts. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readServerConfig } from '../../../src/host/config/server-config.ts';
import { openInMemory } from '../../../src/host/embed/memory-storage.ts';
import { Server } from '../../../src/host/embed/server.ts';
import { eventually, freePort } from '../../support/harness/index.ts';

test('closing a server that waits for other members also ends its start', { timeout: 10_000 }, async () => {
  const [client, own, absent] = [await freePort(), await freePort(), await freePort()];
  const url = (port: number): string => `http://127.0.0.1:${port}`;
  const command = readServerConfig(
    [
      '--name=a',
      `--listen-client-urls=${url(client)}`,
      `--advertise-client-urls=${url(client)}`,
      `--listen-peer-urls=${url(own)}`,
      `--initial-advertise-peer-urls=${url(own)}`,
      `--initial-cluster=a=${url(own)},b=${url(absent)}`,
    ],
    {},
  );
  assert.equal(command.kind, 'run');
  const lines: string[] = [];
  const server = new Server({
    config: (command as Extract<typeof command, { kind: 'run' }>).config,
    log: { log: (_level, message) => void lines.push(message) },
    openStorage: openInMemory,
  });
  const started = server.start();
  await eventually(() => lines.includes('this member has no data and is waiting for its peers'));
  await server.close();
  await started;
  assert.equal(server.isServing, false);
  assert.deepEqual(await server.ended, { kind: 'closed' });
});
