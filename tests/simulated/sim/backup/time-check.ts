/** What a restore to a time may give. Times are simulated ones, which are true. */
import { type History, type Period, type State, stateText } from './model.ts';
import type { Summary } from './product.ts';
import type { ClockError, World } from './world.ts';

const PRECISION_MS = 1000;

/** The warnings by which a restore admits that changes before its time may be missing. */
const MAY_LACK_CHANGES = /out of touch|the archive ends at/;

const TWO_CLOCKS = /^two clusters have written to timeline.*its times may be wrong/;

/** The warnings by which a restore admits that a wrong clock may have shown its time. */
const DOUBTS_CLOCK = /^the clock .*was stepped.* revision \d+|its times may be wrong/;

export interface TimeRestore {
  /** The timeline that the restore has chosen. */
  readonly summary: Summary;
  readonly time: number;
  readonly state: State;
  readonly warnings: readonly string[];
  /** The histories that the restore may have chosen. */
  readonly histories: readonly History[];
  /** False if the true time is in a gap or outside the timeline. */
  readonly isArchived: boolean;
}

/** The clocks of two members may differ by 3 s without a warning. */
const BACK_MS_MIN = 3000 + PRECISION_MS;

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
  // A gap or another error can hide how far a clock that was set back unobserved had jumped ahead.
  const mayHide = world.clockErrors.length > 1 || world.counts['gaps'] !== undefined;
  const isOvertaken = ({ endsUnseen, offsetMs, until }: ClockError): boolean =>
    endsUnseen === true && mayHide && until <= time && time <= until + offsetMs;
  return !errorsOf(world).some(
    (error) =>
      isDuring(error, time) ||
      isDuring(error, time - error.offsetMs) ||
      isPassed(error) ||
      isTangled(error) ||
      isOvertaken(error),
  );
}

/** True if the state lasted into a wrong time that no step announced, or began in one that no step ended. */
export function bordersUnseenStep(world: World, { from, until }: Period): boolean {
  const has = (time: number): boolean => from - PRECISION_MS <= time && time <= until + PRECISION_MS;
  return errorsOf(world).some(
    (error) => (error.beginsUnseen && has(error.from)) || (error.endsUnseen && has(error.until)),
  );
}

/** True if the timeline notes more steps back over this time than steps or pauses forward, so that it can seem to have the time twice. */
export function hasLoneStepBack({ jumps }: Summary, wallTime: number): boolean {
  const steps = jumps.filter(
    ({ isStep, from, to }) =>
      (isStep || to > from) && Math.min(from, to) <= wallTime && wallTime <= Math.max(from, to),
  );
  return steps.reduce((sum, { from, to }) => sum + Math.sign(to - from), 0) < 0;
}

/** The moments that a wrong clock makes an archive take for this time. */
function momentsTakenFor(time: number, error: ClockError): number[] {
  const { offsetMs, from, until, beginsUnseen, endsUnseen } = error;
  if (isDuring(error, time - offsetMs)) return [time - offsetMs];
  // A clock that has jumped forward during a restart looks like a long time without power.
  if (beginsUnseen && from <= time && time <= from + offsetMs) return [from];
  return endsUnseen && until + offsetMs <= time && time <= until ? [until] : [];
}

/** True if the notes of the timeline show that a clock was wrong, whether or not they show when. */
function showsWrongClock({ clockErrors, model, plan }: World, { jumps, first, last }: Summary): boolean {
  const stepsMs = jumps.reduce((sum, { isStep, from, to }) => sum + (isStep ? to - from : 0), 0);
  if (Math.abs(stepsMs) > 2 * PRECISION_MS) return true;
  // Steps that cancel each other may belong to another error than the one that has misled the restore.
  const isOnlyError = clockErrors.length === 1 && plan.size === 1 && model.histories.length === 1;
  const inside = jumps.filter(({ index }) => first.index <= index && index < last.index);
  return isOnlyError && inside.some(({ isStep, from, to }) => isStep || to < from - BACK_MS_MIN);
}

/** Returns what is wrong with the restore, if anything. */
export function timeProblem(world: World, restore: TimeRestore): string | undefined {
  const { summary, time, state, warnings, histories, isArchived } = restore;
  const errors = errorsOf(world);
  const wasWrong = errors.some((error) => isDuring(error, time));
  const warns = (pattern: RegExp): boolean => warnings.some((each) => pattern.test(each));
  const mayLack = warns(MAY_LACK_CHANGES);
  const fits = (moment: number): boolean =>
    histories.some((history) => {
      const { from, until } = history.periodOf(state);
      return from <= moment + PRECISION_MS && (mayLack || moment - PRECISION_MS <= until);
    });
  world.count(wasWrong ? 'restoresWithinSteps' : mayLack ? 'warnedRestores' : 'exactTimes');
  if (fits(time) || world.exempts('warned shared timeline', warns(TWO_CLOCKS))) return undefined;
  const isMisread = errors.some((error) => momentsTakenFor(time, error).some(fits));
  const isWarned = (isMisread || !isPlainTime(world, time)) && warns(DOUBTS_CLOCK);
  if (world.exempts('warned wrong clock', isWarned)) return undefined;
  // If the archive has no right stamps for this time, it cannot tell that a wrong one is wrong.
  const isUnseen = isMisread && (wasWrong || !isArchived) && !showsWrongClock(world, summary);
  if (world.exempts('unseen wrong clock', isUnseen)) return undefined;
  const silence = isMisread ? ', and does not warn of the clock' : '';
  return `gives ${stateText(state)}, which lasted from ${state.at} to ${state.replacedAt}${silence}; warnings: ${warnings}`;
}
