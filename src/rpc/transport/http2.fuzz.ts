/**
 * Seeded mutation fuzzing of both halves of the engine: valid conversations, mutated, in random pieces.
 *
 * `npm run test:long -- fuzz` runs it. What must hold: nothing is thrown out of the engine, what it sends is well-formed, what it
 * keeps is bounded, and when the connection is gone every call has ended and no timer is left. A second, concurrent
 * connection must be served throughout.
 */
import { ManualClock } from '../../../tests/support/fixtures/manual-clock.ts';
import {
  clientConversation,
  mutate,
  serverConversation,
} from '../../../tests/support/fixtures/transport/fuzz-conversation.ts';
import { MemoryStream } from '../../../tests/support/fixtures/transport/memory-stream.ts';
import { RawPeer } from '../../../tests/support/fixtures/transport/raw-peer.ts';
import { ServerFixture } from '../../../tests/support/fixtures/transport/server-fixture.ts';
import { assert, concatBytes, type Prng } from '../../base/stdx/index.ts';
import { ClientConnection } from './grpc/client-connection.ts';

const HELLO = Uint8Array.of(104, 105);
const UNREAD_BYTES_MAX = 40_000_000;

function runDeferred(clock: ManualClock): void {
  let turns = 0;
  while (clock.runDeferred()) assert(++turns < 100, 'deferred work comes to an end');
}

/** Feeds bytes in random pieces, occasionally reading responses and advancing time. */
function feed(
  prng: Prng,
  bytes: Uint8Array,
  end: MemoryStream,
  clock: ManualClock,
  answered: () => void,
): void {
  const small = prng.chance(0.2);
  for (let at = 0; at < bytes.length && !end.closed;) {
    const n = small ? prng.between(1, 30) : prng.between(1, bytes.length);
    end.handlers.onData(bytes.slice(at, at + n));
    at += n;
    if (prng.chance(0.5)) runDeferred(clock);
    if (prng.chance(0.3)) answered();
    if (prng.chance(0.1)) clock.advance(prng.below(300));
    assert(end.bufferedBytes < UNREAD_BYTES_MAX, 'unread output is bounded');
  }
  runDeferred(clock);
  answered();
}

function serverSequence(prng: Prng): void {
  const clock = new ManualClock();
  let closings = 0;
  const f = new ServerFixture({ onConnectionClose: () => closings++ }, clock);
  const end = f.serverEnd;
  feed(prng, concatBytes(mutate(prng, clientConversation(prng))), end, clock, () => {
    for (const call of f.log.later) if (prng.chance(0.5)) call.reply(HELLO, 0, 2);
    f.frames();
  });
  clock.advance(60_000);
  f.frames();
  if (!end.closed) end.destroy();
  runDeferred(clock);
  assert(f.server.closed && closings === 1, 'the connection ends once');
  assert(f.server.streamCount === 0, 'no stream is left');
  assert(
    f.log.later.every((call) => call.finished),
    'every call has ended',
  );
  assert(clock.timerCount === 0, 'no timer is left');
}

function clientSequence(prng: Prng): void {
  const clock = new ManualClock();
  const [end, wire] = MemoryStream.pair();
  const client = new ClientConnection(end, { clock, authority: 'fuzz' });
  const calls = prng.between(1, 5);
  let ended = 0;
  let expected = 0;
  const call = (): void => {
    expected++;
    client.unary('/a/b', HELLO, undefined, () => ended++, prng.chance(0.3) ? prng.below(500) : undefined);
  };
  const stream = (): void => {
    expected++;
    const s = client.stream('/a/c');
    s.onStatus = () => ended++;
    s.onMessage = (buf, start, stop) => {
      if (prng.chance(0.2)) s.pause();
      s.send(buf, start, stop);
      if (prng.chance(0.3)) s.resume();
    };
    if (prng.chance(0.5)) s.halfClose();
  };
  for (let i = 0; i < calls; i++) prng.chance(0.6) ? call() : stream();
  runDeferred(clock);
  const peer = new RawPeer();
  feed(prng, concatBytes(mutate(prng, serverConversation(prng, calls))), end, clock, () => {
    peer.read(end.take());
    if (prng.chance(0.2)) call();
  });
  clock.advance(60_000);
  wire.destroy();
  runDeferred(clock);
  assert(client.closed, 'the connection has ended');
  assert(ended === expected && client.callCount === 0, 'every call has ended once');
  assert(clock.timerCount === 0, 'no timer is left');
}

const WITNESS_EACH = 1000;
let sequences = 0;
let witness: ServerFixture | undefined;

export function fuzzHttp2(prng: Prng): void {
  witness ??= new ServerFixture().open();
  if (prng.chance(0.7)) serverSequence(prng);
  else clientSequence(prng);
  if (sequences++ % WITNESS_EACH !== 0) return;
  assert(witness.send(witness.peer.call(2 * sequences + 1, HELLO)).length === 3, 'others are served');
}
