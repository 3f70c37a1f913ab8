/**
 * The content that a store must have, learned piece by piece: after each piece the history has to agree with the
 * writers' answers.
 */
import type { RawClient } from '../../support/harness/index.ts';
import { checkRound, compareKeys, replay } from './check.ts';
import { currentRevision, type Revision, readAll, readHistory } from './history.ts';
import type { Write, Writer } from './writer.ts';

export interface LedgerCheck {
  /** Since the last check. */
  readonly revisions: readonly Revision[];
  readonly writes: readonly Write[];
  readonly faults: readonly string[];
}

export class Ledger {
  readonly #writers: readonly Writer[];
  readonly #keys = new Map<string, { value: string; modRevision: number }>();
  /** Up to which all was checked. */
  revision = 1;

  constructor(writers: readonly Writer[]) {
    this.#writers = writers;
  }

  /** Reads new revisions and all keys while there are no writes. The writers may go on afterwards. */
  async check(client: RawClient): Promise<LedgerCheck> {
    const faults: string[] = [];
    const revision = await currentRevision(client);
    if (revision < this.revision) faults.push(`revision went back from ${this.revision} to ${revision}`);
    const revisions = await readHistory(client, this.revision + 1, revision);
    const writes = this.#writers.flatMap((writer) => writer.writes);
    faults.push(...checkRound(revisions, writes, this.revision + 1));
    replay(this.#keys, revisions);
    faults.push(...compareKeys(this.#keys, await readAll(client)));
    this.revision = revision;
    for (const writer of this.#writers) writer.resume(new Set(this.#keys.keys()));
    return { revisions, writes, faults };
  }
}
