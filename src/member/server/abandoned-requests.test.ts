import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Reason } from '../../rpc/wire/index.ts';
import { AbandonedRequests } from './abandoned-requests.ts';
import { CATCH_UP_MS_MAX, CATCH_UP_POLLS, HALF_CLOSE_MS, PROPOSAL_GAP_MS } from './limits.ts';

const TIMEOUT_MS = 7000;

/** An event loop whose iterations take a millisecond. */
class Loop {
  time = 0;
  acceptedCount = 0;
  readonly #deferred: (() => void)[] = [];
  readonly abandoned = new AbandonedRequests(
    {
      now: () => this.time,
      wallTime: () => 0,
      setTimer: () => assert.fail(),
      defer: (work) => this.#deferred.push(work),
    },
    TIMEOUT_MS,
  );

  constructor() {
    this.abandoned.follow(this);
    this.run();
  }

  pause(ms: number): void {
    this.time += ms;
    this.abandoned.noteTick(this.time, ms);
  }

  /** Returns the number of iterations. */
  run(poll = (): unknown => undefined): number {
    let count = 0;
    for (; this.#deferred.length > 0; count++) {
      assert.ok(count < 10 * CATCH_UP_MS_MAX, 'a catch-up ends');
      this.time++;
      poll();
      for (const work of this.#deferred.splice(0)) work();
    }
    return count;
  }
}

test('a half-close abandons a request only once it has waited', () => {
  const { abandoned } = new Loop();
  const call = { finished: true, isHalfClosed: true, arrivedAt: 0 };
  assert.equal(abandoned.refusalOf(call, HALF_CLOSE_MS - 1), undefined);
  assert.equal(abandoned.refusalOf(call, HALF_CLOSE_MS), Reason.DEADLINE_EXCEEDED);
});

test('what is read right after a pause dates from its start', () => {
  const loop = new Loop();
  loop.pause(TIMEOUT_MS);
  const old = { arrivedAt: loop.time + 1 };
  loop.run();
  const fresh = { arrivedAt: loop.time + 1 };
  loop.time += 10;
  loop.pause(500);
  loop.run();
  assert.equal(loop.abandoned.refusalOf(old, loop.time), Reason.TIMEOUT);
  assert.equal(loop.abandoned.refusalOf(fresh, loop.time), undefined);
});

test('steady proposals do not wait, and one after a gap waits for its cancellation', () => {
  const loop = new Loop();
  for (let i = 0; i < 3; i++) {
    loop.time += PROPOSAL_GAP_MS - 1;
    assert.ok(loop.abandoned.isCaughtUp(loop.time, assert.fail));
  }
  loop.time += PROPOSAL_GAP_MS;
  const call = { finished: false };
  const refusals: unknown[] = [];
  loop.abandoned.check(call, (refusal) => refusals.push(refusal));
  call.finished = true;
  loop.run();
  assert.deepEqual(refusals, [Reason.DEADLINE_EXCEEDED]);
});

test('a large request waits for the end of its connection only if it was held', () => {
  const loop = new Loop();
  loop.abandoned.noteRequest({ arrivedAt: loop.time }, 1e6);
  assert.equal(loop.run(), 0);
  loop.abandoned.noteRequest({ arrivedAt: loop.time - 1000 }, 1e6);
  assert.equal(loop.run(), CATCH_UP_POLLS);
});

test('neither a flood of connections nor late ticks hold proposals back for ever', () => {
  const loop = new Loop();
  loop.pause(60_000);
  assert.ok(loop.run(() => loop.acceptedCount++) >= CATCH_UP_MS_MAX);
  loop.pause(500);
  assert.equal(
    loop.run(() => loop.pause(500)),
    CATCH_UP_POLLS,
  );
});

test('on a starved member, new connections hold proposals back no longer than a pause', () => {
  const loop = new Loop();
  loop.pause(200);
  const polls = loop.run(() => {
    loop.acceptedCount++;
    loop.pause(200);
  });
  assert.equal(polls, CATCH_UP_POLLS);
});
