/** A caller's Watch stream, which compares its events with the real history. */
import assert from 'node:assert/strict';
import { decodeUtf8, type Prng } from '../../../src/stdx/index.js';
import type { StreamCall } from '../../../src/transport/index.js';
import { type WatchCreateRequest, WatchRequest, WatchResponse } from '../../../src/wire/index.js';
import { type Change, type Interval, isWithin } from './fake-members.js';

interface SeenWatch extends Interval {
  /** The revision from which on it gets events; 0 before it knows what "now" is. */
  from: number;
  readonly seen: Change[];
  isCanceled: boolean;
}

const BACKLOG_BYTES = 5_000_000;

export class FakeCaller {
  readonly #changes: readonly Change[];
  readonly #creating: SeenWatch[] = [];
  readonly watches = new Map<number, SeenWatch>();
  ended: string | undefined;
  #isSlow = false;
  readonly call = {
    path: '/etcdserverpb.Watch/Watch',
    finished: false,
    bufferedBytes: 0,
    onMessage: undefined as StreamCall['onMessage'],
    onDrain: undefined as StreamCall['onDrain'],
    onCancel: undefined as StreamCall['onCancel'],
    onHalfClose: undefined as StreamCall['onHalfClose'],
    pause: () => {},
    resume: () => {},
    send: (message: Uint8Array, start: number, end: number) => this.#take(message.slice(start, end)),
    finish: (code: number, text: string) => void (this.ended = `${code} ${text}`),
  };

  constructor(changes: readonly Change[]) {
    this.#changes = changes;
  }

  #send(request: Partial<WatchRequest>): void {
    const message = WatchRequest.toBytes(request as WatchRequest);
    this.call.onMessage?.(message, 0, message.length);
  }

  watch(request: WatchCreateRequest): void {
    const { key, rangeEnd, startRevision } = request;
    this.#creating.push({ key, rangeEnd, from: startRevision, seen: [], isCanceled: false });
    this.#send({ createRequest: request });
  }

  cancel(watchId: number): void {
    this.#send({ cancelRequest: { watchId } });
  }

  askProgress(): void {
    this.#send({ progressRequest: {} });
  }

  /** Reads no more, or again. */
  setSlow(isSlow: boolean): void {
    if (this.#isSlow === isSlow) return;
    this.#isSlow = isSlow;
    this.call.bufferedBytes = isSlow ? BACKLOG_BYTES : 0;
    if (!isSlow) this.call.onDrain?.();
  }

  leave(): void {
    this.call.finished = true;
    this.call.onCancel?.();
  }

  #take(message: Uint8Array): boolean {
    const response = WatchResponse.decode(message);
    const revision = response.header?.revision ?? 0;
    if (response.created) {
      const watch = this.#creating.shift()!;
      if (watch.from === 0) watch.from = revision + 1;
      assert.ok(!this.watches.has(response.watchId), `the id ${response.watchId} is given twice`);
      this.watches.set(response.watchId, watch);
    } else if (response.watchId === -1) {
      for (const watch of this.watches.values()) this.#checkUpTo(watch, revision);
    } else {
      const watch = this.watches.get(response.watchId);
      assert.ok(watch !== undefined && !watch.isCanceled, `nobody knows the watch ${response.watchId}`);
      if (response.canceled) {
        this.watches.delete(response.watchId);
        watch.isCanceled = true;
      }
      for (const { kv } of response.events)
        watch.seen.push({ revision: kv!.modRevision, key: decodeUtf8(kv!.key) });
      if (response.events.length === 0 && !response.canceled) this.#checkUpTo(watch, revision);
    }
    return !this.#isSlow;
  }

  /** Asserts that a watch has got every event up to a revision, and perhaps more. */
  #checkUpTo(watch: SeenWatch, revision: number): void {
    const expected = this.#changes.filter(
      (change) => change.revision >= watch.from && change.revision <= revision && isWithin(watch, change.key),
    );
    assert.deepEqual(watch.seen.slice(0, expected.length), expected);
  }

  /** Holds all watches against the whole history. */
  check(revision: number): void {
    for (const watch of this.watches.values()) {
      this.#checkUpTo(watch, revision);
      const last = watch.seen.at(-1)?.revision ?? 0;
      const count = this.#changes.filter(
        (change) => change.revision >= watch.from && change.revision <= last && isWithin(watch, change.key),
      ).length;
      assert.equal(watch.seen.length, count, 'something came twice, or too early');
    }
  }

  /** Makes a request of some kind. */
  act(prng: Prng, revision: number): void {
    const kind = prng.below(10);
    if (kind < 5) this.watch(randomWatch(prng, revision));
    else if (kind < 7 && this.watches.size > 0) this.cancel(prng.pick([...this.watches.keys()]));
    else if (kind < 9) this.askProgress();
    else this.setSlow(true);
  }
}

const text = (value: string): Uint8Array => Uint8Array.from(value, (letter) => letter.charCodeAt(0));

function randomWatch(prng: Prng, revision: number): WatchCreateRequest {
  const [key, rangeEnd] = prng.pick([
    ['a', ''],
    ['a', 'c'],
    ['a', 'z'],
    ['b', 'z'],
  ] as const);
  const start = prng.pick([0, 0, 0, Math.max(1, revision - prng.below(10)), revision + prng.below(5)]);
  return {
    key: text(key),
    rangeEnd: text(rangeEnd),
    startRevision: start,
    progressNotify: prng.chance(0.5),
    filters: [],
    prevKv: false,
    watchId: 0,
    fragment: prng.chance(0.3),
  };
}
