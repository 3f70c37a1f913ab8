/**
 * The console on a member with many keys and watchers: the size of its first screen, how soon the tree and a search
 * respond in Chromium, whether scrolling drops frames, and what a running search costs the member's clients. Then, on
 * three empty members, how soon the page reports a failure.
 *
 * usage: npm run bench -- console [--keys 1000000] [--watchers 10000] [--rounds 12]
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { parseArgs } from 'node:util';
import type { Page } from 'playwright-core';
import { connect } from '../src/programs/exports/client.ts';
import {
  CONSOLE_FLAG,
  ConsoleBrowser,
  linkOf,
  sees,
  skipWithoutBrowser,
  visit,
} from '../tests/features/console/browser.ts';
import {
  ClusterProcess,
  MemberProcess,
  removeDir,
  sleep,
  WAIT_TIMEOUT_MS,
} from '../tests/support/harness/index.ts';
import { formatColumns } from './samples.ts';

const { values: flags } = parseArgs({
  options: {
    keys: { type: 'string', default: '1000000' },
    watchers: { type: 'string', default: '10000' },
    rounds: { type: 'string', default: '12' },
  },
});
const [KEYS, WATCHERS, ROUNDS] = [Number(flags.keys), Number(flags.watchers), Number(flags.rounds)];

const TXN_PUTS = 128;
const WRITERS = 16;
const PUTS_PER_SECOND = 1000;
/** Just under one cycle of the page's requests. */
const ROUND_MS = 5450;
const SCROLL_FRAMES = 240;
const KINDS = ['pods', 'events', 'leases', 'configmaps'];

type Client = ReturnType<typeof connect>;

const keyOf = (i: number): string =>
  `/registry/${KINDS[i % KINDS.length]}/team-${(i >> 2) % 250}/object-${i}`;
const quantile = (values: readonly number[], part: number): number =>
  values.toSorted((a, b) => a - b)[Math.floor(part * (values.length - 1))]!;
const ms = (value: number): string => `${value.toFixed(value < 10 ? 2 : 0)} ms`;

async function fill(client: Client): Promise<void> {
  const value = Buffer.alloc(100, 'v');
  let next = 0;
  const write = async (): Promise<void> => {
    while (next < KEYS) {
      const length = Math.min(TXN_PUTS, KEYS - next);
      const success = Array.from({ length }, () => ({
        requestPut: { key: Buffer.from(keyOf(next++)), value },
      }));
      await client.rpc.kv.txn({ success }, { timeoutMs: 60_000 });
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, write));
  const watches = client.rpc.watch();
  for (let i = 0; i < WATCHERS; i++) watches.send({ createRequest: { key: Buffer.from(keyOf(i)) } });
  for (let i = 0; i < WATCHERS; i++) await watches.next();
  void (async () => {
    for await (const _ of watches);
  })().catch(() => {});
}

/** Runs `action` in the page, and returns the time until a frame in which `condition` holds has been painted. */
function timeInPage(page: Page, action: string, condition: string): Promise<number> {
  return page.evaluate(`new Promise((resolve, reject) => {
    setTimeout(reject, ${WAIT_TIMEOUT_MS}, new Error('the page does not show the result'));
    const began = performance.now();
    ${action};
    const end = () => resolve(performance.now() - began);
    const look = () => (${condition}) ? scheduler.postTask(end, { priority: 'user-blocking' }) : requestAnimationFrame(look);
    requestAnimationFrame(look);
  })`);
}

const rowNamed = (name: string): string =>
  `[...document.querySelectorAll('.row-name')].find((row) => row.textContent === '${name}')`;

async function measureTree(page: Page): Promise<string[][]> {
  await visit(page, '#/keys');
  await sees(page.getByRole('tree'), 'pods/');
  // The screen finishes loading first, as it does before a person can click.
  await page.getByTestId('revision').first().waitFor();
  await sleep(300);
  const times: number[] = [];
  for (const kind of [...KINDS, ...KINDS]) {
    times.push(await timeInPage(page, `${rowNamed(`${kind}/`)}.click()`, rowNamed('team-0/')));
    await timeInPage(page, `${rowNamed(`${kind}/`)}.click()`, `!${rowNamed('team-0/')}`);
    await sleep(300);
  }
  await visit(page, '#/keys?separator=');
  await sees(page.getByRole('tree'), 'object-');
  const frames: number[] = await page.evaluate(`new Promise((resolve) => {
    const times = [];
    const step = (now) => {
      document.querySelector('.rows').scrollTop += 84;
      if (times.push(now) < ${SCROLL_FRAMES}) requestAnimationFrame(step);
      else resolve(times.slice(1).map((time, at) => time - times[at]));
    };
    requestAnimationFrame(step);
  })`);
  return [
    [
      'A tree level opens, median and slowest',
      `${ms(quantile(times, 0.5))}, ${ms(quantile(times, 1))}`,
      '100 ms',
    ],
    [
      'Frame time while scrolling, median and 95th percentile',
      `${ms(quantile(frames, 0.5))}, ${ms(quantile(frames, 0.95))}`,
      '17 ms',
    ],
  ];
}

async function measureSearch(page: Page): Promise<string[][]> {
  const type = (text: string): string =>
    `const input = document.querySelector('input[type=search]'); input.value = '${text}'; input.dispatchEvent(new Event('input', { bubbles: true }))`;
  const firstHit = async (patterns: readonly string[]): Promise<string> => {
    const times: number[] = [];
    for (const pattern of patterns) {
      times.push(
        await timeInPage(page, type(pattern), `document.querySelector('mark')?.textContent === '${pattern}'`),
      );
      await timeInPage(page, type(''), `document.querySelector('[role=tree]')`);
      await sleep(300);
    }
    return `${ms(quantile(times, 0.5))}, ${ms(quantile(times, 1))}`;
  };
  // The last team of the last kind is at the very end of the key space.
  const last = [0, 1, 2, 3, 4].map((i) => keyOf(4 * (99 + 250 * i)).slice('/registry/'.length));
  return [
    [
      'First hits of a search by name, median and slowest',
      await firstHit(['team-7/', 'object-123', 'team-42/', 'object-9999', 'team-200']),
      '200 ms',
    ],
    ['The same if the only hit is among the last keys', await firstHit(last), ''],
  ];
}

/** Returns the latencies of puts that are sent at a steady rate. */
async function putFor(client: Client, durationMs: number): Promise<number[]> {
  const puts: Promise<number>[] = [];
  for (const began = performance.now(); performance.now() - began < durationMs; await sleep(1)) {
    while (puts.length < ((performance.now() - began) * PUTS_PER_SECOND) / 1000) {
      const sent = performance.now();
      puts.push(client.put(keyOf(puts.length % WATCHERS), 'changed').then(() => performance.now() - sent));
    }
  }
  return Promise.all(puts);
}

/** The disk's delays come in bursts, so the percentile is taken over all rounds together. */
async function measureCost(client: Client, origin: string, token: string): Promise<string[][]> {
  const latencies = { without: [] as number[], with: [] as number[] };
  const visitor = fork(new URL('./console-visitor.ts', import.meta.url), [origin, token]);
  const switchVisitor = (isOn: boolean) => visitor.send(isOn) && once(visitor, 'message');
  // One round warms up both processes.
  await switchVisitor(true);
  await putFor(client, ROUND_MS);
  for (let round = 0; round < ROUNDS; round++) {
    for (const isOn of round % 2 === 0 ? [false, true] : [true, false]) {
      await switchVisitor(isOn);
      latencies[isOn ? 'with' : 'without'].push(...(await putFor(client, ROUND_MS)));
    }
  }
  await switchVisitor(false);
  visitor.kill();
  const [before, after] = [quantile(latencies.without, 0.99), quantile(latencies.with, 0.99)];
  const rise = `${after >= before ? '+' : ''}${Math.round(100 * (after / before - 1))}%`;
  return [
    [
      'p99 of 1,000 puts/s, without and with a search of values',
      `${ms(before)}, ${ms(after)} (${rise})`,
      '+10%',
    ],
  ];
}

async function measureOutage(): Promise<string[][]> {
  const cluster = await ClusterProcess.launch('quoin', { flags: [CONSOLE_FLAG] });
  const browser = await ConsoleBrowser.start();
  try {
    await cluster.lead(cluster.members[2]!);
    const page = await browser.open(await linkOf(cluster.members[0]!));
    await sees(page, 'm3 leads');
    const times: string[] = [];
    for (const text of ['2 of 3 voting members respond, and', 'Stopped: 1 of 3', 'This information is']) {
      await cluster.running.at(-1)!.kill9();
      times.push(ms(await timeInPage(page, '', `document.body.textContent.includes('${text}')`)));
    }
    return [
      ['The page reports a killed leader, a lost majority, its own member', times.join(', '), '2000 ms'],
    ];
  } finally {
    await browser.close();
    await cluster.stop();
  }
}

if (skipWithoutBrowser) throw new Error(`This benchmark ${skipWithoutBrowser}.`);
const member = await MemberProcess.launch('quoin', { flags: [CONSOLE_FLAG] });
const client = connect(member.endpoint);
try {
  await fill(client);
  const link = await linkOf(member);
  const browser = await ConsoleBrowser.start();
  const page = await browser.open(link);
  await page.getByTestId('headline').waitFor();
  const bytes: number = await page.evaluate(
    'performance.getEntries().reduce((sum, entry) => sum + (entry.transferSize ?? 0), 0)',
  );
  const rows = [
    ['First screen, compressed', `${Math.round(bytes / 1000)} kB`, '100 kB'],
    ...(await measureTree(page)),
    ...(await measureSearch(page)),
  ];
  const token: string = await page.evaluate('Object.values(sessionStorage)[0]');
  await browser.close();
  rows.push(...(await measureCost(client, new URL(link).origin, token)));
  rows.push(...(await measureOutage()));
  process.stdout.write(formatColumns([[`${KEYS} keys, ${WATCHERS} watchers`, 'result', 'goal'], ...rows]));
} finally {
  await client.close();
  await member.kill9();
  removeDir(member.dataDir);
}
