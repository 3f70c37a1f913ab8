/**
 * Reads and writes bbolt files, the format of etcd's database and snapshots. Quoin needs them for snapshots and for
 * migrating from and to etcd. Its own database has a different format.
 *
 * Start with `format.ts`, which describes the file. `bolt-file.ts` reads and validates a file, and `arriving-file.ts`
 * reads one while it is still being received. Writing takes two passes: `bolt-layout.ts` computes the pages, and
 * `bolt-writer.ts` writes them in order.
 */
export { ArrivingFile } from './arriving-file.ts';
export { BboltFill } from './bbolt-fill.ts';
export type { BoltCursor } from './bolt-cursor.ts';
export { BoltFile, isBucket } from './bolt-file.ts';
export { BoltLayout } from './bolt-layout.ts';
export { BoltWriter } from './bolt-writer.ts';
export { CorruptBoltError } from './errors.ts';
export { BOLT_START_BYTES, isBoltFileStart } from './format.ts';
export type { BoltSource } from './source.ts';
export { bytesSource } from './source.ts';
export type { PageSink } from './tree-writer.ts';
