import assert from 'node:assert/strict';
import { test } from 'node:test';
import { grpcMessage } from '../../tests/support/transport/raw-peer.js';
import { ServerFixture } from '../../tests/support/transport/server-fixture.js';
import { mayHold } from './intake.js';
import { UnsentBytes } from './unsent-bytes.js';

const MB = 1_000_000;
const intakeWith = (heldBytes: number) => ({
  heldBytes,
  bytesMax: 8 * MB,
  refusal: { code: 2, message: 'full' },
});

test('one sender cannot fill the intake, and a modest one gets in when it is full', () => {
  assert.deepEqual(
    [mayHold(intakeWith(7 * MB), 7 * MB, MB), mayHold(intakeWith(7 * MB), 7 * MB, 7 * MB)],
    [false, true],
  );
  assert.deepEqual(
    [9, 13].map((held) => mayHold(intakeWith(held * MB), 20_000, 20_000)),
    [true, false],
  );
  assert.equal(mayHold(intakeWith(9 * MB), MB, MB), false);
});

/** Sends a request of several frames. */
function sendLong(fixture: ServerFixture, id: number, path?: string): void {
  const message = grpcMessage(new Uint8Array(48_000));
  fixture.send(fixture.peer.request(id, path));
  for (let at = 0; at < message.length; at += 16_000)
    fixture.send(fixture.peer.data(id, message.subarray(at, at + 16_000), at + 16_000 >= message.length));
}

test('a large request counts until it is answered, and an unread response until its connection is gone', () => {
  const [intake, unsent] = [intakeWith(0), new UnsentBytes()];
  const fixture = new ServerFixture({ intake, unsent }).open();
  sendLong(fixture, 1, '/test.Echo/Later');
  for (const id of [3, 5, 7]) sendLong(fixture, id);
  // The client's window has taken 65,535 bytes.
  assert.deepEqual([intake.heldBytes, unsent.recount()], [48_000, 3 * 48_005 - 65_535]);
  for (const now of [0, 5000]) unsent.evictStalled(now);
  assert.deepEqual([fixture.server.closed, intake.heldBytes, unsent.recount()], [true, 0, 0]);
});
