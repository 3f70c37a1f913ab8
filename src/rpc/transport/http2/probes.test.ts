import assert from 'node:assert/strict';
import { test } from 'node:test';
import { frame, type RawFrame } from '../../../../tests/support/fixtures/transport/raw-peer.ts';
import { ServerFixture } from '../../../../tests/support/fixtures/transport/server-fixture.ts';
import { FrameType } from './frame.ts';

const PROBE = frame(FrameType.PING, 0, 0, Uint8Array.of(2, 4, 16, 16, 9, 14, 7, 7));
const acks = (frames: readonly RawFrame[]): number =>
  frames.filter(({ type }) => type === FrameType.PING).length;

test("grpc-go's bandwidth probe is acknowledged once enough has been sent, and other pings at once", () => {
  const fixture = new ServerFixture().open();
  let id = -1;
  const echo = (bytes: number): number =>
    acks(fixture.send(fixture.peer.call((id += 2), new Uint8Array(bytes))));
  assert.deepEqual(
    [echo(10), acks(fixture.send(PROBE)), echo(10), echo(12_000), echo(12_000)],
    [0, 0, 0, 0, 0],
  );
  assert.equal(acks(fixture.send(frame(FrameType.PING, 0, 0, new Uint8Array(8)))), 1);
  assert.deepEqual([echo(12_000), echo(10)], [1, 0]);
  assert.deepEqual([acks(fixture.send(PROBE)), echo(10), acks(fixture.send(PROBE))], [0, 0, 1]);
});
