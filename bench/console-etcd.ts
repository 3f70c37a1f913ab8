/**
 * What the console and `quoinctl du` cost a real etcd, from /proc. The exit code is 1 if a figure is over its budget.
 *
 * usage: npm run bench -- console-etcd [--keys 200000]
 */
import { parseArgs } from 'node:util';
import type { Page } from 'playwright-core';
import { connect } from '../src/programs/exports/client.ts';
import {
  ConsoleBrowser,
  press,
  sees,
  serveConsole,
  skipWithoutBrowser,
  visit,
} from '../tests/features/console/browser.ts';
import { run } from '../tests/features/ctl/doctor/diagnosis.ts';
import { MemberProcess, removeDir, sleep } from '../tests/support/harness/index.ts';
import { memoryOf, peakBytesSinceLastCall, runningMs } from './process-usage.ts';
import { formatColumns } from './samples.ts';

const { values: flags } = parseArgs({ options: { keys: { type: 'string', default: '200000' } } });
const KEYS = Number(flags.keys);

const TXN_PUTS = 125;
const READS_MAX = 5;
const MEMORY_RISE_MAX = 0.2;
/** What an open Keys screen may add to another screen, as a part of one core. */
const FOLLOWING_MAX = 0.03;
const PUT_INTERVAL_MS = 200;
const FOLLOWING_MS = 15_000;
const SETTLE_MS = 1500;
const LOADED_TIMEOUT_MS = 120_000;

const keyOf = (i: number): string =>
  `/app/${['jobs', 'users', 'orders', 'events'][i % 4]}/team-${(i >> 2) % 10}/${i}`;
const percent = (part: number): string => `${(100 * part).toFixed(1)}%`;

if (skipWithoutBrowser) throw new Error(`This benchmark ${skipWithoutBrowser}.`);
const member = await MemberProcess.launch('etcd');
const client = connect(member.endpoint);
const rows: string[][] = [];

function report(name: string, result: string, budget: string, isWithin: boolean): void {
  rows.push([name, result, isWithin ? budget : `${budget} EXCEEDED`]);
  if (!isWithin) process.exitCode = 1;
}

async function cpuMsOf(work: () => Promise<unknown>): Promise<number> {
  const before = runningMs([member.pid]);
  await work();
  return runningMs([member.pid]) - before;
}

async function fill(): Promise<void> {
  const value = Buffer.alloc(150, 'v');
  for (let from = 0; from < KEYS; from += TXN_PUTS) {
    const success = Array.from({ length: Math.min(TXN_PUTS, KEYS - from) }, (_, i) => ({
      requestPut: { key: Buffer.from(keyOf(from + i)), value },
    }));
    await client.rpc.kv.txn({ success }, { timeoutMs: LOADED_TIMEOUT_MS });
  }
}

/** Resolves to the CPU time. */
async function open(page: Page, fragment: string, ready: string | RegExp): Promise<number> {
  await visit(page, '#/access');
  peakBytesSinceLastCall([member.pid]);
  const before = memoryOf([member.pid]).residentBytes;
  const ms = await cpuMsOf(async () => {
    await visit(page, fragment);
    await sees(page, ready);
    await sleep(SETTLE_MS);
  });
  const rise = peakBytesSinceLastCall([member.pid]) / before - 1;
  const result = `+${percent(rise)} of ${Math.round(before / 2 ** 20)} MiB, ${Math.round(ms)} ms`;
  report(
    `Peak memory and CPU time to open ${fragment}`,
    result,
    `+${percent(MEMORY_RISE_MAX)}`,
    rise <= MEMORY_RISE_MAX,
  );
  return ms;
}

/** Resolves to the part of a core that etcd uses. */
async function besidePuts(page: Page, fragment: string): Promise<number> {
  await visit(page, fragment);
  await sleep(2 * SETTLE_MS);
  const began = performance.now();
  const ms = await cpuMsOf(async () => {
    for (; performance.now() - began < FOLLOWING_MS; await sleep(PUT_INTERVAL_MS))
      await client.put(`/app/jobs/team-1/new-${performance.now()}`, 'v');
  });
  return ms / (performance.now() - began);
}

const browser = await ConsoleBrowser.start();
const served = await serveConsole(`--endpoints=${member.endpoint}`);
try {
  await fill();
  const page = await browser.open(served.link);
  page.setDefaultTimeout(LOADED_TIMEOUT_MS);
  const historyEnd = /Show older changes|no earlier changes|Nothing has changed/;
  // A full read leaves etcd with a larger heap, so the screens come first.
  await open(page, '#/overview', 'voting member');
  for (const screen of ['keys', 'changes', 'changes?prefix=/quiet/', `keys?key=${keyOf(0)}&view=history`])
    await open(page, `#/${screen}`, historyEnd);
  await open(page, '#/usage?tab=writers', 'etcd does not report its clients');
  let usageMs = await open(page, '#/usage', /Measure again|Measure by prefix/);
  if (await page.getByText('Measure by prefix').isVisible()) {
    const before = memoryOf([member.pid]);
    usageMs += await cpuMsOf(() => press(page, 'Measure by prefix').then(() => sees(page, 'Measure again')));
    const after = memoryOf([member.pid]);
    const rise = (kind: keyof typeof after) =>
      `+${percent((after[kind] - before[kind]) / before.residentBytes)}`;
    rows.push([
      'Memory after measuring, with and without mapped files',
      `${rise('residentBytes')}, ${rise('anonymousBytes')}`,
      '',
    ]);
  }
  const [other, keys] = [
    await besidePuts(page, '#/members'),
    await besidePuts(page, '#/keys?prefix=/app/jobs/'),
  ];
  const following = `${percent(other)}, ${percent(keys)}`;
  report(
    'A core beside 5 puts/s, on Members and on Keys',
    following,
    `+${percent(FOLLOWING_MAX)}`,
    keys - other <= FOLLOWING_MAX,
  );
  await page.close();
  const duMs = await cpuMsOf(() => run('du', '/app/', `--endpoints=${member.endpoint}`));
  const read = () =>
    client.rpc.kv.range(
      { key: Buffer.from('/'), rangeEnd: Buffer.from('0') },
      { timeoutMs: LOADED_TIMEOUT_MS },
    );
  const readMs = Math.min(await cpuMsOf(read), await cpuMsOf(read));
  rows.push(['CPU time of one full read', `${Math.round(readMs)} ms`, '']);
  for (const [name, ms] of Object.entries({ Usage: usageMs, du: duMs }))
    report(
      `CPU time of ${name}`,
      `${Math.round(ms)} ms, ${(ms / readMs).toFixed(1)} reads`,
      `${READS_MAX} reads`,
      ms <= READS_MAX * readMs,
    );
  process.stdout.write(formatColumns([[`etcd with ${KEYS} keys`, 'result', 'budget'], ...rows]));
} finally {
  served.process.kill();
  await Promise.all([browser.close(), client.close(), member.kill9()]);
  removeDir(member.dataDir);
}
