const UNITS = [
  ['day', 86_400_000],
  ['hour', 3_600_000],
  ['minute', 60_000],
  ['second', 1000],
] as const;

/** `3 seconds`, `90 minutes`, `30 days`. */
export function ageText(ms: number): string {
  const [unit, unitMs] = UNITS.find(([, each]) => ms >= 2 * each) ?? UNITS.at(-1)!;
  const count = Math.max(Math.round(ms / unitMs), 0);
  return `${count} ${unit}${count === 1 ? '' : 's'}`;
}
