/**
 * The multi-version key-value store, with etcd's model of revisions. Its index is in memory, and its records are stored
 * through the `Backend` interface (`backend.ts`).
 *
 * - `key-index` finds keys, and `records` keeps their changes in revision order and caches the recent records.
 * - `range` serves reads, `write-txn.ts` performs writes, and `watch` delivers changes to watchers.
 * - `compaction.ts` discards old revisions.
 * - `store-builder.ts` rebuilds the index at startup, and `index-image` saves the index to make that faster.
 *
 * Start with `store.ts`, which describes how these parts work together.
 */
export type {
  Backend,
  BackendDisk,
  BackendIntegrity,
  BackendReader,
  BackendSize,
  BackendSnapshot,
  BackendTransaction,
  DefragmentationControl,
  ReplaceableBackend,
  RunningDefragmentation,
  StagedBackend,
  Table,
} from './backend.js';
export { OUTLINED_BYTES_MAX, TABLES } from './backend.js';
export type { CommitListener, CommittedRevision, RevisionRecord } from './commit-listener.js';
export type { CompactionHash } from './compaction-hashes.js';
export { CorruptStoreError, describeRecord } from './corrupt-store.js';
export type { CapturedFlush } from './flush.js';
export { HashKvRun } from './hash-kv.js';
export type { IndexCursor } from './index-cursor.js';
export type { ImageWriter } from './index-image/image-writer.js';
export type { IndexImages } from './index-image/index-images.js';
export type { LeaseChangeListener } from './lease-listener.js';
export { LiveRecords } from './live-records.js';
export { Loads } from './loads.js';
export { RangePage } from './range/range-page.js';
export type { RangeStatus, SortOrder, SortTarget } from './range/range-query.js';
export {
  RangeQuery,
  SORT_ASCEND,
  SORT_BY_CREATE,
  SORT_BY_KEY,
  SORT_BY_MOD,
  SORT_BY_VALUE,
  SORT_BY_VERSION,
  SORT_DESCEND,
  SORT_NONE,
} from './range/range-query.js';
export type { RangeRun } from './range/range-run.js';
export { CheckedRecord } from './records/checked-record.js';
export { KeyValueFields } from './records/key-value.js';
export type { KeyValueCursor } from './records/key-value-cursor.js';
export {
  isRevisionKey,
  mainOfRevisionKey,
  putRevisionKey,
  REVISION_KEY_BYTES,
  subOfRevisionKey,
  TOMBSTONE_KEY_BYTES,
} from './records/revision-key.js';
export type { Scrub } from './scrub.js';
export type { CompactStatus } from './store.js';
export { Store } from './store.js';
export { StoreBuilder } from './store-builder.js';
export { StoreCounters } from './store-counters.js';
export type { StoreOptions } from './store-options.js';
export { TableScan } from './table-scan.js';
export { revisionHash, Tally } from './tally.js';
export type {
  EventPieces,
  LongEvents,
  WatchableStoreOptions,
  Watcher,
  WatchHistory,
  WatchReader,
  WatchSink,
  WatchSpec,
} from './watch/index.js';
export { bytesOfWatcher, EVENT_DELETE, EVENT_PUT, WatchableStore } from './watch/index.js';
