// @ts-nocheck: the stand-ins have only the fields that the code reads.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LeaderCheck } from './leader-check.ts';
import { compareWithOutline, outlineOf } from './log-outline.ts';

/** Entries 1 to 9 are compacted. The terms of 9 to 15 follow, and 14 is the last that is committed. */
const TERMS = [2, 2, 3, 3, 5, 5, 6];
const node = {
  term: 6,
  firstIndex: 10,
  commitIndex: 14,
  appliedIndex: 14,
  lastIndex: 15,
  termAt: (index) => TERMS[index - 9] ?? null,
};

function checkOf({ id = 'aa', theirs = 'aa', contradictedBy = 'nobody', revision = 7, isEqual } = {}) {
  return new LeaderCheck({
    node,
    comparison: { compareWith: (_, done) => done(isEqual) },
    failOnThrow: (work) => work(),
    isStopped: () => false,
    machine: { store: { revision } },
    network: { incarnationOf: () => theirs || undefined },
    incarnation: { id: id || undefined, isContradictedBy: (other) => other === contradictedBy },
  });
}

const append = (prevIndex, prevTerm, terms = [], term = 7) => ({
  from: 1n,
  term,
  prevIndex,
  prevTerm,
  entries: terms.map((each, i) => ({ index: prevIndex + 1 + i, term: each })),
});
const CONTRADICTION = { name: 'ContradictionError' };

test('a leader may resend committed entries, replace uncommitted ones, and probe anywhere', () => {
  for (const message of [
    append(0, 0),
    append(3, 1, [1, 2]),
    append(12, 3, [5, 5, 7]),
    append(14, 5),
    append(90, 7),
  ])
    checkOf().append(message);
});

test('a leader with another term at a committed index contradicts the log', () => {
  for (const message of [append(14, 7), append(12, 3, [7]), append(4, 3), append(2, 1, [7]), append(40, 4)])
    assert.throws(() => checkOf().append(message), CONTRADICTION);
});

test('a deposed leader contradicts nothing', () => {
  checkOf().append(append(12, 3, [4], 4));
});

test('a snapshot does not replace a log that its sender has contradicted before', () => {
  const message = { from: 1n, term: 7, snapshot: { index: 90, term: 7 } };
  checkOf().snapshot(message);
  checkOf({ contradictedBy: 'bb' }).snapshot(message);
  assert.throws(() => checkOf({ contradictedBy: 'aa' }).snapshot(message), CONTRADICTION);
});

test('a short log is an older copy, unless the data may belong to another history', () => {
  const message = { from: 1n, term: 6, commit: 20 };
  for (const options of [{}, { id: '', theirs: '' }, { id: '', revision: 1 }, { id: '', isEqual: true }])
    assert.throws(() => checkOf(options).heartbeat(message), { name: 'DamageError' });
  for (const isEqual of [false, undefined])
    assert.throws(() => checkOf({ id: '', isEqual }).heartbeat(message), CONTRADICTION);
});

test('an outline shows whether a log holds an entry', () => {
  const outline = outlineOf(node);
  const verdicts = [
    [3, 1],
    [3, 3],
    [9, 2],
    [11, 3],
    [11, 2],
    [14, 5],
    [15, 6],
    [15, 4],
  ].map(([index, term]) => compareWithOutline(outline, { index, term }));
  assert.equal(verdicts.join(' '), 'holds contradicts holds holds contradicts holds behind contradicts');
});
