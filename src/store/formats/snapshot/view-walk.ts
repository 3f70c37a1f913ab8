/** Walks a view of a backend as etcd's buckets, in slices. The walk can be restarted. */

import { compareBytes, copyOf, encodeUtf8 } from '../../../base/stdx/index.ts';
import { Cluster } from '../../membership/index.ts';
import { type BackendReader, TableScan } from '../../mvcc/index.ts';
import { Downgrade, nameOfRecord, Persisted, unpackRecords } from '../../state-machine/index.ts';
import {
  COPIED_BUCKETS,
  type CopiedBucket,
  FINISHED_COMPACTION,
  FIRST_AUTH_REVISION,
  SCHEDULED_COMPACTION,
} from './buckets.ts';
import { clusterVersionOf } from './cluster-version.ts';
import {
  clusterRecords,
  type EtcdRecord,
  memberRecords,
  metaRecords,
  removedMemberRecords,
} from './etcd-records.ts';
import { leaseForFile } from './lease-records.ts';

/** Takes every bucket and record in order. Views are valid during the call. */
export interface BucketVisitor {
  beginBucket(name: Uint8Array): void;
  add(key: Uint8Array, value: Uint8Array): void;
  /**
   * Called before the `key` bucket is read. Returns true while it takes slices of records from elsewhere, and then the key at
   * which the rest begins.
   */
  addKnown?(): true | Uint8Array | undefined;
  endBucket(): void;
}

type WalkedBucket = CopiedBucket | { readonly name: string; readonly records: readonly EtcdRecord[] };

export class ViewWalk {
  #scanned: BackendReader;
  readonly #buckets: readonly WalkedBucket[];
  #index = 0;
  /** The scan of the current copied bucket, and whether it has read anything yet. */
  #scan: TableScan | undefined;
  #isReading = false;

  /** The records of copied buckets come from `scanned`, which has those of the view. */
  constructor(view: BackendReader, scanned: BackendReader) {
    this.#scanned = scanned;
    this.#buckets = bucketsOf(view);
  }

  /** Begins again from the first bucket. */
  restart(scanned: BackendReader): void {
    this.#scanned = scanned;
    this.#index = 0;
    this.#scan = undefined;
  }

  /** Visits records of about `bytesMax` bytes, and `recordsMax` at the most; true when all have been visited. It may be interrupted. */
  step(recordsMax: number, bytesMax: number, visitor: BucketVisitor): boolean {
    let records = recordsMax;
    let bytes = bytesMax;
    while (records > 0 && bytes > 0 && this.#index < this.#buckets.length) {
      const bucket = this.#buckets[this.#index]!;
      if ('records' in bucket) {
        visitor.beginBucket(encodeUtf8(bucket.name));
        for (const [key, value] of bucket.records) visitor.add(key, value);
        visitor.endBucket();
        this.#index++;
        continue;
      }
      const scan = (this.#scan ??= this.#begin(bucket, visitor));
      if (!this.#isReading && bucket.table === 'key') {
        const rest = visitor.addKnown?.();
        if (rest === true) return false;
        scan.from = rest ?? scan.from;
      }
      this.#isReading = true;
      const isOver = scan.resume(this.#scanned, (key, value) => {
        const written = bucket.table === 'lease' ? leaseForFile(value) : value;
        visitor.add(bucket.prefix === '' ? key : key.subarray(1), written);
        bytes -= key.length + value.length;
        return --records > 0 && bytes > 0;
      });
      if (!isOver) continue;
      visitor.endBucket();
      this.#index++;
      this.#scan = undefined;
    }
    return this.#index === this.#buckets.length;
  }

  #begin(bucket: CopiedBucket, visitor: BucketVisitor): TableScan {
    visitor.beginBucket(encodeUtf8(bucket.name));
    this.#isReading = false;
    return new TableScan(bucket.table, encodeUtf8(bucket.prefix), endOf(bucket));
  }
}

function endOf({ prefix }: CopiedBucket): Uint8Array | undefined {
  return prefix === '' ? undefined : Uint8Array.of(prefix.charCodeAt(0) + 1);
}

/** If there are long names, all records of the bucket are sorted at once. There are few of them. */
function withLongNames(view: BackendReader, bucket: CopiedBucket): WalkedBucket {
  const { table, longKey } = bucket;
  const packed = longKey && view.get(table, longKey);
  if (packed === undefined) return bucket;
  const records: EtcdRecord[] = unpackRecords(copyOf(packed)).map((record) => [nameOfRecord(record), record]);
  return withRecords(view, bucket, records);
}

/**
 * Quoin does not store the initial auth revision. A running etcd that receives a file without one counts from 0, and
 * the other members then reject the writes that it acknowledges as too old.
 */
function withAuthRevision(view: BackendReader, bucket: CopiedBucket): WalkedBucket {
  const { key, value } = FIRST_AUTH_REVISION;
  if (view.get(bucket.table, encodeUtf8(bucket.prefix + key)) !== undefined) return bucket;
  return withRecords(view, bucket, [[encodeUtf8(key), value]]);
}

/** The bucket's own records are added to `records`. */
function withRecords(view: BackendReader, bucket: CopiedBucket, records: EtcdRecord[]): WalkedBucket {
  const { name, table, prefix } = bucket;
  view.scan(table, encodeUtf8(prefix), endOf(bucket), (key, value) => {
    records.push([copyOf(key, 1), copyOf(value)]);
    return true;
  });
  return { name, records: records.sort(([a], [b]) => compareBytes(a, b)) };
}

function bucketsOf(view: BackendReader): WalkedBucket[] {
  const cluster = new Cluster();
  const persisted = new Persisted(cluster);
  persisted.restore(view);
  const downgrade = new Downgrade();
  downgrade.restore(view);
  const marks: EtcdRecord[] = [];
  // The two keys lie between `consistent_index` and `term`.
  for (const name of [FINISHED_COMPACTION, SCHEDULED_COMPACTION]) {
    const key = encodeUtf8(name);
    const value = view.get('meta', key);
    if (value !== undefined) marks.push([key, copyOf(value)]);
  }
  const meta = metaRecords(persisted.appliedIndex, persisted.appliedTerm, persisted.confState);
  meta.splice(2, 0, ...marks);
  const buckets: WalkedBucket[] = [
    ...COPIED_BUCKETS.map((bucket) =>
      bucket.name === 'auth' ? withAuthRevision(view, bucket) : withLongNames(view, bucket),
    ),
    { name: 'cluster', records: clusterRecords(clusterVersionOf(view), downgrade.target) },
    { name: 'members', records: memberRecords(cluster) },
    { name: 'members_removed', records: removedMemberRecords(cluster) },
    { name: 'meta', records: meta },
  ];
  return buckets.sort((a, b) => (a.name < b.name ? -1 : 1));
}
