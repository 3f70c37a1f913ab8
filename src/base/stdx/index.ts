/**
 * General-purpose utilities that depend neither on Node.js nor on the rest of Quoin: assertions, byte strings, protobuf
 * primitives, checksums, text encodings, buffer pools and a seeded random generator.
 *
 * Start with `assert.ts`, `bytes.ts`, `byte-reader.ts` and `byte-writer.ts`, which most of the code uses. `piece.ts`
 * explains how a large message is held as a list of pieces, in memory or in a temporary file.
 */
export { allocateBytes, listenToActivity, noteActivity } from './activity.js';
export { areSameUrls, canonicalAddress, canonicalUrl, includesUrl } from './address.js';
export { AssertionError, assert, must, unreachable } from './assert.js';
export { attempt, interruptFor, isAttempting, type Loading, whenLoaded } from './attempt.js';
export {
  badBase64At,
  decodeBase64,
  decodeRawBase64,
  encodeRawBase64,
  writeBase64,
} from './base64.js';
export {
  BLOCK_BYTES,
  dropUnusedBlocks,
  giveBlockBack,
  limitFreeBlocks,
  takeBlock,
  takeBlockFor,
  takeLargeBlock,
} from './block-pool.js';
export { BucketHistogram, exponentialBounds } from './bucket-histogram.js';
export { ByteQueue } from './byte-queue.js';
export { ByteReader, MalformedError } from './byte-reader.js';
export { ByteWriter, varintLength } from './byte-writer.js';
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
} from './bytes.js';
export { crc32c, type NativeCrc, RunningCrc32c, useNativeCrc32c } from './crc32c.js';
export { DamageError, untilDamage } from './damage.js';
export { fileText, NOT_TEXT } from './file-text.js';
export {
  putUint32BE,
  putUint32LE,
  readUint16LE,
  readUint32BE,
  readUint32LE,
  readUint64LE,
} from './fixed-width.js';
export { Status, statusName } from './grpc-status.js';
export { allocateWithHeadroom, HEADROOM_CONTENT_BYTES_MIN, prependInPlace } from './headroom.js';
export {
  afterSeparator,
  clipSpans,
  commonPrefix,
  type KeySpan,
  rangeOfSpan,
  spanOfPrefix,
  spanOfRange,
} from './key-span.js';
export { decodeLossless, encodeLossless } from './lossless-text.js';
export { mergeSorted } from './merge-sort.js';
export { partitionPoint } from './partition-point.js';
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
} from './piece.js';
export { PieceReader } from './piece-reader.js';
export { PieceWriter } from './piece-writer.js';
export { Prng } from './prng.js';
export { RecentMap } from './recent-map.js';
export {
  hasCredentials,
  hexEscapes,
  listHasCredentials,
  portableWord,
  printable,
  shellWord,
  withoutPassword,
  withoutPasswords,
} from './safe-text.js';
export { asciiLowerCase, firstLiteralOf, nameOfShown, patternOfShown, shownName } from './shown-name.js';
export { Slab, type SlabSizes } from './slab.js';
export { decodeUtf8, EXCERPT_CHARACTERS_MAX, encodeUtf8, excerptOf, isUtf8 } from './utf8.js';
export { Wildcard } from './wildcard.js';
