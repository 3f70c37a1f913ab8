import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { after, test } from 'node:test';
import { eventually, freePort } from '../../../../tests/support/harness/index.ts';
import { dial, dialFirst } from './dial.ts';

const servers: Server[] = [];
after(() => {
  for (const server of servers) server.close();
});

const at = (port: number) => ({ host: '127.0.0.1', port });

async function listening(host: string, port = 0): Promise<number> {
  const server = createServer((socket) => socket.on('error', () => {}).resume());
  servers.push(server);
  await once(server.listen(port, host), 'listening');
  return (server.address() as AddressInfo).port;
}

test('the next address is tried after a refused connection, and the first error is reported if all fail', async () => {
  const port = await listening('127.0.0.1');
  const closed = [at(await freePort()), at(await freePort())];
  const socket = await dialFirst([closed[0]!, at(port)]);
  assert.equal(socket.remotePort, port);
  socket.destroy();
  await assert.rejects(dialFirst(closed), { code: 'ECONNREFUSED', port: closed[0]!.port });
});

test('an address that does not respond causes no delay', { skip: process.platform !== 'linux' }, async () => {
  const port = await listening('127.0.0.1');
  const silentPort = await freePort();
  // A process that stands still takes connections until its queue is full; the system then drops what comes.
  const program = `net.createServer().listen({ host: '127.0.0.1', port: ${silentPort}, backlog: 1 }, () => console.log('ready'))`;
  const silent = spawn(process.execPath, ['-e', program], { stdio: ['ignore', 'pipe', 'inherit'] });
  const filling: Socket[] = [];
  try {
    await once(silent.stdout, 'data');
    silent.kill('SIGSTOP');
    for (let i = 0; i < 4; i++) filling.push(connect(at(silentPort)).on('error', () => {}));
    await once(filling[1]!, 'connect');
    const socket = await dialFirst([at(silentPort), at(port)]);
    assert.equal(socket.remotePort, port);
    socket.destroy();
    const givenUp = new AbortController();
    const late = dialFirst([at(silentPort)], givenUp.signal);
    givenUp.abort(new Error('nobody waits any more'));
    await assert.rejects(late, /nobody waits any more/);
  } finally {
    for (const socket of filling) socket.destroy();
    silent.kill('SIGKILL');
  }
});

test('a connection that waits is probed by the system', { skip: process.platform !== 'linux' }, async (t) => {
  const socket = await dialFirst([{ host: '127.0.0.1', port: await listening('127.0.0.1') }]);
  t.after(() => socket.destroy());
  const hex = (port: number): string => port.toString(16).toUpperCase().padStart(4, '0');
  // Connections to other servers may have the same local port. State 01 is "established", and timer 02 sends the probes.
  const row = new RegExp(`:${hex(socket.localPort!)} \\w+:${hex(socket.remotePort!)} 01 \\S+ 02:`);
  // The kernel may skip a row while other processes change the table.
  await eventually(() => row.test(readFileSync('/proc/net/tcp', 'utf8')));
});

test('a connection comes from the local address if that can be bound', async () => {
  const target = at(await listening('127.0.0.1'));
  // Only Linux has more than one loopback address by default.
  const second = process.platform === 'linux' ? '127.0.0.2' : '127.0.0.1';
  for (const [localAddress, expected] of [
    [second, second],
    ['::1', '127.0.0.1'],
  ] as const) {
    const socket = await dial({ ...target, localAddress });
    const used = socket.localAddress;
    socket.destroy();
    assert.equal(used, expected);
  }
});
