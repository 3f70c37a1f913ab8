/**
 * The file format of `export` and `import`. The console's page and `quoinctl` both read and write it with this code.
 * Start with `read.ts` and `write.ts`. `json.ts` is a parser that reports where a mistake is, `problems.ts` has the
 * error messages, `pieces.ts` cuts a large file, `prefixes.ts` gives the keys another prefix, and `batches.ts` splits them into batches that the
 * cluster accepts.
 */
export { BATCH_ITEMS_DEFAULT, batchesOf, isSizeRefusal, sendInParts } from './batches.ts';
export { type Prefixes, proposedPrefixes, relocate, sharedPrefixOf, slashProblemOf } from './prefixes.ts';
export { FILE_PROBLEMS, type FileProblem, hasPosition, KeyFileError } from './problems.ts';
export { type KeyFile, readKeyFile, streamKeyFile } from './read.ts';
export { FILE_FORMATS, type FileEntry, type FileFormat, KeyFileWriter } from './write.ts';
