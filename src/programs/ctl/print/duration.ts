/** A duration as Go prints it: `3.987166ms`, `1.000464108s`, `1m2.5s`. */
export function goDuration(ms: number): string {
  const ns = Math.round(ms * 1e6);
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
