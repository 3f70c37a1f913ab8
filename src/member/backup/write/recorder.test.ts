import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import type { Entry } from '../../../raft/index.ts';
import { type Block, BlockCursor, decodeSegment, encodeSegment } from '../format/segment.ts';
import { Recorder } from './recorder.ts';

const entryAt = (index: number, bytes = 4): Entry => ({
  index,
  term: 2,
  kind: 0,
  data: new Uint8Array(bytes).fill(index),
});

function open(index: number, revision: number, bytesMax = 1e6) {
  const clock = new ManualClock();
  return { clock, recorder: new Recorder({ clock, rules: () => '{}', bytesMax }, index, revision) };
}

/** `index revision time` of each entry, after a round trip through a segment. */
function linesOf(blocks: readonly Block[]): string[] {
  const lines: string[] = [];
  for (const block of decodeSegment(encodeSegment(blocks))) {
    for (const entry = new BlockCursor(block); entry.next();) {
      assert.deepEqual([entry.term, entry.data], [2, entryAt(entry.index).data]);
      lines.push(`${entry.index} ${entry.revision} ${entry.time}`);
    }
  }
  return lines;
}

test('entries keep their revisions and times, also when the clock is set back', () => {
  const { clock, recorder } = open(10, 5);
  clock.advance(1000);
  recorder.applied(entryAt(11), 6);
  clock.advance(-300);
  recorder.applied(entryAt(12), 6);
  recorder.applied(entryAt(13), 7);
  assert.deepEqual(recorder.pointAt(12), { index: 12, revision: 6, time: 700 });
  assert.deepEqual(linesOf(recorder.blocks), ['11 6 1000', '12 6 700', '13 7 700']);
});

test('the buffer is bounded, and does not hide what it has dropped or skipped', () => {
  const { recorder } = open(0, 1, 10_000);
  for (let index = 1; index <= 50; index++) {
    recorder.applied(entryAt(index, 1000), index + 1);
    recorder.closeBlock();
    assert.ok(recorder.bytes <= 10_000);
  }
  assert.equal(recorder.blocksAfter(0, 1e6).length, 0);
  recorder.skipTo(60, 61);
  recorder.applied(entryAt(61), 62);
  recorder.closeBlock();
  assert.equal(recorder.blocksAfter(47, 1e6).at(-1)!.index, 50);
  assert.equal(recorder.blocksAfter(50, 1e6).length, 0);
});

test('after a restart, entries from the log get the times of their marks', () => {
  const before = open(0, 1);
  for (let index = 1; index <= 6; index++) {
    before.clock.advance(100);
    before.recorder.applied(entryAt(index), index + 1);
    if (index % 2 === 0) before.recorder.closeBlock();
  }
  const { clock, recorder } = open(5, 6);
  clock.advance(9000);
  recorder.recall(
    before.recorder.marks(),
    [2, 3, 4, 5].map((index) => entryAt(index)),
  );
  recorder.applied(entryAt(6), 7);
  recorder.applied(entryAt(7), 8);
  recorder.closeBlock();
  assert.deepEqual(linesOf(recorder.blocks), [
    '3 undefined 400',
    '4 5 400',
    '5 6 600',
    '6 7 600',
    '7 8 9000',
  ]);
});
