/**
 * General-purpose utilities that depend neither on Node.js nor on the rest of Quoin: assertions, byte strings, protobuf
 * primitives, checksums, text encodings, buffer pools and a seeded random generator.
 *
 * Start with `assert.ts`, `bytes.ts`, `byte-reader.ts` and `byte-writer.ts`, which most of the code uses. `piece.ts`
 * explains how a large message is held as a list of pieces, in memory or in a temporary file.
 */
export { allocateBytes, listenToActivity, listenToLargeBuffers, noteActivity } from './activity.ts';
export { areSameUrls, canonicalAddress, canonicalUrl, includesUrl } from './address.ts';
export { AssertionError, assert, must, unreachable } from './assert.ts';
export { attempt, interruptFor, isAttempting, type Loading, whenLoaded } from './attempt.ts';
export {
  badBase64At,
  decodeBase64,
  decodeRawBase64,
  encodeRawBase64,
  writeBase64,
} from './base64.ts';
export {
  BLOCK_BYTES,
  dropUnusedBlocks,
  giveBlockBack,
  limitFreeBlocks,
  takeBlock,
  takeBlockFor,
  takeLargeBlock,
} from './block-pool.ts';
export { BucketHistogram, exponentialBounds } from './bucket-histogram.ts';
export { ByteQueue } from './byte-queue.ts';
export { ByteReader, MalformedError } from './byte-reader.ts';
export { ByteWriter, varintLength } from './byte-writer.ts';
export {
  compareBytes,
  compareSlices,
  concatBytes,
  copyBytes,
  copyOf,
  decodeLatin1,
  decodeLatin1Range,
  EMPTY_BYTES,
  equalBytes,
  successorOf,
  viewOf,
} from './bytes.ts';
export { crc32c, type NativeCrc, RunningCrc32c, useNativeCrc32c } from './crc32c.ts';
export { DamageError, untilDamage } from './damage.ts';
export { fileText, NOT_TEXT } from './file-text.ts';
export {
  putUint32BE,
  putUint32LE,
  readUint16LE,
  readUint32BE,
  readUint32LE,
  readUint64LE,
} from './fixed-width.ts';
export { Status, statusName } from './grpc-status.ts';
export { allocateWithHeadroom, HEADROOM_CONTENT_BYTES_MIN, prependInPlace } from './headroom.ts';
export {
  afterSeparator,
  clipSpans,
  commonPrefix,
  type KeySpan,
  rangeOfSpan,
  spanOfPrefix,
  spanOfRange,
} from './key-span.ts';
export { decodeLossless, encodeLossless } from './lossless-text.ts';
export { mergeSorted } from './merge-sort.ts';
export { partitionPoint } from './partition-point.ts';
export {
  discardPieces,
  type FilePiece,
  heldBytesOfPieces,
  joinPieces,
  LostPieceError,
  lengthOfPieces,
  loadPiece,
  type MemoryPiece,
  movePieces,
  type Piece,
  type PieceFile,
} from './piece.ts';
export { PieceReader } from './piece-reader.ts';
export { PieceWriter } from './piece-writer.ts';
export { Prng } from './prng.ts';
export { RecentMap } from './recent-map.ts';
export {
  hasCredentials,
  hexEscapes,
  listHasCredentials,
  portableWord,
  printable,
  shellWord,
  withoutPassword,
  withoutPasswords,
} from './safe-text.ts';
export { asciiLowerCase, firstLiteralOf, nameOfShown, patternOfShown, shownName } from './shown-name.ts';
export { Slab, type SlabSizes } from './slab.ts';
export { decodeUtf8, EXCERPT_CHARACTERS_MAX, encodeUtf8, excerptOf, isUtf8 } from './utf8.ts';
export { Wildcard } from './wildcard.ts';
