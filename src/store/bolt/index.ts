/**
 * Reads and writes bbolt files, the format of etcd's database and snapshots. Quoin needs them for snapshots and for
 * migrating from and to etcd. Its own database has a different format.
 *
 * Start with `format.ts`, which describes the file. `bolt-file.ts` reads and validates a file, and `arriving-file.ts`
 * reads one while it is still being received. Writing takes two passes: `bolt-layout.ts` computes the pages, and
 * `bolt-writer.ts` writes them in order.
 */
export { ArrivingFile } from './arriving-file.js';
export { BboltFill } from './bbolt-fill.js';
export type { BoltCursor } from './bolt-cursor.js';
export { BoltFile, isBucket } from './bolt-file.js';
export { BoltLayout } from './bolt-layout.js';
export { BoltWriter } from './bolt-writer.js';
export { CorruptBoltError } from './errors.js';
export { BOLT_START_BYTES, isBoltFileStart } from './format.js';
export type { BoltSource } from './source.js';
export { bytesSource } from './source.js';
export type { PageSink } from './tree-writer.js';
