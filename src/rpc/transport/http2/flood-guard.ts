/**
 * Frames that cost us more than their sender, or do nothing at all, by kind. Each kind has a burst and a rate; what
 * comes above ends the connection with ENHANCE_YOUR_CALM.
 */
import type { Clock } from '../../../base/platform/index.ts';
import * as limits from './limits.ts';
import { RateLimit } from './rate-limit.ts';
import { StreamAges } from './stream-ages.ts';

export class FloodGuard {
  /** Resets of running streams, sent ("rapid reset", CVE-2023-44487) or provoked ("made you reset", CVE-2025-8671). */
  readonly resets: RateLimit;
  /** SETTINGS (CVE-2019-9515). */
  readonly settings: RateLimit;
  /** PING (CVE-2019-9512). */
  readonly pings: RateLimit;
  /** Empty DATA (CVE-2019-9518), PRIORITY, unknown types, frames of closed streams. */
  readonly idle: RateLimit;

  /** The ages of the streams that the peer has opened. */
  readonly #ages: StreamAges;
  /** The last stream with which the peer came close to our announced limit. */
  #heldBackId = 0;
  #lateFrames = 0;

  constructor(clock: Clock) {
    this.#ages = new StreamAges(clock, limits.RAPID_RESET_MS);
    this.resets = new RateLimit(clock, limits.RESET_BURST, limits.RESETS_PER_SECOND);
    this.settings = new RateLimit(clock, limits.SETTINGS_BURST, limits.SETTINGS_PER_SECOND);
    this.pings = new RateLimit(clock, limits.PING_BURST, limits.PINGS_PER_SECOND);
    this.idle = new RateLimit(clock, limits.IDLE_FRAME_BURST, limits.IDLE_FRAMES_PER_SECOND);
  }

  opened(id: number, isHeldBack = false): void {
    this.#ages.opened(id);
    if (isHeldBack) this.#heldBackId = id;
  }

  /** The tokens of {@link resets} that the reset of a running stream takes. `lastId` is the last one that was opened. */
  resetCostOf(id: number, lastId: number): number {
    if (this.#ages.isOld(id, lastId)) return 0;
    return id <= this.#heldBackId ? limits.HELD_BACK_RESET_COST : 1;
  }

  /** We have ended a stream, which the peer cannot know yet. */
  expectLateFrames(): void {
    this.#lateFrames = Math.min(limits.LATE_FRAMES_MAX, this.#lateFrames + limits.LATE_FRAMES_PER_RESPONSE);
  }

  /** Counts a frame of a closed stream. False if the streams that we have ended do not explain it. */
  takeLateFrame(): boolean {
    if (this.#lateFrames === 0) return false;
    this.#lateFrames--;
    return true;
  }
}
