import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatReport } from './report.ts';
import type { Outcome, Run } from './runs.ts';

function run(load: string, contender: string, outcome: Partial<Outcome>, flushMs = 4): Run {
  const setting = { load, disks: 'volume', flushMs, roundTripMs: 2, seconds: 6, megabytes: 30 } as const;
  return {
    setting,
    contender,
    build: 'build',
    machine: 'machine',
    stolenPercent: 0,
    latencies: {},
    figures: {},
    ...outcome,
  };
}

function puts(leaderMs: number, followersMs: number, failed = 0): Partial<Outcome> {
  const latency = (ms: number) => ({ p50: ms, p99: 2 * ms, max: 4 * ms, failed });
  return { latencies: { 'put, followers': latency(followersMs), 'put, leader': latency(leaderMs) } };
}

function assertHas(text: string, ...parts: string[]): void {
  for (const part of parts) assert.ok(text.includes(part), `${part} is not in\n${text}`);
}

test("the report has medians and ratios, for the leader's and the followers' clients and for each disk apart", () => {
  const runs = [10, 20, 90].flatMap((ms) => [
    run('locks', 'etcd', puts(ms, 40)),
    run('locks', 'quoin', puts(60, 10)),
  ]);
  assertHas(
    formatReport([...runs, run('locks', 'etcd', puts(7, 7), 10)]),
    '| locks, 3 × 6 s | put, leader | 20 / 40 / 80 | 60 / 120 / 240 | 3x / 3x / 3x |',
    '|  | put, followers | 40 / 80 / 160 | 10 / 20 / 40 | 0.25x / 0.25x / 0.25x |',
    '## Volumes with flushes of 10 ms',
  );
});

test('failed requests are summed, and a run without figures is reported as failed', () => {
  const etcd = run('join', 'etcd', { ...puts(1, 1, 2), firstError: 'no leader' });
  assertHas(
    formatReport([
      etcd,
      etcd,
      run('join', 'quoin', { fatal: 'it timed out' }),
      run('backup', 'etcd', { fatal: 'crash' }),
    ]),
    '| 1 / 2 / 4, **4 failed** | **failed** |',
    '**join, etcd:** 4 of its requests failed, the first with no leader',
    '**join, quoin:** it timed out',
    '| backup, 1 × 6 s |  | **failed** | not run |',
  );
});
