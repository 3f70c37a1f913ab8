/**
 * Reads and writes many keys over the client API, for any etcd cluster. Export, import, copy and rename are built on
 * it. `scan.ts` reads a range at one revision, `entries.ts` compares the entries of a file with the cluster's keys, and
 * `move.ts` copies and renames keys. Start with `write.ts`, which writes a key only if it has not changed since it was
 * read.
 */
export {
  type Compared,
  compareEntries,
  entryOf,
  fileEntryOf,
  type KeyEntry,
  putEntries,
  readKeys,
} from './entries.ts';
export { applyMoves, type Move, planMoves } from './move.ts';
export { FIRST_PAGE_KEYS, type PageSize, readPage, type Scan, type ScanPage, TOOL_PAGE } from './scan.ts';
export {
  type Committed,
  commitWrites,
  fitsWithGuard,
  leaseChecker,
  type Write,
  type WriteClient,
} from './write.ts';
