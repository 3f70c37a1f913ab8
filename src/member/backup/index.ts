/**
 * Continuous backup to a directory or an S3 bucket, and restore from it. The archive holds base snapshots of the whole
 * state, and segments of the log that follows them. They are grouped into timelines, so that a restored or separate
 * cluster does not overwrite the backup of another.
 *
 * Start with `archive.ts` and `format/names.ts`, which describe what is stored. `write/` is the uploader, whose main
 * loop is in `write/uploader.ts`. `read/` implements restore (`read/replay.ts`), verification (`read/verify.ts`) and
 * the standby (`read/follower.ts`). The storage itself is a port, declared in `ports.ts`.
 */

export { Archive, orCold } from './archive.ts';
export {
  ArchiveDamageError,
  BackupError,
  ColdObjectError,
  RefusedError,
  type RestoreFault,
} from './errors.ts';
export { headName, type Point } from './format/names.ts';
export type { Timeline } from './format/records.ts';
export { END_TOLERANCE_MS, REVISION_STEP } from './limits.ts';
export type {
  Envelope,
  LinkCipher,
  ObjectStore,
  ScratchBackend,
  ScratchFile,
  StoredObject,
  Workspace,
} from './ports.ts';
export { choose, hasHadTime, isRecent, named, originText, type Target } from './read/choice.ts';
export { type Followed, Follower } from './read/follower.ts';
export { comesAfter, currentOf, isForked, relativesOf, replaces } from './read/forks.ts';
export { type ArchivedChange, archivedHistory, keysOf } from './read/key-history.ts';
export {
  chooseOrigin,
  type Origin,
  readOwnArchive,
  SERVER_WORDING,
  tokenFor,
  type Wording,
} from './read/origin.ts';
export { locate, type ReplayParts, replayTo } from './read/replay.ts';
export { Replica } from './read/replica.ts';
export { sizeOf } from './read/size.ts';
export {
  pointText,
  restoredRevision,
  type Span,
  type Summary,
  spansOf,
  spanText,
  summarize,
  summarizeAll,
} from './read/summary.ts';
export { lostTimelines, type Verified, verifyTimeline } from './read/verify.ts';
export {
  replacementNames,
  replacementsOf,
  type StoredReplacement,
  withdrawReplacement,
} from './replacements.ts';
export type { Lineage, LocalState, Progress } from './write/local-state.ts';
export { endTimeline, pruneTimeline } from './write/prune.ts';
export {
  type BackupSettings,
  type BackupStatus,
  heartbeatMsOf,
  type Skipped,
  timingsOf,
} from './write/settings.ts';
export { Source } from './write/source.ts';
export type { UploadReport } from './write/tail.ts';
export { Uploader } from './write/uploader.ts';
