import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SCRAPES_MAX, SharedScrapes } from './shared-scrapes.ts';

test('concurrent scrapes share one response, too many are refused, and a later one gets a new response', async () => {
  let count = 0;
  const scrapes = new SharedScrapes(
    async () => ({ status: 200, headers: {}, body: String(++count) }),
    () => assert.fail('not asked for'),
  );
  const scrape = (): Promise<unknown> =>
    new Promise((resolve) =>
      scrapes.add({ headers: [] }, ({ status, body }) => resolve(status === 200 ? body : status)),
    );
  const outcomes = await Promise.all(Array.from({ length: SCRAPES_MAX + 1 }, scrape));
  assert.deepEqual(outcomes, [...Array(SCRAPES_MAX).fill('1'), 503]);
  assert.equal(await scrape(), '2');
});

test('a response is compressed once, and only for the scrapes that prefer gzip', async () => {
  let compressions = 0;
  const scrapes = new SharedScrapes(
    async () => ({ status: 200, headers: {}, body: 'text' }),
    () => Uint8Array.of(++compressions),
  );
  const scrape = (value: string): Promise<unknown> =>
    new Promise((resolve) =>
      scrapes.add({ headers: [['Accept-Encoding', value]] }, ({ headers, body }) =>
        resolve([value, headers, body]),
      ),
    );
  const asking = [
    'gzip',
    'br, gzip ; q=0.1',
    'identity;q=0.5,gzip',
    'gzip, *;q=0',
    'gzip;q=1.0, identity;q=0',
  ];
  const others = [
    '',
    'br',
    '*',
    'gzip;q=0',
    'gzip;q=0.000',
    'gzip, identity',
    'gzip;q=0.5, *',
    'x-gzip',
    'gzip;q=x',
    'br;x, gzip',
  ];
  assert.deepEqual(await Promise.all([...asking, ...others].map(scrape)), [
    ...asking.map((value) => [value, { 'Content-Encoding': 'gzip' }, Uint8Array.of(1)]),
    ...others.map((value) => [value, {}, 'text']),
  ]);
});
