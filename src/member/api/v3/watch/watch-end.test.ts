import assert from 'node:assert/strict';
import { test } from 'node:test';
import { key, WatchFixture } from '../../../../../tests/support/fixtures/api/watch-fixture.ts';

test('a half-closed stream ends once it has no watcher that can get events', () => {
  const f = new WatchFixture();
  for (const value of ['1', '2', '3']) f.history.put('k', value);
  f.history.compact(4);
  const [cancelled, refused, compacted, mixed] = [f.open(), f.open(), f.open(), f.open()];
  f.create(cancelled, { key: key('k') });
  f.cancel(cancelled, 0);
  f.create(refused, { key: key('b'), rangeEnd: key('a') });
  for (const call of [compacted, mixed]) f.create(call, { key: key('k'), startRevision: 2 });
  f.create(mixed, { key: key('k') });
  const calls = [cancelled, refused, compacted, mixed];
  for (const call of calls) call.onHalfClose?.();
  f.clock.turns();
  assert.deepEqual(
    calls.map(({ status }) => status?.[0]),
    [0, 0, 0, undefined],
  );
  assert.equal(compacted.responses.at(-1)?.compactRevision, 4);
  assert.equal(f.store.watcherCount, 2, 'those of the stream that goes on');
});

test('jetcd is told of that end by an error, and not at all after a refusal', () => {
  const f = new WatchFixture();
  const ends = [key(''), key('a')].map((rangeEnd) => {
    const call = f.open({ 'user-agent': 'grpc-java-netty/1.82.0' });
    let isSilent = false;
    Object.assign(call, { finishSilently: () => (isSilent = true) });
    f.create(call, { key: key('b'), rangeEnd });
    f.cancel(call, 0);
    call.onHalfClose?.();
    return [call.status?.[0], isSilent];
  });
  assert.deepEqual(ends, [
    [1, false],
    [undefined, true],
  ]);
});
