/** Reads the wall clock, and notices its steps by comparing it with the monotonic clock. */
import type { Clock } from '../../../base/platform/index.ts';
import type { Point } from '../format/names.ts';
import type { ClockJump } from '../format/notes.ts';
import { PAUSE_MS_MIN, STEPS_MAX, TIME_PRECISION_MS } from '../limits.ts';

export type Jump = Omit<ClockJump, 'writer'>;

/** If the process is held up for longer between the two clocks, it reads them again. */
const READING_MS_MAX = 100;

/** True if two times that nobody could compare are far enough apart to hide a step. */
export const isPause = (from: number, to: number): boolean =>
  to < from - TIME_PRECISION_MS || to > from + PAUSE_MS_MIN;

export class ClockMonitor {
  readonly #clock: Pick<Clock, 'now' | 'wallTime'>;
  readonly #onStep: () => number;
  #time = 0;
  /** The wall clock minus the monotonic clock. */
  #offset = 0;
  /** The jumps that the archive does not have yet, oldest first. */
  jumps: readonly Jump[] = [];
  steps = 0;
  lastStepMs = 0;

  /** `onStep` returns the last entry that was stamped before the step. */
  constructor(clock: Pick<Clock, 'now' | 'wallTime'>, onStep: () => number) {
    this.#clock = clock;
    this.#onStep = onStep;
    this.#measure();
  }

  /** Takes over the jumps of an earlier run, and adds the restart after its last entry. */
  recall(jumps: readonly Jump[], last: Point | undefined): void {
    this.jumps = jumps;
    if (last === undefined) return;
    const previous = jumps.at(-1);
    const from = previous?.index === last.index ? previous.to : last.time;
    if (isPause(from, this.#time)) this.#add({ index: last.index, from, to: this.#time, isStep: false });
  }

  /** Returns the time in whole milliseconds. */
  read(): number {
    if (Math.floor(this.#clock.wallTime()) === this.#time) return this.#time;
    const offset = this.#offset;
    this.#measure();
    const stepMs = Math.round(this.#offset - offset);
    if (Math.abs(stepMs) > TIME_PRECISION_MS) {
      this.steps++;
      this.lastStepMs = stepMs;
      this.#add({ index: this.#onStep(), from: this.#time - stepMs, to: this.#time, isStep: true });
    }
    return this.#time;
  }

  /** Converts a time on the monotonic clock. */
  timeAt(monotonic: number): number {
    return Math.max(Math.floor(monotonic + this.#offset), 0);
  }

  jumpsAfter(index: number): boolean {
    return this.jumps.some((jump) => jump.index === index);
  }

  /** Returns the jumps after this entry, and forgets them and all earlier ones. */
  take(index: number): Jump[] {
    const taken = this.jumps.filter((jump) => jump.index === index);
    if (this.jumps.some((jump) => jump.index <= index))
      this.jumps = this.jumps.filter((jump) => jump.index > index);
    return taken;
  }

  #add(jump: Jump): void {
    this.jumps = [...this.jumps, jump].slice(-STEPS_MAX);
  }

  #measure(): void {
    const clock = this.#clock;
    for (;;) {
      const before = clock.now();
      const wallTime = clock.wallTime();
      const after = clock.now();
      this.#time = Math.floor(wallTime);
      this.#offset = wallTime - after;
      if (after - before <= READING_MS_MAX) return;
    }
  }
}
