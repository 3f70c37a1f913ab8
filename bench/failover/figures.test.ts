import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasMissed, summarize } from './report.ts';
import type { Figures } from './row.ts';
import { msUntilFast, type Request } from './steady-client.ts';

function misses(quoin: readonly Figures[]): boolean {
  return hasMissed(summarize({ name: 'row', must: { failed: 0, 'slowest ms': 400 } }, { etcd: [], quoin }));
}

function secondsUntilFast(isSlow: (began: number) => boolean): number {
  const puts = Array.from({ length: 400 }, (_, i): Request => {
    const began = 20 * i;
    return { kind: 'put', began, ended: began + (isSlow(began) ? 200 : 5), hasFailed: false };
  });
  return Math.round(msUntilFast(puts, 0, 8000, 50) / 250) / 4;
}

test('one slow round is tolerated, but one failed request or a missing figure is not', () => {
  const good = { failed: 0, 'slowest ms': 400 };
  const slow = { failed: 0, 'slowest ms': 401 };
  assert.equal(misses([good, good, slow]), false);
  assert.equal(misses([good, slow, slow]), true);
  assert.equal(misses([good, good, { ...good, failed: 1 }]), true);
  assert.equal(misses([{ failed: 0 }]), true);
});

test('puts are fast again when their median stays low', () => {
  const cases: [(began: number) => boolean, number][] = [
    [() => false, 0],
    [(began) => began < 3000, 3],
    [(began) => began < 1000 || (began >= 4000 && began < 5000), 5],
    [(began) => began > 7000, Number.POSITIVE_INFINITY],
  ];
  for (const [isSlow, seconds] of cases) assert.equal(secondsUntilFast(isSlow), seconds);
});
