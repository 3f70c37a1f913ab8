import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MapBackend } from '../../../../../tests/support/fixtures/mvcc/map-backend.ts';
import {
  ByteWriter,
  concatBytes,
  decodeUtf8,
  encodeUtf8,
  joinPieces,
  lengthOfPieces,
  type MemoryPiece,
  type Piece,
  Prng,
} from '../../../../base/stdx/index.ts';
import { EventType, WatchResponse } from '../../../../rpc/wire/index.ts';
import { Store } from '../../store.ts';
import type { EventPieces } from '../event-pieces.ts';
import { EVENT_DELETE, EVENT_PUT } from '../event-segment.ts';
import { WatchableStore } from '../watchable-store.ts';
import type { LongEvents, Watcher, WatchSink, WatchSpec } from '../watcher.ts';

const ALL = new Uint8Array(1);
const NO_END = new Uint8Array(0);
/** More keys than fit in a response that is assembled in one step. */
const KEYS = 5000;

interface Change {
  readonly revision: number;
  readonly key: string;
  /** Undefined: deleted. */
  readonly value: string | undefined;
  readonly previous: string | undefined;
}

/** The store, and what a watcher should see of it. */
class Scene {
  readonly backend = new MapBackend();
  readonly store = new Store(this.backend);
  readonly turns: (() => void)[] = [];
  batchBytesMax = Number.POSITIVE_INFINITY;
  readonly watchable = new WatchableStore(this.store, {
    defer: (turn) => void this.turns.push(turn),
    batchBytesMax: () => this.batchBytesMax,
  });
  readonly changes: Change[] = [];
  readonly #values = new Map<string, string>();

  write(
    puts: readonly string[],
    value: string,
    deletes?: { readonly from: string; readonly to: string },
  ): void {
    const revision = this.store.revision + 1;
    const note = (key: string, now: string | undefined): void => {
      this.changes.push({ revision, key, value: now, previous: this.#values.get(key) });
      if (now === undefined) this.#values.delete(key);
      else this.#values.set(key, now);
    };
    this.store.begin();
    if (deletes !== undefined) {
      const from = encodeUtf8(deletes.from);
      const to = encodeUtf8(deletes.to);
      this.store.deleteRange(from, 0, from.length, to, 0, to.length);
      const gone = [...this.#values.keys()].filter((key) => key >= deletes.from && key < deletes.to);
      for (const key of gone.sort()) note(key, undefined);
    }
    const bytes = encodeUtf8(value);
    for (const name of puts) {
      const key = encodeUtf8(name);
      this.store.put(key, 0, key.length, bytes, 0, bytes.length, 0n);
      note(name, value);
    }
    this.store.end();
  }

  /** Compacts and also removes the compacted records. */
  compact(revision: number): void {
    this.store.compact(revision);
    for (let i = 0; i < 100 && this.store.compactSome(1000); i++) {
      void this.store.flush(() => {});
      this.backend.settle(this.backend.outstanding);
    }
  }

  turn(): boolean {
    this.turns.shift()?.();
    return this.turns.length > 0;
  }

  settle(): void {
    while (this.turn());
  }
}

class Sink implements WatchSink {
  readonly reader = { ready: true };
  readonly partBytes: number | undefined;
  readonly spec: WatchSpec;
  readonly watcher: Watcher;
  /** The parts of each response, kept by reference to check that nothing overwrites them later. */
  readonly #responses: (readonly (readonly Piece[])[])[] = [];
  readonly #scene: Scene;
  readonly #from: number;
  longest = 0;

  constructor(scene: Scene, spec: WatchSpec, partBytes?: number) {
    this.#scene = scene;
    this.spec = spec;
    this.partBytes = partBytes;
    this.#from = spec.startRevision === 0 ? scene.store.revision + 1 : spec.startRevision;
    this.watcher = scene.watchable.watch(spec, this);
  }

  deliver(_revision: number, events: EventPieces): void {
    const out = new ByteWriter(events.bytes);
    events.writeTo(out);
    this.#responses.push([[{ bytes: out.finish(), block: undefined }]]);
  }

  deliverLong(_revision: number, { parts, count }: LongEvents): void {
    this.longest = Math.max(this.longest, count);
    this.#responses.push(parts);
    if (this.partBytes === undefined) assert.equal(parts.length, 1);
    else for (const part of parts) assert.ok(lengthOfPieces(part) < this.partBytes, 'a part has its length');
  }

  compacted(): void {
    assert.fail('nothing was compacted that a watcher needs');
  }

  /** Whole revisions in order, each matching change once. */
  check(label: string): void {
    const { key, rangeEnd, eventMask, prevKv } = this.spec;
    const first = decodeUtf8(key);
    const isWanted = (change: Change): boolean =>
      change.revision >= this.#from &&
      (eventMask & (change.value === undefined ? EVENT_DELETE : EVENT_PUT)) !== 0 &&
      (rangeEnd.length === 0
        ? change.key === first
        : change.key >= first && (rangeEnd[0] === 0 || change.key < decodeUtf8(rangeEnd)));
    const expected = this.#scene.changes.filter(isWanted);
    let at = 0;
    for (const response of this.#responses) {
      const { events } = WatchResponse.decode(concatBytes(response.map(joinPieces)));
      for (const { type, kv, prevKv: previous } of events) {
        const change = expected[at++];
        assert.ok(change !== undefined, `${label}: an event too many`);
        const value = type === EventType.DELETE ? undefined : decodeUtf8(kv!.value);
        const isExpected =
          kv!.modRevision === change.revision && decodeUtf8(kv!.key) === change.key && value === change.value;
        assert.ok(isExpected, `${label}: ${kv!.modRevision} ${decodeUtf8(kv!.key)} is not what comes next`);
        // It may have been compacted before it was read.
        const isGone = change.revision - 1 < this.#scene.store.compactedRevision;
        if (previous !== undefined) assert.equal(decodeUtf8(previous.value), change.previous, label);
        else assert.ok(!prevKv || isGone || change.previous === undefined, `${label}: a value is missing`);
      }
      const next = expected[at];
      assert.ok(
        next === undefined || next.revision > expected[at - 1]!.revision,
        `${label}: a torn revision`,
      );
    }
    assert.equal(at, expected.length, `${label}: events are missing`);
  }
}

const BOTH = EVENT_PUT | EVENT_DELETE;
const keyOf = (i: number): string => `k${String(i).padStart(5, '0')}`;
const KEYS_OF_ALL = Array.from({ length: KEYS }, (_, i) => keyOf(i));

function randomSpec(prng: Prng, revision: number): WatchSpec {
  const from = prng.below(KEYS / 3);
  const [key, rangeEnd] = prng.pick([
    [ALL, ALL],
    [encodeUtf8(keyOf(from)), encodeUtf8(keyOf(prng.between(from + 1, KEYS)))],
    [encodeUtf8(keyOf(from)), NO_END],
  ] as const);
  return {
    key,
    rangeEnd,
    startRevision: prng.chance(0.5) ? 0 : revision,
    eventMask: prng.pick([BOTH, BOTH, EVENT_DELETE]),
    prevKv: prng.chance(0.4),
  };
}

function randomRun(seed: number): number {
  const prng = new Prng(seed);
  const scene = new Scene();
  const { watchable, store } = scene;
  const sinks: Sink[] = [];
  let round = 0;
  scene.write(KEYS_OF_ALL, `value ${round}`);
  const act = (): void => {
    const dice = prng.float();
    if (dice < 0.2) {
      scene.write([keyOf(prng.below(KEYS))], `put ${round}`);
    } else if (dice < 0.3) {
      const partBytes = prng.chance(0.3) ? prng.between(2000, 300_000) : undefined;
      sinks.push(new Sink(scene, randomSpec(prng, store.revision), partBytes));
    } else if (dice < 0.35 && sinks.length > 0) {
      watchable.cancel(sinks.splice(prng.below(sinks.length), 1)[0]!.watcher);
    } else if (dice < 0.45 && sinks.length > 0) {
      prng.pick(sinks).reader.ready = false;
    } else if (dice < 0.55 && sinks.length > 0) {
      const { reader } = prng.pick(sinks);
      reader.ready = true;
      watchable.resume(reader);
    } else if (dice < 0.57) {
      scene.write(KEYS_OF_ALL.slice(prng.below(KEYS)), `many ${round}`);
    } else if (dice < 0.6) {
      // Compact the revisions that no watcher needs any more.
      const needed = Math.min(...sinks.map(({ watcher }) => watcher.next), store.revision);
      if (needed > store.compactedRevision) scene.compact(needed);
    }
  };
  for (; round < 3; round++) {
    for (let i = prng.between(1, 4); i > 0; i--)
      sinks.push(new Sink(scene, randomSpec(prng, store.revision)));
    scene.write([keyOf(0)], `again ${round}`, { from: keyOf(prng.below(100)), to: keyOf(KEYS) });
    for (let i = 0; i < 60; i++) {
      if (prng.chance(0.3)) act();
      scene.turn();
    }
    scene.write(KEYS_OF_ALL, `value ${round + 1}`);
  }
  for (const { reader } of sinks) {
    reader.ready = true;
    watchable.resume(reader);
  }
  scene.settle();
  for (const [index, sink] of sinks.entries()) sink.check(`seed ${seed}, watcher ${index}`);
  return Math.max(0, ...sinks.map(({ longest }) => longest));
}

test('very large revisions arrive whole and in order, whatever happens while they are put together', () => {
  const seeds = Number(process.env['WATCH_SEEDS'] ?? 8);
  let longest = 0;
  for (let seed = 1; seed <= seeds; seed++) longest = Math.max(longest, randomRun(seed));
  assert.ok(longest >= KEYS - 100, `the longest response had ${longest} events`);
});

test('watchers of the same events share their memory', () => {
  const scene = new Scene();
  scene.write(KEYS_OF_ALL, 'value');
  const given: Uint8Array[][] = [];
  for (let i = 0; i < 3; i++) {
    const sink: WatchSink = {
      reader: { ready: true },
      deliver: () => assert.fail('there is more than can be delivered at once'),
      deliverLong: (_revision, { parts }) =>
        given.push((parts.flat() as MemoryPiece[]).map(({ bytes }) => bytes)),
      compacted: () => assert.fail('nothing was compacted'),
    };
    scene.watchable.watch(
      { key: ALL, rangeEnd: ALL, startRevision: 0, eventMask: BOTH, prevKv: false },
      sink,
    );
  }
  scene.write([], '', { from: keyOf(0), to: keyOf(KEYS) });
  scene.settle();
  assert.equal(given.length, 3);
  const buffers = given.map((pieces) => new Set(pieces.map(({ buffer }) => buffer)));
  assert.ok(buffers[0]!.size > 0);
  assert.deepEqual(buffers[1], buffers[0]);
  assert.deepEqual(buffers[2], buffers[0]);
});

/** Its second revision has 30,000 events, of which a batch holds a fraction. */
function sceneWithoutMemory(): Scene {
  const scene = new Scene();
  scene.batchBytesMax = 0;
  scene.write([keyOf(7)], 'first');
  scene.write(
    Array.from({ length: 30_000 }, (_, i) => keyOf(i)),
    'second',
  );
  return scene;
}

test('a revision that is too large for a batch is read again by each watcher that wants much of it', () => {
  const scene = sceneWithoutMemory();
  const spec = { key: ALL, rangeEnd: ALL, startRevision: 2, eventMask: BOTH, prevKv: false };
  const sinks = [
    new Sink(scene, spec),
    new Sink(scene, { ...spec, prevKv: true }, 100_000),
    new Sink(scene, { ...spec, key: encodeUtf8(keyOf(5)), rangeEnd: encodeUtf8(keyOf(20_000)) }),
    new Sink(scene, { ...spec, key: encodeUtf8(keyOf(29_000)), rangeEnd: NO_END }),
    new Sink(scene, { ...spec, eventMask: EVENT_DELETE }),
  ];
  scene.write([keyOf(1)], 'third', { from: keyOf(2), to: keyOf(29_500) });
  scene.write([keyOf(9)], 'fourth');
  scene.settle();
  for (const [index, sink] of sinks.entries()) sink.check(`watcher ${index}`);
  assert.ok(sinks.every(({ watcher }) => scene.watchable.isCaughtUp(watcher)));
});

test('a watcher that reads a revision again learns that it was compacted meanwhile', () => {
  const scene = sceneWithoutMemory();
  const seen: number[] = [];
  let hasBegun = false;
  scene.watchable.watch(
    { key: ALL, rangeEnd: ALL, startRevision: 3, eventMask: BOTH, prevKv: false },
    {
      reader: { ready: true },
      admitsLong: () => (hasBegun = true),
      deliver: () => assert.fail('no part of a revision is delivered'),
      deliverLong: () => assert.fail('no part of a revision is delivered'),
      compacted: (revision) => void seen.push(revision),
    },
  );
  while (!hasBegun && scene.turn());
  scene.write([keyOf(1)], 'third');
  scene.compact(4);
  scene.settle();
  assert.deepEqual(seen, [4]);
});

test('a few very large changes arrive whole, too', () => {
  const scene = new Scene();
  for (let i = 0; i < 12; i++) scene.write(KEYS_OF_ALL.slice(0, (i % 5) + 1), `${i}`.padEnd(100_000, 'x'));
  const specs = [false, true].map((prevKv) => ({
    key: ALL,
    rangeEnd: ALL,
    startRevision: 2,
    eventMask: BOTH,
    prevKv,
  }));
  const sinks = specs.map((spec) => new Sink(scene, spec));
  scene.settle();
  for (const sink of sinks) sink.check(`previous values: ${sink.spec.prevKv}`);
});
