import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LeaseKeepAliveResponse } from '../../../rpc/wire/index.ts';
import type { Engine } from '../engine/engine.ts';
import { Renewals } from './renewals.ts';

/** One lease, over streams that respond when the test says so. `renewed` has the time from which each renewal counts. */
function scripted() {
  const time = { now: 0 };
  const timers: (() => void)[] = [];
  const streams: { respond(): void; isCancelled: boolean }[] = [];
  const clock = {
    now: () => time.now,
    wallTime: () => time.now,
    setTimer(_: number, run: () => void) {
      timers.push(run);
      return { cancel() {} };
    },
  };
  const response = LeaseKeepAliveResponse.toBytes({ header: undefined, id: 1n, ttl: 10 });
  const engine = {
    ports: { clock, random: { float: () => 0.5, below: () => 0 } },
    closing: new AbortController().signal,
    stream(_: unknown, { onMessage }: { onMessage(bytes: Uint8Array, start: number, end: number): void }) {
      const stream = { respond: () => onMessage(response, 0, response.length), isCancelled: false };
      streams.push(stream);
      return { send() {}, blame() {}, cancel: () => (stream.isCancelled = true) };
    },
  };
  const renewals = new Renewals(engine as unknown as Engine);
  const renewed: number[] = [];
  const renewAt = (now: number): void => {
    time.now = now;
    renewals.renew(1n, (_ttl, askedAt) => renewed.push(askedAt));
  };
  const goElsewhere = (): void => {
    renewals.goElsewhere();
    timers.pop()!();
  };
  return { streams, renewed, renewAt, goElsewhere };
}

test('the response of a slow member counts, also after one that hangs, and their streams are closed afterwards', () => {
  const { streams, renewed, renewAt, goElsewhere } = scripted();
  renewAt(100);
  goElsewhere();
  goElsewhere();
  const cancelled = () => streams.map(({ isCancelled }) => isCancelled);
  assert.deepEqual(cancelled(), [false, false, false]);
  streams[1].respond();
  assert.deepEqual([renewed, cancelled()], [[100], [true, true, false]]);
});

test('a second response to one request does not count for the next', () => {
  const { streams, renewed, renewAt, goElsewhere } = scripted();
  renewAt(100);
  goElsewhere();
  streams[0].respond();
  renewAt(5000);
  streams[1].respond();
  assert.deepEqual(renewed, [100]);
  streams[1].respond();
  assert.deepEqual(renewed, [100, 5000]);
});
