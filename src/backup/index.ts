export { Archive } from './archive.js';
export { ArchiveDamageError, BackupError, RefusedError } from './errors.js';
export type { Point } from './format/names.js';
export type { Timeline } from './format/records.js';
export { BUFFER_BYTES_MAX } from './limits.js';
export type { Envelope, ObjectStore, ScratchBackend, ScratchFile, StoredObject, Workspace } from './ports.js';
export { type Followed, Follower } from './read/follower.js';
export { type ArchivedChange, archivedHistory, keysOf } from './read/key-history.js';
export { locate, type ReplayParts, replayTo } from './read/replay.js';
export { Replica } from './read/replica.js';
export {
  chooseTimeline,
  pointText,
  relativesOf,
  restoredRevision,
  type Span,
  type Summary,
  spansOf,
  spanText,
  summarize,
  summarizeAll,
  type Target,
} from './read/timelines.js';
export { lostTimelines, type Verified, verifyTimeline } from './read/verify.js';
export type { Lineage, LocalState, Progress } from './write/local-state.js';
export type { BackupSettings, BackupStatus } from './write/settings.js';
export { Source } from './write/source.js';
export { Uploader } from './write/uploader.js';
