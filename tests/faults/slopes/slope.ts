/** Tells a leak from noise. Garbage and work in progress only add to a reading, so periods are compared by their lowest ones. */

export interface Slope {
  /** From one reading to the next. */
  readonly growth: number;
  /** The least further growth that would have counted. */
  readonly resolution: number;
  readonly isRising: boolean;
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1];
}

function steps(values: readonly number[]): number[] {
  return values.slice(1).map((value, i) => value - values[i]);
}

/**
 * Divides the readings into `periods` of equal length, without the oldest if some are left over. They are rising if each
 * period lies above the one before by more than `tolerance` for each reading.
 */
export function slopeOf(readings: readonly number[], periods: number, tolerance: number): Slope {
  const length = Math.floor(readings.length / periods);
  if (length === 0) throw new RangeError(`${readings.length} readings are too few`);
  const used = readings.slice(-length * periods);
  const growthWith = (leak: number): number => {
    const values = used.map((value, i) => value + i * leak);
    const lows = Array.from({ length: periods }, (_, i) =>
      Math.min(...values.slice(i * length, (i + 1) * length)),
    );
    return Math.min(...steps(lows)) / length;
  };
  // A leak must also stand out from the scatter, or it would be seen only by luck.
  const usual = median(steps(used));
  const scatter = median(steps(used).map((step) => Math.abs(step - usual))) / length;
  let resolution = tolerance;
  while (growthWith(resolution) <= tolerance + scatter) resolution *= 1.05;
  const growth = growthWith(0);
  return { growth, resolution, isRising: growth > tolerance };
}

/** V8 enlarges an array by half, and doubles a Map. */
const GROWTH_FACTOR_MIN = 1.3;

/**
 * A table that leaks grows in ever larger and rarer steps, and looks level between them. Returns how many such steps above
 * `stepMin` came last, or 0 if the next one is overdue.
 */
export function growingSteps(readings: readonly number[], stepMin: number): number {
  const lows = readings.map((_, i) => Math.min(...readings.slice(i)));
  let [count, last, lastAt] = [0, 0, 0];
  for (const [i, step] of steps(lows).entries()) {
    if (step <= stepMin) continue;
    count = step >= GROWTH_FACTOR_MIN * last ? count + 1 : 1;
    [last, lastAt] = [step, i + 2];
  }
  return readings.length > 2 * lastAt ? 0 : count;
}
