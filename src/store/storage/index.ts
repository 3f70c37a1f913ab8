/**
 * A member's durable storage. It works through the `Disk` and `Backend` interfaces, so the same code runs on real files
 * and in the simulator.
 *
 * - `data-dir.ts` describes the data directory.
 * - `wal` is the write-ahead log, which stores Raft's entries and state.
 * - `backend` wraps the database: it groups records into packs and verifies their checksums.
 * - `memory-disk.ts` and `backend/memory-backend.ts` are in-memory implementations for tests and the simulator.
 *
 * Start with `data-dir.ts`, and then read `wal/wal.ts` and `backend/verified-backend.ts`.
 */
export { FORMAT_VERSION } from './backend/integrity/manifest.ts';
export type { IntegrityOptions } from './backend/integrity/record-checksums.ts';
export { verifiedView } from './backend/integrity/verified-view.ts';
export type { MemoryBackendOptions } from './backend/memory-backend.ts';
export { MemoryBackend } from './backend/memory-backend.ts';
export { OverlayBackend } from './backend/overlay-backend.ts';
export { VerifiedBackend } from './backend/verified-backend.ts';
export type { DataDir, DataDirOptions } from './data-dir.ts';
export { DataDirError, openDataDir } from './data-dir.ts';
export { IndexImageFile } from './index-image-file.ts';
export type { DiskFault, MemoryDiskOptions } from './memory-disk.ts';
export { MemoryDisk } from './memory-disk.ts';
export { publishFile } from './publish.ts';
export type { Checksum } from './wal/checksum.ts';
export { CRC32C } from './wal/checksum.ts';
export { randomSalt, type WalCreateOptions } from './wal/create.ts';
export { CorruptWalError, WalBrokenError } from './wal/errors.ts';
export { stampOfNewLog } from './wal/log-trail.ts';
export type { WalOptions } from './wal/options.ts';
export type { ProtocolName, SnapshotMarker, WalMetadata } from './wal/record.ts';
export { recoverWal } from './wal/recovery.ts';
export type { Replay } from './wal/replay.ts';
export type { RecoveredWal } from './wal/wal.ts';
export { Wal } from './wal/wal.ts';
export { writeAll } from './write-all.ts';
