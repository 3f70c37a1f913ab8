import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { UNLIMITED_PLAN } from '../../../base/memory/index.ts';
import type { Clock } from '../../../base/platform/index.ts';
import type { DefragmentationControl } from '../../../store/mvcc/index.ts';
import { MemberCounters } from '../member-counters.ts';
import { Defragmenter } from './defragmenter.ts';

function setUp() {
  const copies: {
    isOutpaced: boolean;
    holdsCommits: boolean;
    control: DefragmentationControl;
    end(): void;
    abandon(reason: string): void;
  }[] = [];
  const state = {
    finishedCompactRevision: 0,
    needsCommit: false,
    isReceiving: false,
    restsMs: [] as number[],
  };
  const defragment = (control?: DefragmentationControl): Promise<boolean> =>
    new Promise((resolve, reject) => {
      const abandon = (reason: string): void => reject(new Error(reason));
      const copy = {
        isOutpaced: false,
        holdsCommits: false,
        control: control!,
        end: () => resolve(true),
        abandon,
      };
      copies.push(copy);
      control!.onBegin(copy);
    });
  const defragmenter = new Defragmenter({
    backend: { defragment, size: () => ({ allocatedBytes: 2 ** 30, inUseBytes: 2 ** 30 }) },
    store: state,
    memory: { plan: UNLIMITED_PLAN, isDefragmenting: false },
    counters: new MemberCounters(),
    clock: { now: () => 0, setTimer: (ms: number) => state.restsMs.push(ms) } as unknown as Clock,
    pace: (workedMs) => 4 * workedMs,
    needsCommit: () => state.needsCommit,
    isReceivingSnapshot: () => state.isReceiving,
    onProgress: () => {},
  });
  return { defragmenter, copies, state };
}

test('an automatic defragmentation gives up where a requested one goes on', async () => {
  for (const [ofCopy, ofMember, reason] of [
    [{ isOutpaced: true }, {}, /faster/],
    [{ holdsCommits: true }, { needsCommit: true }, /wait/],
    [{}, { isReceiving: true }, /snapshot/],
  ] as const) {
    const { defragmenter, copies, state } = setUp();
    const automatic = defragmenter.tryInBackground(1);
    Object.assign(copies[0]!, ofCopy);
    Object.assign(state, ofMember);
    assert.equal(defragmenter.holdsWrites, false);
    defragmenter.noteChanges();
    const requested = defragmenter.request();
    await assert.rejects(automatic, reason);
    await turn();
    Object.assign(copies[1]!, ofCopy);
    defragmenter.noteChanges();
    assert.equal(defragmenter.holdsWrites, 'isOutpaced' in ofCopy);
    copies[1]!.end();
    await requested;
    assert.equal(defragmenter.holdsWrites, false);
  }
});

test('a request takes a running one over, which then needs no rests and less spare room', async () => {
  const { defragmenter, copies, state } = setUp();
  const automatic = defragmenter.tryInBackground(100);
  const { control, end } = copies[0]!;
  void control.rest(2);
  assert.deepEqual([state.restsMs, control.spareBytes], [[8], 100]);
  const requested = defragmenter.request();
  await control.rest(2);
  assert.deepEqual([state.restsMs, control.spareBytes], [[8], 8 << 20]);
  end();
  await Promise.all([automatic, requested]);
  assert.equal(copies.length, 1);
});

test('a request copies again if the running copy began before the last compaction', async () => {
  const { defragmenter, copies, state } = setUp();
  void defragmenter.tryInBackground(1);
  state.finishedCompactRevision = 5;
  const requested = defragmenter.request();
  copies[0]!.end();
  await turn();
  copies[1]!.end();
  await requested;
});

test('a request succeeds if a snapshot replaces the database, and fails with any other failure of its copy', async () => {
  const { defragmenter, copies } = setUp();
  const failing = defragmenter.request();
  copies[0]!.abandon('no room');
  await assert.rejects(failing, /no room/);
  const requested = defragmenter.request();
  copies[1]!.abandon('the database was replaced');
  defragmenter.noteReplaced();
  await requested;
});
