/**
 * Bytes that wait in the queues of many connections, such as one event for all its watchers. They are counted once: for the
 * connection that has held them longest, and for the next one when that has sent them.
 */
import type { MemoryPiece } from '../../../base/stdx/index.ts';

/** The objects with which one queue refers to a shared piece. */
export const SHARED_PIECE_BYTES = 600;

export interface PieceHolder {
  /** Counts so many more bytes, or fewer if the number is negative. */
  countShared(bytes: number): void;
}

export class SharedPiece implements MemoryPiece {
  readonly bytes: Uint8Array;
  readonly block = undefined;
  readonly #onHeld: (isHeld: boolean) => void;
  readonly #holds = new Set<{ readonly holder: PieceHolder }>();
  #counted: { readonly holder: PieceHolder } | undefined;

  /** `onHeld` is called when the first queue takes the piece, and when the last has dropped it. */
  constructor(bytes: Uint8Array, onHeld: (isHeld: boolean) => void) {
    this.bytes = bytes;
    this.#onHeld = onHeld;
  }

  /** Returns the function that ends the hold. */
  hold(holder: PieceHolder): () => void {
    const hold = { holder };
    this.#holds.add(hold);
    holder.countShared(SHARED_PIECE_BYTES);
    if (this.#counted === undefined) {
      this.#onHeld(true);
      this.#countForOldest();
    }
    return () => {
      this.#holds.delete(hold);
      holder.countShared(-SHARED_PIECE_BYTES);
      if (hold !== this.#counted) return;
      holder.countShared(-this.bytes.length);
      this.#countForOldest();
    };
  }

  #countForOldest(): void {
    [this.#counted] = this.#holds;
    if (this.#counted === undefined) this.#onHeld(false);
    else this.#counted.holder.countShared(this.bytes.length);
  }
}
