import { REVISION_KEY_BYTES, TOMBSTONE_KEY_BYTES } from './records/revision-key.ts';
import type { StoreState } from './state.ts';

/**
 * Adds a backend record to the log and the counters, as its key's newest so far. `previous` is the sequence number of
 * the key's previous record, or −1. The caller then sets the key's version, create revision and lease.
 */
export function addRestored(
  state: StoreState,
  id: number,
  isDelete: boolean,
  main: number,
  sub: number,
  previous: number,
  kvLength: number,
): void {
  const { log } = state;
  const { table } = state.index;
  const wasLive = table.version(id) !== 0;
  if (wasLive) state.liveBytes -= REVISION_KEY_BYTES + table.kvLength(id);
  if (!isDelete) state.liveBytes += REVISION_KEY_BYTES + kvLength;
  const seq = log.append(id, isDelete, main, sub, previous, 0, 0, kvLength);
  table.setNewest(id, main, sub, seq, 0, 0, kvLength);
  if (wasLive === isDelete) state.keyCount += isDelete ? -1 : 1;
  state.countRecord((isDelete ? TOMBSTONE_KEY_BYTES : REVISION_KEY_BYTES) + kvLength, 1);
  state.revision = main;
}
