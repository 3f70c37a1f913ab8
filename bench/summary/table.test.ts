import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PARTS } from './parts.ts';
import { formatSummary, type Saved, samplesOf } from './table.ts';

function saved(setup: string, key: string, etcd: number[], quoin: number[], ...notes: string[]): Saved {
  return { setup, stolenPercent: 2, notes, samples: { [key]: [etcd, quoin] } };
}

test('the summary has medians and paired ratios, and names mixed builds, notes and missing parts', () => {
  const lists = saved('old', 'range of 10000 keys: calls/s', [10, 20, 40], [30, 30, 20]);
  const failover = saved('new', 'slowest request ms', [7001], [59], 'missed');
  const text = formatSummary(PARTS, new Map(Object.entries({ lists, failover })));
  for (const expected of [
    '| 20 | 30 | 1.50x (0.50 to 3.00) |',
    '| 7,000 | 59 | 0.0084x (one run) |',
    '**Only lists:** old',
    '**failover:** missed',
    'large-puts, compaction, idle, growth, sweep.',
  ])
    assert.ok(text.includes(expected), `${expected} is not in\n${text}`);
});

test('a part that this machine cannot measure is named with the reason', () => {
  const failover = saved('new', 'slowest request ms', [7001], [59]);
  const text = formatSummary(
    PARTS,
    new Map([['failover', failover]]),
    new Map([['volumes', 'they need root']]),
  );
  assert.match(text, /\*\*volumes:\*\* its rows are skipped, because they need root\./);
  assert.match(text, /three-members, busy-volumes/);
});

test('a figure that lacks a value is an error', () => {
  assert.throws(() => samplesOf({}, 'a'), /incomplete/);
  assert.throws(() => samplesOf({ a: [[1, 2], [1]] }, 'a'), /incomplete/);
  assert.throws(() => samplesOf({ a: [[1], [Number.NaN]] }, 'a'), /incomplete/);
});
