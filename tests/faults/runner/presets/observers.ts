/** The client's `watch` and `follow` on all keys. Each records what it got, for a comparison with the history. */
import assert from 'node:assert/strict';
import { decodeUtf8 } from '../../../../src/base/stdx/index.ts';
import {
  type Client,
  CompactedError,
  type Follow,
  type Step,
} from '../../../../src/programs/exports/client.ts';
import type { Truth } from '../../../../src/simulation/sim/check/truth.ts';
import { eventually } from '../../../support/harness/index.ts';

export class WatchObserver {
  /** The changes of a revision, or the revision at which the watch went on after a compaction. */
  readonly #seen: ({ revision: number; changes: unknown[] } | { skipsTo: number })[] = [];
  #next = 2;
  #failure: unknown;

  constructor(client: Client) {
    this.#run(client).catch((error: unknown) => (this.#failure = error));
  }

  async #run(client: Client): Promise<void> {
    for (;;) {
      try {
        for await (const { revision, changes } of client.prefix('').watch({ from: this.#next }).revisions()) {
          this.#seen.push({ revision, changes: changes.map(({ key, entry }) => [key, entry?.value]) });
          this.#next = revision + 1;
        }
        throw new Error('the watch has ended');
      } catch (error) {
        if (!(error instanceof CompactedError)) throw error;
        this.#seen.push({ skipsTo: error.compactRevision });
        this.#next = error.compactRevision;
      }
    }
  }

  async reach(revision: number): Promise<void> {
    await eventually(() => this.#next > revision || this.#failure !== undefined, {
      details: () => `the watch stays at revision ${this.#next} of ${revision}`,
    });
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** `compacted` is the newest compaction that was requested. */
  check(truth: Truth, compacted: number): string {
    let [next, gaps] = [2, 0];
    for (const seen of this.#seen) {
      if ('skipsTo' in seen) {
        assert.ok(
          next < seen.skipsTo && seen.skipsTo <= compacted,
          `no compaction explains the gap after ${next}`,
        );
        next = seen.skipsTo;
        gaps++;
        continue;
      }
      const changes = truth.events[next]?.map(({ isDelete, kv }) => [
        decodeUtf8(kv.key),
        isDelete ? undefined : decodeUtf8(kv.value),
      ]);
      assert.deepEqual(seen, { revision: next++, changes });
    }
    return `the client's watch got ${this.#seen.length - gaps} revisions, with ${gaps} compacted gaps`;
  }
}

export class FollowObserver {
  readonly #map: Follow<string>;
  readonly #first: ReadonlyMap<string, string>;
  readonly #steps: Step<string>[] = [];
  /** The map itself at the end of each round. */
  readonly #copies: [revision: number, content: Map<string, string>][] = [];

  constructor(map: Follow<string>) {
    this.#map = map;
    this.#first = new Map(map);
    // The map keeps the error that ended it.
    this.#run().catch(() => {});
  }

  async #run(): Promise<void> {
    for await (const step of this.#map.changes()) this.#steps.push(step);
  }

  async reach(revision: number): Promise<void> {
    const map = this.#map;
    await eventually(() => map.revision >= revision || map.error !== undefined, {
      details: () => `the map stays at revision ${map.revision} of ${revision}`,
    });
    if (map.error !== undefined) throw map.error;
    this.#copies.push([map.revision, new Map(map)]);
  }

  check(truth: Truth): string {
    const stateAt = (revision: number): Map<string, string> =>
      new Map([...truth.states[revision]!].map(([key, { value }]) => [key, decodeUtf8(value)]));
    const shown = new Map(this.#first);
    for (const { revision, changes } of this.#steps) {
      for (const { key, before, after } of changes) {
        assert.equal(before?.value, shown.get(key), `${key} before revision ${revision}`);
        if (after === undefined) shown.delete(key);
        else shown.set(key, after.value);
      }
      assert.deepEqual(shown, stateAt(revision), `the step to revision ${revision}`);
    }
    assert.deepEqual(shown, new Map(this.#map), 'the steps do not lead to the map');
    for (const [revision, content] of this.#copies)
      assert.deepEqual(content, stateAt(revision), `the map at revision ${revision}`);
    return `its map made ${this.#steps.length} steps`;
  }
}
