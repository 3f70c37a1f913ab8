import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FreeSpace } from './free-space.ts';

const MB = 1e6;

/** A store whose file grows when its free space is used up. Each step returns the first reason for a copy, if there is one. */
function storeOf(inUse: number, allocated = inUse) {
  const space = new FreeSpace(32 * MB);
  let [atMs, compactedRevision] = [0, 0];
  const write = (seconds: number, megabytes = 0): string | undefined => {
    let reason: string | undefined;
    for (let i = 0; i < seconds; i += 2) {
      space.note({
        atMs,
        allocatedBytes: allocated * MB,
        inUseBytes: inUse * MB,
        recordBytes: inUse * MB,
        compactedRevision,
      });
      reason ??= space.reason;
      atMs += 2000;
      inUse += (2 * megabytes) / seconds;
      allocated = Math.max(allocated, inUse);
    }
    return reason;
  };
  const compactTo = (megabytes: number): void => {
    inUse = megabytes;
    compactedRevision++;
  };
  return { write, compactTo };
}

test('space that regular writes refill is left alone, whether they are steady or come in bursts', () => {
  const [steady, bursts] = [storeOf(100), storeOf(100)];
  for (let round = 0; round < 10; round++) {
    assert.equal(steady.write(300, 400), undefined);
    const reasons = [bursts.write(4, 400), bursts.write(4)];
    bursts.compactTo(100);
    reasons.push(bursts.write(round === 0 ? 4 : 600));
    if (round > 2) assert.deepEqual(reasons, [undefined, undefined, undefined]);
    steady.compactTo(100);
  }
});

test('a file that is mostly free after a clean-up is shrunk soon, also beside a few writes', () => {
  for (const megabytes of [0, 1]) {
    const store = storeOf(500);
    store.write(10);
    store.compactTo(100);
    assert.equal(store.write(8, megabytes), undefined);
    assert.match(store.write(6, megabytes)!, /most of it/);
  }
});

test('a quarter that stays free through three compactions is reclaimed, and less is not', () => {
  for (const [allocated, isShrunk] of [
    [420, true],
    [380, false],
  ] as const) {
    const store = storeOf(250, allocated);
    const reasons = Array.from({ length: 5 }, () => {
      const reason = store.write(60, 50);
      store.compactTo(250);
      return reason !== undefined;
    });
    assert.deepEqual(reasons, [false, false, false, isShrunk, isShrunk]);
  }
});

test('a small store is left alone', () => {
  const store = storeOf(1, 30);
  for (let round = 0; round < 5; round++) {
    store.compactTo(1);
    assert.equal(store.write(600), undefined);
  }
});

test('pages that are mostly empty are worth a copy, unless they hold large records or a copy has not helped', () => {
  const sampleOf = (records: number, inUse: number, leaves: number) => ({
    ...{ atMs: 0, compactedRevision: 0, allocatedBytes: inUse * MB },
    ...{ inUseBytes: inUse * MB, leafBytes: leaves * MB, recordBytes: records * MB },
  });
  const space = new FreeSpace(32 * MB);
  const isLoose = (sizes: Parameters<typeof sampleOf>, quota = 2000): boolean => {
    return space.hasLoosePages(sampleOf(...sizes), quota * MB);
  };
  assert.deepEqual(
    [isLoose([100, 200, 200]), isLoose([100, 150, 150]), isLoose([100, 200, 5])],
    [true, false, false],
  );
  assert.deepEqual([isLoose([10, 30, 30]), isLoose([10, 30, 30], 48)], [false, true]);
  space.noteCopied(sampleOf(100, 400, 400), sampleOf(100, 200, 200));
  assert.equal(isLoose([200, 400, 400]), true);
  space.noteCopied(sampleOf(100, 200, 200), sampleOf(100, 200, 200));
  assert.deepEqual([isLoose([200, 400, 400]), isLoose([200, 600, 600])], [false, true]);
});

test('near the quota, pages that count are worth a copy, but only one if it does not help', () => {
  const sampleOf = (records: number, inUse: number, leaves = inUse) => ({
    ...{ atMs: 0, compactedRevision: 0, allocatedBytes: inUse * MB },
    ...{ inUseBytes: inUse * MB, leafBytes: leaves * MB, recordBytes: records * MB },
  });
  const space = new FreeSpace(32 * MB);
  const isLoose = (...sizes: Parameters<typeof sampleOf>) =>
    space.hasLoosePages(sampleOf(...sizes), 100 * MB);
  assert.deepEqual(
    [isLoose(85, 130), isLoose(85, 125), isLoose(50, 80), isLoose(75, 145, 5)],
    [true, false, false, false],
  );
  space.noteCopied(sampleOf(85, 130), sampleOf(85, 129));
  assert.deepEqual([isLoose(85, 135), isLoose(85, 145)], [false, true]);
});
