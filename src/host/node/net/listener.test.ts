import assert from 'node:assert/strict';
import { connect, type Socket } from 'node:net';
import { test } from 'node:test';
import koffi from 'koffi';
import { eventually } from '../../../../tests/support/harness/wait.js';
import { listenClient } from './listener.js';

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
