/**
 * Makes the requests of an open console that searches all values, while its parent says so. It is a process of its own,
 * so that its work does not delay the parent's measurements, and it has no browser to compete for the cores.
 */
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const POLL_MS = 500;
const PANE_MS = 700;
const [origin, token] = process.argv.slice(2) as [string, string];

async function call(name: string, body: object): Promise<{ next: string; revision: number }> {
  const headers = { 'content-type': 'application/json', 'x-quoin-session': token };
  const sent = request(`${origin}/api/${name}`, { method: 'POST', headers }).end(JSON.stringify(body));
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  if (response.statusCode !== 200) throw new Error(await text(response));
  return JSON.parse(await text(response));
}

let isOn = false;
let running: Promise<unknown> | undefined;

async function poll(): Promise<void> {
  for (; isOn; await sleep(POLL_MS)) await call('overview', { sinceMs: Date.now() });
}

/** The pane beside the search follows the number of keys and the latest changes. */
async function followPane(): Promise<void> {
  for (let after = 0; isOn; await sleep(PANE_MS)) {
    await call('children', { prefix: '', separator: '', start: '', limit: 1 });
    after = (await call('history', { key: '', isPrefix: true, isBrief: true, before: 0, after })).revision;
  }
}

async function search(): Promise<void> {
  for (let start = ''; isOn; )
    start = (await call('search', { pattern: 'absent', inValues: true, start, revision: 0 })).next;
}

process.on('message', async (wanted: boolean) => {
  isOn = wanted;
  if (isOn) running = Promise.all([poll(), followPane(), search()]);
  else await running;
  process.send!(isOn);
});
