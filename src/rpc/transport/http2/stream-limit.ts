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
  /** It never falls, because clients limit how many SETTINGS frames they accept. */
  announced: number;
  readonly #streamsMax: number;
  readonly #ordinaryMax: () => number;

  constructor(streamsMax: number, ordinaryMax: () => number = () => Number.POSITIVE_INFINITY) {
    this.#streamsMax = streamsMax;
    this.#ordinaryMax = ordinaryMax;
    this.announced = Math.min(streamsMax, ordinaryMax());
  }

  /** True if a client with so many streams may be holding further calls back, although they would not be refused. */
  holdsBackAt(streamCount: number): boolean {
    return this.announced < this.#streamsMax && streamCount >= this.announced * (1 - TAKEN_SHARE_MAX);
  }

  /** Returns true if a higher limit must be announced. */
  raiseFor(openEndedCount: number): boolean {
    const ordinaryMax = this.#ordinaryMax();
    if (this.announced === this.#streamsMax) return false;
    if (this.announced - openEndedCount >= ordinaryMax * (1 - TAKEN_SHARE_MAX)) return false;
    const wanted = ordinaryMax + Math.ceil(openEndedCount * (1 + HEADROOM_SHARE));
    this.announced = Math.min(this.#streamsMax, wanted);
    return true;
  }
}
