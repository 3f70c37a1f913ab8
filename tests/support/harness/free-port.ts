/**
 * Free TCP ports on loopback, below the range from which the kernel takes the local ports of outgoing connections (32768 and up
 * on Linux): a member that is killed must find its port free when it starts again. So that tests beside this one do not take it
 * meanwhile, a process owns whole blocks of ports, by listening on the first of each. `QUOIN_TEST_PORTS=LOW-HIGH` sets another
 * range.
 */
import { createServer, type Server } from 'node:net';

/** Above the peer ports that the data of released versions names (tests/etcd/compatibility). */
const RANGE_DEFAULT = '24200-32699';
const BLOCK_PORTS = 50;
const ATTEMPTS = 200;
const owned: number[] = [];
let claiming: Promise<void> | undefined;

export async function freePort(): Promise<number> {
  for (;;) {
    const port = owned.shift();
    if (port === undefined) {
      claiming ??= claimBlock()
        .then((ports) => void owned.push(...ports))
        .finally(() => {
          claiming = undefined;
        });
      await claiming;
      continue;
    }
    const server = await listen(port);
    if (server !== undefined) return new Promise((resolve) => server.close(() => resolve(port)));
  }
}

/** Returns the first port of a block of its own, for a program that derives its other ports from that one. */
export async function freeBasePort(): Promise<number> {
  return (await claimBlock())[0]!;
}

async function claimBlock(): Promise<number[]> {
  const range = process.env['QUOIN_TEST_PORTS'] || RANGE_DEFAULT;
  const [low, high] = range.split('-').map(Number) as [number, number];
  const size = Math.min(BLOCK_PORTS, high - low + 1);
  const blocks = Math.floor((high - low + 1) / size);
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const first = low + size * Math.floor(Math.random() * blocks);
    if ((await listen(first))?.unref() === undefined) continue;
    return Array.from({ length: size - 1 }, (_, i) => first + 1 + i);
  }
  throw new Error(`no free port found in ${range}`);
}

function listen(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', () => resolve(undefined));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}
