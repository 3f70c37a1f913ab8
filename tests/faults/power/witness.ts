/** A program that watches and reads through one member, with `quoin/client`. Neither may ever see the revision go back. */
import assert from 'node:assert/strict';
import { connect } from '../../../src/programs/exports/client.ts';
import { eventually, sleep } from '../../support/harness/wait.ts';

const READ_INTERVAL_MS = 10;

export class Witness {
  readonly #client: ReturnType<typeof connect>;
  readonly #ended: Promise<unknown>;
  #watched: number;
  #read: number;
  #isClosed = false;
  #failure: unknown;

  /** Continues after the revision `seen`. Each later one must change one key. The member need not run yet. */
  constructor(url: string, seen: number) {
    this.#client = connect({ endpoints: url });
    this.#watched = this.#read = seen;
    const keep = (error: unknown): void => void (this.#failure ??= error);
    this.#ended = Promise.all([this.#watch().catch(keep), this.#poll().catch(keep)]);
  }

  /** Waits until the watcher and the reader have both seen the revision. */
  async reach(revision: number): Promise<void> {
    await eventually(() => this.#failure !== undefined || Math.min(this.#watched, this.#read) >= revision, {
      pollMs: READ_INTERVAL_MS,
      details: () => `the watcher is at ${this.#watched} and the reader at ${this.#read}, not at ${revision}`,
    });
    if (this.#failure !== undefined) throw this.#failure;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#client.close();
    await this.#ended;
  }

  /** A watch that resumes after a lost connection throws if the cluster seems to have been restored. */
  async #watch(): Promise<void> {
    for await (const { revision } of this.#client.watch({ from: this.#watched + 1 })) {
      assert.equal(revision, this.#watched + 1, 'the watch has missed or repeated a revision');
      this.#watched = revision;
    }
  }

  /** A serializable read shows a member that serves before it has caught up. */
  async #poll(): Promise<void> {
    for (let count = 0; !this.#isClosed; count++) {
      const reading = this.#client.rpc.kv.range({ key: Uint8Array.of(0), serializable: count % 2 === 0 });
      // A read may fail while the member is down.
      const revision = await reading.then(
        ({ header }) => header?.revision ?? 0,
        () => this.#read,
      );
      assert(revision >= this.#read, `a read has gone back from revision ${this.#read} to ${revision}`);
      this.#read = revision;
      await sleep(READ_INTERVAL_MS);
    }
  }
}
