/** Points in time as people read and type them. All times are milliseconds since the Unix epoch. */

const UNIT_MS: Readonly<Record<string, number>> = { ms: 1, s: 1e3, m: 6e4, h: 36e5, d: 864e5, w: 6048e5 };
const DAY_MS = 864e5;

const AMOUNT =
  /^(\d+(?:\.\d+)?) ?(ms|s(?:ec(?:ond)?s?)?|m(?:in(?:ute)?s?)?|h(?:(?:ou)?rs?)?|d(?:ays?)?|w(?:eeks?)?)(?![a-z]) ?/;
const DATE_AND_TIME =
  /^(\d{4})[-/](\d\d?)[-/](\d\d?)(?:[t ](\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d+))?)?)? ?(.*)$/i;
/** Go prints the name of the zone after its offset. */
const OFFSET = /^(?:utc|gmt)?([+-])(\d\d?)(?::?(\d\d))?(?: [a-z]+)?$/i;

const EXAMPLES = 'write it like 2026-12-26T14:02:00+08:00, 2026-12-26T06:02:00Z or "10m ago"';

/** The text is not a time. `message` is for the user. */
export class TimeTextError extends Error {
  override readonly name = 'TimeTextError';
}

/** RFC 3339 in UTC, with milliseconds. */
export function timeText(time: number): string {
  let year = 1970 + Math.floor(time / (366 * DAY_MS));
  while (Date.UTC(year + 1) <= time) year++;
  let month = 0;
  while (Date.UTC(year, month + 1) <= time) month++;
  const rest = time - Date.UTC(year, month);
  const part = (unit: string, count: number): number => Math.floor(rest / UNIT_MS[unit]!) % count;
  const two = (value: number): string => String(value).padStart(2, '0');
  const clock = [part('h', 24), part('m', 60), part('s', 60)].map(two).join(':');
  return `${year}-${two(month + 1)}-${two(part('d', 31) + 1)}T${clock}.${String(part('ms', 1000)).padStart(3, '0')}Z`;
}

/**
 * Reads a date and time with its zone, `@` and Unix seconds, or an age such as `1h30m ago`. An age is refused if `now`
 * is undefined. Throws {@link TimeTextError}.
 */
export function parseTime(given: string, now: number | undefined): number {
  const text = given
    .normalize('NFKC')
    .replace(/[\u2010-\u2013\u2212]/g, '-')
    .replace(/\s+/g, ' ')
    .trim();
  const fail = (reason: string): never => {
    throw new TimeTextError(`the time ${JSON.stringify(given)} ${reason}`);
  };
  if (/^@\d{1,11}(\.\d+)?$/.test(text)) return Math.round(Number(text.slice(1)) * 1000);
  const age = / ago$/i.test(text) ? ageOf(text.slice(0, -4).toLowerCase()) : undefined;
  if (age !== undefined) {
    if (now === undefined)
      return fail('is relative, so it would differ from member to member: give a date and a time');
    return age <= now ? Math.round(now - age) : fail('is before 1970');
  }
  const match = DATE_AND_TIME.exec(text) ?? fail(`cannot be read: ${EXAMPLES}`);
  if (match[4] === undefined) return fail(`has no time of day: ${EXAMPLES}`);
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0] = match
    .slice(1, 7)
    .map((field) => Number(field ?? 0));
  const daysInMonth = (Date.UTC(year, month) - Date.UTC(year, month - 1)) / DAY_MS;
  const isDate = year >= 1970 && month >= 1 && month <= 12 && day >= 1 && day <= daysInMonth;
  if (!isDate || hour > 23 || minute > 59 || second > 59) return fail('does not exist');
  const offset = offsetOf(match[8]!) ?? fail('has no clear zone: end it with Z or an offset such as +08:00');
  const milliseconds = Number((match[7] ?? '').padEnd(3, '0').slice(0, 3));
  return Date.UTC(year, month - 1, day, hour, minute, second, milliseconds) - offset;
}

function ageOf(text: string): number | undefined {
  let age: number | undefined;
  for (let rest = text; rest !== '';) {
    const [whole, count, unit] = AMOUNT.exec(rest) ?? [];
    if (whole === undefined) return undefined;
    age = (age ?? 0) + Number(count) * UNIT_MS[unit === 'ms' ? unit : unit![0]!]!;
    rest = rest.slice(whole.length);
  }
  return age;
}

/** Names other than UTC are refused, because CST, IST and BST each stand for several zones. */
function offsetOf(zone: string): number | undefined {
  if (/^(z|utc|gmt)$/i.test(zone)) return 0;
  const [, sign, hours, minutes = '0'] = OFFSET.exec(zone) ?? [];
  if (sign === undefined || Number(hours) > 14 || Number(minutes) > 59) return undefined;
  return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
}
