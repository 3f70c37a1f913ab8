/** A connection between a client and a simulated machine: bytes take time, keep their order, and stop at a cut or a crash. */
import type { ByteStream, ByteStreamHandlers } from '../../base/platform/index.ts';
import { concatBytes } from '../../base/stdx/index.ts';

const UNSET: ByteStreamHandlers = { onData: () => {}, onDrain: () => {}, onClose: () => {} };

/** Like a socket of Node.js: `write` says false from here on. */
const HIGH_WATER_BYTES = 16_384;

/** Runs something at this end after simulated milliseconds, if the end still exists by then. */
export type Later = (ms: number, run: () => void) => void;

export interface SimStreamEnd {
  readonly remoteAddress: string;
  /** Where what arrives here is dealt with. */
  readonly later: Later;
}

export class SimStream implements ByteStream {
  readonly remoteAddress: string;
  handlers: ByteStreamHandlers = UNSET;
  bufferedBytes = 0;
  /** For the machine that owns this end. */
  onClosed: (() => void) | undefined;
  readonly #later: Later;
  readonly #transitMs: () => number;
  #peer!: SimStream;
  /** Written in this turn; it leaves as one. */
  #outgoing: Uint8Array[] = [];
  #arrived: Uint8Array[] = [];
  #isPaused = false;
  #isEnding = false;
  #isClosed = false;

  private constructor(end: SimStreamEnd, transitMs: () => number) {
    this.remoteAddress = end.remoteAddress;
    this.#later = end.later;
    this.#transitMs = transitMs;
  }

  /** Two ends of one connection. */
  static pair(one: SimStreamEnd, other: SimStreamEnd, transitMs: () => number): [SimStream, SimStream] {
    const a = new SimStream(one, transitMs);
    const b = new SimStream(other, transitMs);
    a.#peer = b;
    b.#peer = a;
    return [a, b];
  }

  write(bytes: Uint8Array): boolean {
    return this.writeAll([bytes]);
  }

  writeAll(pieces: readonly Uint8Array[]): boolean {
    if (this.#isClosed || this.#isEnding) return false;
    if (this.#outgoing.length === 0) this.#send();
    for (const piece of pieces) {
      this.#outgoing.push(piece);
      this.bufferedBytes += piece.length;
    }
    return this.bufferedBytes < HIGH_WATER_BYTES;
  }

  /** The writes of a turn arrive together. All pieces take equally long, so none overtakes another. */
  #send(): void {
    this.#peer.#later(this.#transitMs(), () => {
      const bytes = concatBytes(this.#outgoing);
      const wasFull = this.bufferedBytes >= HIGH_WATER_BYTES;
      this.#outgoing = [];
      this.bufferedBytes = 0;
      this.#peer.#arrive(bytes);
      if (wasFull && !this.#isClosed) this.handlers.onDrain();
      if (this.#isEnding) this.destroy();
    });
  }

  #arrive(bytes: Uint8Array): void {
    if (this.#isClosed) return;
    if (this.#isPaused) this.#arrived.push(bytes);
    else this.handlers.onData(bytes);
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    while (!this.#isPaused && this.#arrived.length > 0) this.#arrive(this.#arrived.shift()!);
  }

  end(): void {
    this.#isEnding = true;
    if (this.#outgoing.length === 0) this.destroy();
  }

  /** The other end learns of it after the time that a message takes. */
  destroy(): void {
    if (this.#isClosed) return;
    this.#close();
    this.#peer.#later(this.#transitMs(), () => this.#peer.#close());
  }

  #close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#outgoing = [];
    this.onClosed?.();
    this.handlers.onClose();
  }
}
