/** What a restore to a time may give. Times are simulated ones, which are true. */
import { demand } from '../../../src/sim/violation.js';
import { type History, type State, stateText } from './model.js';
import type { ClockError, World } from './world.js';

const PRECISION_MS = 1000;

/** The warnings by which a restore admits that changes before its time may be missing. */
const MAY_LACK_CHANGES = /out of touch|the archive ends at/;

export interface TimeRestore {
  readonly what: string;
  readonly time: number;
  readonly state: State;
  readonly warnings: readonly string[];
  /** The histories that the restore may have chosen. */
  readonly histories: readonly History[];
}

/** A wrong clock matters only if its machine has uploaded since. */
const errorsOf = ({ clockErrors }: World): ClockError[] =>
  clockErrors.filter(({ machine, from }) => machine.lastPutAt >= from);

const isDuring = ({ from, until }: ClockError, time: number): boolean =>
  from - PRECISION_MS <= time && time <= until + PRECISION_MS;

/** True if the clocks were right at this time, and no wrong one has shown it. */
export function isPlainTime(world: World, time: number): boolean {
  return !errorsOf(world).some((error) => isDuring(error, time) || isDuring(error, time - error.offsetMs));
}

export function checkTime(world: World, { what, time, state, warnings, histories }: TimeRestore): void {
  const errors = errorsOf(world);
  const mayLack = warnings.some((each) => MAY_LACK_CHANGES.test(each));
  const fits = (moment: number): boolean =>
    histories.some((history) => {
      const { from, until } = history.periodOf(state);
      return from <= moment + PRECISION_MS && (mayLack || moment - PRECISION_MS <= until);
    });
  // While a clock is wrong, nothing in the archive need show it. The moment at which it showed this time is then as good.
  const wasWrong = errors.some((error) => isDuring(error, time));
  const shown = wasWrong ? errors.filter((error) => isDuring(error, time - error.offsetMs)) : [];
  world.count(wasWrong ? 'restoresWithinSteps' : mayLack ? 'warnedRestores' : 'exactTimes');
  demand(
    fits(time) || shown.some(({ offsetMs }) => fits(time - offsetMs)),
    () =>
      `${what} gives ${stateText(state)}, which lasted from ${state.at} to ${state.replacedAt}; warnings: ${warnings}`,
  );
}
