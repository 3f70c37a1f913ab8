import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { AnonymousMemory } from './anonymous-memory.ts';

const statusOf = (anonymous: number, swapped = 0): string =>
  `VmRSS:\t${9000 + anonymous} kB\nRssAnon:\t${anonymous} kB\nRssFile:\t9000 kB\nVmSwap:\t${swapped} kB\n`;

/** Returns a function that lets time pass with a status, and returns the current and the sustained KiB. */
function watch(t: TestContext) {
  t.mock.timers.enable({ apis: ['setInterval'] });
  let current = '';
  const memory = new AnonymousMemory(() => current);
  return (seconds: number, status: string) => {
    current = status;
    for (let i = 0; i < seconds; i++) t.mock.timers.tick(1000);
    return [memory.bytes, memory.sustainedBytes].map((bytes) => bytes && bytes / 1024);
  };
}

test('memory is sustained after five minutes, with swap and without the pages of files', (t) => {
  const after = watch(t);
  assert.deepEqual(after(290, statusOf(900)), [900, undefined]);
  assert.deepEqual(after(20, statusOf(100)), [100, 100]);
  assert.deepEqual(after(290, statusOf(900)), [900, 100]);
  assert.deepEqual(after(20, statusOf(400, 500)), [900, 900]);
  assert.deepEqual(after(10, statusOf(200)), [200, 200]);
});

test('a status that cannot be read is no sample', (t) => {
  const after = watch(t);
  assert.deepEqual(after(600, ''), [undefined, undefined]);
  after(310, statusOf(900));
  assert.deepEqual(after(20, ''), [undefined, 900]);
});
