/**
 * Converts between etcd's data formats and Quoin's.
 *
 * - `snapshot` reads and writes snapshot files. Start with `snapshot-import.ts` or `snapshot-writer.ts`.
 * - `entry` translates Raft log entries, so that Quoin and etcd members can form one cluster. Start with
 *   `etcd-entries.ts`.
 * - `data-dir` reads an etcd data directory for an in-place migration, and writes etcd's log for migrating back. Start
 *   with `take-over.ts`.
 */
export { refuseContestedTail } from './data-dir/contested-tail.js';
export { EtcdDataError } from './data-dir/errors.js';
export { countContents, type StoreCounts } from './data-dir/etcd-contents.js';
export {
  type EtcdDatabase,
  readCluster,
  readEtcdDatabase,
  writeAgreement,
} from './data-dir/etcd-database.js';
export { changedConfState } from './data-dir/membership.js';
export {
  matchParts,
  openEtcdDatabase,
  type TakenLog,
  takeState,
  unneededUpTo,
} from './data-dir/take-over.js';
export { v2KeysOf } from './data-dir/v2-keys.js';
export { type EtcdLog, isEtcdLogFile, readEtcdLog } from './data-dir/wal-reader.js';
export { FIRST_LOG_FILE, newEtcdLog, newEtcdSnapshot, type Promises } from './data-dir/wal-writer.js';
export { idOfText } from './entry/effects.js';
export { EtcdEntries, type EtcdEntriesOptions } from './entry/etcd-entries.js';
export { encodeMemberJson, type MemberJson, memberOf, parseMemberJson } from './entry/member-json.js';
export { v2StoreOf } from './entry/v2-store.js';
export { readV2Store, type V2Store } from './entry/v2-store-reader.js';
export { KEY_BUCKET } from './snapshot/buckets.js';
export { clusterVersionOf } from './snapshot/cluster-version.js';
export { hashOfFile, type KeysHash } from './snapshot/file-hash.js';
export { KeyRecords } from './snapshot/key-records.js';
export { SnapshotError } from './snapshot/snapshot-error.js';
export {
  copyRecords,
  type Imported,
  type ImportOptions,
  importRecords,
  importSnapshot,
  isRaisedTo,
  type RecordTarget,
  raiseRevision,
  snapshotTerm,
  writeMembership,
} from './snapshot/snapshot-import.js';
export { readSnapshotStatus, type SnapshotStatus } from './snapshot/snapshot-status.js';
export { SnapshotFileWriter } from './snapshot/snapshot-writer.js';
