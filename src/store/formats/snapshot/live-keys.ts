/** Finds the live keys of a snapshot file. */
import type { BoltCursor, BoltFile } from '../../bolt/index.ts';
import { LiveRecords } from '../../mvcc/index.ts';
import { KEY_BUCKET } from './buckets.ts';
import { damageOfRecord, mainRevisionOf } from './key-records.ts';
import { SnapshotError } from './snapshot-error.ts';

/** Throws CorruptBoltError or SnapshotError. */
export function liveRecordsOf(file: BoltFile): LiveRecords {
  const live = new LiveRecords();
  for (const cursor = file.bucket(KEY_BUCKET); cursor?.next();) addRecord(cursor, live);
  return live;
}

/** Adds the cursor's record of the bucket `key`, and returns its revision. */
export function addRecord({ buf, keyStart, keyEnd, valueEnd }: BoltCursor, keys: LiveRecords): number {
  const key = buf.subarray(keyStart, keyEnd);
  const main = mainRevisionOf(key);
  if (main === undefined) throw new SnapshotError('bucket key: a key is not a revision');
  try {
    keys.add(key, buf.subarray(keyEnd, valueEnd));
  } catch (error) {
    throw damageOfRecord(main, error);
  }
  return main;
}
