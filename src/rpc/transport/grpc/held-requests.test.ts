/** What a connection holds for its calls. The fuzzer checks the content and the order of compressed messages. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gunzipSync, gzipSync } from 'node:zlib';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { Pair } from '../../../../tests/support/fixtures/transport/connection-pair.ts';
import { grpcMessage } from '../../../../tests/support/fixtures/transport/raw-peer.ts';
import { ServerFixture } from '../../../../tests/support/fixtures/transport/server-fixture.ts';
import { Intake } from '../intake.ts';
import { MessageAssembler } from './message-assembler.ts';

const MB = 1_000_000;
const LATER = '/test.Echo/Later';

test('compressed messages wait for memory and for their turn, and count with their inflated size', () => {
  const clock = new ManualClock();
  const intake = new Intake({
    clock,
    bytesMax: 8 * MB,
    burstBytes: 8 * MB,
    refuse: () => ({ code: 2, message: 'full' }),
  });
  const gunzip = (bytes: Uint8Array, maxBytes: number) => {
    const content = gunzipSync(bytes);
    return content.length > maxBytes ? 'too large' : content;
  };
  const { peer, log, serverEnd } = new ServerFixture({ intake, gunzip }, clock).open();
  const message = grpcMessage(gzipSync(new Uint8Array(MB)), 1);
  for (let id = 1; id < 40; id += 2)
    for (const frame of [peer.request(id, LATER, [['grpc-encoding', 'gzip']]), peer.data(id, message)])
      serverEnd.handlers.onData(frame);
  assert.equal(log.later.length, 1);
  for (let answered = 0; answered < 20; log.later[answered++]!.finish(0, '')) {
    while (clock.runDeferred());
    const keptCount: number = log.later.length - answered;
    assert.ok(keptCount >= 1 && keptCount <= 6 && intake.heldBytes >= keptCount * MB);
  }
  assert.equal(intake.heldBytes, 0);
});

test('a stream of small messages needs few round trips, even on a connection with the smallest window', () => {
  const refuse = () => ({ code: 2, message: 'full' });
  const intake = new Intake({ clock: new ManualClock(), bytesMax: 8 * MB, burstBytes: 36 * MB, refuse });
  for (let i = 0; i < 2500; i++) intake.windows.open();
  const p = new Pair({ intake });
  p.settle();
  const stream = p.client.stream('/test.Echo/Bidi');
  let [echoes, roundTrips] = [0, 0];
  stream.onMessage = () => void echoes++;
  for (let i = 0; i < 3000; i++) stream.send(new Uint8Array(60), 0, 60);
  for (; echoes < 3000 && roundTrips < 1000; roundTrips++) {
    for (const end of p.ends) {
      while (p.clock.runDeferred());
      end.deliver();
    }
  }
  assert.ok(roundTrips <= 15, `${roundTrips} round trips`);
});

test('a connection counts the headers of its open calls', () => {
  const fixture = new ServerFixture().open();
  const { peer, server, log } = fixture;
  const headers = Array.from({ length: 1000 }, (): [string, string] => ['allow', '']);
  for (let id = 1; id < 20; id += 2) fixture.send(peer.request(id, LATER, headers));
  assert.ok(server.heldBytes > 10 * 1000 * 40);
  for (let id = 1; id < 20; id += 2) fixture.send(peer.data(id, grpcMessage(new Uint8Array(0))));
  for (const call of log.later) call.finish(0, '');
  fixture.send(peer.call(21, new Uint8Array(0)));
  assert.ok(server.heldBytes < 3000);
});

test('an idle stream does not keep its last message', () => {
  const assembler = new MessageAssembler(MB);
  const bytes = grpcMessage(new Uint8Array(1000));
  assembler.feed(bytes, 0, bytes.length);
  assembler.next();
  assembler.trim();
  assert.equal(assembler.message.buffer.byteLength, 0);
});
