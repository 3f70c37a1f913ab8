/**
 * Continuous backup to a directory or an S3 bucket, and restore from it. The archive holds base snapshots of the whole
 * state, and segments of the log that follows them. They are grouped into timelines, so that a restored or separate
 * cluster does not overwrite the backup of another.
 *
 * Start with `archive.ts` and `format/names.ts`, which describe what is stored. `write/` is the uploader, whose main
 * loop is in `write/uploader.ts`. `read/` implements restore (`read/replay.ts`), verification (`read/verify.ts`) and
 * the standby (`read/follower.ts`). The storage itself is a port, declared in `ports.ts`.
 */

export { Archive, orCold } from './archive.js';
export {
  ArchiveDamageError,
  BackupError,
  ColdObjectError,
  RefusedError,
  type RestoreFault,
} from './errors.js';
export type { Point } from './format/names.js';
export type { Timeline } from './format/records.js';
export { END_TOLERANCE_MS, REVISION_STEP } from './limits.js';
export type {
  Envelope,
  LinkCipher,
  ObjectStore,
  ScratchBackend,
  ScratchFile,
  StoredObject,
  Workspace,
} from './ports.js';
export { choose, hasHadTime, isRecent, named, originText, type Target } from './read/choice.js';
export { type Followed, Follower } from './read/follower.js';
export { comesAfter, currentOf, isForked, relativesOf, replaces } from './read/forks.js';
export { type ArchivedChange, archivedHistory, keysOf } from './read/key-history.js';
export { chooseOrigin, type Origin, readOwnArchive, tokenFor } from './read/origin.js';
export { locate, type ReplayParts, replayTo } from './read/replay.js';
export { Replica } from './read/replica.js';
export { sizeOf } from './read/size.js';
export {
  pointText,
  restoredRevision,
  type Span,
  type Summary,
  spansOf,
  spanText,
  summarize,
  summarizeAll,
} from './read/summary.js';
export { lostTimelines, type Verified, verifyTimeline } from './read/verify.js';
export type { Lineage, LocalState, Progress } from './write/local-state.js';
export { endTimeline, pruneTimeline } from './write/prune.js';
export type { BackupSettings, BackupStatus, Skipped } from './write/settings.js';
export { Source } from './write/source.js';
export type { UploadReport } from './write/tail.js';
export { Uploader } from './write/uploader.js';
