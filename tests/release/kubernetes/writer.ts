/** Writes through a release's Service without end, and remembers what was acknowledged. */
import assert from 'node:assert/strict';
import { eventually, sleep } from '../../support/harness/index.ts';
import { SLOWLY } from './commands.ts';
import type { Release } from './release.ts';

const PAUSE_MS = 40;

const valueFor = (key: string): string => `value of ${key} `.repeat(10);

export class Writer {
  readonly #release: Release;
  readonly #running: Promise<void>;
  /** The time of each acknowledgement, by key. */
  readonly #acknowledged = new Map<string, number>();
  #lastAt = Date.now();
  #longestGapMs = 0;
  #isStopped = false;

  constructor(release: Release) {
    this.#release = release;
    this.#running = this.#run();
  }

  async #run(): Promise<void> {
    const client = this.#release.connect();
    for (let number = 0; !this.#isStopped; number++) {
      const key = `written/${number}`;
      // A write that fails may or may not have happened, so nothing is expected of it.
      await client.put(key, valueFor(key)).then(
        () => this.#note(key),
        () => {},
      );
      await sleep(PAUSE_MS);
    }
    await client.close();
  }

  #note(key: string): void {
    const now = Date.now();
    this.#acknowledged.set(key, now);
    this.#longestGapMs = Math.max(this.#longestGapMs, now - this.#lastAt);
    this.#lastAt = now;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }

  /** Returns how long before the last acknowledgement each missing write was acknowledged, in milliseconds. */
  async agesOfLost(): Promise<number[]> {
    const expected = [...this.#acknowledged];
    const stored = await eventually(
      () => this.#release.use((client) => client.list({ startsWith: 'written/' }).toMap()),
      SLOWLY,
    );
    return expected.filter(([key]) => stored.get(key) !== valueFor(key)).map(([, at]) => this.#lastAt - at);
  }

  /** Checks that writes still succeed and that none is lost. The summary covers the time since the last check. */
  async check(): Promise<string> {
    const count = this.#acknowledged.size;
    await eventually(() => assert.ok(this.#acknowledged.size > count, 'no write succeeds'), SLOWLY);
    assert.deepEqual(await this.agesOfLost(), [], 'acknowledged writes are lost');
    const gap = (this.#longestGapMs / 1000).toFixed(1);
    this.#longestGapMs = 0;
    return `all ${this.#acknowledged.size} writes are there, longest pause ${gap} s`;
  }
}
