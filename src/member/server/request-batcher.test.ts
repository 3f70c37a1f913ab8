import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../tests/support/fixtures/manual-clock.ts';
import type { Refusals } from '../../base/platform/index.ts';
import type { ProposeMessage } from '../../raft/index.ts';
import { ForwardedProposals } from './forwarded-proposals.ts';
import { TURN_SHARE } from './limits.ts';
import { RequestBatcher, type RequestBatcherParts } from './request-batcher.ts';

function leaderOfSlowFollower() {
  const turnBytes = 100_000;
  const clock = new ManualClock();
  const state = { isWindowFull: true, match: 0, appended: 0 };
  const node = {
    ...{
      role: 'leader',
      leader: 1n,
      unappliedBytes: 0,
      lastIndex: 0,
      appliedIndex: 0,
      hasUpdate: () => false,
    },
    isWindowFull: () => state.isWindowFull,
    matchOf: () => state.match,
    step(): string {
      state.appended++;
      return 'ok';
    },
  };
  const forwarded = new ForwardedProposals({} as Refusals, () => Number.POSITIVE_INFINITY);
  const batcher = new RequestBatcher({
    ...{ node, forwarded, clock, proposals: { queuedCount: 0 }, reads: { isIdle: true } },
    machine: { protocol: { usesEtcdFormat: true } },
    deadlines: { passOn: node.step },
    stalls: { isStalledAfter: (ms: number) => ms >= 500 },
    maintenance: { holdsProposals: () => false },
    memory: { plan: { queueBytes: turnBytes / TURN_SHARE } },
  } as unknown as RequestBatcherParts);
  const message = {
    from: 2n,
    entries: [{ data: new Uint8Array(turnBytes / 2) }],
  } as unknown as ProposeMessage;
  const appendedAfterOneMore = (): number => {
    forwarded.add(message, 0);
    batcher.flush();
    return state.appended;
  };
  return { clock, state, batcher, appendedAfterOneMore };
}

test('a follower that is behind gets one more turn, and the next when it has caught up', () => {
  const { state, batcher, appendedAfterOneMore } = leaderOfSlowFollower();
  assert.deepEqual([1, 2, 3, 4].map(appendedAfterOneMore), [1, 2, 2, 2]);
  state.isWindowFull = false;
  assert.equal(appendedAfterOneMore(), 4);

  state.isWindowFull = true;
  assert.equal(appendedAfterOneMore(), 6);
  state.isWindowFull = false;
  batcher.flush();
  state.isWindowFull = true;
  assert.equal(appendedAfterOneMore(), 7, 'it has a new turn, although it forwarded nothing meanwhile');
});

test('the writes of a follower are held while it makes progress, but not once its disk is stalled', () => {
  const { clock, state, appendedAfterOneMore } = leaderOfSlowFollower();
  assert.deepEqual([1, 2, 3].map(appendedAfterOneMore), [1, 2, 2]);
  clock.advance(499);
  state.match++;
  assert.equal(appendedAfterOneMore(), 2);
  clock.advance(499);
  assert.equal(appendedAfterOneMore(), 2);
  clock.advance(1);
  assert.equal(appendedAfterOneMore(), 4);
});
