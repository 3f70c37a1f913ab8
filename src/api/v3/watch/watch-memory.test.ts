import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeConnection } from '../../../../tests/support/api/traffic-fixture.js';
import { key, WatchFixture } from '../../../../tests/support/api/watch-fixture.js';
import { Traffic } from '../../fairness/traffic.js';

const MB = 1_000_000;

/** A response may have 6 MB. */
function setUp() {
  const fixture = new WatchFixture();
  const traffic = new Traffic(fixture, { responseBytesMax: 8 * MB });
  Object.assign(fixture.parts, { traffic });
  const watch = (prefix: string, prevKv: boolean) => {
    const call = fixture.open();
    fixture.create(call, { key: key(prefix), rangeEnd: key(`${prefix}~`), prevKv });
    call.take();
    return call;
  };
  const putAll = (count: number, bytes: number, prefix = 'k'): void =>
    void fixture.history.txn(
      Array.from({ length: count }, (_, i) => ({
        kind: 'put',
        key: key(`${prefix}${i}`),
        value: new Uint8Array(bytes),
      })),
    );
  return { fixture, traffic, watch, putAll };
}

test('without memory a watch of large values falls behind and loses nothing, and one of small values goes on', () => {
  const { fixture, traffic, watch, putAll } = setUp();
  const [large, small] = [watch('k', true), watch('s', false)];
  const full = Object.assign(new FakeConnection(), { unsentBytes: 8 * MB });
  traffic.unsent.add(full, 8 * MB);
  for (const bytes of [MB, MB, 1]) putAll(2, bytes);
  putAll(1, 10, 's');
  fixture.clock.turns();
  fixture.clock.advance(500);
  assert.deepEqual([large.responses.length, small.responses.length], [0, 1]);
  full.unsentBytes = 0;
  fixture.clock.advance(100);
  const sizes = large
    .take()
    .map(({ events }) => events.map(({ kv, prevKv }) => `${prevKv?.value.length ?? 0}>${kv!.value.length}`));
  assert.deepEqual(sizes, [
    [`0>${MB}`, `0>${MB}`],
    [`${MB}>${MB}`, `${MB}>${MB}`],
    [`${MB}>1`, `${MB}>1`],
  ]);
  assert.equal(traffic.room.usedBytes, 0);
});

test('a revision whose previous values exceed the limit ends the stream that asks for them, and no other', () => {
  const { fixture, traffic, watch, putAll } = setUp();
  putAll(7, MB);
  const [withValues, without] = [watch('k', true), watch('k', false)];
  putAll(7, 1);
  fixture.clock.turns();
  assert.match(withValues.status!.join(' '), /^8 .* 6000000 bytes; watch fewer keys/);
  assert.deepEqual([withValues.responses.length, without.take()[0]!.events.length], [0, 7]);
  assert.deepEqual([traffic.room.usedBytes, fixture.store.watcherCount], [0, 1]);
});
