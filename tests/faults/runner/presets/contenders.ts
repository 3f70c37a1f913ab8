/** Holders of one lock. What they write under its condition must show ever greater fences, and two must never hold it. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, EtcdError, type Lock } from '../../../../src/programs/exports/client.ts';

export class Contenders {
  readonly #name: string;
  readonly #holders = new Set<Lock>();
  readonly #fences = new Set<number>();
  /** Settles when all have ended; rejects as soon as one has seen what must not be. */
  readonly ended: Promise<unknown>;
  readonly #ending = new AbortController();
  taken = 0;
  writes = 0;
  refusals = 0;

  constructor(clients: readonly Client[], name: string) {
    this.#name = name;
    this.ended = Promise.all(clients.map((client) => this.#contend(client)));
    this.ended.catch(() => {});
  }

  async #contend(client: Client): Promise<void> {
    const { signal } = this.#ending;
    while (!signal.aborted) {
      try {
        const lock = await client.lock(`${this.#name}lock`, { ttl: 2, signal });
        this.#enter(lock);
        await this.#work(client, lock);
        this.#holders.delete(lock);
        await lock.release();
      } catch (error) {
        if (!(error instanceof EtcdError)) throw error;
        if (error.reason === 'CLOSED') return;
      }
    }
  }

  #enter(lock: Lock): void {
    this.taken++;
    assert.ok(!this.#fences.has(lock.fence), `the fence ${lock.fence} was given twice`);
    this.#fences.add(lock.fence);
    for (const other of this.#holders) {
      if (!other.isHeld) this.#holders.delete(other);
      else if (lock.isHeld) assert.fail(`${lock.fence} and ${other.fence} hold the lock at the same time`);
    }
    this.#holders.add(lock);
  }

  async #work(client: Client, lock: Lock): Promise<void> {
    // Some go on although they have lost it: the fence must stop them.
    for (let i = 0; i < 5; i++) {
      const operation = client.ops.put(`${this.#name}guarded`, String(lock.fence));
      try {
        const { succeeded } = await client.txn(
          { if: [lock.condition], do: [operation] },
          { timeoutMs: 3000 },
        );
        if (succeeded) this.writes++;
        else this.refusals++;
        await sleep(50);
      } catch (error) {
        if (!(error instanceof EtcdError)) throw error;
      }
    }
  }

  async close(): Promise<void> {
    this.#ending.abort();
    await this.ended;
  }
}

/** Values of the guarded key in the order of the revisions. */
export function checkFences(values: readonly string[]): void {
  let greatest = 0;
  for (const value of values) {
    assert.ok(
      Number(value) >= greatest,
      `a write with fence ${value} was accepted after one with ${greatest}`,
    );
    greatest = Number(value);
  }
}
