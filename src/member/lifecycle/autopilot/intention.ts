/**
 * The desired members. A size counts only once it has held for a while, because files are written in steps and rolled
 * back.
 */
import type { Clock } from '../../../base/platform/index.js';
import { HOLD_ELECTIONS } from './limits.js';
import type { AutopilotSettings, MemberList } from './settings.js';

export class Intention {
  readonly settings: AutopilotSettings;
  readonly #clock: Pick<Clock, 'now'>;
  #held: number;
  #stated: number;
  #statedAt: number;

  constructor(settings: AutopilotSettings, clock: Pick<Clock, 'now'>) {
    this.settings = settings;
    this.#clock = clock;
    this.#held = this.#read();
    this.#stated = this.#held;
    this.#statedAt = clock.now();
  }

  /** The size at the start of the process counts at once here, so that a new member need not wait. */
  get wanted(): MemberList {
    if (this.isSteady) this.#held = this.#stated;
    return new Map([...this.settings.candidates].slice(0, this.#held));
  }

  /** True if this process has seen the same size and list for long enough to remove a member. */
  get isSteady(): boolean {
    const holdMs = HOLD_ELECTIONS * this.settings.electionMs;
    const now = this.#clock.now();
    const stated = this.#read();
    if (stated !== this.#stated) [this.#stated, this.#statedAt] = [stated, now];
    return now - this.#statedAt >= holdMs;
  }

  /** True if the list is steady, and is still this one. Another size may have become steady since the caller read it. */
  confirms(wanted: MemberList): boolean {
    return this.isSteady && wanted.size === this.wanted.size;
  }

  /** True if the member should join again when it has lost its ID. */
  get wantsRejoining(): boolean {
    const { wanted } = this;
    return wanted.has(this.settings.name) && wanted.size > 1;
  }

  #read(): number {
    return this.settings.size?.() ?? this.settings.candidates.size;
  }
}
