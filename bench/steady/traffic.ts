/** Sends a load's requests and reads its watches, and records latencies and failures. */
import { bytes, type Client } from '../../src/programs/exports/client.ts';
import { eventually, sleep } from '../../tests/support/harness/index.ts';
import { CLIENTS, type Load, PREFIX, TIMEOUT_MS } from './loads.ts';
import type { Objects } from './objects.ts';
import type { Failures, Latencies, RequestKind } from './runs.ts';

const READS_PER_SECOND = 100;
const LISTS_PER_SECOND = 0.2;
const PAUSE_AFTER_FAILURE_MS = 100;

/** A timer may fire a little early. */
export async function sleepUntil(atMs: number): Promise<void> {
  while (performance.now() < atMs) await sleep(Math.max(1, Math.ceil(atMs - performance.now())));
}

export class Traffic {
  readonly failures: Failures = { requests: 0, watches: 0 };
  #latencies: Latencies = { write: [], read: [], list: [] };
  #pending = 0;
  /** Acknowledged writes less the events received. */
  #eventsDue = 0;
  #isWatched = false;
  #isStopped = false;

  async watch(client: Client, resources: readonly string[]): Promise<void> {
    this.#isWatched = true;
    for (const resource of resources) {
      const watch = client.prefix(`${PREFIX}${resource}/`, bytes).watch({ previous: true });
      await watch.started;
      this.#consume(watch).catch((error) => this.fail('watches', error));
    }
  }

  async #consume(changes: AsyncIterable<unknown>): Promise<void> {
    for await (const _ of changes) this.#eventsDue--;
    throw new Error('a watch has ended');
  }

  start(objects: Objects, { writesPerSecond, isProduction }: Load): void {
    const write = () => (isProduction ? objects.update() : objects.put());
    if (writesPerSecond > 0) void this.#pace('write', writesPerSecond, write);
    else for (let i = 0; i < CLIENTS; i++) void this.#repeat(write);
    if (!isProduction) return;
    void this.#pace('read', READS_PER_SECOND, () => objects.read());
    void this.#pace('list', LISTS_PER_SECOND, () => objects.list());
  }

  /** The latencies since the last call. */
  take(): Latencies {
    const taken = this.#latencies;
    this.#latencies = { write: [], read: [], list: [] };
    return taken;
  }

  fail(what: 'requests' | 'watches', error: unknown): void {
    this.failures[what]++;
    this.failures.firstError ??= String(error);
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Waits for the outstanding responses and events. A watch that falls silent is broken too. */
  async drain(): Promise<void> {
    while (this.#pending > 0) await sleep(10);
    if (!this.#isWatched || this.failures.watches > 0) return;
    await eventually(() => this.#eventsDue <= 0, { timeoutMs: TIMEOUT_MS }).catch(() =>
      this.fail('watches', `${this.#eventsDue} events did not arrive`),
    );
  }

  async #repeat(write: () => Promise<void>): Promise<void> {
    while (!this.#isStopped) await this.#time('write', performance.now(), write);
  }

  /** Latency counts from when a request was due, so that a stall is charged to all that it delays. */
  async #pace(kind: RequestKind, perSecond: number, send: () => Promise<void>): Promise<void> {
    for (let dueMs = performance.now(); !this.#isStopped; await sleepUntil(dueMs)) {
      void this.#time(kind, dueMs, send);
      dueMs += 1000 / perSecond;
    }
  }

  async #time(kind: RequestKind, dueMs: number, send: () => Promise<void>): Promise<void> {
    this.#pending++;
    try {
      await send();
      this.#latencies[kind].push(Math.round((performance.now() - dueMs) * 100) / 100);
      if (kind === 'write') this.#eventsDue++;
    } catch (error) {
      this.fail('requests', error);
      await sleep(PAUSE_AFTER_FAILURE_MS);
    }
    this.#pending--;
  }
}
