/** Summarizes a flood of denials or anonymous failures, so that it displaces neither other lines nor the denials of other hosts. */
import type { Clock, Timer } from '../../base/platform/index.ts';
import { textField } from './fields.ts';
import { DENIAL_PERIOD_MS, DENIALS_MAX, DENIALS_PER_HOST_MAX, SUMMARIES_MAX } from './limits.ts';

export class Denials {
  readonly #clock: Clock;
  readonly #write: (fields: string) => void;
  /** The lines of this period, by host. */
  readonly #written = new Map<string, number>();
  #writtenCount = 0;
  /** The other denials, by the fields of their summary. */
  readonly #summaries = new Map<string, number>();
  #timer: Timer | undefined;

  constructor(clock: Clock, write: (fields: string) => void) {
    this.#clock = clock;
    this.#write = write;
  }

  /** Returns true if the denial gets a line of its own, and otherwise counts it. */
  admit(address: string, user: string | undefined, operation: string, outcome: string): boolean {
    this.#timer ??= this.#clock.setTimer(DENIAL_PERIOD_MS, () => this.endPeriod());
    const host = address.replace(/:\d+$/, '');
    const count = this.#written.get(host) ?? 0;
    if (count < DENIALS_PER_HOST_MAX && this.#writtenCount < DENIALS_MAX) {
      this.#written.set(host, count + 1);
      this.#writtenCount++;
      return true;
    }
    const own = `${textField('user', user)}${textField('address', host)},"operation":"${operation}","outcome":"${outcome}"`;
    const fields =
      this.#summaries.has(own) || this.#summaries.size < SUMMARIES_MAX
        ? own
        : `,"operation":"other","outcome":"${outcome}"`;
    this.#summaries.set(fields, (this.#summaries.get(fields) ?? 0) + 1);
    return false;
  }

  endPeriod(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    for (const [fields, count] of this.#summaries) this.#write(`${fields},"count":${count}`);
    this.#summaries.clear();
    this.#written.clear();
    this.#writtenCount = 0;
  }
}
