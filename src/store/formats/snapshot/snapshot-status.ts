/** The figures of `snapshot status` for a file, computed as etcdutl does. */

import { decodeUtf8, RunningCrc32c } from '../../../base/stdx/index.ts';
import { type BoltCursor, type BoltFile, isBucket } from '../../bolt/index.ts';
import { LiveRecords } from '../../mvcc/index.ts';
import { HASH_RECORDS_PER_STEP } from './limits.ts';
import { addRecord } from './live-keys.ts';
import { SnapshotError } from './snapshot-error.ts';

export interface SnapshotStatus {
  /** CRC-32C over each bucket's name and records. */
  readonly hash: number;
  /** Main revision of the newest record; 0 if there is none. */
  readonly revision: number;
  /** The keys that are live at that revision. */
  readonly totalKeys: number;
  /** Bytes of the database. */
  readonly totalBytes: number;
  /** The schema's version as the file has it; empty in files of etcd before 3.6. */
  readonly version: string;
}

/** Reads the whole file, in slices; the result is what the generator returns. Throws CorruptBoltError or SnapshotError. */
export function* readSnapshotStatus(file: BoltFile): Generator<void, SnapshotStatus> {
  const crc = new RunningCrc32c();
  const keys = new LiveRecords();
  let revision = 0;
  let records = 0;
  let version = '';
  for (const buckets = file.buckets(); buckets.next();) {
    const name = decodeUtf8(buckets.buf, buckets.keyStart, buckets.keyEnd);
    if (!isBucket(buckets)) throw new SnapshotError(`cannot get hash of bucket "${name}"`);
    crc.add(buckets.buf, buckets.keyStart, buckets.keyEnd);
    const cursor = file.bucketAt(buckets);
    while (cursor.next()) {
      crc.add(cursor.buf, cursor.keyStart, cursor.valueEnd);
      if (name === 'key') revision = addRecord(cursor, keys);
      else if (name === 'meta' && isStorageVersion(cursor)) {
        version = decodeUtf8(cursor.buf, cursor.keyEnd, cursor.valueEnd);
      }
      if (++records % HASH_RECORDS_PER_STEP === 0) yield;
    }
  }
  return { hash: crc.value, revision, totalKeys: keys.count, totalBytes: file.sizeBytes, version };
}

function isStorageVersion(cursor: BoltCursor): boolean {
  return decodeUtf8(cursor.buf, cursor.keyStart, cursor.keyEnd) === 'storageVersion';
}
