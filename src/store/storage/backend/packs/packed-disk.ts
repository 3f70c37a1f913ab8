import {
  type BackendDisk,
  mainOfRevisionKey,
  subOfRevisionKey,
  type WantedRecord,
} from '../../../mvcc/index.js';
import { PACK_BYTES_MAX, PACK_KEY_BYTES, putPackKey } from './pack.js';

/** Prefetches records whether or not they are in packs. */
export function packedDisk(inner: BackendDisk): BackendDisk {
  return {
    now: () => inner.now(),
    waitCount: () => inner.waitCount(),
    prefetch: (records) => inner.prefetch(records.map(placeOf)),
    readAhead: (from, bytesMax) => inner.readAhead(from, bytesMax),
  };
}

/**
 * A short value is stored in its leaf, alone or in a pack. Either is the last record up to the key that a pack would have
 * in its place, so one search for that key loads the leaf.
 */
function placeOf(record: WantedRecord): WantedRecord {
  if (record.valueBytes > PACK_BYTES_MAX) return record;
  const key = new Uint8Array(PACK_KEY_BYTES);
  putPackKey(key, 0, mainOfRevisionKey(record.key), subOfRevisionKey(record.key));
  return { key, valueBytes: record.valueBytes };
}
