/**
 * Merged watches against the real history: callers come, go, read slowly and ask for the past, members lag and lose their
 * streams, and each watch must have got every event once and in order.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../../tests/support/fixtures/manual-clock.ts';
import { FakeCaller } from '../../../../../tests/support/fixtures/proxy/fake-caller.ts';
import {
  type Change,
  engineOf,
  FakeMember,
} from '../../../../../tests/support/fixtures/proxy/fake-members.ts';
import { Prng } from '../../../../base/stdx/index.ts';
import type { Metadata, StreamCall } from '../../../../rpc/transport/index.ts';
import { WatchCreateRequest } from '../../../../rpc/wire/index.ts';
import { ProxyCounters } from '../proxy-counters.ts';
import { Upstream } from '../upstream.ts';
import { EventBodies } from './event-bodies.ts';
import { WatchProxy } from './watch-proxy.ts';

const KEYS = ['a', 'b', 'c', 'd'];
const METADATA: Metadata = [];
const STEPS = 300;
/** Enough for all to catch up that are left alone. */
const STEPS_TO_SETTLE = 400;

class Scene {
  readonly prng: Prng;
  readonly clock = new ManualClock();
  readonly changes: Change[] = [];
  readonly members = [1, 2, 3].map(() => new FakeMember(this.changes));
  readonly counters = new ProxyCounters();
  readonly callers: FakeCaller[] = [];
  readonly #proxy: WatchProxy;
  revision = 1;

  constructor(seed: number) {
    this.prng = new Prng(seed);
    const upstream = new Upstream(engineOf(this.members, this.clock, this.prng), { log: () => {} });
    this.#proxy = new WatchProxy({
      upstream,
      counters: this.counters,
      space: undefined,
      rewrite: undefined,
      bodies: new EventBodies(),
      backlogBytesMax: undefined,
    });
  }

  newCaller(): FakeCaller {
    const caller = new FakeCaller(this.changes);
    this.#proxy.open(caller.call as unknown as StreamCall, METADATA);
    this.callers.push(caller);
    return caller;
  }

  write(): void {
    this.revision++;
    for (const key of KEYS) if (this.prng.chance(0.4)) this.changes.push({ revision: this.revision, key });
  }

  turn(): void {
    for (const member of this.members) {
      if (this.prng.chance(0.5))
        member.revision = Math.min(this.revision, member.revision + this.prng.below(4));
      member.committed = this.revision;
      member.work(this.prng);
    }
    this.clock.runDeferred();
    this.clock.advance(20);
  }

  /** All callers read, and nothing new happens, until each has every event. */
  settle(): void {
    for (const caller of this.callers) caller.setSlow(false);
    for (let i = 0; i < STEPS_TO_SETTLE; i++) this.turn();
    for (const caller of this.callers) caller.check(this.revision);
  }
}

function run(seed: number): Scene {
  const scene = new Scene(seed);
  const { prng } = scene;
  for (let step = 0; step < STEPS; step++) {
    if (prng.chance(0.5)) scene.write();
    if (prng.chance(0.05) || scene.callers.length === 0) scene.newCaller();
    const caller = prng.pick(scene.callers);
    if (prng.chance(0.2)) caller.act(prng, scene.revision);
    if (prng.chance(0.1)) caller.setSlow(false);
    if (prng.chance(0.01)) {
      caller.leave();
      scene.callers.splice(scene.callers.indexOf(caller), 1);
    }
    if (prng.chance(0.03)) prng.pick(scene.members).crash();
    scene.turn();
  }
  scene.settle();
  return scene;
}

test('no watch loses, doubles or disorders anything', () => {
  const first = Number(process.env['QUOIN_SEED'] ?? 1);
  const rounds = Number(process.env['QUOIN_ROUNDS'] ?? 50);
  let coalesced = 0;
  for (let seed = first; seed < first + rounds; seed++) {
    try {
      const scene = run(seed);
      coalesced += scene.counters.eventsCoalesced;
      for (const { ended } of scene.callers) assert.equal(ended, undefined);
    } catch (error) {
      throw new Error(`QUOIN_SEED=${seed} QUOIN_ROUNDS=1 npm test -- src/clients/proxy/grpc/watch`, {
        cause: error,
      });
    }
  }
  assert.ok(coalesced > 0, 'nothing was ever shared');
});

test('equal watches share one watch at the member, which is cancelled with the last of them', () => {
  const scene = new Scene(1);
  const callers = Array.from({ length: 20 }, () => scene.newCaller());
  const request = {
    key: Uint8Array.of(97),
    rangeEnd: Uint8Array.of(122),
    startRevision: 0,
    progressNotify: false,
    filters: [],
    prevKv: false,
    watchId: 0,
    fragment: false,
  };
  for (const caller of callers) caller.watch(request);
  for (let i = 0; i < 100; i++) {
    if (i < 20) scene.write();
    scene.turn();
  }
  scene.settle();
  const watchers = (): number => scene.members.reduce((sum, member) => sum + member.watcherCount, 0);
  assert.equal(watchers(), 1);
  assert.equal(scene.counters.watchersCoalesced, 19);
  for (const caller of callers) caller.leave();
  for (let i = 0; i < 10; i++) scene.turn();
  assert.equal(watchers(), 0);
  assert.equal(scene.counters.watchersCoalesced, 0);
});

const watchOf = (key: string, more: Partial<WatchCreateRequest> = {}): WatchCreateRequest =>
  WatchCreateRequest.create({ key: Uint8Array.of(key.charCodeAt(0)), ...more });

function writeKey(scene: Scene, key: string): void {
  scene.changes.push({ revision: ++scene.revision, key });
}

test('a cancellation that overtakes its watch ends it, and frees its ID for the next request', () => {
  const scene = new Scene(1);
  const caller = scene.newCaller();
  caller.watch(watchOf('a'));
  caller.cancel(0);
  caller.watch(watchOf('b', { watchId: 7 }));
  caller.cancel(7);
  caller.watch(watchOf('c', { watchId: 7 }));
  scene.settle();
  for (const key of KEYS) writeKey(scene, key);
  scene.settle();
  const seen = caller.responses.map(
    ({ watchId, created, canceled }) => `${watchId}${created ? '+' : ''}${canceled ? '-' : ''}`,
  );
  assert.deepEqual(seen, ['0+', '0-', '7+', '7-', '7+', '7']);
  assert.equal(
    scene.members.reduce((sum, member) => sum + member.watcherCount, 0),
    1,
  );
});

test('a shared watch reports progress in a quiet store, also after a compaction or a lost member', () => {
  const scene = new Scene(1);
  const callers = [scene.newCaller(), scene.newCaller()];
  const assertProgress = (): void => {
    scene.settle();
    assert.equal(scene.counters.watchersCoalesced, 1);
    callers[0]!.responses.length = 0;
    callers[0]!.askProgress();
    scene.settle();
    const responses = callers[0]!.responses.map(({ watchId, header }) => [watchId, header?.revision]);
    assert.deepEqual(responses, [[-1, scene.revision]]);
  };
  const compactAndCrash = (): void => {
    for (const member of scene.members) {
      member.revision = member.compactRevision = scene.revision;
      member.crash();
    }
  };
  writeKey(scene, 'a');
  compactAndCrash();
  for (const caller of callers) caller.watch(watchOf('a'));
  assertProgress();
  writeKey(scene, 'a');
  scene.settle();
  compactAndCrash();
  assertProgress();
  // The revision before the first undelivered one is now compacted.
  writeKey(scene, 'a');
  compactAndCrash();
  assertProgress();
  assert.equal(callers[1]!.watches.get(0)?.seen.length, 2);
});

test('a half-closed stream ends after the last response of its last watch', () => {
  const scene = new Scene(1);
  const [done, watching] = [scene.newCaller(), scene.newCaller()];
  for (const caller of [done, watching]) caller.watch(watchOf('a'));
  done.cancel(0);
  for (const caller of [done, watching]) caller.call.onHalfClose?.();
  scene.settle();
  assert.deepEqual([done.responses.length, done.ended, watching.ended], [2, '0 ', undefined]);
});
