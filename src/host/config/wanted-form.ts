/** Says which form a setting takes. The example is the rejected value in that form, where its meaning is clear. */
import { type FlagSpec, parseDuration } from '../../base/flags/go-flags.ts';
import { BACKUP_FLAGS } from './flags/backup-flags.ts';
import { parseSize } from './memory-limit.ts';

/** Writes a setting as the user has given it: in the file, as a flag or as an environment variable. */
export type Notation = (flag: string, value: string) => string;

export const AS_KEY: Notation = (flag, value) => `${flag}: ${value}`;
export const AS_FLAG: Notation = (flag, value) => `--${flag}=${value}`;

export const NANOSECONDS_PER_MS = 1e6;
const HOUR_MS = 3_600_000;
const MEBIBYTE = 2 ** 20;

/** Also reads days, weeks and spaces, which Go does not. */
function meantMs(text: string): number | undefined {
  const inHours = (_: string, count: string, unit: string): string =>
    `${Number(count) * (unit === 'w' ? 7 * 24 : 24)}h`;
  const compact = text.toLowerCase().replaceAll(' ', '');
  const short = compact.replace(/(sec|min|hour|day|week)[a-z]*/g, (word) => word[0]!);
  const ms = parseDuration(short.replace(/(\d+(?:\.\d+)?)([dw])/g, inHours));
  return ms !== undefined && ms > 0 ? ms : undefined;
}

function withUnit(ms: number): string {
  if (ms % HOUR_MS === 0) return `${ms / HOUR_MS}h`;
  return ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`;
}

type Unit = readonly [names: RegExp, unit: string, read: (text: string) => number | undefined, per: number];

const UNITS: readonly Unit[] = [
  [/-bytes$/, 'bytes', parseSize, 1],
  [/-megabytes$|^audit-log-max-size$/, 'MiB', parseSize, MEBIBYTE],
  [/^(heartbeat-interval|election-timeout)$/, 'milliseconds', meantMs, 1],
  [/^auth-token-ttl$/, 'seconds', meantMs, 1000],
  [/^self-signed-cert-validity$/, 'years', meantMs, 365 * 24 * HOUR_MS],
];

const WHOLE = /^\d+$/;

function numberForm({ name, default: fallback }: FlagSpec, text: string): [string, string] {
  const [, unit, read, per = 1] = UNITS.find(([names]) => names.test(name)) ?? [];
  const meant = /[a-z]/i.test(text) ? read?.(text) : undefined;
  const count = meant === undefined ? (WHOLE.test(text) ? Number(text) : 0) : Math.ceil(meant / per);
  const example = count > 0 && Number.isSafeInteger(count) ? String(count) : fallback || '0';
  return [`a whole number${unit === undefined ? '' : ` of ${unit}, without a unit`}`, example];
}

/** etcd does not have these keys, so the file may have them with a unit. */
export const takesUnitInFile = (flag: string): boolean => BACKUP_FLAGS.some(([name]) => name === flag);

function durationForm(spec: FlagSpec, text: string, isFile: boolean): [string, string] {
  const ms = meantMs(WHOLE.test(text) ? `${text}s` : text) ?? meantMs(spec.default) ?? 1000;
  if (!isFile || takesUnitInFile(spec.name)) return ['a duration with the unit ms, s, m or h', withUnit(ms)];
  return [
    'a whole number of nanoseconds in a file, without a unit',
    String(Math.round(ms * NANOSECONDS_PER_MS)),
  ];
}

function formOf(spec: FlagSpec, text: string, isFile: boolean): [form: string, example: string] {
  if (spec.oneOf !== undefined) return [`one of ${spec.oneOf.join(', ')}`, spec.default];
  if (spec.name === 'auto-compaction-retention') {
    const form = 'a duration with the unit s, m or h, or a number of hours (of revisions in that mode)';
    return WHOLE.test(text)
      ? [`${form} in quotes`, `"${text}"`]
      : [form, withUnit(meantMs(text) ?? 24 * HOUR_MS)];
  }
  switch (spec.kind) {
    case 'bool':
      return [
        `true or false${isFile ? ', without quotes' : ''}`,
        /^(n|f|off|0)/i.test(text) ? 'false' : 'true',
      ];
    case 'duration':
      return durationForm(spec, text, isFile);
    case 'int':
    case 'uint':
      return numberForm(spec, text);
    default:
      // The value is not repeated, because it may be a password.
      return [`text${spec.kind === 'list' ? ' or a list of texts' : ''}`, '"..."'];
  }
}

/** `text` is what was given, or empty. */
export function wantedForm(spec: FlagSpec, text: string, write: Notation, isFile = write === AS_KEY): string {
  const [form, example] = formOf(spec, text, isFile);
  return `${spec.name} takes ${form}, as in ${write(spec.name, example)}`;
}
