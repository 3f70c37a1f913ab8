/**
 * `npm run client:chaos [-- --rounds N --seed N --program quoin|etcd]`: watches, followed maps and locks of the client while
 * members are killed, stopped and cut off, the client's own connections break, and history is compacted while it is away.
 * Each round ends with a comparison: nothing may be lost, doubled or out of order. Needs Linux, root and `ip`.
 */
import { parseArgs } from 'node:util';
import { type Client, connect } from '../../../src/exports/client.js';
import { Prng } from '../../../src/stdx/index.js';
import type { Program } from '../../harness/index.js';
import { NetnsMember } from '../../netns/member.js';
import { Network, whyNoNetwork } from '../../netns/network.js';
import { Contenders, checkFences } from './contenders.js';
import { FAULTS, type Fault, type Scene } from './faults.js';
import { faultyClient } from './faulty-ports.js';
import { History, marked } from './history.js';
import { FollowObserver, WatchObserver } from './observers.js';

// Network and members go with the process, whatever ends it.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1));

const { values: flags } = parseArgs({
  options: {
    rounds: { type: 'string', default: '100' },
    seed: { type: 'string', default: String(Date.now() % 1_000_000) },
    program: { type: 'string', default: 'quoin' },
    faults: { type: 'string', default: '' },
    verbose: { type: 'boolean', default: false },
  },
});

/** Elections in a fraction of a second, so that rounds are short. */
const MEMBER_FLAGS = ['--heartbeat-interval=50', '--election-timeout=500'];
const ADDRESSES = '10.213.78';
const CATCH_UP_MS = 60_000;
const PREFIX = 'chaos/';

/** Puts, deletes and transactions on a few keys, as fast as they are answered, until it is stopped. */
async function write(client: Client, prng: Prng, signal: AbortSignal): Promise<void> {
  const keys = client.prefix(PREFIX);
  for (let count = 0; !signal.aborted; count++) {
    const key = `k${prng.below(20)}`;
    const options = { timeoutMs: 2000 };
    const other = `other${prng.below(5)}`;
    const done = prng.chance(0.2)
      ? keys.delete(key, options)
      : prng.chance(0.3)
        ? client.txn({ do: [keys.ops.put(key, `${count}`), keys.ops.put(other, `${count}`)] }, options)
        : keys.put(key, `${count}`, options);
    // The history will show the outcome.
    await done.catch(() => {});
    await new Promise((resolve) => setTimeout(resolve, prng.below(4)));
  }
}

async function main(): Promise<void> {
  const reason = whyNoNetwork();
  if (reason !== undefined) throw new Error(reason);
  const rounds = Number(flags.rounds);
  const seed = Number(flags.seed);
  console.log(`seed ${seed}, ${rounds} rounds`);
  const prng = new Prng(seed);
  const network = new Network(3, ADDRESSES);
  const members = await NetnsMember.launchAll(network, flags.program as Program, MEMBER_FLAGS);
  const endpoints = members.map((member) => member.endpoint);
  const healthy = connect({ endpoints, pingIntervalMs: 1000, pingTimeoutMs: 500 });
  const [away, other] = [faultyClient(endpoints), faultyClient(endpoints)];
  const from = (await marked(healthy, `${PREFIX}marker`)) + 1;
  const history = new History(healthy, PREFIX, from - 1);
  const watch = new WatchObserver(away.client.prefix(PREFIX), from - 1);
  const follow = new FollowObserver(await away.client.prefix(PREFIX).follow());
  const contenders = new Contenders([away.client, other.client, healthy], PREFIX);
  const ending = new AbortController();
  const writers = [1, 2, 3, 4, 5, 6].map((i) => write(healthy, new Prng(seed + i), ending.signal));
  const scene: Scene = { members, network, away: [away.ports, other.ports], history, client: healthy, prng };
  const chosen = Object.entries(FAULTS).filter(
    ([name]) => flags.faults === '' || flags.faults.includes(name),
  );
  const counts = new Map<string, number>();
  const startedAt = Date.now();
  try {
    for (let round = 1; round <= rounds; round++) {
      const [name, fault] = prng.pick(chosen) as [string, Fault];
      counts.set(name, (counts.get(name) ?? 0) + 1);
      try {
        await Promise.race([fault(scene), contenders.ended]);
        const revision = await history.readOn();
        await watch.check(history, revision, CATCH_UP_MS);
        await follow.check(history, revision, CATCH_UP_MS);
      } catch (error) {
        throw new Error(`round ${round}, ${name}, seed ${seed}`, { cause: error });
      }
      if (flags.verbose) console.log(`${round} ${name} ${Date.now() - startedAt} ms`);
      if (round % 50 === 0 || round === rounds) {
        const perMinute = Math.round((round / (Date.now() - startedAt)) * 60_000);
        console.log(
          `${round} rounds, ${perMinute} a minute, ${history.events.length} events, ${contenders.taken} locks`,
        );
      }
    }
    ending.abort();
    await Promise.all([...writers, contenders.close()]);
    await history.readOn();
    checkFences(history.events.filter((event) => event.key === 'guarded').map((event) => event.value!));
    console.log(`faults: ${[...counts].map(([name, count]) => `${name} ${count}`).join(', ')}`);
    console.log(
      `${history.events.length} events: the watch had ${watch.gaps} compacted gaps, the map ${follow.steps} steps`,
    );
    console.log(
      `${contenders.taken} locks: ${contenders.writes} writes accepted, ${contenders.refusals} refused`,
    );
    console.log('nothing was lost, doubled or out of order; no two holders');
  } finally {
    ending.abort();
    for (const client of [healthy, away.client, other.client]) client.close();
    await Promise.all(members.map((member) => member.close()));
    network.close();
  }
}

await main();
process.exit(0);
