/** Numbers, times and untrusted text as the page shows them. */
import { shownName } from '../../../src/base/stdx/index.ts';
import { t } from './index.ts';

const UNITS = ['B', 'kB', 'MB', 'GB', 'TB'];
const WHOLE = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const TENTHS = new Intl.NumberFormat('en', { maximumFractionDigits: 1 });
const CHARACTERS_MAX = 2000;

/** Escapes what is invisible, is ambiguous or would reorder the line, and says how much of a very long text is left out. */
export function safe(text: string): string {
  if (text.length <= CHARACTERS_MAX) return shownName(text);
  return `${shownName(text.slice(0, CHARACTERS_MAX))}… +${count(text.length - CHARACTERS_MAX)}`;
}

export function count(value: number): string {
  return WHOLE.format(value);
}

/** Small values keep one decimal. */
export function figure(value: number): string {
  return value > 0 && value < 9.95 ? value.toFixed(1) : count(value);
}

export function bytes(value: number): string {
  const unit = Math.min(UNITS.length - 1, Math.floor(Math.log10(Math.max(1, value)) / 3));
  return `${unit === 0 ? value : figure(value / 1000 ** unit)} ${UNITS[unit]}`;
}

export function percent(fraction: number): string {
  return fraction > 0 && fraction < 0.005 ? '<1%' : `${Math.round(100 * (fraction || 0))}%`;
}

export function duration(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000));
  if (seconds < 100) return t('time.seconds', { n: seconds });
  if (seconds < 6000) return t('time.minutes', { n: TENTHS.format(seconds / 60) });
  return seconds < 172_800
    ? t('time.hours', { n: TENTHS.format(seconds / 3600) })
    : t('time.days', { n: TENTHS.format(seconds / 86_400) });
}

/** The local time of day, with the date if that is not today. */
export function clock(atMs: number): string {
  const time = new Date(atMs);
  const text = time.toTimeString().slice(0, 8);
  if (time.toDateString() === new Date().toDateString()) return text;
  return `${time.getMonth() + 1}-${String(time.getDate()).padStart(2, '0')} ${text.slice(0, 5)}`;
}

export function keyCount(keys: number): string {
  return t(keys === 1 ? 'count.key' : 'count.keys', { n: count(keys) });
}
