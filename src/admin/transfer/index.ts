/** Reads and writes many keys over the client API, for any etcd cluster: export, import, copy and rename. */
export { compareEntries, entryOf, fileEntryOf, type KeyEntry, putEntries } from './entries.js';
export { applyMoves, type Move, planMoves } from './move.js';
export { FIRST_PAGE_KEYS, type PageSize, readPage, type Scan, type ScanPage, TOOL_PAGE } from './scan.js';
export { type Committed, commitWrites, leaseChecker, type Write, type WriteClient } from './write.js';
