/**
 * Writes a long message in pieces that are never copied together. A piece lies in a block, which is filled through
 * {@link out}, or elsewhere, in bytes that do not change any more.
 *
 * Before a record is written to `out`, {@link makeRoom} begins a new block if it does not fit; letting the block grow
 * instead is also correct, but copies its contents.
 */
import { allocateBytes } from './activity.ts';
import { assert } from './assert.ts';
import { BLOCK_BYTES, giveBlockBack, takeBlock } from './block-pool.ts';
import { ByteWriter } from './byte-writer.ts';
import { copyOf } from './bytes.ts';
import {
  heldBytesOfPieces,
  lengthOfPieces,
  type MemoryPiece,
  movePieces,
  type Piece,
  type PieceFile,
} from './piece.ts';

/** A block is taken when there is something to write. */
const FIRST_BYTES = 16;
/** A last piece up to this size is copied out of its block, because the memory budgets count only the bytes of a piece. */
const COPIED_BYTES_MAX = BLOCK_BYTES / 4;

export class PieceWriter {
  readonly out = new ByteWriter(FIRST_BYTES);
  readonly #pieces: MemoryPiece[] = [];
  /** The pieces before those, as {@link moveTo} has left them, and how many of their bytes are in the file. */
  #moved: Piece[] = [];
  #fileBytes = 0;
  /** Where the piece begins that is being written. */
  #from = 0;
  #cutBytes = 0;
  /** The blocks of the pieces that were taken last. Earlier ones are left to the garbage collector. */
  #takenBlocks: (Uint8Array | undefined)[] = [];

  /** Bytes written so far. */
  get bytes(): number {
    return this.#cutBytes + this.out.len - this.#from;
  }

  /** The part of {@link bytes} that lies in memory. */
  get heldBytes(): number {
    return this.bytes - this.#fileBytes;
  }

  /** Moves what has been written to the file, as far as the file's capacity allows. */
  moveTo(file: PieceFile): void {
    const { out } = this;
    this.#cut(undefined);
    this.#moved = movePieces([...this.#moved, ...this.#pieces.splice(0)], file);
    this.#fileBytes = lengthOfPieces(this.#moved) - heldBytesOfPieces(this.#moved);
    if (this.heldBytes > 0) return;
    if (out.buf.length > BLOCK_BYTES) out.buf = new Uint8Array(FIRST_BYTES);
    out.reset();
    this.#from = 0;
  }

  makeRoom(count: number): void {
    const { out } = this;
    if (out.len + count <= out.buf.length) return;
    this.#cut(out.buf);
    out.buf = count <= BLOCK_BYTES ? takeBlock() : allocateBytes(count);
    out.reset();
    this.#from = 0;
  }

  /** Appends `buf[start, end)` by reference. */
  refer(buf: Uint8Array, start: number, end: number): void {
    this.#cut(undefined);
    this.#add(buf.subarray(start, end), undefined);
  }

  /** The pieces. Nothing may be written afterwards. */
  finish(): readonly Piece[] {
    const { out } = this;
    const block = out.buf;
    if (this.#from === 0 && out.len <= COPIED_BYTES_MAX && block.length === BLOCK_BYTES) {
      out.buf = copyOf(block, 0, out.len);
      giveBlockBack(block);
      this.#cut(undefined);
    } else {
      this.#cut(block);
    }
    return this.#moved.length === 0 ? this.#pieces : [...this.#moved, ...this.#pieces];
  }

  /** The bytes written since the last call, to be sent. Later ones go into the same block. */
  take(): readonly Uint8Array[] {
    this.#cut(undefined);
    this.#cutBytes = 0;
    const pieces = this.#pieces.splice(0);
    this.#takenBlocks = pieces.map(({ block }) => block);
    return pieces.map(({ bytes }) => bytes);
  }

  /** After {@link take}, and before more is written: all that was ever taken has been sent, and its memory may be used again. */
  reuseTaken(): void {
    assert(this.bytes === 0, 'nothing was written since');
    for (const block of this.#takenBlocks.splice(0)) if (block !== undefined) giveBlockBack(block);
    this.out.reset();
    this.#from = 0;
  }

  /** Ends the piece that is being written; `block` if it is the last one there. */
  #cut(block: Uint8Array | undefined): void {
    const { out } = this;
    if (out.len > this.#from) this.#add(out.buf.subarray(this.#from, out.len), block);
    this.#from = out.len;
  }

  #add(bytes: Uint8Array, block: Uint8Array | undefined): void {
    this.#pieces.push({ bytes, block });
    this.#cutBytes += bytes.length;
  }
}
