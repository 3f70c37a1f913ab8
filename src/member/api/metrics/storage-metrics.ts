/** Log, backend, store, leases and watchers. */

import type { BucketHistogram } from '../../../base/stdx/index.ts';
import type { StoreCounters, WatchableStore } from '../../../store/mvcc/index.ts';
import type { Member, MemberCounters } from '../../server/index.ts';
import type { WatchTimes } from '../v3/watch/watch-times.ts';
import type { Exposition } from './exposition.ts';

/** Storage that is not reached through the member. */
export interface MeasuredStorage {
  readonly backend: {
    size(): { readonly allocatedBytes: number; readonly inUseBytes: number };
    /** Views that are open. */
    readonly snapshotCount: number;
  };
  readonly wal: { readonly writtenBytes: number };
  readonly watchable: WatchableStore;
}

export function writeStorageMetrics(out: Exposition, member: Member, storage: MeasuredStorage): void {
  writeDiskMetrics(out, member.counters, storage);
  writeRecentDiskMetrics(out, member);
  writeStallMetrics(out, member);
  writeStoreMetrics(out, member, member.machine.store.counters);
  writeCompactionMetrics(out, member);
  writeLeaseMetrics(out, member);
}

function writeRecentDiskMetrics(out: Exposition, { counters }: Member): void {
  out.gauge(
    'quoin_disk_wal_fsync_recent_seconds',
    'Median duration of the last five writes to the log.',
    counters.logWriteSeconds.recentSeconds,
  );
  out.gauge(
    'quoin_disk_backend_commit_recent_seconds',
    'Median duration of the last five transactions of the backend.',
    counters.commitSeconds.recentSeconds,
  );
}

function writeStallMetrics(out: Exposition, { stalls, turningAway }: Member): void {
  out.gauge(
    'quoin_disk_wal_fsync_pending_seconds',
    'How long the current write to the log has taken so far; 0 if there is none.',
    stalls.logMs / 1000,
  );
  out.gauge(
    'quoin_disk_backend_commit_pending_seconds',
    'How long the current transaction of the backend has made no progress; 0 if there is none.',
    stalls.backendMs / 1000,
  );
  out.gauge(
    'quoin_disk_wal_lag_seconds',
    'How long a committed entry has been missing from the log of this member; 0 if none is.',
    stalls.logLagMs / 1000,
  );
  out.gauge(
    'quoin_disk_stall_refusing_clients',
    'Whether a stalled disk makes this member send its clients to other members.',
    turningAway.cause === 'disk' ? 1 : 0,
  );
}

function writeDiskMetrics(out: Exposition, counters: MemberCounters, storage: MeasuredStorage): void {
  out.histogram(
    'etcd_disk_wal_fsync_duration_seconds',
    'Time until a write of the log was durable, in seconds.',
    counters.logWriteSeconds,
  );
  // A write on a synchronous descriptor counts as both a write and an fsync.
  out.histogram(
    'etcd_disk_wal_write_duration_seconds',
    'The same as for fsync: Quoin writes and syncs in one step.',
    counters.logWriteSeconds,
  );
  out.gauge(
    'etcd_disk_wal_write_bytes_total',
    'Bytes written to the log since the start.',
    storage.wal.writtenBytes,
  );
  out.histogram(
    'etcd_disk_backend_commit_duration_seconds',
    'Time until a transaction of the backend was durable, in seconds.',
    counters.commitSeconds,
  );
  out.histogram(
    'etcd_debugging_disk_backend_commit_write_duration_seconds',
    'The same as the commit duration: lmdb has no separate steps.',
    counters.commitSeconds,
  );
  writeSnapshotMetrics(out, counters);
  out.histogram(
    'etcd_disk_backend_snapshot_duration_seconds',
    'Time to send a snapshot to a client, in seconds.',
    counters.snapshotSeconds,
  );
  out.histogram(
    'etcd_disk_backend_defrag_duration_seconds',
    'Time of a defragmentation, in seconds.',
    counters.defragmentSeconds,
  );
  out.gauge(
    'etcd_disk_defrag_inflight',
    'Number of defragmentations in progress.',
    counters.defragmentsUnderWay,
  );
  out.counter(
    'quoin_disk_auto_defrag_failures_total',
    'Number of automatic defragmentations that gave up or failed.',
    counters.failedDefragmentations,
  );
  out.histogram(
    'etcd_mvcc_hash_duration_seconds',
    'Time to hash the backend, in seconds.',
    counters.hashSeconds,
  );
  out.histogram(
    'etcd_mvcc_hash_rev_duration_seconds',
    'Time to hash the keys up to a revision, in seconds.',
    counters.hashKvSeconds,
  );
  const { allocatedBytes, inUseBytes } = storage.backend.size();
  out.gauge('etcd_mvcc_db_total_size_in_bytes', "Size of the backend's file.", allocatedBytes);
  out.gauge(
    'etcd_mvcc_db_total_size_in_use_in_bytes',
    "Bytes of the backend's pages that are in use.",
    inUseBytes,
  );
  out.gauge(
    'etcd_mvcc_db_open_read_transactions',
    'Views of the backend that are open.',
    storage.backend.snapshotCount,
  );
}

/**
 * etcd writes a file for each of these. In Quoin the first is a marker in the log and the second is the database
 * itself.
 */
function writeSnapshotMetrics(out: Exposition, counters: MemberCounters): void {
  const saved = 'Time to write a snapshot marker to the log, in seconds.';
  out.histogram('etcd_snap_fsync_duration_seconds', saved, counters.markerSeconds);
  out.histogram('etcd_debugging_snap_save_total_duration_seconds', saved, counters.markerSeconds);
  const received = 'Time to make a snapshot from the leader durable, in seconds.';
  out.histogram('etcd_snap_db_fsync_duration_seconds', received, counters.receivedStateSyncSeconds);
  out.histogram('etcd_snap_db_save_total_duration_seconds', received, counters.receivedStateSeconds);
}

function writeStoreMetrics(out: Exposition, member: Member, counters: StoreCounters): void {
  const { store } = member.machine;
  out.counter('etcd_mvcc_put_total', 'Puts.', counters.puts);
  out.counter('etcd_mvcc_delete_total', 'Deletions of a key or a range.', counters.deletes);
  out.counter('etcd_mvcc_range_total', 'Reads of a key or a range.', counters.ranges);
  out.counter(
    'etcd_mvcc_txn_total',
    'Number of write transactions that do not consist of exactly one operation.',
    counters.txns,
  );
  out.counter(
    'etcd_debugging_mvcc_range_total',
    'The same as etcd_mvcc_range_total, under an older name.',
    counters.ranges,
  );
  out.gauge(
    'etcd_debugging_mvcc_total_put_size_in_bytes',
    'Bytes of keys and values that were put.',
    counters.putBytes,
  );
  out.gauge('etcd_debugging_mvcc_keys_total', 'Number of keys.', store.keyCount);
  out.gauge('etcd_debugging_mvcc_current_revision', 'Revision of the store.', store.revision);
  out.gauge('etcd_debugging_mvcc_compact_revision', 'Lowest readable revision.', store.compactedRevision);
}

function writeCompactionMetrics(out: Exposition, member: Member): void {
  const { counters, machine } = member;
  out.counter(
    'etcd_debugging_mvcc_db_compaction_keys_total',
    'Records that compactions have removed.',
    machine.store.counters.compactedRecords,
  );
  out.gauge(
    'etcd_debugging_mvcc_db_compaction_last',
    'Unix time of the last completed compaction; 0 if there was none since the start.',
    Math.floor(counters.compactedAt / 1000),
  );
  out.histogram(
    'etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds',
    'Time of one slice of a compaction, during which requests wait.',
    counters.compactionPauseMs,
  );
  out.histogram(
    'etcd_debugging_mvcc_index_compaction_pause_duration_milliseconds',
    'Time of one slice of a compaction, which covers both the index and the database.',
    counters.indexPauseMs,
  );
  out.histogram(
    'etcd_debugging_mvcc_db_compaction_total_duration_milliseconds',
    'Time from the first slice of a compaction to the last.',
    counters.compactionTotalMs,
  );
}

function writeLeaseMetrics(out: Exposition, member: Member): void {
  const { lessor } = member.machine;
  const { deadlines } = member.leases;
  out.counter('etcd_debugging_lease_granted_total', 'Leases granted.', lessor.grantedTtls.count);
  out.counter(
    'etcd_debugging_lease_revoked_total',
    'Number of revoked or expired leases.',
    lessor.revokedCount,
  );
  out.counter(
    'etcd_debugging_lease_renewed_total',
    'Renewals of leases by this member as the leader.',
    deadlines.renewedCount,
  );
  out.histogram(
    'etcd_debugging_lease_ttl_total',
    'Times to live of the leases that were granted, in seconds.',
    lessor.grantedTtls,
  );
  out.counter(
    'etcd_debugging_server_lease_expired_total',
    'Number of leases that expired while this member was the leader.',
    deadlines.endedCount,
  );
}

/** The time that goes into the responses of watch streams. */
export function writeWatchTimes(out: Exposition, times: WatchTimes): void {
  const histogram = (name: string, help: string, seconds: BucketHistogram): void =>
    out.histogram(`etcd_debugging_server_watch_send_loop_${name}_seconds`, help, seconds);
  histogram('watch_stream_duration', 'Time to send a response with events, in seconds.', times.eventsSeconds);
  histogram(
    'watch_stream_duration_per_event',
    'Time to send a watch response, per event, in seconds.',
    times.perEventSeconds,
  );
  histogram(
    'control_stream_duration',
    'Time to respond to the creation or cancellation of a watcher, in seconds.',
    times.controlSeconds,
  );
  histogram('progress_duration', 'Time to send a progress notification, in seconds.', times.progressSeconds);
}

/** `streamCount`: Watch calls that are open. */
export function writeWatchMetrics(out: Exposition, watchable: WatchableStore, streamCount: number): void {
  out.gauge('etcd_debugging_mvcc_watch_stream_total', 'Open streams of watchers.', streamCount);
  out.gauge('etcd_debugging_mvcc_watcher_total', 'Watchers.', watchable.watcherCount);
  out.gauge(
    'etcd_debugging_mvcc_slow_watcher_total',
    'Number of watchers that are catching up or waiting for a slow client.',
    watchable.slowWatcherCount,
  );
  out.gauge(
    'etcd_debugging_mvcc_pending_events_total',
    'Number of revisions not yet sent to the watchers that are up to date.',
    watchable.pendingRevisionCount,
  );
  out.counter(
    'etcd_debugging_mvcc_events_total',
    'Number of events sent to watchers.',
    watchable.deliveredEventCount,
  );
}
