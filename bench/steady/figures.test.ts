import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compactionKeepsUp, figuresOf, MIB, ratioOf, steadyFigures } from './figures.ts';
import { LOADS } from './loads.ts';
import { formatReport } from './report.ts';
import type { Run, Tick } from './runs.ts';

const writes = (...write: number[]) => ({ write, read: [], list: [] });

function tick(cpuSeconds: number, memory: number[], ...latencies: number[]): Tick {
  return {
    seconds: 1,
    cpuSeconds,
    stolenPercent: memory[0]! / 10,
    anonymousBytes: memory.map((each) => each * MIB),
    latenciesMs: writes(...latencies),
  };
}

function run(changes: Partial<Run> = {}, cpuSeconds = 1): Run {
  const warmUp = tick(9, [900, 900], 900);
  return {
    load: { ...LOADS[0]!, members: 2, keys: 10, seconds: 4, periodSeconds: 1 },
    ...{ contender: 'quoin', build: 'b', machine: 'm', round: '1', isTogether: false },
    ticks: [warmUp, warmUp, tick(cpuSeconds, [10, 50], 2, 10, 3), tick(cpuSeconds, [30, 20], 4)],
    database: [],
    lateMs: writes(70),
    failures: { requests: 0, watches: 0 },
    ...changes,
  };
}

test('the figures are of the second half, and late responses count only for latency', () => {
  const { writesPerSecond, cpuMicrosPerWrite, p50Ms, slowestMs, peakMiB, meanPeakMiB } = figuresOf(run());
  assert.deepEqual(
    [writesPerSecond, cpuMicrosPerWrite, p50Ms, slowestMs, peakMiB, meanPeakMiB],
    [2, 500_000, 4, 70, 50, 40],
  );
  assert.equal(figuresOf(run()).stolenPercent, 2);
});

test('compaction keeps up if the bytes in use are level at the ends of the periods', () => {
  const verdict = (...inUse: number[]) => {
    const database = inUse.map((inUseBytes, i) => ({
      atSeconds: i / 2,
      inUseBytes,
      fileBytes: 99,
      writtenBytes: 10 * i,
    }));
    return compactionKeepsUp(figuresOf(run({ database })));
  };
  assert.equal(verdict(0, 10, 20, 30, 40, 30, 40, 30, 41), true);
  assert.equal(verdict(0, 10, 20, 30, 40, 40, 50, 50, 60), false);
  assert.equal(verdict(0, 10, 20, 30, 40), undefined);
});

test('a large value that no compaction has covered yet is not growth', () => {
  const inUse = [0, 10, 20, 520, 520];
  const database = [0, 10, 20, 530, 540].map((writtenBytes, i) => ({
    atSeconds: i,
    inUseBytes: inUse[i]!,
    fileBytes: 999,
    writtenBytes,
  }));
  assert.equal(figuresOf(run({ database })).growthPercent, 0);
});

test('ratios pair the runs of a round, and other settings get their own table', () => {
  const etcd = (round: string, cpu: number) => run({ contender: 'etcd', round }, cpu);
  const runs = [run({ round: '2' }, 1), run({ round: '3' }, 5), etcd('1', 1), etcd('2', 4), etcd('3', 5)];
  const [apart, together] = steadyFigures([...runs, run({ isTogether: true })]);
  const [base, quoin] = apart!.results;
  assert.deepEqual(ratioOf(quoin!, base!, 'cpuMicrosPerWrite'), { ofMedians: 0.75, min: 0.25, max: 1 });
  assert.match(formatReport([together!]), /at the same time/);
});

test('the report names failures and mixed builds, and leaves an aborted run out of the medians', () => {
  const failed = run({ build: 'c', failures: { requests: 3, watches: 1, firstError: 'no space' } });
  const aborted = run({ failures: { requests: 0, watches: 0, fatal: 'm1 ended' } });
  const report = formatReport(steadyFigures([run(), failed, aborted]));
  assert.match(report, /3 failed requests and 1 broken watches; the first: no space/);
  assert.match(report, /not counted, because m1 ended/);
  assert.match(report, /mixes builds/);
  assert.match(report, /\| Runs \| 2 \|/);
});

test('the p99 between compactions leaves out the first third of each period', () => {
  const ticks = Array.from({ length: 12 }, (_, second) => tick(1, [1, 1], second % 3 === 0 ? 500 : 5));
  const figures = figuresOf(run({ load: { ...run().load, seconds: 12, periodSeconds: 3 }, ticks }));
  assert.deepEqual([figures.p99Ms, figures.p99BetweenMs], [500, 5]);
});
