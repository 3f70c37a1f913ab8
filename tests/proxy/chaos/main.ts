/**
 * `npm run proxy:chaos -- --rounds N --seed S`: watches through proxies while members and proxies are killed. Ends with
 * status 1, and the line that replays it, if an event was lost, came twice or out of order, or if a stream broke whose proxy
 * was there all the time.
 */
import { parseArgs } from 'node:util';
import { type Client, connect } from '../../../src/exports/client.js';
import { Prng } from '../../../src/stdx/index.js';
import { History, marked } from '../../client/chaos/history.js';
import { WatchObserver } from '../../client/chaos/observers.js';
import { ClusterProcess, type Program } from '../../harness/index.js';
import { FAULTS, type Fault } from './faults.js';
import { KilledProxy } from './killed-proxy.js';
import { StreamObserver } from './stream-observer.js';

// Members and proxies go with the process, whatever ends it.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1));

const { values: flags } = parseArgs({
  options: {
    rounds: { type: 'string', default: '100' },
    seed: { type: 'string', default: String(Date.now() % 1_000_000) },
    /** The members' program: quoin or etcd. */
    program: { type: 'string', default: 'quoin' },
    /** Plain streams to each proxy. */
    streams: { type: 'string', default: '5' },
    /** Only these faults, comma-separated. */
    faults: { type: 'string', default: '' },
    verbose: { type: 'boolean', default: false },
  },
});

const PREFIX = 'chaos/';
const PROXIES = 2;
const CATCH_UP_MS = 30_000;
const MEMBER_FLAGS = ['--heartbeat-interval=50', '--election-timeout=500'];

/** Puts, deletes and transactions on a few keys until the signal; their outcome is in the history. */
async function write(client: Client, prng: Prng, signal: AbortSignal): Promise<void> {
  const keys = client.prefix(PREFIX);
  for (let count = 0; !signal.aborted; count++) {
    const key = `k${prng.below(20)}`;
    const options = { timeoutMs: 2000 };
    const both = [keys.ops.put(key, `${count}`), keys.ops.put(`other${prng.below(5)}`, `${count}`)];
    const done = prng.chance(0.2)
      ? keys.delete(key, options)
      : prng.chance(0.3)
        ? client.txn({ do: both }, options)
        : keys.put(key, `${count}`, options);
    await done.catch(() => {});
    await new Promise((resolve) => setTimeout(resolve, prng.below(10)));
  }
}

async function main(): Promise<void> {
  const rounds = Number(flags.rounds);
  const seed = Number(flags.seed);
  console.log(`seed ${seed}, ${rounds} rounds`);
  const prng = new Prng(seed);
  const cluster = await ClusterProcess.launch(flags.program as Program, { flags: MEMBER_FLAGS });
  const proxyFlags = [`--endpoints=${cluster.endpoints}`, '--advertise-client-url='];
  const proxies = await Promise.all(Array.from({ length: PROXIES }, () => KilledProxy.launch(proxyFlags)));
  const direct = connect(cluster.endpoints);
  const through = connect(proxies.map(({ process }) => process.endpoint));
  const from = (await marked(direct, `${PREFIX}marker`)) + 1;
  const history = new History(direct, PREFIX, from);
  const own = proxies.map(({ process }) => connect(process.endpoint));
  const observers = [
    new WatchObserver(through.prefix(PREFIX), from),
    ...proxies.flatMap((proxy, i) =>
      Array.from(
        { length: Number(flags.streams) },
        () => new StreamObserver(own[i]!, PREFIX, from, proxy.watchdog()),
      ),
    ),
  ];
  const ending = new AbortController();
  const writers = [direct, through].map((client, i) => write(client, new Prng(seed + i), ending.signal));
  const chosen = Object.entries(FAULTS).filter(
    ([name]) => flags.faults === '' || flags.faults.split(',').includes(name),
  );
  const counts = new Map<string, number>();
  const startedAt = Date.now();
  for (let round = 1; round <= rounds; round++) {
    const [name, fault] = prng.pick(chosen) as [string, Fault];
    counts.set(name, (counts.get(name) ?? 0) + 1);
    try {
      await fault({ cluster, proxies, prng });
      const revision = await history.readOn();
      await Promise.all(observers.map((observer) => observer.check(history, revision, CATCH_UP_MS)));
    } catch (error) {
      console.log(
        `replay: npm run proxy:chaos -- --seed ${seed} --rounds ${round} --program ${flags.program}`,
      );
      throw new Error(`round ${round}, ${name}`, { cause: error });
    }
    if (flags.verbose) console.log(`${round} ${name} ${Date.now() - startedAt} ms`);
    if (round % 50 === 0 || round === rounds) {
      const perMinute = Math.round((round / (Date.now() - startedAt)) * 60_000);
      console.log(`${round} rounds, ${perMinute} a minute, ${history.events.length} events`);
    }
  }
  ending.abort();
  await Promise.all(writers);
  console.log(`faults: ${[...counts].map(([name, count]) => `${name} ${count}`).join(', ')}`);
  console.log(`${observers.length} watches of ${history.events.length} events: none lost, none twice`);
}

await main();
process.exit(0);
