/** The hash that `HashPass` of mvcc defines, taken from a snapshot file without loading it into a store. */
import { RunningCrc32c } from '../../../base/stdx/index.ts';
import type { BoltFile } from '../../bolt/index.ts';
import {
  CheckedRecord,
  type HashKvRun,
  LiveRecords,
  mainOfRevisionKey,
  type Table,
} from '../../mvcc/index.ts';
import { KEY_BUCKET } from './buckets.ts';
import { damageOfRecord } from './key-records.ts';
import { copyRecords, scheduledCompactionOf } from './snapshot-import.ts';

export type KeysHash = Pick<HashKvRun, 'status' | 'hash' | 'hashRevision' | 'compactRevision'>;

/** `revision` 0 selects the newest. Throws CorruptBoltError or SnapshotError. */
export async function hashOfFile(file: BoltFile, revision: number): Promise<KeysHash> {
  const compactRevision = scheduledCompactionOf(file);
  const record = new CheckedRecord();
  const live = new LiveRecords();
  let liveAtCompaction: Uint8Array | undefined;
  const add = (table: Table, key: Uint8Array, value: Uint8Array): void => {
    if (table !== 'key') return;
    const main = mainOfRevisionKey(key);
    if (main > compactRevision) liveAtCompaction ??= live.marks.slice();
    try {
      // Only the records up to a compaction depend on which keys are live.
      if (compactRevision < 0 || (revision > 0 && main > revision)) record.read(key, value);
      else live.add(key, value);
    } catch (error) {
      throw damageOfRecord(main, error);
    }
  };
  const newest = (await copyRecords(file, { add, isFull: false, flush: async () => {} }, {})).revision;
  const hashRevision = revision === 0 ? newest : revision;
  const result = { hash: 0, hashRevision, compactRevision };
  if (hashRevision > newest) return { ...result, status: 'future' };
  if (hashRevision < compactRevision) return { ...result, status: 'compacted' };

  const counted = live.count > 0 ? live.marks : liveAtCompaction;
  const crc = new RunningCrc32c();
  crc.add(KEY_BUCKET);
  for (let at = file.bucket(KEY_BUCKET), place = 0; at?.next(); place++) {
    const main = mainOfRevisionKey(at.buf.subarray(at.keyStart, at.keyEnd));
    if (main > hashRevision) break;
    if (main > compactRevision || counted?.[place] === 1) crc.add(at.buf, at.keyStart, at.valueEnd);
  }
  return { ...result, hash: crc.value, status: 'ok' };
}
