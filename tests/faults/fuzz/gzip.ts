/**
 * Sends a few connections compressed messages: bombs, damaged ones, and ones that are slow to inflate. The service must get exactly
 * what zlib makes of them, in order, and the intake must count what it keeps and get all of it back.
 */
import assert from 'node:assert/strict';
import { gunzipSync, gzipSync } from 'node:zlib';
import { crc32c, type Prng } from '../../../src/base/stdx/index.ts';
import { gunzip } from '../../../src/host/node/gunzip.ts';
import { RESET_WAIT_MS } from '../../../src/rpc/transport/grpc/limits.ts';
import { Intake, type MethodHandler, type ServerCall } from '../../../src/rpc/transport/index.ts';
import { ManualClock } from '../../support/fixtures/manual-clock.ts';
import { grpcMessage } from '../../support/fixtures/transport/raw-peer.ts';
import { ServerFixture } from '../../support/fixtures/transport/server-fixture.ts';
import type { Cost } from './cost.ts';
import { anySize, damaged, piecesOf, times } from './inputs.ts';

const MIB = 2 ** 20;
const MESSAGE_BYTES_MAX = 2 * MIB;
const INTAKE_BYTES = 12 * MIB;
/** Without regard to flow control, a stream may get this much. */
const SENT_BYTES_MAX = 60_000;
const FRAME_BYTES = 16_384;

function anyCompressed(prng: Prng): Buffer {
  const size = prng.pick([
    anySize(prng, 3 * MIB),
    anySize(prng, 40_000),
    MESSAGE_BYTES_MAX + prng.between(-1, 1),
  ]);
  const content = Buffer.alloc(size, prng.bytes(anySize(prng, size > MIB ? 10 : 20_000)));
  const member = gzipSync(content, { level: size > 20_000 ? 6 : prng.below(10) });
  // A file may have any number of members, and the last says nothing about the size of all.
  const members = prng.chance(0.2)
    ? times(anySize(prng, SENT_BYTES_MAX / member.length), () => member)
    : [member];
  const whole = Buffer.concat(prng.chance(0.1) ? [...members, gzipSync('')] : members);
  return prng.chance(0.2) ? damaged(prng, whole, ['\x1f\x8b\x08', '\0\0\0\xff\xff']) : whole;
}

const digestOf = (bytes: Uint8Array): string => `${bytes.length} ${crc32c(bytes.subarray(-4096))}`;

function expectedOf(compressed: Buffer): string | undefined {
  try {
    return digestOf(gunzipSync(compressed, { maxOutputLength: MESSAGE_BYTES_MAX }));
  } catch {
    return undefined;
  }
}

/** Returns the frames of some calls, and adds to `expected` what the service must get on each. */
function anyCalls(prng: Prng, { peer }: ServerFixture, expected: string[][]): Buffer {
  const kinds = times(prng.between(1, 3), () => anyCompressed(prng)).map((bytes) => ({
    bytes,
    digest: expectedOf(bytes),
  }));
  const frames: Uint8Array[] = [];
  for (let n = 0, count = anySize(prng, 20); n < count; n++) {
    const isUnary = prng.chance(0.5);
    const chosen = times(isUnary ? 1 : anySize(prng, 8), () => prng.pick(kinds));
    const body = (): Buffer => Buffer.concat(chosen.map(({ bytes }) => grpcMessage(bytes, 1)));
    while (body().length > SENT_BYTES_MAX) chosen.pop();
    const all = body();
    frames.push(
      peer.request(2 * n + 1, isUnary ? '/t/Unary' : '/t/Stream', [
        ['grpc-encoding', 'gzip'],
        ['n', `${expected.length}`],
      ]),
    );
    for (let at = 0; at <= all.length; at += FRAME_BYTES)
      frames.push(peer.data(2 * n + 1, all.subarray(at, at + FRAME_BYTES), at + FRAME_BYTES > all.length));
    const digests = [...chosen.map(({ digest }) => digest), isUnary ? undefined : 'end', undefined];
    expected.push(digests.slice(0, digests.indexOf(undefined)) as string[]);
  }
  return Buffer.concat(frames);
}

export function fuzzGzip(prng: Prng, cost: Cost): void {
  const clock = new ManualClock();
  const refusal = { code: 2, message: 'too many requests' };
  const intake = new Intake({
    clock,
    bytesMax: INTAKE_BYTES,
    burstBytes: 36 * MIB,
    refuse: () => refusal,
  });
  const got: string[][] = [];
  const kept = new Map<ServerCall, number>();
  const note = (call: ServerCall, text: string): void => void got[Number(call.metadata('n'))]!.push(text);
  const take = (call: ServerCall, buf: Uint8Array, start: number, end: number): void => {
    cost.inputBytes += end - start;
    note(call, digestOf(buf.subarray(start, end)));
  };
  const unary: MethodHandler = {
    kind: 'unary',
    handle(call, buf, start, end) {
      take(call, buf, start, end);
      kept.set(call, end - start);
    },
  };
  const stream: MethodHandler = {
    kind: 'stream',
    handle(call) {
      call.onMessage = (buf, start, end) => take(call, buf, start, end);
      call.onHalfClose = () => note(call, 'end');
    },
  };
  const services = new Map(Object.entries({ '/t/Unary': unary, '/t/Stream': stream }));
  const expected: string[][] = [];
  const fixtures = times(prng.between(1, 3), () =>
    new ServerFixture({ services, intake, gunzip }, clock).open(),
  );
  const inputs = fixtures.map((fixture) => ({
    fixture,
    pieces: piecesOf(prng, anyCalls(prng, fixture, expected)),
  }));
  got.push(...expected.map(() => []));
  const settle = (): void => {
    while (cost.step(() => clock.runDeferred()));
    assert(
      [...kept.values()].reduce((sum, each) => sum + each, 0) <= INTAKE_BYTES + MIB,
      'the intake bounds what is kept',
    );
  };
  while (inputs.some(({ pieces }) => pieces.length > 0)) {
    const { fixture, pieces } = prng.pick(inputs.filter((each) => each.pieces.length > 0));
    cost.step(() => fixture.serverEnd.handlers.onData(pieces.shift()!));
    if (prng.chance(0.5)) settle();
  }
  clock.advance(RESET_WAIT_MS);
  const isBroken = prng.chance(0.1);
  if (isBroken) prng.pick(fixtures).breakConnection();
  for (settle(); kept.size > 0; settle()) {
    if (prng.chance(0.1)) clock.advance(600);
    const call = prng.pick([...kept.keys()]);
    kept.delete(call);
    cost.step(() => call.finish(0, ''));
  }
  if (!isBroken) assert.deepEqual(got, expected);
  assert.equal(intake.heldBytes + intake.waitingCount, 0);
}
