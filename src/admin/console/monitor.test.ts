import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FINGERPRINT_MS } from './limits.ts';
import { Monitor } from './monitor.ts';
import type { Source } from './source.ts';
import { factsOfViews } from './view-facts.ts';

test('a request for the overview waits only while the state of the cluster is the one last observed', async () => {
  const states = ['a', 'a', 'a', 'a', 'b', 'b', 'unread'];
  const source = {
    observe: async () => ({ facts: factsOfViews([], false), electionMs: 1000 }),
    fingerprint: () => states.shift()!,
  } as Source;
  const monitor = new Monitor();
  await monitor.picture(source);
  await monitor.whileUnchanged(source, 2 * FINGERPRINT_MS);
  assert.deepEqual(states, ['a', 'b', 'b', 'unread'], 'the wait ends when its time is over');
  await monitor.whileUnchanged(source, 10 * FINGERPRINT_MS);
  assert.deepEqual(states, ['b', 'unread'], 'it ends at a change');
  await monitor.whileUnchanged(source, 10 * FINGERPRINT_MS);
  assert.deepEqual(states, ['unread'], 'it does not begin after a change that has not been observed');
});
