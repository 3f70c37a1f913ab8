import assert from 'node:assert/strict';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import koffi from 'koffi';
import { eventually } from '../../../../tests/support/harness/wait.ts';
import { listenClient } from './listener.ts';

const HANG_UP = {
  onHttp2: (): void => {},
  onHttp1: (socket: { destroy(): void }): void => void socket.destroy(),
};

test('a port can be shared', async () => {
  const first = await listenClient({ host: '127.0.0.1', port: 0, reusePort: true }, HANG_UP);
  const again = listenClient({ host: '127.0.0.1', port: first.port, reusePort: true }, HANG_UP);
  await (await again).close();
  await new Promise<void>((resolve) => {
    const socket = connect(first.port, '127.0.0.1', () => socket.write('GET / HTTP/1.1\r\n\r\n'));
    socket.on('close', () => resolve());
  });
  await first.close();
});

test("a client's socket has etcd's TCP keepalive and no timeout", {
  skip: process.platform !== 'linux' && 'it reads socket options of Linux',
}, async (t) => {
  let accepted!: Socket & { _handle?: { fd: number } };
  const listener = await listenClient({ host: '127.0.0.1', port: 0 }, HANG_UP, undefined, (socket) => {
    accepted = socket;
    return true;
  });
  t.after(() => listener.close());
  connect(listener.port, '127.0.0.1')
    .on('error', () => {})
    .resume();
  await eventually(() => accepted !== undefined);
  const getsockopt = koffi.load(null).func('int getsockopt(int, int, int, int *, int *)');
  const read = (level: number, option: number): number => {
    const value = new Int32Array(1);
    assert.equal(getsockopt(accepted._handle!.fd, level, option, value, Int32Array.of(4)), 0);
    return value[0]!;
  };
  assert.deepEqual(
    {
      isOn: read(1, 9),
      idle: read(6, 4),
      interval: read(6, 5),
      probes: read(6, 6),
      timeout: accepted.timeout,
    },
    { isOn: 1, idle: 30, interval: 15, probes: 9, timeout: 0 },
  );
});

test('a crowd is accepted in a few event-loop iterations, and each connection works', {
  skip: process.platform !== 'linux' && 'it needs accept4',
}, async (t) => {
  const COUNT = 200;
  const acceptedIn: number[] = [];
  let iteration = 0;
  const count = (): void => {
    iteration++;
    if (acceptedIn.length < COUNT) setImmediate(count);
  };
  const greet = { ...HANG_UP, onHttp1: (socket: Socket) => void socket.resume().end(socket.remoteAddress!) };
  const listener = await listenClient({ host: '127.0.0.1', port: 0 }, greet, undefined, () => {
    return acceptedIn.push(iteration) > 0;
  });
  t.after(() => listener.close());
  const crowd = Array.from({ length: COUNT }, () => connect(listener.port, '127.0.0.1'));
  count();
  for (const socket of crowd) socket.write('GET / HTTP/1.1\r\n\r\n');
  assert.deepEqual(new Set(await Promise.all(crowd.map((socket) => text(socket)))), new Set(['127.0.0.1']));
  assert.ok(new Set(acceptedIn).size <= 8, `it took ${new Set(acceptedIn).size} iterations`);
});
