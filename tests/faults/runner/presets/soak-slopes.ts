/** Judges the slopes of the member that a soak never restarts. A slow leak stays below any bound for hours. */
import type { Measure, Reading } from '../../slopes/reading.ts';
import { slopeOf } from '../../slopes/slope.ts';

const [KIB, MIB] = [2 ** 10, 2 ** 20];
export const READING_MS = 15_000;
/** By then the caches and the log in memory are full. */
export const WARM_UP_UPDATES = 30_000;
const PERIODS = 4;
const READINGS_MIN = 3 * PERIODS;

/** Growth counts if it exceeds both of these. The files are left to the bounds, because the log's grow for a long time. */
const TOLERANCES: readonly (readonly [Measure, perPeriod: number, perHour: number])[] = [
  ['heap', 256 * KIB, MIB],
  ['buffers', MIB, MIB],
  ['malloc', 64 * KIB, MIB],
  ['descriptors', 1, 1],
  ['threads', 1, 1],
  ['mappings', 1, 1],
];

export function judgeSlopes(readings: readonly Reading[]): { report: string[]; problems: string[] } {
  if (readings.length < READINGS_MIN) {
    const needed = `${(READINGS_MIN * READING_MS) / 60_000} minutes after the first ${WARM_UP_UPDATES} updates`;
    return { report: [`slopes were not judged: that needs glibc 2.33, and ${needed}`], problems: [] };
  }
  const hourly = 3_600_000 / READING_MS;
  const slopes = TOLERANCES.map(([measure, perPeriod, perHour]) => {
    const tolerance = Math.max((perPeriod * PERIODS) / readings.length, perHour / hourly);
    const { growth, resolution, isRising } = slopeOf(
      readings.map((reading) => reading[measure]),
      PERIODS,
      tolerance,
    );
    const shown = (value: number): string =>
      perHour === MIB ? `${((value * hourly) / MIB).toFixed(1)} MiB` : (value * hourly).toFixed(0);
    const text = isRising
      ? `${measure}: grows by at least ${shown(growth)} an hour`
      : `${measure}: no lasting slope; a further ${shown(resolution)} an hour would have been seen`;
    return { text, isRising };
  });
  return {
    report: slopes.map(({ text }) => text),
    problems: slopes.filter(({ isRising }) => isRising).map(({ text }) => text),
  };
}
