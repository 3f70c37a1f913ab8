/** Counts what etcd's database holds, for an estimate of the memory that it will need. */
import { ByteReader, copyOf, encodeUtf8 } from '../../../base/stdx/index.ts';
import type { BoltFile } from '../../bolt/index.ts';
import { KeyValueFields } from '../../mvcc/index.ts';
import { mainRevisionOf } from '../snapshot/key-records.ts';
import { recordsOf } from './etcd-database.ts';

export interface StoreCounts {
  /** A key that was deleted and created again since the last compaction counts twice. */
  readonly keys: number;
  /** The length of these keys together. */
  readonly keyBytes: number;
  readonly revisions: number;
  readonly leases: number;
}

/** Reads all records. Throws CorruptBoltError or MalformedError. */
export function countContents(file: BoltFile): StoreCounts {
  const mark = recordsOf(file, 'meta').get('finishedCompactRev');
  const compacted = (mark && mainRevisionOf(mark)) ?? 0;
  const counts = { keys: 0, keyBytes: 0, revisions: 0, leases: 0 };
  const [reader, fields] = [new ByteReader(), new KeyValueFields()];
  for (const cursor = file.bucket(encodeUtf8('key')); cursor?.next() === true; counts.revisions++) {
    reader.reset(cursor.buf, cursor.keyEnd, cursor.valueEnd);
    fields.read(reader);
    // A compaction leaves at most one record of each key, and a key that was created later begins with version 1.
    const main = mainRevisionOf(copyOf(cursor.buf, cursor.keyStart, cursor.keyEnd)) ?? 0;
    if (fields.version !== 1 && main > compacted) continue;
    counts.keys++;
    counts.keyBytes += fields.keyEnd - fields.keyStart;
  }
  for (const cursor = file.bucket(encodeUtf8('lease')); cursor?.next() === true;) counts.leases++;
  return counts;
}
