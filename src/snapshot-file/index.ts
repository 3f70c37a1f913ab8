export { clusterVersionOf } from './cluster-version.js';
export { SnapshotError } from './snapshot-error.js';
export {
  copyRecords,
  type Imported,
  type ImportOptions,
  importRecords,
  importSnapshot,
  type RecordTarget,
} from './snapshot-import.js';
export { readSnapshotStatus, type SnapshotStatus } from './snapshot-status.js';
export { SnapshotFileWriter } from './snapshot-writer.js';
