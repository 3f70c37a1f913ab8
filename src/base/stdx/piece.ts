/** A long message is a list of pieces. They lie in memory or, if that is short, in a temporary file. */
import { assert } from './assert.ts';
import { BLOCK_BYTES, giveBlockBack, takeBlock } from './block-pool.ts';

export interface MemoryPiece {
  readonly bytes: Uint8Array;
  /** The block that is free once the piece has been sent. */
  readonly block: Uint8Array | undefined;
}

export interface FilePiece {
  readonly file: PieceFile;
  readonly start: number;
  readonly length: number;
}

export type Piece = MemoryPiece | FilePiece;

/** The temporary file of one response. It closes itself when all of it has been read. No method throws. */
export interface PieceFile {
  /** The bytes that have been appended. */
  readonly sizeBytes: number;
  /** True if a response that has so many bytes in memory should move them here. */
  isNeededFor(heldBytes: number): boolean;
  /** Returns false if the bytes do not fit. */
  append(bytes: Uint8Array): boolean;
  /**
   * Fills `target`. Returns false if the bytes are lost, so that the response cannot be completed. After a preview the
   * bytes do not count as read.
   */
  read(start: number, target: Uint8Array, isPreview?: boolean): boolean;
  close(): void;
}

/** The file of a response was closed or failed before all of it was read. */
export class LostPieceError extends Error {
  constructor() {
    super('the temporary file of a response is gone');
  }
}

export function lengthOfPieces(pieces: readonly Piece[]): number {
  let length = 0;
  for (const piece of pieces) length += 'file' in piece ? piece.length : piece.bytes.length;
  return length;
}

/** The bytes that lie in memory. */
export function heldBytesOfPieces(pieces: readonly Piece[]): number {
  let length = 0;
  for (const piece of pieces) if (!('file' in piece)) length += piece.bytes.length;
  return length;
}

/** The message as a whole. */
export function joinPieces(pieces: readonly Piece[]): Uint8Array {
  const message = new Uint8Array(lengthOfPieces(pieces));
  let at = 0;
  for (const piece of pieces) {
    const length = 'file' in piece ? piece.length : piece.bytes.length;
    if (!('file' in piece)) message.set(piece.bytes, at);
    else if (!piece.file.read(piece.start, message.subarray(at, at + length))) throw new LostPieceError();
    at += length;
  }
  return message;
}

/** Moves pieces to the file until it is full. The result replaces `pieces`. */
export function movePieces(pieces: readonly Piece[], file: PieceFile): Piece[] {
  const moved: Piece[] = [];
  // No piece may pass one that stays, because it would free their common block.
  let hasRoom = true;
  for (const piece of pieces) {
    let next = piece;
    if (hasRoom && !('file' in piece)) {
      const start = file.sizeBytes;
      hasRoom = file.append(piece.bytes);
      if (hasRoom) next = { file, start, length: piece.bytes.length };
      if (hasRoom && piece.block !== undefined) giveBlockBack(piece.block);
    }
    const last = moved.at(-1);
    if ('file' in next && last !== undefined && 'file' in last && last.start + last.length === next.start)
      moved[moved.length - 1] = { ...last, length: last.length + next.length };
    else moved.push(next);
  }
  return moved;
}

/** Reads the beginning of a piece into a block, and returns it with the rest. Returns undefined if the bytes are lost. */
export function loadPiece(
  { file, start, length }: FilePiece,
  isPreview = false,
): [MemoryPiece, FilePiece | undefined] | undefined {
  assert(length > 0, 'a piece in a file is not empty');
  const block = takeBlock();
  const count = Math.min(length, BLOCK_BYTES);
  const bytes = block.subarray(0, count);
  if (!file.read(start, bytes, isPreview)) return undefined;
  return [
    { bytes, block },
    count === length ? undefined : { file, start: start + count, length: length - count },
  ];
}

/** Frees the file of a message that will not be sent. */
export function discardPieces(pieces: readonly Piece[]): void {
  for (const piece of pieces) if ('file' in piece) piece.file.close();
}
