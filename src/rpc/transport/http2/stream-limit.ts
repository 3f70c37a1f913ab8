/**
 * The number of streams that a server announces to its client (SETTINGS_MAX_CONCURRENT_STREAMS). Further calls wait in the
 * client's memory. Open-ended calls come on top, because a fixed limit would deadlock: with enough waiting locks on a
 * connection, the call that unlocks them could never begin (docs/decisions/0013-fair-shares.md).
 */

/** The limit is raised before open-ended calls have taken more than this share of the streams meant for other calls. */
const TAKEN_SHARE_MAX = 1 / 4;
/** Each raise adds this share of the open-ended calls, so that thousands of them need few SETTINGS frames. */
const HEADROOM_SHARE = 1 / 8;

export class StreamLimit {
  /** The limit without the extra streams. It never falls, because clients limit how many SETTINGS frames they accept. */
  base: number;
  #extraCount = 0;
  readonly #streamsMax: number;
  readonly #ordinaryMax: () => number;
  /** The streams that are meant for calls that are not open-ended. */
  usual: number;

  constructor(streamsMax: number, ordinaryMax: () => number = () => Number.POSITIVE_INFINITY) {
    this.#streamsMax = streamsMax;
    this.#ordinaryMax = ordinaryMax;
    this.usual = ordinaryMax();
    this.base = Math.min(streamsMax, this.usual);
  }

  get announced(): number {
    return Math.min(this.#streamsMax, this.base + this.#extraCount);
  }

  get isRaised(): boolean {
    return this.#extraCount > 0;
  }

  /** True if a client with so many streams may be holding further calls back, although they would not be refused. */
  holdsBackAt(streamCount: number): boolean {
    return this.announced < this.#streamsMax && streamCount >= this.announced * (1 - TAKEN_SHARE_MAX);
  }

  /** True if the limit could be higher, and few of the streams for calls that are not open-ended are left. */
  isNearlyReachedAt(streamCount: number): boolean {
    const { announced } = this;
    const leftMax = (this.usual + this.#extraCount) * TAKEN_SHARE_MAX;
    return announced < this.#streamsMax && announced - streamCount <= leftMax;
  }

  /** Returns true if a higher limit must be announced. */
  raiseFor(openEndedCount: number): boolean {
    const usual = this.#ordinaryMax();
    if (this.base === this.#streamsMax) return false;
    if (this.base - openEndedCount >= usual * (1 - TAKEN_SHARE_MAX)) return false;
    this.usual = usual;
    this.base = Math.min(this.#streamsMax, usual + Math.ceil(openEndedCount * (1 + HEADROOM_SHARE)));
    return true;
  }

  /** Sets the streams that come on top for a backlog of writes. Returns true if another limit must be announced. */
  setExtra(count: number): boolean {
    const before = this.announced;
    this.#extraCount = count;
    return this.announced !== before;
  }
}
