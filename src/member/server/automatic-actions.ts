/** The record of what a member has done without being asked: a log line, a count, and the most recent actions. */
import { type Clock, type LogSink, Reworded } from '../../base/platform/index.ts';
import { RECENT_ACTIONS_MAX } from './limits.ts';

export interface AutomaticAction {
  /** A short name such as `promote-learner`. It is a metric label, so the set of names must be small. */
  readonly action: string;
  /** A sentence that says what was done and why. */
  readonly reason: string;
  /** Milliseconds since the Unix epoch. */
  readonly wallTime: number;
}

export interface ActionTotal {
  readonly count: number;
  readonly lastWallTime: number;
}

export class AutomaticActions {
  readonly #clock: Pick<Clock, 'wallTime'>;
  readonly #sink: LogSink;
  readonly #recent: AutomaticAction[] = [];
  readonly #totals = new Map<string, ActionTotal>();

  constructor(clock: Pick<Clock, 'wallTime'>, sink: LogSink) {
    this.#clock = clock;
    this.#sink = sink;
  }

  /** The latest actions, oldest first. */
  get recent(): readonly AutomaticAction[] {
    return this.#recent;
  }

  /** The totals since the process started, by action. */
  get totals(): ReadonlyMap<string, ActionTotal> {
    return this.#totals;
  }

  record(action: string, reason: string): void {
    const wallTime = this.#clock.wallTime();
    this.#sink.log('warn', Reworded.AUTOMATIC_ACTION, { action, reason });
    this.#totals.set(action, { count: (this.#totals.get(action)?.count ?? 0) + 1, lastWallTime: wallTime });
    this.#recent.push({ action, reason, wallTime });
    if (this.#recent.length > RECENT_ACTIONS_MAX) this.#recent.shift();
  }
}
