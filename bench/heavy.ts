/**
 * The CPU time of large gets and of a wide watch over TLS, for real etcd and Quoin in turn.
 *
 * usage: npm run bench -- heavy [--etcd PATH] [--quoin PATH] [--rounds 5] [--only WORD] [--json FILE]
 */
import { randomBytes } from 'node:crypto';
import { parseArgs } from 'node:util';
import {
  call,
  encode,
  eventually,
  put,
  RawClient,
  sleep,
  TestAuthority,
} from '../tests/support/harness/index.ts';
import type { Contender } from './contender.ts';
import { type Load, measure, report, withPair } from './paired-loads.ts';
import { runningMs } from './process-usage.ts';

const { values: flags } = parseArgs({
  options: {
    etcd: { type: 'string' },
    quoin: { type: 'string' },
    rounds: { type: 'string', default: '5' },
    only: { type: 'string', default: '' },
    json: { type: 'string' },
  },
});

const LARGE_VALUE = randomBytes(1_000_000);
const EVENT_VALUE = randomBytes(2000);
const [GETS, EVENTS, WATCHERS] = [150, 30, 500];
/** What Go's client reaches with large responses. */
const WINDOW_BYTES = 16 * 2 ** 20;
/** Commits and collections that a load has caused may come after its last response. */
const SETTLE_MS = 300;

const clientOf = ({ leaderEndpoint, caFile }: Contender): RawClient =>
  new RawClient(leaderEndpoint, { tls: { ca: caFile! }, windowBytes: WINDOW_BYTES });

/** Runs the steps with some of them in flight at once, and returns the server's CPU time for each, in microseconds. */
async function costOf(
  contender: Contender,
  steps: number,
  inFlight: number,
  step: (client: RawClient, i: number) => Promise<unknown>,
): Promise<number> {
  const client = clientOf(contender);
  await put(client, 'large', LARGE_VALUE);
  await sleep(SETTLE_MS);
  const beforeMs = runningMs(contender.pids);
  let next = 0;
  const work = async (): Promise<void> => {
    while (next < steps) await step(client, next++);
  };
  await Promise.all(Array.from({ length: inFlight }, work));
  await sleep(SETTLE_MS);
  const spentMs = runningMs(contender.pids) - beforeMs;
  client.close();
  return (1000 * spentMs) / steps;
}

async function getLarge(client: RawClient): Promise<void> {
  const { kvs } = await call(client, 'Range', 'Range', { key: Buffer.from('large') });
  if (!LARGE_VALUE.equals((kvs as { value: Buffer }[])[0]!.value))
    throw new Error('a get has returned another value');
}

async function eventCost(contender: Contender): Promise<number> {
  const watchers = Array.from({ length: WATCHERS }, () => clientOf(contender));
  const request = encode('WatchRequest', { create_request: { key: Buffer.from('watched') } });
  let responses = 0;
  for (const watcher of watchers)
    watcher.stream('/etcdserverpb.Watch/Watch', () => responses++).send(request);
  await eventually(() => responses === WATCHERS);
  const cost = await costOf(contender, EVENTS, 1, async (client, i) => {
    await put(client, 'watched', EVENT_VALUE);
    await eventually(() => responses === (i + 2) * WATCHERS);
  });
  for (const watcher of watchers) watcher.close();
  return cost / WATCHERS;
}

const COSTS: Readonly<Record<string, (contender: Contender) => Promise<number>>> = {
  'a get of 1 MB': (contender) => costOf(contender, GETS, 2, getLarge),
  [`an event for one of ${WATCHERS} connections`]: eventCost,
};

const loads = Object.entries(COSTS)
  .filter(([name]) => name.includes(flags.only))
  .map(([name, cost]): Load => ({ name, run: async (contender) => ({ 'CPU µs': await cost(contender) }) }));

const options = {
  etcd: flags.etcd,
  quoin: flags.quoin,
  members: 1,
  authority: await TestAuthority.make('authority'),
};
await withPair(options, async (pair) => report(await measure(pair, loads, Number(flags.rounds)), flags.json));
