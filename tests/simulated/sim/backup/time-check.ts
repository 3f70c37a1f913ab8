/** What a restore to a time may give. Times are simulated ones, which are true. */
import { demand } from '../../../../src/simulation/sim/violation.js';
import { type History, type Period, type State, stateText } from './model.js';
import type { ClockError, World } from './world.js';

const PRECISION_MS = 1000;

/** The warnings by which a restore admits that changes before its time may be missing. */
const MAY_LACK_CHANGES = /out of touch|the archive ends at/;

const DOUBTS_CLOCK = /its times may be wrong/;

export interface TimeRestore {
  readonly what: string;
  readonly time: number;
  readonly state: State;
  readonly warnings: readonly string[];
  /** The histories that the restore may have chosen. */
  readonly histories: readonly History[];
  /** False if the true time is in a gap or outside the timeline. */
  readonly isArchived: boolean;
}

/** A pause can be as long as such a step, and so seem to take it back. */
const SMALL_STEP_MS = 60_000;

/** A wrong clock matters only if its machine, or a copy of its disk, has uploaded since. */
const errorsOf = ({ clockErrors, model }: World): ClockError[] =>
  clockErrors.filter(
    ({ machine, from }) =>
      machine.lastPutAt >= from ||
      model.histories.some(({ origin, beganAt }) => origin === 'copied' && beganAt >= from),
  );

const isDuring = ({ from, until }: ClockError, time: number): boolean =>
  from - PRECISION_MS <= time && time <= until + PRECISION_MS;

/** True if the clocks were right at this time, and no wrong one has shown it or jumped over it to another wrong time. */
export function isPlainTime(world: World, time: number): boolean {
  const isPassed = ({ endsUnseen, isFollowed, offsetMs, until }: ClockError): boolean =>
    endsUnseen === true &&
    (isFollowed === true || world.clockErrors.length > 1) &&
    until + offsetMs <= time &&
    time <= until;
  const isTangled = ({ beginsUnseen, isFollowed, offsetMs, from }: ClockError): boolean =>
    beginsUnseen && isFollowed === true && Math.abs(offsetMs) <= SMALL_STEP_MS && from <= time;
  return !errorsOf(world).some(
    (error) =>
      isDuring(error, time) || isDuring(error, time - error.offsetMs) || isPassed(error) || isTangled(error),
  );
}

/** True if the state lasted into a wrong time that no step announced, or began in one that no step ended. */
export function bordersUnseenStep(world: World, { from, until }: Period): boolean {
  const has = (time: number): boolean => from - PRECISION_MS <= time && time <= until + PRECISION_MS;
  return errorsOf(world).some(
    (error) => (error.beginsUnseen && has(error.from)) || (error.endsUnseen && has(error.until)),
  );
}

/** The moments that a wrong clock makes an archive take for this time. */
function momentsTakenFor(time: number, error: ClockError): number[] {
  const { offsetMs, from, until, beginsUnseen, endsUnseen } = error;
  if (isDuring(error, time - offsetMs)) return [time - offsetMs];
  // A clock that has jumped forward during a restart looks like a long time without power.
  if (beginsUnseen && from <= time && time <= from + offsetMs) return [from];
  return endsUnseen && until + offsetMs <= time && time <= until ? [until] : [];
}

export function checkTime(world: World, restore: TimeRestore): void {
  const { what, time, state, warnings, histories, isArchived } = restore;
  const errors = errorsOf(world);
  const wasWrong = errors.some((error) => isDuring(error, time));
  const mayLack = warnings.some(
    (each) => MAY_LACK_CHANGES.test(each) || (wasWrong && DOUBTS_CLOCK.test(each)),
  );
  const fits = (moment: number): boolean =>
    histories.some((history) => {
      const { from, until } = history.periodOf(state);
      return from <= moment + PRECISION_MS && (mayLack || moment - PRECISION_MS <= until);
    });
  // If the archive has no right stamps for this time, it cannot tell that a wrong one is wrong.
  const misread = wasWrong || !isArchived ? errors.flatMap((error) => momentsTakenFor(time, error)) : [];
  world.count(wasWrong ? 'restoresWithinSteps' : mayLack ? 'warnedRestores' : 'exactTimes');
  demand(
    fits(time) || misread.some(fits),
    () =>
      `${what} gives ${stateText(state)}, which lasted from ${state.at} to ${state.replacedAt}; warnings: ${warnings}`,
  );
}
