/** Times and sizes as Go prints them into etcd's log. */

/** A duration as Go prints it, to the nanosecond: `250ns`, `3.987166ms`, `1m2.5s`, `2h0m0s`. */
export function goDuration(ms: number): string {
  const ns = Math.round(ms * 1e6);
  if (ns < 0) return `-${goDuration(-ms)}`;
  if (ns < 1000) return ns === 0 ? '0s' : `${ns}ns`;
  if (ns < 1e6) return `${decimal(ns, 1e3)}µs`;
  if (ns < 1e9) return `${decimal(ns, 1e6)}ms`;
  const minutes = Math.floor(ns / 6e10);
  const seconds = `${decimal(ns - minutes * 6e10, 1e9)}s`;
  if (minutes === 0) return seconds;
  return minutes < 60 ? `${minutes}m${seconds}` : `${Math.floor(minutes / 60)}h${minutes % 60}m${seconds}`;
}

/** Without zeros at the end. */
function decimal(ns: number, unit: number): string {
  const digits = String(unit).length - 1;
  const fraction = String(ns % unit)
    .padStart(digits, '0')
    .replace(/0+$/, '');
  const whole = Math.floor(ns / unit);
  return fraction === '' ? String(whole) : `${whole}.${fraction}`;
}

/** The same for the log, rounded to the microsecond. */
export function durationText(ms: number): string {
  return goDuration(Math.round(ms * 1000) / 1000);
}

const UNITS = ['B', 'kB', 'MB', 'GB', 'TB', 'PB', 'EB'];

/** A size as etcd and etcdctl print it: `82 B`, `4.1 kB`, `21 MB`. */
export function bytesText(bytes: number): string {
  if (bytes < 10) return `${Math.round(bytes)} B`;
  let unit = 0;
  let value = bytes;
  for (; value >= 1000 && unit < UNITS.length - 1; unit++) value /= 1000;
  const rounded = Math.round(value * 10) / 10;
  // Go rounds a half to the even number.
  const whole = rounded % 2 === 0.5 ? Math.floor(rounded) : Math.round(rounded);
  return `${rounded < 10 ? rounded.toFixed(1) : whole} ${UNITS[unit]}`;
}

export function mebibytesText(bytes: number): string {
  return `${Math.round(bytes / 2 ** 20)} MiB`;
}

export interface DatabaseSize {
  readonly allocatedBytes: number;
  readonly inUseBytes: number;
}

/** A backend's size in the fields of etcd's log. */
export function databaseSizeFields(size: DatabaseSize): Readonly<Record<string, unknown>> {
  return {
    'current-db-size-bytes': size.allocatedBytes,
    'current-db-size': bytesText(size.allocatedBytes),
    'current-db-size-in-use-bytes': size.inUseBytes,
    'current-db-size-in-use': bytesText(size.inUseBytes),
  };
}

/** {@link databaseSizeFields} after a defragmentation, with what it has changed. */
export function defragmentationFields(
  before: DatabaseSize,
  after: DatabaseSize,
): Readonly<Record<string, unknown>> {
  return {
    'current-db-size-bytes-diff': after.allocatedBytes - before.allocatedBytes,
    'current-db-size-in-use-bytes-diff': after.inUseBytes - before.inUseBytes,
    ...databaseSizeFields(after),
  };
}
