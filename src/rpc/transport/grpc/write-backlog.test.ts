/** The extra streams for a backlog of writes, and the refusal of those that still do not fit. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Pair } from '../../../../tests/support/fixtures/transport/connection-pair.ts';
import { Status } from '../../../base/stdx/index.ts';
import type { ServerCall, UnaryHandler } from './call.ts';
import { CallCounters } from './call-counters.ts';
import { EXTRA_STREAMS_MAX, SMALL_REQUEST_BYTES_MAX } from './limits.ts';
import { WriteProgress } from './write-progress.ts';

/** Below 512 our client keeps no streams free. It also queues all these calls in order, as other clients do. */
const USUAL = 400;
const STALL_MS = 3000;
const SMALL = new Uint8Array(100);

/** A server whose calls of `Write` and `Read` wait until the test answers them. */
class Scene {
  memoryBytes = Number.POSITIVE_INFINITY;
  isImpaired = false;
  isBusy = false;
  refusedCount = 0;
  isProbed = false;
  readonly waiting: ServerCall[] = [];
  readonly progress: WriteProgress;
  readonly pair: Pair;

  constructor() {
    const counters = new CallCounters();
    const wait: UnaryHandler = (call) => {
      if (call.source?.refusesWrites !== true) return void this.waiting.push(call);
      this.refusedCount++;
      call.finish(Status.UNKNOWN, 'refused');
    };
    const probe: UnaryHandler = (call) => {
      this.isProbed = true;
      call.reply(SMALL, 0, 0);
    };
    const handlers = Object.entries({ Write: wait, Read: wait, Probe: probe });
    this.progress = new WriteProgress({
      clock: { now: () => this.pair.clock.now() },
      counters,
      paths: ['/test.Echo/Write'],
      stallMs: STALL_MS,
      isImpaired: () => this.isImpaired,
      isBusy: () => this.isBusy,
    });
    this.pair = new Pair({
      services: new Map(handlers.map(([name, handle]) => [`/test.Echo/${name}`, { kind: 'unary', handle }])),
      counters,
      writes: this.progress,
      ordinaryCallsMax: () => USUAL,
      spareBytes: () => this.memoryBytes - this.pair.server.heldBytes,
    });
    this.pair.settle();
  }

  /** Queues the calls, and a probe behind them. */
  send(count: number, method = 'Write', message = SMALL): this {
    this.isProbed = false;
    for (let n = 0; n < count; n++) this.pair.call(method, message);
    this.pair.call('Probe', SMALL);
    this.pair.settle();
    return this;
  }

  /** Lets time pass, and answers so many calls every 50 ms. */
  pass(ms: number, answeredCount = 0): this {
    for (let passedMs = 0; passedMs < ms; passedMs += 50) {
      this.pair.clock.advance(50);
      for (const call of this.waiting.splice(0, answeredCount)) call.reply(SMALL, 0, 0);
      this.pair.settle();
    }
    return this;
  }
}

test('a call gets past 10,000 stuck writes within a second, and none of them is refused', () => {
  const scene = new Scene().send(10_000).pass(1000);
  assert.ok(scene.isProbed);
  assert.equal(scene.pass(2 * STALL_MS).send(100).refusedCount, 0);
});

test('the limit comes down again when the backlog has gone', () => {
  const scene = new Scene().send(10_000).pass(1000).pass(2500, 10_000);
  assert.deepEqual([scene.progress.extraStreamCount, scene.send(1000).waiting.length], [0, USUAL]);
});

test('a closed connection gives its extra streams back', () => {
  const scene = new Scene().send(1000).pass(500);
  assert.ok(scene.progress.extraStreamCount > 0);
  scene.pair.server.close();
  assert.equal(scene.pass(500).progress.extraStreamCount, 0);
});

test('reads and large writes get no extra streams, and neither does a server that has given all away', () => {
  const taken = new Scene();
  taken.progress.extraStreamCount = 2 * EXTRA_STREAMS_MAX;
  for (const scene of [
    new Scene().send(1000, 'Read'),
    new Scene().send(1000, 'Write', new Uint8Array(SMALL_REQUEST_BYTES_MAX + 1)),
    taken.send(1000),
  ])
    assert.equal(scene.pass(1000).waiting.length, USUAL);
});

test('extra streams stay within the memory, and writes beyond them are refused once they have stalled', () => {
  const scene = new Scene();
  scene.memoryBytes = 3e6;
  scene.send(10_000).pass(STALL_MS - 100);
  const takenCount = scene.waiting.length;
  assert.ok(takenCount > USUAL && scene.pair.server.heldBytes <= 3e6, `${takenCount}`);
  assert.deepEqual([scene.isProbed, scene.refusedCount], [false, 0]);
  scene.pass(500);
  assert.deepEqual([scene.isProbed, scene.refusedCount], [true, 10_000 - scene.waiting.length]);
  assert.ok(scene.pair.server.heldBytes <= 3e6);
});

test('extra streams are taken back when the memory shrinks', () => {
  const scene = new Scene().send(20_000).pass(1000);
  scene.memoryBytes = 0;
  assert.equal(scene.pass(500).pass(100, 20_000).waiting.length, USUAL);
});

test('a server that knows of its slow disk refuses at once, and only until it recovers', () => {
  const scene = new Scene();
  scene.memoryBytes = 0;
  scene.isImpaired = true;
  assert.deepEqual([scene.send(1000).pass(200).isProbed, scene.refusedCount], [true, 1000 - USUAL]);
  scene.isImpaired = false;
  assert.equal(scene.pass(200).send(1000).refusedCount, 1000 - USUAL);
});

test('a long burst loses no write to an election or to a busy server', () => {
  const scene = new Scene()
    .send(25_000)
    .pass(2000)
    .pass(2 * STALL_MS, 150);
  assert.equal(scene.refusedCount, 0);
  assert.ok(scene.pass(500, 25_000).isProbed);
});

test('writes that keep the server busy wait in the client, however few of them it completes', () => {
  const scene = Object.assign(new Scene(), { isBusy: true, isImpaired: true });
  scene.send(5000).pass(2 * STALL_MS, 1);
  assert.deepEqual([scene.waiting.length, scene.refusedCount], [USUAL, 0]);
});
