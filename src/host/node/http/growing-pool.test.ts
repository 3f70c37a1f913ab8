import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { GrowingPool } from './growing-pool.ts';
import {
  POOL_BACKOFF_MS,
  POOL_DIALS_MAX,
  POOL_GUARANTEED,
  POOL_HANDSHAKE_PAUSE_MS,
  REST_MS,
} from './limits.ts';

class FakeSocket extends EventEmitter {
  path = '';
  destroyed = false;

  write(bytes: Buffer): void {
    this.path = String(bytes).split(' ')[1]!;
  }

  resume(): void {}

  destroy(): void {
    this.destroyed = true;
  }

  respond(text = 'HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n'): void {
    this.emit('data', Buffer.from(text));
  }
}

class Fixture {
  readonly clock = new ManualClock();
  readonly sockets: FakeSocket[] = [];
  readonly dials: AbortSignal[] = [];
  readonly results: string[] = [];
  server: 'accepts' | 'refuses' | 'silent' = 'accepts';
  spare = 1000;
  readonly pool = new GrowingPool({
    clock: this.clock,
    connectMs: 2000,
    descriptors: {
      takeForwardingSlot: () => this.spare > 0 && this.spare-- > 0,
      releaseForwardingSlot: () => void this.spare++,
    },
    dial: async (_server, signal) => {
      this.dials.push(signal);
      if (this.server === 'refuses') throw new Error('ECONNREFUSED');
      if (this.server === 'silent') return new Promise(() => {});
      this.sockets.push(new FakeSocket());
      return this.sockets.at(-1) as unknown as Socket;
    },
  });

  get open(): number {
    return this.sockets.filter(({ destroyed }) => !destroyed).length;
  }

  async ask(count: number, path = '/a', server = 'http://leader') {
    const request = {
      server,
      path,
      headers: {},
      body: Uint8Array.of(1),
      sharesConnection: true,
    };
    const handlers = {
      onHead() {},
      onData() {},
      onEnd: (failure?: { text: string }) => this.results.push(failure?.text ?? 'ok'),
    };
    const calls = Array.from({ length: count }, () =>
      this.pool.call({ method: 'POST', ...request }, handlers),
    );
    await this.settle();
    return calls;
  }

  async settle(): Promise<void> {
    while (this.clock.runDeferred()) await setImmediate();
  }
}

test('the pool grows with demand, reuses its connections, and closes idle ones', async () => {
  const f = new Fixture();
  for (let round = 0; round < 2; round++) {
    await f.ask(300);
    for (const socket of f.sockets) socket.respond();
  }
  assert.deepEqual([f.sockets.length, f.results], [300, Array(600).fill('ok')]);
  f.clock.advance(REST_MS);
  assert.deepEqual([f.open, f.spare, f.clock.timerCount], [0, 1000, 0]);
});

test('TLS handshakes are spread over time', async () => {
  const f = new Fixture();
  await f.ask(300, '/a', 'https://leader');
  f.clock.advance(POOL_HANDSHAKE_PAUSE_MS);
  await f.settle();
  assert.equal(f.open, POOL_GUARANTEED + 2);
});

test('without spare descriptors requests wait, and their paths take turns', async () => {
  const f = new Fixture();
  f.spare = 4;
  await f.ask(100);
  await f.ask(1, '/b');
  assert.equal(f.open, POOL_GUARANTEED + 4);
  for (const socket of f.sockets.slice(0, 2)) socket.respond();
  await f.settle();
  assert.ok(f.sockets.some(({ path }) => path === '/b'));
  f.pool.close();
  await f.settle();
  assert.deepEqual([f.open, f.spare, f.results.length, f.clock.timerCount], [0, 4, 101, 0]);
});

test('a server that is down fails all requests after a bounded number of dials', async () => {
  for (const [server, problem] of [
    ['refuses', 'ECONNREFUSED'],
    ['silent', 'no connection in time'],
  ] as const) {
    const f = new Fixture();
    f.server = server;
    await f.ask(500);
    f.clock.advance(2000);
    assert.deepEqual([f.dials.length, f.spare, f.results], [POOL_DIALS_MAX, 1000, Array(500).fill(problem)]);
    assert.ok(f.dials.every(({ aborted }) => aborted));
  }
});

test('when a server takes no more connections, requests wait for the open ones', async () => {
  const f = new Fixture();
  await f.ask(20);
  f.server = 'refuses';
  await f.ask(10);
  assert.deepEqual([f.dials.length, f.results], [30, []]);
  f.server = 'accepts';
  f.clock.advance(POOL_BACKOFF_MS);
  await f.ask(1);
  assert.equal(f.open, 31);
});

test('a connection is not reused after a cancelled request, or a last, malformed or unrequested response', async () => {
  const f = new Fixture();
  (await f.ask(1))[0]!.destroy();
  await f.ask(3);
  f.sockets[1]!.respond('HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n');
  f.sockets[2]!.respond('nonsense\r\n\r\n');
  f.sockets[3]!.respond();
  f.sockets[3]!.respond();
  assert.equal(f.open, 0);
  assert.match(f.results.join(), /^ok,malformed response.*,ok$/);
});
