/** The calls of Node.js clients, which wait in the server. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { type EchoLog, testOptions } from '../../../../tests/support/fixtures/transport/echo-service.ts';
import { MemoryStream, settle } from '../../../../tests/support/fixtures/transport/memory-stream.ts';
import { ServerFixture } from '../../../../tests/support/fixtures/transport/server-fixture.ts';
import { EMPTY_BYTES, equalBytes } from '../../../base/stdx/index.ts';
import { FrameType } from '../http2/frame.ts';
import { Intake } from '../intake.ts';
import { CallCounters } from './call-counters.ts';
import { ClientConnection } from './client-connection.ts';
import { PLACE_BYTES, PLACE_REVIEW_MS } from './limits.ts';
import { QueuePlaces } from './queue-places.ts';
import { ServerConnection } from './server-connection.ts';
import { WriteProgress } from './write-progress.ts';

const LIMIT = 200;
const MB = 1_000_000;
const [LATER, ECHO] = ['/test.Echo/Later', '/test.Echo/Unary'];

class Scene {
  readonly clock = new ManualClock();
  readonly log: EchoLog = { events: [], later: [] };
  readonly errors: string[] = [];
  readonly writePaths: string[] = [];
  spareBytes = 2 * PLACE_BYTES;
  doneCount = 0;
  readonly #wires: [MemoryStream, MemoryStream][] = [];
  readonly #options;

  constructor() {
    const { clock } = this;
    const refuse = () => ({ code: 2, message: 'full' });
    const spareBytes = () => this.spareBytes;
    const counters = new CallCounters();
    this.#options = {
      ...testOptions(clock, this.log),
      ordinaryCallsMax: () => LIMIT,
      isOpenEnded: (path: string) => path.endsWith('Bidi'),
      intake: new Intake({ clock, bytesMax: MB, burstBytes: 8 * MB, refuse }),
      writes: new WriteProgress({ clock, counters, paths: this.writePaths, stallMs: 3000 }),
      queuePlaces: new QueuePlaces({ clock, spareBytes, refuse }),
      spareBytes,
    };
  }

  /** Returns the stream limits that a client with the default settings is told after its first call. */
  limitsFor(userAgent: string): number[] {
    const fixture = new ServerFixture(this.#options, this.clock).open();
    const frames = fixture.send(fixture.peer.request(1, LATER, [['user-agent', userAgent]]));
    const settings = frames.filter(({ type, flags }) => type === FrameType.SETTINGS && flags === 0);
    return settings.map(({ payload }) => Buffer.from(payload).readUInt32BE(2));
  }

  /** The connection has made its first call. */
  connect(userAgent = 'grpc-node-js/1.14.0') {
    const ends = MemoryStream.pair();
    this.#wires.push(ends);
    const server = new ServerConnection(ends[1], this.#options);
    const client = new ClientConnection(ends[0], { clock: this.clock, authority: 'test', userAgent });
    client.unary(ECHO, EMPTY_BYTES, undefined, () => {});
    this.settle();
    return { client, server };
  }

  send(client: ClientConnection, count: number, bytes = 10, path = LATER, timeoutMs?: number) {
    const calls = Array.from({ length: count }, (_, n) => {
      const message = new Uint8Array(bytes).fill(n);
      const done = (status: number, text: string, buf: Uint8Array, start: number, end: number): void => {
        this.doneCount++;
        if (status !== 0) this.errors.push(text);
        else if (path === ECHO) assert.ok(equalBytes(buf.subarray(start, end), message));
      };
      return client.unary(path, message, [['n', `${n}`]], done, timeoutMs);
    });
    this.settle();
    return calls;
  }

  settle(): void {
    for (let round = 0; round < 2; round++) for (const ends of this.#wires) settle(ends, this.clock);
  }

  pass(ms: number): void {
    for (let left = ms; left > 0; left -= 100) {
      this.clock.advance(100);
      this.settle();
    }
  }

  /** Returns the numbers of the calls, in the order in which they began. */
  respondToAll(): number[] {
    const numbers: number[] = [];
    for (; this.log.later.length > 0; this.settle()) {
      assert.ok(this.log.later.length <= LIMIT);
      for (const call of this.log.later.splice(0)) {
        numbers.push(Number(call.metadata('n')));
        call.reply(EMPTY_BYTES, 0, 0);
      }
    }
    return numbers;
  }
}

test('the server takes all calls of a Node.js client, and begins them in order within the limit', () => {
  const scene = new Scene();
  const { client, server } = scene.connect();
  const idleBytes = server.heldBytes;
  scene.send(client, 1000);
  assert.equal(server.streamCount, 1000);
  assert.ok(server.heldBytes > MB && server.heldBytes < 1.6 * MB, `${server.heldBytes}`);
  assert.deepEqual(scene.respondToAll(), [...Array(1000).keys()]);
  assert.deepEqual([scene.doneCount, scene.errors], [1000, []]);
  assert.ok(Math.abs(server.heldBytes - idleBytes) < 10_000, `${server.heldBytes}`);
});

test('the calls of other clients wait in the client', () => {
  for (const agent of [
    'grpc-go/1.80.0',
    'grpc-python/1.86.1 grpc-c/50.0.0',
    'tonic/0.14.2',
    'quoin',
    'h2load nghttp2/1.52.0',
  ]) {
    const scene = new Scene();
    const { client, server } = scene.connect(agent);
    scene.send(client, 2 * LIMIT);
    assert.equal(server.streamCount, LIMIT, agent);
  }
});

test('a client that leaves server push on counts as Node.js, unless it names another library', () => {
  assert.deepEqual(
    ['importer/1.0', 'grpc-go/1.80.0'].map((agent) => new Scene().limitsFor(agent)),
    [[100_000], []],
  );
});

test('a renewal passes the queue, and so does a read once stuck writes have got extra streams', () => {
  const scene = new Scene();
  const { client } = scene.connect();
  scene.writePaths.push(LATER);
  scene.send(client, 1000);
  client.stream('/test.Echo/Bidi');
  scene.send(client, 1, 10, ECHO);
  assert.deepEqual([scene.log.events, scene.doneCount], [['open'], 0]);
  scene.pass(500);
  assert.equal(scene.doneCount, 1);
});

test('a queued call that is cancelled or times out never begins', () => {
  const scene = new Scene();
  const { client, server } = scene.connect();
  scene.send(client, LIMIT + 1);
  for (const call of scene.send(client, 10)) call.cancel();
  scene.send(client, 10, 10, LATER, 50);
  scene.pass(100);
  assert.deepEqual([server.streamCount, scene.log.later.length], [LIMIT + 1, LIMIT]);
  assert.deepEqual([scene.respondToAll().length, server.streamCount], [LIMIT + 1, 0]);
});

test('large requests stay in the client while their calls are queued, and arrive whole', () => {
  const scene = new Scene();
  const { client, server } = scene.connect();
  scene.send(client, LIMIT);
  scene.send(client, 1, 20_000, ECHO);
  scene.pass(2000);
  const before = server.heldBytes;
  scene.send(client, 100, 20_000, ECHO);
  assert.ok(server.heldBytes - before < 100 * 3000, `${server.heldBytes - before}`);
  scene.respondToAll();
  assert.deepEqual([scene.doneCount, scene.errors], [LIMIT + 101, []]);
});

test('when memory is short, a queue has calls refused beyond what it was promised, and keeps its connection', () => {
  const scene = new Scene();
  const { client, server } = scene.connect();
  scene.spareBytes = -1;
  scene.send(client, 5000, 500);
  assert.deepEqual(scene.errors, []);
  scene.send(client, 2000, 500);
  assert.deepEqual([[...new Set(scene.errors)], server.closed], [['full'], false]);
  assert.ok(server.heldBytes < PLACE_BYTES + MB, `${server.heldBytes}`);
});

test('a new or busy connection takes the place of an idle one, and only of that', () => {
  const scene = new Scene();
  scene.spareBytes = PLACE_BYTES;
  const [first, second] = [scene.connect(), scene.connect()];
  scene.send(first.client, LIMIT);
  scene.connect();
  for (const { client } of [second, first]) scene.send(client, 300);
  assert.deepEqual([first.server.streamCount, second.server.streamCount], [LIMIT + 300, LIMIT]);
});

test('a place is taken back when its memory has gone', () => {
  const scene = new Scene();
  const { client, server } = scene.connect();
  scene.pass(2 * PLACE_REVIEW_MS);
  scene.spareBytes = -1;
  scene.pass(PLACE_REVIEW_MS);
  scene.send(client, 300);
  assert.deepEqual([server.streamCount, scene.errors], [LIMIT, []]);
});
