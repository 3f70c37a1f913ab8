/** Times and sizes as Go prints them into etcd's log. */

const MINUTE_SECONDS = 60;
const HOUR_SECONDS = 3600;

/** A Go duration: `512µs`, `16.532ms`, `1.5s`, `2h0m0s`. */
export function durationText(ms: number): string {
  const micros = Math.round(ms * 1000);
  if (micros === 0) return '0s';
  if (micros < 0) return `-${durationText(-ms)}`;
  if (micros < 1000) return `${micros}µs`;
  if (micros < 1_000_000) return `${micros / 1000}ms`;
  const seconds = micros / 1_000_000;
  if (seconds < MINUTE_SECONDS) return `${seconds}s`;
  const rest = Math.round((seconds % MINUTE_SECONDS) * 1e6) / 1e6;
  const minutes = Math.floor((seconds % HOUR_SECONDS) / MINUTE_SECONDS);
  const hours = Math.floor(seconds / HOUR_SECONDS);
  return `${hours > 0 ? `${hours}h` : ''}${minutes}m${rest}s`;
}

const UNITS = ['B', 'kB', 'MB', 'GB', 'TB', 'PB'] as const;

/** A size for people: `4.1 kB`, `21 MB`. */
export function bytesText(bytes: number): string {
  let value = bytes;
  let unit = 0;
  while (value >= 1000 && unit < UNITS.length - 1) {
    value /= 1000;
    unit++;
  }
  return `${unit > 0 && value < 9.95 ? value.toFixed(1) : Math.round(value)} ${UNITS[unit]}`;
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
