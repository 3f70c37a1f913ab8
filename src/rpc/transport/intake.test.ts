/** Clients and a server with little memory, joined in memory. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../tests/support/fixtures/manual-clock.ts';
import { type EchoLog, testOptions } from '../../../tests/support/fixtures/transport/echo-service.ts';
import { MemoryStream, settle } from '../../../tests/support/fixtures/transport/memory-stream.ts';
import { grpcMessage } from '../../../tests/support/fixtures/transport/raw-peer.ts';
import { ServerFixture } from '../../../tests/support/fixtures/transport/server-fixture.ts';
import { EMPTY_BYTES, equalBytes, Prng } from '../../base/stdx/index.ts';
import { ClientConnection } from './grpc/client-connection.ts';
import { ServerConnection } from './grpc/server-connection.ts';
import { FrameType } from './http2/frame.ts';
import { Intake } from './intake.ts';
import { UnsentBytes } from './unsent-bytes.ts';

const MB = 1_000_000;
const LATER = '/test.Echo/Later';
const ECHO = '/test.Echo/Unary';

class Rig {
  readonly clock = new ManualClock();
  readonly log: EchoLog = { events: [], later: [] };
  readonly intake: Intake;
  /** The names of the calls that have ended, each with its error if it has one. */
  readonly results: string[] = [];
  peakBytes = 0;
  hasOutage = false;
  readonly #wires: [MemoryStream, MemoryStream][] = [];

  constructor(bytesMax: number, burstBytes: number) {
    this.intake = new Intake({
      clock: this.clock,
      bytesMax,
      burstBytes,
      refuse: (isLate) => (isLate ? { code: 14, message: 'timed out' } : { code: 2, message: 'full' }),
      outageWaitMs: () => (this.hasOutage ? 7000 : undefined),
    });
  }

  connect(): ClientConnection {
    const ends = MemoryStream.pair();
    this.#wires.push(ends);
    new ServerConnection(ends[1], { ...testOptions(this.clock, this.log), intake: this.intake });
    return new ClientConnection(ends[0], { clock: this.clock, authority: 'test' });
  }

  call(client: ClientConnection, name: string | number, bytes: number, path = LATER) {
    const message = new Uint8Array(bytes).fill(bytes);
    return client.unary(path, message, undefined, (status, text, buf, start, end) => {
      if (status === 0 && path === ECHO) assert.ok(equalBytes(buf.subarray(start, end), message));
      this.results.push(status === 0 ? `${name}` : `${name} ${text}`);
    });
  }

  /** Announces a message on a connection of its own, sends a part of it, and stalls. */
  stall(bytes: number, sentBytes: number): ServerFixture {
    const fixture = new ServerFixture({ intake: this.intake }, this.clock).open();
    fixture.send(fixture.peer.request(1));
    sendPart(fixture, 1, grpcMessage(new Uint8Array(bytes)), 0, sentBytes);
    return fixture;
  }

  settle(): void {
    for (let round = 0; round < 2; round++) for (const ends of this.#wires) settle(ends, this.clock);
    this.peakBytes = Math.max(this.peakBytes, this.intake.heldBytes);
  }

  /** Answers calls until no more come. The clock stands still. */
  respondToAll(): void {
    for (this.settle(); this.log.later.length > 0; this.settle())
      for (const call of this.log.later.splice(0)) call.reply(EMPTY_BYTES, 0, 0);
  }

  pass(ms: number): void {
    for (let left = ms; left > 0; left -= 100) {
      this.settle();
      this.clock.advance(100);
    }
    this.settle();
  }
}

function sendPart(fixture: ServerFixture, id: number, message: Uint8Array, start: number, end: number) {
  const frames = [];
  for (let at = start; at < end; at += 16_000) {
    const next = Math.min(end, at + 16_000);
    frames.push(...fixture.send(fixture.peer.data(id, message.subarray(at, next), next === message.length)));
  }
  return frames;
}

const namesUpTo = (count: number): string[] => Array.from({ length: count }, (_, n) => String(n));

for (const [count, bytes, connections] of [
  [30, MB, 1],
  [1000, 20_000, 1],
  [60, 300_000, 20],
] as const) {
  test(`${count} messages of ${bytes} bytes on ${connections} connections wait, in bounded memory`, () => {
    const rig = new Rig(2 * MB, 3 * MB);
    const clients = Array.from({ length: connections }, () => rig.connect());
    for (let n = 0; n < count; n++) rig.call(clients[n % connections]!, n, bytes);
    rig.respondToAll();
    assert.deepEqual(
      rig.results.sort((a, b) => Number(a) - Number(b)),
      namesUpTo(count),
    );
    assert.ok(rig.peakBytes > MB / 2 && rig.peakBytes < 5 * MB, `${rig.peakBytes} bytes`);
    assert.equal(rig.intake.heldBytes, 0);
  });
}

test('the streams of busy connections are narrowed, so that thousands of waiting messages are not refused', () => {
  const rig = new Rig(2 * MB, 8 * MB);
  const clients = Array.from({ length: 8 }, () => rig.connect());
  for (let n = 0; n < 2000; n++) {
    rig.call(clients[n % 8]!, n, 20_000);
    if (n % 50 === 0) rig.settle();
  }
  rig.respondToAll();
  assert.deepEqual(rig.results.sort(), namesUpTo(2000).sort());
});

test('a connection with a reduced window receives messages of any size, also before it has announced that window', () => {
  const rig = new Rig(2 * MB, 3 * MB);
  for (let n = 0; n < 100; n++) rig.intake.windows.open();
  const client = rig.connect();
  rig.call(client, 'early', 60_000, ECHO);
  rig.settle();
  for (const bytes of [10, 10_000, 20_000, MB]) rig.call(client, bytes, bytes, ECHO);
  rig.settle();
  assert.deepEqual(rig.results.sort(), ['10', '10000', '1000000', '20000', 'early']);
});

test('sizes that are not whole numbers leave nothing behind', () => {
  const { intake } = new Rig(MB, MB);
  const claims = [20_000.1, 30_000.2].map((bytes) => {
    const claim = intake.open({}, { onGranted() {}, onLapsed: () => 0, onRefused() {} });
    intake.ask(claim, bytes);
    return claim;
  });
  for (const claim of claims) intake.release(claim);
  assert.equal(intake.heldBytes, 0);
});

test('connections are served in rotation, and the messages of each are granted in order', () => {
  const { intake } = new Rig(MB, MB);
  const granted: string[] = [];
  const senders = { a: {}, b: {} };
  const claims = new Map(
    (['a0', 'a1', 'a2', 'a3', 'b1', 'b2'] as const).map((name) => {
      const claimant = {
        onGranted: () => void granted.push(name),
        onLapsed: () => 0,
        onRefused: () => assert.fail(),
      };
      const claim = intake.open(name < 'b' ? senders.a : senders.b, claimant);
      intake.ask(claim, MB);
      return [name as string, claim];
    }),
  );
  for (let n = 1; n < claims.size; n++) intake.release(claims.get(granted.at(-1) ?? 'a0')!);
  assert.deepEqual(granted, ['a1', 'b1', 'a2', 'b2', 'a3']);
});

test('small calls and streams pass the messages that wait, and so does a modest client', () => {
  const rig = new Rig(2 * MB, 3 * MB);
  const [heavy, other, modest] = [rig.connect(), rig.connect(), rig.connect()];
  const stream = heavy.stream('/test.Echo/Bidi', undefined);
  let echoes = 0;
  stream.onMessage = () => void echoes++;
  // The stream has used more than the narrow window before that is announced.
  stream.send(new Uint8Array(5000), 0, 5000);
  rig.settle();
  for (let n = 0; n < 6; n++) rig.call(n % 2 === 0 ? heavy : other, n, MB);
  rig.settle();
  for (let n = 0; n < 300; n++) stream.send(new Uint8Array(10), 0, 10);
  rig.call(heavy, 'small', 100, ECHO);
  rig.call(heavy, 'one frame', 16_000, ECHO);
  rig.call(modest, 'modest', 100_000, ECHO);
  rig.settle();
  assert.deepEqual(
    [rig.results, echoes, rig.intake.waitingCount],
    [['small', 'one frame', 'modest'], 301, 4],
  );
});

test('a stalled sender yields to others, and can resume later', () => {
  const rig = new Rig(MB, MB);
  const stalled = rig.stall(MB, 32_000);
  rig.call(rig.connect(), 'next', MB, ECHO);
  rig.settle();
  assert.deepEqual(rig.results, []);
  rig.pass(1000);
  assert.deepEqual([rig.results, rig.intake.heldBytes], [['next'], 32_000 - 5]);
  const frames = sendPart(stalled, 1, grpcMessage(new Uint8Array(MB)), 32_000, MB + 5);
  assert.ok(frames.some(({ fields }) => fields.includes(':status: 200')));
  assert.ok(frames.some(({ type }) => type === FrameType.DATA));
});

test('slow senders do not hold up a fast one, and finish too', () => {
  const rig = new Rig(2 * MB, 5 * MB);
  const message = grpcMessage(new Uint8Array(MB));
  const slow = [rig.stall(MB, 16_000), rig.stall(MB, 16_000)];
  rig.pass(500);
  rig.call(rig.connect(), 'fast', 200_000, ECHO);
  rig.settle();
  assert.deepEqual(rig.results, ['fast']);
  for (let at = 16_000; at < MB; at += 16_000) {
    rig.pass(400);
    for (const each of slow) {
      const frames = sendPart(each, 1, message, at, Math.min(at + 16_000, message.length));
      assert.equal(
        frames.some(({ type }) => type === FrameType.DATA),
        at + 16_000 > MB,
      );
    }
  }
  assert.equal(rig.intake.heldBytes, 0);
});

test('slow senders with a backlog leave half of the room to others, and memory stays bounded', () => {
  const { intake, clock } = new Rig(4 * MB, 8 * MB);
  const ask = (sender: object) => {
    const claim = intake.open(sender, { onGranted() {}, onLapsed: () => 0, onRefused: () => assert.fail() });
    intake.ask(claim, MB);
    return claim;
  };
  const senders = [{}, {}];
  const claims = Array.from({ length: 40 }, (_, n) => ask(senders[n % 2]!));
  for (let check = 1; check <= 10; check++) {
    for (const claim of claims) if (claim.state === 'granted') intake.hold(claim, check * 9000, 9000);
    clock.advance(500);
  }
  assert.equal(intake.heldBytes, 6 * MB);
  assert.deepEqual([ask({}).state, ask({}).state, ask({}).state], ['granted', 'granted', 'waiting']);
  // The whole burst is still there for what new connections send unasked.
  for (let n = 0; n < 125; n++) intake.hold(ask({}), 64_000, 64_000);
});

test('stalled messages are refused first when memory runs out, and then the one that brings more', () => {
  const rig = new Rig(MB, 100_000);
  const first = rig.stall(MB, 96_000);
  const second = rig.stall(MB, 1000);
  rig.pass(1000);
  const third = rig.stall(MB, 48_000);
  rig.stall(MB, 48_000);
  const isRefused = (frames: { fields: readonly string[] }[]): boolean =>
    frames.some(({ fields }) => fields.includes('grpc-message: full'));
  assert.deepEqual(
    [first, second, third].map((each) => isRefused(each.frames())),
    [true, false, false],
  );
  assert.ok(isRefused(sendPart(third, 1, grpcMessage(new Uint8Array(MB)), 48_000, 64_000)));
});

test('a request that never gets a response does not block others forever', () => {
  const rig = new Rig(MB, 2 * MB);
  const client = rig.connect();
  rig.call(client, 'campaign', MB);
  rig.call(client, 'next', MB, ECHO);
  rig.pass(6000);
  assert.deepEqual(rig.results, ['next']);
});

test('all messages that wait fail together when an outage lasts, and none in a short one', () => {
  const rig = new Rig(MB, 3 * MB);
  const client = rig.connect();
  for (let n = 0; n < 20; n++) rig.call(client, n, MB);
  rig.pass(8000);
  rig.hasOutage = true;
  rig.pass(6500);
  assert.equal(rig.results.length, 0);
  rig.pass(500);
  assert.equal(
    rig.results.filter((result) => result.endsWith('timed out')).length,
    20 - rig.log.later.length,
  );
  rig.respondToAll();
  assert.deepEqual([rig.results.length, rig.intake.heldBytes], [20, 0]);
});

test('the window of the streams is wide again once nothing waits', () => {
  const rig = new Rig(MB, MB);
  const [first, second] = [rig.stall(MB, 1000), rig.stall(MB, 1000)];
  first.breakConnection();
  rig.pass(1500);
  const settings = second.frames().filter(({ type }) => type === FrameType.SETTINGS);
  assert.deepEqual(
    settings.map(({ payload }) => [...payload]),
    [[0, 4, 0, 0, 0xff, 0xff]],
  );
});

test('after any mix of sizes, cancellations and pauses, every call has a response and no memory is held', () => {
  for (let seed = 1; seed <= 10; seed++) {
    const prng = new Prng(seed);
    const rig = new Rig(MB, 8 * MB);
    const clients = Array.from({ length: 1 + prng.below(4) }, () => rig.connect());
    const calls = [];
    for (let n = 0; n < 60; n++) {
      const bytes = prng.below(prng.pick([2000, 40_000, 400_000, 1.2 * MB]));
      calls.push(rig.call(prng.pick(clients), n, bytes, prng.pick([LATER, ECHO])));
      if (prng.chance(0.1)) prng.pick(calls).cancel();
      if (prng.chance(0.2)) rig.settle();
      if (prng.chance(0.1)) rig.clock.advance(600);
      if (prng.chance(0.2)) rig.log.later.shift()?.reply(EMPTY_BYTES, 0, 0);
    }
    rig.respondToAll();
    const refused = rig.results.filter((result) => result.endsWith('full'));
    assert.deepEqual([rig.results.length, refused, rig.intake.heldBytes], [60, [], 0], `seed ${seed}`);
  }
});

test('a large request counts until its response, and an unread response until its connection closes', () => {
  const [{ intake }, unsent] = [new Rig(8 * MB, 0), new UnsentBytes()];
  const fixture = new ServerFixture({ intake, unsent }).open();
  for (const id of [1, 3, 5, 7]) {
    fixture.send(fixture.peer.request(id, id === 1 ? LATER : ECHO));
    sendPart(fixture, id, grpcMessage(new Uint8Array(48_000)), 0, 48_005);
  }
  // The client's window has taken 65,535 bytes.
  assert.deepEqual([intake.heldBytes, unsent.recount()], [48_000, 3 * 48_005 - 65_535]);
  for (const now of [0, 5000]) unsent.evictStalled(now);
  assert.deepEqual([fixture.server.closed, intake.heldBytes, unsent.recount()], [true, 0, 0]);
});
