/** The changes of a key or range that the store still has. */

import type { Clock, Timer } from '../../base/platform/index.ts';
import type { Rpcs } from '../../clients/client/index.ts';
import { EventType, type KeyValue } from '../../rpc/wire/index.ts';
import { PROGRESS_REQUEST_MS } from './limits.ts';
import { type KeyRange, storedPast } from './past.ts';
import { UndoError } from './plan.ts';

export interface HistoryClient {
  readonly kv: Pick<Rpcs['kv'], 'range'>;
  watch(): ReturnType<Rpcs['watch']>;
}

export interface KeyChange {
  readonly isDelete: boolean;
  /** The key after the change. A deletion has only `key` and `modRevision`. */
  readonly kv: KeyValue;
}

export interface StoredHistory {
  /** Oldest first. They begin with the values that the keys had at the last compaction. */
  readonly changes: readonly KeyChange[];
  /** The revision up to which the history is complete. */
  readonly revision: number;
  /** Earlier changes are gone. 0 if the store was never compacted. */
  readonly compactRevision: number;
}

/** Rejects with {@link UndoError}, or with the error of a call. */
export async function storedHistory(
  client: HistoryClient,
  clock: Pick<Clock, 'setTimer'>,
  range: KeyRange,
): Promise<StoredHistory> {
  const { revision } = (await client.kv.range({ ...range, countOnly: true })).header!;
  for (let compactRevision = 0; ;) {
    const watched = await watchUpTo(client, clock, range, Math.max(compactRevision, 1), revision);
    if (typeof watched === 'number') {
      compactRevision = watched;
      continue;
    }
    const kept: KeyChange[] = [];
    if (compactRevision > 0) {
      for await (const kv of storedPast(client, compactRevision).keys(range)) {
        if (kv.modRevision < compactRevision) kept.push({ isDelete: false, kv });
      }
    }
    kept.sort((a, b) => a.kv.modRevision - b.kv.modRevision);
    return { changes: kept.concat(watched), revision, compactRevision };
  }
}

/** Resolves with the changes, or with the revision of a compaction after `startRevision`. */
async function watchUpTo(
  client: HistoryClient,
  clock: Pick<Clock, 'setTimer'>,
  range: KeyRange,
  startRevision: number,
  lastRevision: number,
): Promise<KeyChange[] | number> {
  const stream = client.watch();
  let timer: Timer | undefined;
  const askForProgress = (): void => {
    stream.send({ progressRequest: {} });
    timer = clock.setTimer(PROGRESS_REQUEST_MS, askForProgress);
  };
  const changes: KeyChange[] = [];
  try {
    stream.send({ createRequest: { ...range, startRevision } });
    for await (const { header, created, canceled, compactRevision, cancelReason, events } of stream) {
      if (compactRevision > 0) return compactRevision;
      if (canceled) throw new UndoError(cancelReason);
      if (created) askForProgress();
      else if (events.length === 0 && header!.revision >= lastRevision) return changes;
      for (const { type, kv } of events) {
        if (kv!.modRevision > lastRevision) return changes;
        changes.push({ isDelete: type === EventType.DELETE, kv: kv! });
      }
    }
    throw new UndoError('the server ended the watch before the history was complete');
  } finally {
    timer?.cancel();
    stream.cancel();
  }
}
