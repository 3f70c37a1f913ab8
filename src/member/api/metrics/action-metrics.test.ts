import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AutomaticActions } from '../../server/index.ts';
import { writeActionMetrics } from './action-metrics.ts';
import { Exposition } from './exposition.ts';

test('every automatic action is logged and counted, and only the latest are kept', () => {
  let now = 0;
  const lines: unknown[] = [];
  const actions = new AutomaticActions({ wallTime: () => now }, { log: (...line) => void lines.push(line) });
  for (now = 1000; now <= 60_000; now += 1000) actions.record(now === 2000 ? 'a' : 'b', `at ${now}`);
  assert.equal(lines.length, 60);
  assert.deepEqual(lines[1], ['warn', 'automatic action', { action: 'a', reason: 'at 2000' }]);
  assert.equal(actions.recent.length, 50);
  assert.deepEqual(actions.recent.at(-1), { action: 'b', reason: 'at 60000', wallTime: 60_000 });
  const out = new Exposition();
  writeActionMetrics(out, actions);
  assert.deepEqual(out.text().match(/^quoin.*/gm), [
    'quoin_automatic_action_last_timestamp_seconds{action="b"} 60',
    'quoin_automatic_action_last_timestamp_seconds{action="a"} 2',
    'quoin_automatic_actions_total{action="b"} 59',
    'quoin_automatic_actions_total{action="a"} 1',
  ]);
});
