import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SCRAPES_MAX, SharedScrapes } from './shared-scrapes.js';

test('concurrent scrapes share one response, too many are refused, and a later one gets a new response', async () => {
  let count = 0;
  const scrapes = new SharedScrapes(async () => ({ status: 200, headers: {}, body: String(++count) }));
  const scrape = (): Promise<unknown> =>
    new Promise((resolve) => scrapes.add(({ status, body }) => resolve(status === 200 ? body : status)));
  const outcomes = await Promise.all(Array.from({ length: SCRAPES_MAX + 1 }, scrape));
  assert.deepEqual(outcomes, [...Array(SCRAPES_MAX).fill('1'), 503]);
  assert.equal(await scrape(), '2');
});
