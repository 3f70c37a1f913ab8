import assert from 'node:assert/strict';
import { test } from 'node:test';
import { concatBytes } from '../../../../base/stdx/index.ts';
import { Event, KeyValue, WatchResponse } from '../../../../rpc/wire/index.ts';
import { EventBodies } from './event-bodies.ts';
import { WatchMessage, watchIdField } from './watch-message.ts';

function messageOf(fill: number, memberId: bigint): WatchMessage {
  const kv = KeyValue.create({ modRevision: 5, value: new Uint8Array(20_000).fill(fill) });
  const header = { clusterId: 1n, memberId, revision: 5, raftTerm: 1 };
  const bytes = WatchResponse.toBytes(
    WatchResponse.create({ header, watchId: 3, events: [Event.create({ kv })] }),
  );
  return new WatchMessage(bytes, 0, bytes.length);
}

test('equal events from different streams are held once, and only while a caller waits for them', () => {
  const bodies = new EventBodies();
  const piece = bodies.of(messageOf(1, 1n));
  const release = piece.hold({ countShared() {} });
  const again = messageOf(1, 2n);
  assert.equal(bodies.of(again), piece);
  assert.notEqual(bodies.of(messageOf(2, 1n)), piece);
  const sent = WatchResponse.decode(concatBytes([again.headWithId(watchIdField(9n)), piece.bytes]));
  assert.deepEqual([sent.watchId, sent.header!.memberId, sent.events[0]!.kv!.value.length], [9, 2n, 20_000]);
  release();
  assert.notEqual(bodies.of(messageOf(1, 1n)), piece);
});
