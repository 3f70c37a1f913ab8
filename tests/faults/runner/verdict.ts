/**
 * The verdict on a run, by the simulator's checker: strict serializability in revision order, nothing acknowledged lost,
 * nothing done twice, and etcd's guarantees for watches.
 */

import { decodeLatin1 } from '../../../src/base/stdx/index.ts';
import { OperationCheck } from '../../../src/simulation/sim/check/check-operations.ts';
import { checkWatch } from '../../../src/simulation/sim/check/check-watch.ts';
import type { ModelEvent } from '../../../src/simulation/sim/check/model.ts';
import type { Operation, WatchRecord } from '../../../src/simulation/sim/check/record.ts';
import { Truth } from '../../../src/simulation/sim/check/truth.ts';
import { RawClient } from '../../support/harness/index.ts';
import { readHistory } from '../robustness/history.ts';
import type { Member } from './load.ts';

export interface History {
  readonly operations: readonly Operation[];
  /** The watch over all keys from the first revision on. */
  readonly observer: WatchRecord;
  readonly watches: readonly WatchRecord[];
  /** Watches that ended before the run did. */
  readonly rereads?: readonly WatchRecord[];
  /** Keys with this prefix change without a recorded request. */
  readonly ownPrefix?: string | undefined;
}

/** Returns the violations. A gap in the observer's history hides all others. */
export function checkHistory({ operations, observer, watches, rereads = [], ownPrefix }: History): string[] {
  const problems: string[] = [];
  const attempt = <R>(check: () => R): R | undefined => {
    try {
      return check();
    } catch (error) {
      problems.push((error as Error).message);
      return undefined;
    }
  };
  const truth = attempt(() => new Truth(observer));
  if (truth === undefined) return problems;
  for (const watch of [observer, ...watches]) attempt(() => checkWatch(truth, watch, true));
  for (const watch of rereads) attempt(() => checkWatch(truth, watch, false));
  const isOwn = (events: readonly ModelEvent[]): boolean =>
    ownPrefix !== undefined && events.every(({ kv }) => decodeLatin1(kv.key).startsWith(ownPrefix));
  attempt(() => new OperationCheck(truth).check(operations.filter(matters), isOwn));
  return problems;
}

/** A read without a response proves nothing. */
function matters({ request, outcome }: Operation): boolean {
  const hasResponse = outcome !== undefined && outcome.kind !== 'lost';
  return hasResponse || (request.kind !== 'range' && request.kind !== 'compact');
}

/** Throws if the hashes at revision `to` differ, with the first revision since `from` at which the members do. */
export async function checkHashes(
  members: readonly Member[],
  hashes: readonly number[],
  from: number,
  to: number,
): Promise<void> {
  if (new Set(hashes).size === 1) return;
  const histories = await Promise.all(
    members.map(({ endpoint }) => {
      const client = new RawClient(endpoint);
      return readHistory(client, from, to)
        .catch(() => [])
        .finally(() => client.close());
    }),
  );
  const at = (i: number): string[] => histories.map((revisions) => JSON.stringify(revisions[i] ?? null));
  const first = histories[0]!.findIndex((_, i) => new Set(at(i)).size > 1);
  const lines = members.map(({ name }, m) => `${name} ${hashes[m]} ${at(first)[m]!.slice(0, 500)}`);
  throw new Error(`the hashes at revision ${to} differ:\n${lines.join('\n')}`);
}

/** Throws if a member has logged a line that matches. */
export function checkLogs(members: readonly Member[], forbidden: RegExp): void {
  for (const { name, log } of members) {
    const line = log.split('\n').find((text) => forbidden.test(text));
    if (line !== undefined) throw new Error(`${name} has logged: ${line.slice(0, 400)}`);
  }
}
