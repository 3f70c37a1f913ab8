import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeTemporaryFiles } from '../../../../../tests/support/fixtures/api/fake-temporary-files.ts';
import { FakeConnection, limitedTraffic } from '../../../../../tests/support/fixtures/api/traffic-fixture.ts';
import { key, WatchFixture } from '../../../../../tests/support/fixtures/api/watch-fixture.ts';

const MB = 1_000_000;

/** A response may have 6 MB in memory, and half of `fileBytes` in a file. */
function setUp(fileBytes?: number) {
  const fixture = new WatchFixture();
  const disk = new FakeTemporaryFiles();
  const files = fileBytes === undefined ? {} : { files: { disk, bytesMax: fileBytes } };
  const traffic = limitedTraffic(fixture, { responseBytesMax: 8 * MB, ...files });
  Object.assign(fixture.parts, { traffic });
  const watch = (prefix: string, prevKv: boolean, fragment = false) => {
    const call = fixture.open();
    fixture.create(call, { key: key(prefix), rangeEnd: key(`${prefix}~`), prevKv, fragment });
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
  return { fixture, disk, traffic, watch, putAll };
}

test('without memory, a watch of large values lags but loses nothing, and one of small values continues', () => {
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
  assert.equal(traffic.responses.usedBytes, 0);
});

test('a watcher whose revision exceeds the limit is cancelled as if compacted, and the others on its stream continue', () => {
  for (const fileBytes of [undefined, 2 * MB]) {
    const { fixture, disk, traffic, watch, putAll } = setUp(fileBytes);
    putAll(8, MB);
    const call = watch('k', true);
    fixture.create(call, { key: key('k'), rangeEnd: key('l') });
    call.take();
    putAll(8, 1);
    fixture.clock.turns();
    fixture.progress(call);
    const [events, cancelled, progress] = call.take();
    assert.deepEqual([events!.watchId, events!.events.length, progress!.watchId], [1, 8, -1]);
    assert.deepEqual([cancelled!.watchId, cancelled!.canceled, cancelled!.compactRevision], [0, true, 4]);
    assert.match(cancelled!.cancelReason, /watch fewer keys/);
    fixture.cancel(call, 0);
    assert.equal(call.take()[0]!.canceled, true);
    assert.deepEqual(
      [call.status, traffic.responses.usedBytes, fixture.store.watcherCount, disk.openCount],
      [undefined, 0, 1, 0],
    );
  }
});

test('a revision that exceeds the memory comes from files, whole or in fragments, live or later', () => {
  const { fixture, disk, traffic, watch, putAll } = setUp(100 * MB);
  putAll(9, MB);
  const calls = [watch('k', true), watch('k', true, true), fixture.open()];
  putAll(9, 1);
  fixture.clock.turns();
  fixture.create(calls[2]!, { key: key('k'), rangeEnd: key('l'), prevKv: true, startRevision: 3 });
  calls[2]!.take();
  fixture.clock.turns();
  const shapes = calls.map((call) =>
    call
      .take()
      .map(
        ({ events, fragment }) =>
          `${events.filter(({ prevKv }) => prevKv!.value.length === MB).length}${fragment ? '+' : ''}`,
      ),
  );
  assert.deepEqual(shapes, [['9'], ['2+', '2+', '2+', '2+', '1'], ['9']]);
  assert.deepEqual([disk.openedCount, disk.openCount, traffic.responses.usedBytes], [3, 0, 0]);
});

test('a watcher waits while other responses fill the disk or are being flushed, and loses nothing', () => {
  for (const fileBytes of [26 * MB, 100 * MB]) {
    const { fixture, disk, traffic, watch, putAll } = setUp(fileBytes);
    putAll(9, MB);
    const call = watch('k', true);
    const others = [traffic.fileForWrite()!, traffic.fileForWrite()!];
    for (const file of others) assert.ok(file.append(new Uint8Array(13 * MB)));
    if (fileBytes < 100 * MB) disk.endFlushes();
    putAll(9, 1);
    fixture.clock.turns();
    fixture.clock.advance(1000);
    assert.equal(call.responses.length, 0);
    for (const file of others) file.close();
    disk.endFlushes();
    fixture.clock.advance(1000);
    fixture.clock.turns();
    assert.deepEqual([call.take().map(({ events }) => events.length), disk.openCount], [[9], 0]);
  }
});

test('the file of a watcher that leaves is freed at once', () => {
  const { fixture, disk, watch, putAll } = setUp(100 * MB);
  putAll(9, MB);
  const call = watch('k', true);
  putAll(9, 1);
  for (let i = 0; i < 100 && disk.openCount === 0; i++) fixture.clock.turns(1);
  call.cancel();
  assert.deepEqual([disk.openedCount, disk.openCount], [1, 0]);
});
