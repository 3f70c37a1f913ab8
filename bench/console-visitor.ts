/**
 * Makes the requests of an open console that searches all values, while its parent says so. It is a process of its own,
 * at idle priority, because it stands for a browser on another machine.
 */
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { yieldProcessor } from './yield-processor.ts';

const POLL_MS = 500;
/** The page allows this wait during a search, at the benchmark's rate of puts. */
const WAIT_MS = 5000;
/** The pane notices a new revision within 100 ms. */
const PANE_MS = 50;
const [origin, token] = process.argv.slice(2) as [string, string];

async function call(name: string, body: object): Promise<{ next: string; revision: number }> {
  const headers = { 'content-type': 'application/json', 'x-quoin-session': token };
  const sent = request(`${origin}/api/${name}`, { method: 'POST', headers }).end(JSON.stringify(body));
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  if (response.statusCode !== 200) throw new Error(await text(response));
  return JSON.parse(await text(response));
}

yieldProcessor();

let isOn = false;
let running: Promise<unknown> | undefined;

/** After each overview with a new revision, the pane beside the search asks for the number of keys and the latest changes. */
async function poll(): Promise<void> {
  for (let after = 0; isOn;) {
    await call('overview', { sinceMs: Date.now(), waitMs: WAIT_MS });
    await sleep(PANE_MS);
    const [, history] = await Promise.all([
      call('children', { prefix: '', separator: '', start: '', limit: 1 }),
      call('history', { key: '', isPrefix: true, isBrief: true, before: 0, after }),
      sleep(POLL_MS - PANE_MS),
    ]);
    after = history.revision;
  }
}

async function search(): Promise<void> {
  for (let start = ''; isOn;)
    start = (await call('search', { pattern: 'absent', inValues: true, start, revision: 0 })).next;
}

process.on('message', async (wanted: boolean) => {
  isOn = wanted;
  if (isOn) running ??= Promise.all([poll(), search()]);
  else running = await running?.then(() => undefined);
  process.send!(isOn);
});
