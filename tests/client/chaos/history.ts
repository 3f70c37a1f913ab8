/**
 * The history as a healthy connection reports it before anything is compacted; all other clients are held against it.
 */
import assert from 'node:assert/strict';
import type { Client } from '../../../src/exports/client.js';
import { decodeUtf8 } from '../../../src/stdx/index.js';

export interface HistoryEvent {
  readonly revision: number;
  readonly key: string;
  /** Undefined for a deletion. */
  readonly value: string | undefined;
}

export function eventText({ revision, key, value }: HistoryEvent): string {
  return `${revision} ${key} ${value ?? 'deleted'}`;
}

export class History {
  readonly events: HistoryEvent[] = [];
  /** The first revision that is not in here yet. */
  next: number;
  readonly #client: Client;
  readonly #prefix: string;
  /** The state of {@link #stateRevision}, for {@link stateAt}, which is asked in order. */
  readonly #state = new Map<string, string>();
  #applied = 0;

  constructor(client: Client, prefix: string, from: number) {
    this.#client = client;
    this.#prefix = prefix;
    this.next = from;
  }

  /** Reads on, up to the change of a key that is put for this. */
  async readOn(): Promise<number> {
    const marker = await marked(this.#client, `${this.#prefix}marker`);
    for (let failures = 0; this.next <= marker; failures++) {
      try {
        await this.#read(marker);
      } catch (error) {
        if (failures > 300) throw error;
        await new Promise((resolve) => setTimeout(resolve, 50));
      }
    }
    return marker;
  }

  async #read(marker: number): Promise<void> {
    const stream = this.#client.rpc.watch({ signal: AbortSignal.timeout(5000) });
    const key = new TextEncoder().encode(this.#prefix);
    const rangeEnd = key.slice();
    rangeEnd[rangeEnd.length - 1]!++;
    stream.send({ createRequest: { key, rangeEnd, startRevision: this.next } });
    try {
      for await (const { events, canceled, cancelReason, compactRevision } of stream) {
        assert.ok(!canceled, `the history is lost: ${cancelReason} ${compactRevision}`);
        for (const { type, kv } of events) {
          const name = decodeUtf8(kv!.key).slice(this.#prefix.length);
          const value = type === 0 ? decodeUtf8(kv!.value) : undefined;
          this.events.push({ revision: kv!.modRevision, key: name, value });
        }
        const last = this.events.at(-1);
        if (events.length > 0) this.next = last!.revision + 1;
        if (this.next > marker) return;
      }
    } finally {
      stream.cancel();
    }
  }

  /** The keys as they were; revisions must be asked for in ascending order. */
  stateAt(revision: number): ReadonlyMap<string, string> {
    for (; this.#applied < this.events.length; this.#applied++) {
      const event = this.events[this.#applied]!;
      if (event.revision > revision) break;
      if (event.value === undefined) this.#state.delete(event.key);
      else this.#state.set(event.key, event.value);
    }
    return this.#state;
  }
}

/** Puts a key until that is known to have succeeded; gives the revision. */
export async function marked(client: Client, key: string): Promise<number> {
  for (let failures = 0; ; failures++) {
    try {
      return (await client.put(key, String(failures), { timeoutMs: 3000 })).revision;
    } catch (error) {
      if (failures > 100) throw error;
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
  }
}
