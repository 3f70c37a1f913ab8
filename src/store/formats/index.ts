/**
 * Converts between etcd's data formats and Quoin's.
 *
 * - `snapshot` reads and writes snapshot files. Start with `snapshot-import.ts` or `snapshot-writer.ts`.
 * - `entry` translates Raft log entries, so that Quoin and etcd members can form one cluster. Start with
 *   `etcd-entries.ts`.
 * - `data-dir` reads an etcd data directory for an in-place migration, and writes etcd's log for migrating back. Start
 *   with `take-over.ts`.
 */
export { refuseContestedTail } from './data-dir/contested-tail.ts';
export { EtcdDataError } from './data-dir/errors.ts';
export { countContents, type StoreCounts } from './data-dir/etcd-contents.ts';
export {
  type EtcdDatabase,
  readCluster,
  readEtcdDatabase,
  writeAgreement,
} from './data-dir/etcd-database.ts';
export { changedConfState } from './data-dir/membership.ts';
export {
  matchParts,
  openEtcdDatabase,
  type TakenLog,
  takeState,
  unneededUpTo,
} from './data-dir/take-over.ts';
export { v2KeysOf } from './data-dir/v2-keys.ts';
export { type EtcdLog, isEtcdLogFile, readEtcdLog } from './data-dir/wal-reader.ts';
export { FIRST_LOG_FILE, newEtcdLog, newEtcdSnapshot, type Promises } from './data-dir/wal-writer.ts';
export { idOfText } from './entry/effects.ts';
export { EtcdEntries, type EtcdEntriesOptions } from './entry/etcd-entries.ts';
export { encodeMemberJson, type MemberJson, memberOf, parseMemberJson } from './entry/member-json.ts';
export { v2StoreOf } from './entry/v2-store.ts';
export { readV2Store, type V2Store } from './entry/v2-store-reader.ts';
export { KEY_BUCKET } from './snapshot/buckets.ts';
export { clusterVersionOf } from './snapshot/cluster-version.ts';
export { hashOfFile, type KeysHash } from './snapshot/file-hash.ts';
export { KeyRecords } from './snapshot/key-records.ts';
export { SnapshotError } from './snapshot/snapshot-error.ts';
export {
  copyRecords,
  type Imported,
  type ImportOptions,
  importRecords,
  importSnapshot,
  isRaisedTo,
  type RecordTarget,
  raiseRevision,
  snapshotIndex,
  snapshotTerm,
  writeMembership,
} from './snapshot/snapshot-import.ts';
export { readSnapshotStatus, type SnapshotStatus } from './snapshot/snapshot-status.ts';
export { SnapshotFileWriter } from './snapshot/snapshot-writer.ts';
