/** The outcomes that the checks accept although they are not the ideal one. README.md explains each. */

/** The share of seeds that may use each exemption: about three times the measured one, and at least 1 %. */
const SHARES_MAX = {
  // Wrong or lost data without a warning, because nothing shows the doubt. docs/concepts/timelines.md states these limits.
  'unseen wrong clock': 0.01,
  'copy taken for the past': 0.01,
  'unseen shared timeline': 0.01,
  'expired branch': 0.01,
  // Wrong data with a warning.
  'warned wrong clock': 0.04,
  'warned shared timeline': 0.01,
  'standby in a fork': 0.12,
  // Refusals and false alarms.
  'time refused beside a wrong clock': 0.25,
  'refusal in a shared timeline': 0.01,
  'damage in a shared timeline': 0.01,
  'copy without a timeline': 0.01,
  'fork between members': 0.01,
  'fork by a late write': 0.01,
};

export type Exemption = keyof typeof SHARES_MAX;

export const EXEMPTIONS = Object.keys(SHARES_MAX) as Exemption[];

/** The gate runs the seeds from 1 to this one. */
const FIXED_SEEDS = 40;

/**
 * Fixed seeds need no allowance for chance. The three common exemptions have the highest counts that they have reached, because
 * any change to the member reorders events. Those that are not listed may not occur at all.
 */
const FIXED_COUNTS_MAX: Partial<Record<Exemption, number>> = {
  // In seed 18, all clocks are set ahead while every member is down.
  'unseen wrong clock': 1,
  'warned wrong clock': 1,
  'standby in a fork': 2,
  'time refused beside a wrong clock': 4,
};

function capOf(exemption: Exemption, firstSeed: number, seeds: number): number {
  if (firstSeed >= 1 && firstSeed + seeds - 1 <= FIXED_SEEDS) return FIXED_COUNTS_MAX[exemption] ?? 0;
  // Even at the highest share, chance exceeds this in fewer than one of a million runs.
  const expected = SHARES_MAX[exemption] * seeds;
  return Math.ceil(expected + 5 * Math.sqrt(expected) + 4);
}

/** `used` has the number of seeds that have used each exemption. Returns a sentence for each one that exceeds its cap. */
export function overusedExemptions(
  used: Readonly<Record<string, number>>,
  firstSeed: number,
  seeds: number,
): string[] {
  return EXEMPTIONS.filter((each) => (used[each] ?? 0) > capOf(each, firstSeed, seeds)).map(
    (each) =>
      `${used[each]} of ${seeds} seeds use the exemption "${each}", and at most ${capOf(each, firstSeed, seeds)} may`,
  );
}
