/** Senders that stall: one that is blocked borrows free memory, and one that has paused is waited for. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../tests/support/fixtures/manual-clock.ts';
import { frame, grpcMessage } from '../../../tests/support/fixtures/transport/raw-peer.ts';
import { ServerFixture } from '../../../tests/support/fixtures/transport/server-fixture.ts';
import type { Claim, Claimant } from './claims.ts';
import { Flag, FrameType } from './http2/frame.ts';
import { Intake } from './intake.ts';

const MB = 1_000_000;

class Scene {
  readonly clock = new ManualClock();
  loanBytes = 20 * MB;
  /** False while the senders are paused. */
  isAnswering = true;
  refusedCount = 0;
  readonly #probed = new Set<object>();
  readonly intake = new Intake({
    clock: this.clock,
    bytesMax: 4 * MB,
    burstBytes: 8 * MB,
    loanBytes: () => this.loanBytes,
    refuse: () => ({ code: 2, message: 'full' }),
  });

  /** Announces messages of 1 MB, by default all on one connection. */
  ask(count: number, isSpread = false, traits: Partial<Claimant> = {}): Claim[] {
    const shared = {};
    return Array.from({ length: count }, () => {
      const sender = isSpread ? {} : shared;
      const claim = this.intake.open(sender, {
        onGranted() {},
        onLapsed: () => claim.heldBytes,
        onRefused: () => {
          this.refusedCount++;
          this.intake.release(claim);
        },
        probe: () => void this.#probed.add(sender),
        ...traits,
      });
      this.intake.ask(claim, MB);
      return claim;
    });
  }

  arrive(claim: Claim, bytes: number): void {
    this.intake.ask(claim, MB);
    this.intake.hold(claim, claim.heldBytes + bytes, bytes);
  }

  pass(ms: number): void {
    for (let left = ms; left > 0; left -= 500) {
      this.clock.advance(500);
      if (!this.isAnswering) continue;
      for (const sender of this.#probed) this.intake.noteAnswer(sender);
      this.#probed.clear();
    }
  }
}

const inState = (claims: Claim[], ...states: Claim['state'][]): Claim[] =>
  claims.filter(({ state }) => states.includes(state));

for (const isSpread of [false, true]) {
  test(`a proxy that is blocked on ${isSpread ? 'many connections' : 'one connection'} may send all its messages, and the loan returns`, () => {
    const scene = new Scene();
    const claims = scene.ask(20, isSpread);
    scene.pass(1500);
    for (const claim of claims) scene.arrive(claim, MB / 2);
    assert.equal(inState(claims, 'granted').length, 20);
    for (const claim of claims) scene.intake.complete(claim, MB);
    assert.equal(scene.intake.heldBytes, 20 * MB);
    for (const claim of claims) scene.intake.release(claim);
    scene.pass(5000);
    assert.deepEqual([inState(scene.ask(20), 'granted').length, scene.intake.lentBytes], [3, 0]);
  });
}

test('messages that wait for a slow server borrow nothing', () => {
  const scene = new Scene();
  for (const claim of inState(scene.ask(20), 'granted')) scene.intake.complete(claim, MB);
  scene.pass(4000);
  assert.equal(scene.intake.heldBytes, 3 * MB);
});

test('a sender that is blocked lets no other host borrow, and one that cannot be probed no gRPC client', () => {
  for (const stalled of [{ address: '10.0.0.2:5' }, { address: '10.0.0.1:5', probe: undefined }]) {
    const scene = new Scene();
    const direct = scene.ask(20, false, { address: '10.0.0.1:4' });
    for (const claim of inState(direct, 'granted')) scene.intake.complete(claim, MB);
    scene.ask(1, false, stalled as Partial<Claimant>);
    scene.pass(3000);
    assert.equal(inState(direct, 'waiting').length, 17);
  }
});

test('a client that pauses again and again gets no more credit meanwhile, and is not refused', () => {
  const scene = new Scene();
  const claims = scene.ask(100);
  for (let pause = 0; pause < 20; pause++) {
    scene.isAnswering = false;
    scene.pass(4000);
    const invited = inState(claims, 'granted', 'lapsed');
    assert.ok(invited.length <= 7, `${invited.length}`);
    scene.isAnswering = true;
    // Another client has taken the budget meanwhile.
    const others = scene.ask(4, true);
    for (const claim of invited) scene.arrive(claim, MB / 4);
    for (const claim of others) scene.intake.release(claim);
    for (const claim of invited) if (claim.heldBytes === MB) scene.intake.release(claim);
  }
  assert.deepEqual([scene.refusedCount, scene.intake.lentBytes], [0, 0]);
});

test('stalled messages give the loan back when it shrinks, and in the end anyway', () => {
  const scene = new Scene();
  const claims = scene.ask(40);
  scene.pass(1500);
  for (const claim of inState(claims, 'granted')) scene.arrive(claim, MB - 1);
  scene.pass(5000);
  assert.equal(scene.intake.lentBytes, 20 * MB);
  scene.loanBytes = 5 * MB;
  scene.pass(500);
  assert.ok(scene.intake.heldBytes <= (5 + 4 + 8) * MB, `${scene.intake.heldBytes}`);
  scene.pass(30_000);
  assert.equal(scene.intake.lentBytes, 0);
});

test('messages that stall just before their end do not pile up', () => {
  const scene = new Scene();
  scene.loanBytes = 0;
  const claims = scene.ask(40);
  for (let check = 0; check < 40; check++) {
    for (const claim of inState(claims, 'granted')) if (claim.heldBytes === 0) scene.arrive(claim, MB - 1);
    scene.pass(500);
  }
  assert.ok(scene.intake.heldBytes <= 16 * MB, `${scene.intake.heldBytes}`);
});

test('a stalled connection is pinged, and borrows once it has answered', () => {
  const { intake, clock } = new Scene();
  const fixture = new ServerFixture({ intake }, clock).open();
  const start = grpcMessage(new Uint8Array(MB)).subarray(0, 1000);
  for (let id = 1; id < 40; id += 2)
    fixture.send(fixture.peer.request(id), fixture.peer.data(id, start, false));
  for (let check = 0; check < 10; check++) clock.advance(500);
  const pings = fixture.frames().filter(({ type }) => type === FrameType.PING);
  assert.deepEqual([pings.length, intake.waitingCount], [1, 15]);
  fixture.send(frame(FrameType.PING, Flag.ACK, 0, pings[0]!.payload));
  clock.advance(500);
  assert.equal(intake.waitingCount, 0);
});
