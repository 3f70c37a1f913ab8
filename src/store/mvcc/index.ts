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
} from './backend.ts';
export { OUTLINED_BYTES_MAX, TABLES } from './backend.ts';
export type { CommitListener, CommittedRevision, RevisionRecord } from './commit-listener.ts';
export type { CompactionHash } from './compaction-hashes.ts';
export { CorruptStoreError, describeRecord } from './corrupt-store.ts';
export type { CapturedFlush } from './flush.ts';
export { HashKvRun } from './hash-kv.ts';
export type { IndexCursor } from './index-cursor.ts';
export type { ImageWriter } from './index-image/image-writer.ts';
export type { IndexImages } from './index-image/index-images.ts';
export type { LeaseChangeListener } from './lease-listener.ts';
export { LiveRecords } from './live-records.ts';
export { Loads } from './loads.ts';
export { RangePage } from './range/range-page.ts';
export type { RangeStatus, SortOrder, SortTarget } from './range/range-query.ts';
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
} from './range/range-query.ts';
export type { RangeRun } from './range/range-run.ts';
export { CheckedRecord } from './records/checked-record.ts';
export { KeyValueFields } from './records/key-value.ts';
export type { KeyValueCursor } from './records/key-value-cursor.ts';
export {
  isRevisionKey,
  mainOfRevisionKey,
  putRevisionKey,
  REVISION_KEY_BYTES,
  subOfRevisionKey,
  TOMBSTONE_KEY_BYTES,
} from './records/revision-key.ts';
export type { Scrub } from './scrub.ts';
export type { CompactStatus } from './store.ts';
export { Store } from './store.ts';
export { StoreBuilder } from './store-builder.ts';
export { StoreCounters } from './store-counters.ts';
export type { StoreOptions } from './store-options.ts';
export { TableScan } from './table-scan.ts';
export { revisionHash, Tally } from './tally.ts';
export type {
  EventPieces,
  LongEvents,
  WatchableStoreOptions,
  Watcher,
  WatchHistory,
  WatchReader,
  WatchSink,
  WatchSpec,
} from './watch/index.ts';
export { bytesOfWatcher, EVENT_DELETE, EVENT_PUT, WatchableStore } from './watch/index.ts';
