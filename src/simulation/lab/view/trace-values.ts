/** The core's trace as a flat list of values that texts can name. */
import type { Directory } from './directory.ts';
import type { TraceValues } from './event-view.ts';
import type { LabTraceEvent } from './failover-event.ts';

/** `last: { index: 3, term: 1 }` becomes `lastIndex` and `lastTerm`, and ids become member numbers. */
export function traceValues({ kind: _, ...fields }: LabTraceEvent, directory: Directory): TraceValues {
  const values: Record<string, string | number> = {};
  const add = (name: string, value: unknown): void => {
    if (typeof value === 'bigint') values[name] = directory.numberOf(value);
    else if (typeof value === 'string' || typeof value === 'number') values[name] = value;
    else if (typeof value === 'boolean') values[name] = value ? 'yes' : 'no';
    else if (Array.isArray(value)) values[name] = value.map((each) => textOf(each, directory)).join(' ');
    else if (typeof value === 'object' && value !== null) {
      for (const [inner, each] of Object.entries(value)) {
        add(name === '' ? inner : `${name}${inner.charAt(0).toUpperCase()}${inner.slice(1)}`, each);
      }
    }
  };
  add('', fields);
  return values;
}

function textOf(value: unknown, directory: Directory): string {
  return typeof value === 'bigint' ? String(directory.numberOf(value)) : String(value);
}
