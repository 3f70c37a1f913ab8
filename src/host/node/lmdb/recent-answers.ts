/**
 * Asks the kernel about all pages of a region at once if it is read often, and believes the answer for a moment. Asking about a
 * thousand pages costs as much as asking three times about one.
 */

export const REGION_BYTES = 4 * 1024 * 1024;
/** A page that is evicted within this time, and then read, makes the thread wait. */
const BELIEVED_MS = 10;
/** A miss shows that pages are being evicted, so no answer is believed for this long. */
const DISTRUST_MS = 1000;
/** Regions share the slots by their numbers. A file of a gibibyte has one for each. */
const SLOTS = 256;

interface Slot {
  region: number;
  until: number;
  /** Undefined until the slot has been asked about for the first time. */
  isCached: Uint8Array | undefined;
  isAnswered: boolean;
}

export class RecentAnswers {
  readonly #pageBytes: number;
  readonly #ask: (offset: number, into: Uint8Array) => boolean;
  readonly #slots: Slot[] = Array.from({ length: SLOTS }, () => ({
    region: -1,
    until: 0,
    isCached: undefined,
    isAnswered: false,
  }));
  #distrustUntil = 0;

  /** `ask` fills a byte for each page of the region at `offset`, as `mincore` does, and returns false if it cannot. */
  constructor(pageBytes: number, ask: (offset: number, into: Uint8Array) => boolean) {
    this.#pageBytes = pageBytes;
    this.#ask = ask;
  }

  noteMiss(now: number): void {
    this.#distrustUntil = now + DISTRUST_MS;
  }

  /** True if these bytes, which lie in one region, were cached a moment ago. False says nothing. */
  has(from: number, to: number, now: number): boolean {
    if (now < this.#distrustUntil) return false;
    const region = Math.floor(from / REGION_BYTES);
    const slot = this.#slots[region % SLOTS]!;
    if (slot.region !== region || now > slot.until) {
      // One read alone is not worth the larger question.
      slot.region = region;
      slot.until = now + BELIEVED_MS;
      slot.isAnswered = false;
      return false;
    }
    const start = region * REGION_BYTES;
    slot.isCached ??= new Uint8Array(REGION_BYTES / this.#pageBytes);
    slot.isAnswered ||= this.#ask(start, slot.isCached);
    for (let page = Math.floor((from - start) / this.#pageBytes); page * this.#pageBytes < to - start; page++)
      if ((slot.isCached[page]! & 1) === 0) return false;
    return slot.isAnswered;
  }
}
