/**
 * Finds the most written prefixes. The inspection service knows the latest changes. With etcd, a watch on all keys is open for part of each interval, and
 * closes early under heavy writes, so that monitoring does not slow a loaded cluster.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { type Inspector, prefixOf, writersSince } from '../../../admin/inspect/index.ts';
import { decodeKey } from '../../../clients/client/index.ts';
import type { RpcClient } from '../../../host/node/client/rpc-client.ts';
import { isEtcdError } from '../failures.ts';

/** The fraction of the interval for which the watch is open. */
const OPEN_PART = 0.25;
const CHANGES_MAX = 1000;

export interface BusyPrefix {
  readonly prefix: string;
  readonly perSecond: number;
}

export interface Busy {
  readonly prefixes: readonly BusyPrefix[];
  /** Why nothing is known. */
  readonly problem: string;
}

export class BusyPrefixes {
  readonly #client: RpcClient;
  readonly #inspector: Inspector;
  readonly #depth: number;
  #last: { readonly revision: number; readonly atMs: number } | undefined;

  constructor(client: RpcClient, inspector: Inspector, depth: number) {
    this.#client = client;
    this.#inspector = inspector;
    this.#depth = depth;
  }

  /** Observes one interval. */
  async look(intervalMs: number, signal: AbortSignal): Promise<Busy> {
    try {
      const before = this.#last ?? (await this.#since(0, signal));
      if (this.#inspector.usesRanges) return await lookForBusy(this.#client, this.#depth, intervalMs, signal);
      await sleep(intervalMs, undefined, { signal }).catch(() => {});
      const { changes, atMs } = await this.#since(before.revision, signal);
      const seconds = (atMs - before.atMs) / 1000;
      return {
        prefixes: [...changes].map(([prefix, count]) => ({ prefix, perSecond: count / seconds })),
        problem: '',
      };
    } catch (error) {
      if (!isEtcdError(error)) throw error;
      return { prefixes: [], problem: error.message };
    }
  }

  async #since(revision: number, signal: AbortSignal) {
    const writers = await writersSince(this.#inspector, revision, this.#depth, { signal });
    this.#last = { revision: writers.revision, atMs: performance.now() };
    return { ...writers, ...this.#last };
  }
}

/** Watches for a part of `intervalMs`, and counts what was written by prefixes of `depth` parts. */
async function lookForBusy(
  client: RpcClient,
  depth: number,
  intervalMs: number,
  signal: AbortSignal,
): Promise<Busy> {
  const stream = client.rpc.watch({ signal });
  const counts = new Map<string, number>();
  let changes = 0;
  let startMs = performance.now();
  let timer = setTimeout(() => stream.cancel(), intervalMs);
  try {
    stream.send({ createRequest: { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) } });
    for await (const { created, canceled, cancelReason, events } of stream) {
      if (canceled) return { prefixes: [], problem: cancelReason || 'the watch was refused' };
      if (created) {
        startMs = performance.now();
        clearTimeout(timer);
        timer = setTimeout(() => stream.cancel(), intervalMs * OPEN_PART);
      }
      for (const { kv } of events) {
        const prefix = prefixOf(decodeKey(kv!.key), depth);
        counts.set(prefix, (counts.get(prefix) ?? 0) + 1);
      }
      changes += events.length;
      if (changes >= CHANGES_MAX) break;
    }
  } catch (error) {
    if (!isEtcdError(error)) throw error;
    if (error.reason !== 'CANCELLED') return { prefixes: [], problem: error.message };
  } finally {
    clearTimeout(timer);
    stream.cancel();
  }
  const seconds = Math.max(0.001, (performance.now() - startMs) / 1000);
  const prefixes = [...counts].map(([prefix, count]) => ({ prefix, perSecond: count / seconds }));
  return { prefixes, problem: '' };
}

/** Averages the latest samples, because with few writes most samples are empty. */
export function averaged(looks: readonly Busy[]): Busy {
  const sums = new Map<string, number>();
  for (const { prefixes } of looks) {
    for (const { prefix, perSecond } of prefixes) sums.set(prefix, (sums.get(prefix) ?? 0) + perSecond);
  }
  const prefixes = [...sums].map(([prefix, sum]) => ({ prefix, perSecond: sum / looks.length }));
  return {
    prefixes: prefixes.sort((a, b) => b.perSecond - a.perSecond),
    problem: looks.at(-1)?.problem ?? '',
  };
}
