import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { append } from '../../../../tests/support/fixtures/peer/recorders.ts';
import type { AppendMessage } from '../../../raft/index.ts';
import { CommitNotifier } from './commit-notifier.ts';
import { ASKING_MS } from './limits.ts';

/** Records a leader's appends: `e7` carries entry 7, and `c7` reports that it is committed. */
class Fixture {
  readonly clock = new ManualClock();
  sent: string[] = [];
  readonly notifier = new CommitNotifier(this.clock, ({ entries, prevIndex, commit }) =>
    this.sent.push(entries.length > 0 ? `e${prevIndex + 1}` : `c${commit}`),
  );
  #last = 0;

  entry(): void {
    this.#last++;
    this.#send(this.#last, this.#last - 1, true);
  }

  committed(): void {
    this.#send(this.#last + 1, this.#last, false);
  }

  #send(index: number, commit: number, hasEntry: boolean): void {
    const message = append(1n, 2n, index, 1) as AppendMessage;
    this.notifier.send({ ...message, commit, entries: hasEntry ? message.entries : [] }, true);
  }

  take(): string {
    const text = this.sent.join(' ');
    this.sent = [];
    return text;
  }
}

test('news are sent at once until entries follow them closely, and then with these', () => {
  const f = new Fixture();
  for (let i = 0; i < 3; i++) {
    f.entry();
    f.committed();
    f.clock.advance(50);
  }
  assert.equal(f.take(), 'e1 c1 e2 c2 e3 c3');
  for (let i = 0; i < 4; i++) {
    f.entry();
    f.clock.advance(3);
    f.committed();
  }
  assert.equal(f.take(), 'e4 c4 e5 e6 e7');
  f.clock.advance(1);
  assert.equal(f.take(), 'c7');
  // No entry follows for a while.
  f.clock.advance(50);
  f.entry();
  f.committed();
  assert.equal(f.take(), 'e8 c8');
});

test('a commit notification is not delayed for a follower with waiting clients, or by unrelated messages', () => {
  const f = new Fixture();
  const put = (): void => {
    f.entry();
    f.clock.advance(3);
    f.committed();
  };
  put();
  put();
  assert.equal(f.take(), 'e1 c1 e2');
  f.notifier.hurry();
  assert.equal(f.take(), 'c2');
  put();
  assert.equal(f.take(), 'e3 c3');
  f.clock.advance(ASKING_MS);
  put();
  put();
  put();
  assert.equal(f.take(), 'e4 c4 e5 e6');
  // Another leader takes over, and its commit index is no higher.
  f.notifier.send({ ...(append(1n, 2n, 3, 1) as AppendMessage), term: 2 }, false);
  assert.equal(f.take(), 'c6 e3');
});

test('after the end no timer is left', () => {
  const f = new Fixture();
  for (let i = 0; i < 2; i++) {
    f.entry();
    f.committed();
  }
  assert.equal(f.clock.timerCount, 1);
  f.notifier.stop();
  assert.equal(f.clock.timerCount, 0);
  assert.equal(f.take(), 'e1 c1 e2');
});
