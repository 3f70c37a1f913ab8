/** What a queue costs with many consumers, on a simulated cluster. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Client, json } from '../../../src/programs/exports/client.ts';
import { type SimulatedCluster, simulate } from '../../../src/programs/exports/testing.ts';

const WORKERS = 32;
const JOBS = 100;
const NUMBERS = Array.from({ length: JOBS }, (_, job) => job);

const queueOf = (client: Client) => client.queue('jobs', json<number>());
const entriesOf = async (client: Client) => Number((await client.maintenance.status()).raftIndex);

/** Workers that take jobs until they are stopped. */
function startWorkers(cluster: SimulatedCluster, isShared: boolean, jobMs: number) {
  const stop = new AbortController();
  const taken: number[] = [];
  const shared = cluster.client();
  const loops = Array.from({ length: WORKERS }, async () => {
    const client = isShared ? shared : cluster.client();
    for (;;) {
      taken.push(await queueOf(client).dequeue({ signal: stop.signal }));
      if (jobMs > 0) await cluster.clockOf(client).sleep(jobMs, { signal: stop.signal });
    }
  });
  const ended = Promise.allSettled(loops);
  const end = () => {
    stop.abort();
    return cluster.until(ended);
  };
  return { taken, stop: end };
}

for (const isShared of [false, true]) {
  const workers = `${WORKERS} workers with ${isShared ? 'one client' : 'a client each'}`;

  for (const jobMs of [0, 50]) {
    test(`a job of ${jobMs} ms in a backlog costs at most four entries: ${workers}`, async () => {
      await using cluster = await simulate(1, { seed: 1 });
      const producer = cluster.client();
      for (const job of NUMBERS) await queueOf(producer).enqueue(job);
      const before = await entriesOf(producer);
      const { taken, stop } = startWorkers(cluster, isShared, jobMs);
      await cluster.until(() => taken.length === JOBS);
      await stop();
      assert.deepEqual(taken, NUMBERS);
      const entries = (await entriesOf(producer)) - before;
      assert.ok(entries <= 4 * JOBS, `${entries} entries`);
    });
  }

  test(`idle workers do not all write when a job wakes them: ${workers}`, async () => {
    await using cluster = await simulate(1, { seed: 1 });
    const producer = cluster.client();
    const before = await entriesOf(producer);
    const { taken, stop } = startWorkers(cluster, isShared, 0);
    const jobs = NUMBERS.slice(0, 40);
    for (const job of jobs) {
      await cluster.advance(2000);
      await queueOf(producer).enqueue(job);
    }
    await cluster.until(() => taken.length === jobs.length);
    await stop();
    assert.deepEqual(taken, jobs);
    const entries = (await entriesOf(producer)) - before - jobs.length;
    assert.ok(entries <= 4 * jobs.length, `${entries} entries`);
  });
}

/** Two idle consumers race for an item. Returns the loser, whose next pause can be long. */
async function loserOfRace(cluster: SimulatedCluster, producer: Client): Promise<Client> {
  const rivals = [cluster.client(), cluster.client()];
  const stop = new AbortController();
  const calls = rivals.map((client) =>
    queueOf(client)
      .dequeue({ signal: stop.signal })
      .then(() => client),
  );
  await cluster.advance(1000);
  await queueOf(producer).enqueue(0);
  const winner = await cluster.until(Promise.race(calls));
  await cluster.advance(100);
  stop.abort();
  await cluster.until(Promise.allSettled(calls));
  return rivals.find((client) => client !== winner)!;
}

/** Wakes an idle consumer with an item, and returns the milliseconds until its call ends. */
async function msToEnd(
  cluster: SimulatedCluster,
  producer: Client,
  call: Promise<unknown>,
  meanwhile?: () => void,
) {
  const endedAt = call.then(() => cluster.now);
  await cluster.advance(1000);
  await queueOf(producer).enqueue(1);
  if (meanwhile !== undefined) await cluster.advance(LONE_MS);
  const from = cluster.now;
  meanwhile?.();
  return (await cluster.until(endedAt)) - from;
}

/** A consumer that does not pause has its item by then. */
const LONE_MS = 20;

test('a lone consumer does not pause, and one whose rivals have gone stops pausing', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const producer = cluster.client();
  const msToTake = (client: Client) => msToEnd(cluster, producer, queueOf(client).dequeue());
  assert.ok((await msToTake(cluster.client())) <= LONE_MS);
  const loser = await loserOfRace(cluster, producer);
  const waits: number[] = [];
  while (waits.length < 12) waits.push(await msToTake(loser));
  assert.ok(waits.some((ms) => ms > LONE_MS) && waits.slice(-3).every((ms) => ms <= LONE_MS), `${waits}`);
});

for (const reason of ['CANCELLED', 'CLOSED']) {
  test(`a pause ends at once with ${reason}, and the item stays`, async () => {
    await using cluster = await simulate(1, { seed: 1 });
    const producer = cluster.client();
    const loser = await loserOfRace(cluster, producer);
    const stop = new AbortController();
    const call = assert.rejects(queueOf(loser).dequeue({ signal: stop.signal }), { reason });
    assert.equal(
      await msToEnd(cluster, producer, call, () => (reason === 'CLOSED' ? loser.close() : stop.abort())),
      0,
    );
    assert.equal(await queueOf(producer).size(), 1);
  });
}
