/** A steady load like that of a Kubernetes API server, with clients that come and go. It keeps no history, so it can run for days. */
import assert from 'node:assert/strict';
import type { Prng } from '../../../../src/base/stdx/index.ts';
import { type Client, EtcdError } from '../../../../src/programs/exports/client.ts';
import { eventually, sleep } from '../../../support/harness/index.ts';

const PODS = '/registry/pods/';
const WRITERS = 10;
const OBJECTS_PER_WRITER = 100;
const OBJECT_BYTES = 1000;
const EVENT_SECONDS = 30;
/** The periods of the tasks. */
const [EVENT_MS, VISIT_MS, LIST_MS, COMPACTION_MS] = [200, 1000, 2000, 30_000];
/** A batch of large values that expire leaves more than half of the file free, so that the members defragment it. */
const BATCH = { values: 240, valueBytes: 100_000, periodMs: 50, seconds: 30, pauseMs: 180_000 };

export class SoakLoad {
  /** By the name of the task. Only the errors of the client count as failures. */
  readonly tallies = new Map<string, { runs: number; failures: number; lastError: string }>();
  readonly problems: string[] = [];
  updates = 0;
  readonly #connect: () => Client;
  readonly #client: Client;
  readonly #prng: Prng;
  /** For each object, the number of its last acknowledged update. */
  readonly #acknowledged = new Map<string, number>();
  readonly #stopping = new AbortController();
  #latencies: number[] = [];
  #compactTo = 0;

  constructor(connect: () => Client, prng: Prng) {
    this.#connect = connect;
    this.#client = connect();
    this.#prng = prng;
  }

  /** Returns the milliseconds of each update since the last call. */
  takeLatencies(): number[] {
    const taken = this.#latencies;
    this.#latencies = [];
    return taken;
  }

  stop(): void {
    this.#stopping.abort();
  }

  /** Resolves after {@link stop}, once a cache that has watched all the time has been compared with the store. */
  async run(updatesPerSecond: number): Promise<void> {
    const pods = this.#client.prefix(PODS);
    try {
      const cache = await pods.follow();
      await Promise.all([
        ...Array.from({ length: WRITERS }, (_, writer) =>
          this.#repeat('updates', (1000 * WRITERS) / updatesPerSecond, () => this.#update(writer)),
        ),
        this.#repeat('events', EVENT_MS, (n) =>
          this.#client.put(`/registry/events/${n}`, 'e', { ttl: EVENT_SECONDS }),
        ),
        this.#repeat(
          'batch puts',
          (n) => ((n + 1) % BATCH.values === 0 ? BATCH.pauseMs : BATCH.periodMs),
          (n) =>
            this.#client.put(`/registry/jobs/${n}`, '.'.repeat(BATCH.valueBytes), { ttl: BATCH.seconds }),
        ),
        this.#repeat('visits', VISIT_MS, (n) => this.#visit(n)),
        this.#repeat('lists', LIST_MS, () => pods.list().toArray()),
        this.#repeat('compactions', COMPACTION_MS, () => this.#compact()),
      ]);
      await eventually(async () => {
        const stored = await pods.list().toMap();
        assert.ok(stored.size === cache.size, `the cache has ${cache.size} of ${stored.size} objects`);
        for (const [key, value] of stored) {
          assert.ok(cache.get(key) === value, `the cache has missed a change of ${key}`);
          this.#checkKept(PODS + key, value);
        }
        return true;
      });
    } catch (error) {
      this.problems.push(`${(error as Error).stack}`);
    } finally {
      await this.#client.close();
    }
  }

  async #repeat(
    name: string,
    periodMs: number | ((round: number) => number),
    task: (round: number) => Promise<unknown>,
  ): Promise<void> {
    const { signal } = this.#stopping;
    const tally = this.tallies.get(name) ?? { runs: 0, failures: 0, lastError: 'none' };
    this.tallies.set(name, tally);
    for (let round = 0, dueAt = 0; !signal.aborted;) {
      const waitMs = dueAt - performance.now();
      if (waitMs > 0) {
        await sleep(Math.min(waitMs, 500));
        continue;
      }
      dueAt = performance.now() + (typeof periodMs === 'number' ? periodMs : periodMs(round));
      tally.runs++;
      await task(round++).catch((error: Error) => {
        if (error instanceof EtcdError)
          [tally.failures, tally.lastError] = [tally.failures + 1, error.message];
        else if (this.problems.length < 10) this.problems.push(`${error.stack}`);
      });
    }
  }

  #checkKept(key: string, value: string | undefined): number {
    const [stored, acknowledged] = [Number.parseInt(value ?? '0', 10), this.#acknowledged.get(key) ?? 0];
    assert.ok(stored >= acknowledged, `${key} has update ${stored}, but ${acknowledged} was acknowledged`);
    return stored;
  }

  async #update(writer: number): Promise<void> {
    const key = `${PODS}${writer}/${this.#prng.below(OBJECTS_PER_WRITER)}`;
    const entry = await this.#client.get(key);
    const number = this.#checkKept(key, entry?.value) + 1;
    const began = performance.now();
    await this.#client.put(key, `${number}`.padEnd(OBJECT_BYTES, '.'), {
      ifRevision: entry?.modRevision ?? 0,
    });
    this.#latencies.push(performance.now() - began);
    this.#acknowledged.set(key, number);
    this.updates++;
  }

  /** Each visitor leaves without ending its watch or its lease. */
  async #visit(round: number): Promise<void> {
    const client = this.#connect();
    try {
      await client.prefix(PODS).watch().started;
      await client.put(`/registry/visitors/${round}`, 'v', { ttl: 5 });
      await client.get('/registry/secrets/token');
    } finally {
      await client.close();
    }
  }

  /** As Kubernetes does, it compacts to the revision of the time before. */
  async #compact(): Promise<void> {
    const revision = this.#compactTo;
    this.#compactTo = (await this.#client.put('compact_rev_key', `${revision}`)).revision;
    if (revision > 0) await this.#client.maintenance.compact(revision);
  }
}
