/**
 * Counts the response bytes that the clients of a server have not read yet. Senders report what they add, which gives an
 * upper bound at no cost. The exact sum is taken only when that bound is too high.
 */

/** A connection, or a response that has buffers of its own. */
export interface Outlet {
  readonly unsentBytes: number;
  /** Drops the unsent bytes, and with them the connection. */
  evict(): void;
}

interface Progress {
  addedBytes: number;
  /** The bytes that the client had read when it was last seen to move. */
  readBytes: number;
  movedAt: number | undefined;
}

/**
 * A client counts as stalled if it reads less than this in that time, and one that holds less is never evicted. The time is
 * long, because the kernel asks for more only after a megabyte or two have been read.
 */
const MOVED_BYTES_MIN = 64 * 1024;
const STALLED_MS = 5000;
const OUTLETS_KEPT_MIN = 64;

export class UnsentBytes {
  /** At least as many bytes as are unsent. */
  bound = 0;
  evictedCount = 0;
  readonly #bytesMax: () => number;
  readonly #outlets = new Map<Outlet, Progress>();
  #recountAt = OUTLETS_KEPT_MIN;

  /** Responses that nothing has held back can exceed `bytesMax`. Their connections then count them, and may be closed. */
  constructor(bytesMax: () => number = () => 0) {
    this.#bytesMax = bytesMax;
  }

  /** True if the outlet's bytes are counted here, and fit. */
  covers(outlet: Outlet): boolean {
    return this.#outlets.has(outlet) && this.bound <= this.#bytesMax();
  }

  /** Call this after the bytes were queued. */
  add(outlet: Outlet, bytes: number): void {
    this.bound += bytes;
    const progress = this.#outlets.get(outlet);
    if (progress !== undefined) progress.addedBytes += bytes;
    else this.#outlets.set(outlet, { addedBytes: bytes, readBytes: 0, movedAt: undefined });
    if (this.#outlets.size >= this.#recountAt) this.recount();
  }

  forget(outlet: Outlet): void {
    this.#outlets.delete(outlet);
  }

  /** Makes {@link bound} exact, and returns it. */
  recount(): number {
    this.bound = 0;
    for (const outlet of this.#outlets.keys()) {
      const bytes = outlet.unsentBytes;
      if (bytes === 0) this.#outlets.delete(outlet);
      this.bound += bytes;
    }
    this.#recountAt = Math.max(OUTLETS_KEPT_MIN, 2 * this.#outlets.size);
    return this.bound;
  }

  /** Evicts the stalled client that holds most, if there is one. Call this repeatedly while memory is short. */
  evictStalled(now: number): void {
    let worst: Outlet | undefined;
    let worstBytes = MOVED_BYTES_MIN;
    for (const [outlet, progress] of this.#outlets) {
      const bytes = outlet.unsentBytes;
      const readBytes = progress.addedBytes - bytes;
      if (progress.movedAt === undefined || readBytes - progress.readBytes >= MOVED_BYTES_MIN) {
        progress.readBytes = readBytes;
        progress.movedAt = now;
      } else if (now - progress.movedAt >= STALLED_MS && bytes >= worstBytes) {
        [worst, worstBytes] = [outlet, bytes];
      }
    }
    if (worst === undefined) return;
    this.#outlets.delete(worst);
    this.evictedCount++;
    worst.evict();
  }
}
