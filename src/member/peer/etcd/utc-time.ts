/** Formats Unix milliseconds as an RFC 3339 timestamp. */
const DAY_MS = 86_400_000;

/** The days from March 1 of year 0 to 1970. Years start in March so that a leap day is their last day. */
const EPOCH_DAYS = 719_468;
const ERA_DAYS = 146_097;

function digits(value: number, count: number): string {
  return String(value).padStart(count, '0');
}

/** The proleptic Gregorian calendar, in which 400 years have 146097 days. */
function dateOf(daysSince1970: number): string {
  const days = daysSince1970 + EPOCH_DAYS;
  const era = Math.floor(days / ERA_DAYS);
  const day = days - era * ERA_DAYS;
  const year = Math.floor(
    (day - Math.floor(day / 1460) + Math.floor(day / 36_524) - Math.floor(day / 146_096)) / 365,
  );
  const dayOfYear = day - (365 * year + Math.floor(year / 4) - Math.floor(year / 100));
  const monthFromMarch = Math.floor((5 * dayOfYear + 2) / 153);
  const month = monthFromMarch < 10 ? monthFromMarch + 3 : monthFromMarch - 9;
  const dayOfMonth = dayOfYear - Math.floor((153 * monthFromMarch + 2) / 5) + 1;
  const calendarYear = year + era * 400 + (month <= 2 ? 1 : 0);
  return `${digits(calendarYear, 4)}-${digits(month, 2)}-${digits(dayOfMonth, 2)}`;
}

export function utcTime(ms: number): string {
  const days = Math.floor(ms / DAY_MS);
  const rest = Math.floor(ms - days * DAY_MS);
  const part = (unitMs: number, count: number): string => digits(Math.floor(rest / unitMs) % count, 2);
  const time = `${part(3_600_000, 24)}:${part(60_000, 60)}:${part(1000, 60)}`;
  return `${dateOf(days)}T${time}.${digits(rest % 1000, 3)}Z`;
}
