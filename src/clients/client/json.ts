/** Results with 64-bit ids that `JSON.stringify` can serialize. It throws on a `bigint`. */

function toJSON(this: object): unknown {
  return jsonOf(this);
}

/** Not enumerable, so that the object still equals a plain one. */
const TO_JSON: PropertyDescriptor = { value: toJSON, configurable: true, writable: true };

/** Gives the object a `toJSON` that writes ids as decimal strings, as etcd's JSON gateway does. */
export function serializable<T extends object>(result: T): T {
  return Object.defineProperty(result, 'toJSON', TO_JSON);
}

/** A copy in which every `bigint` is a string, also in nested plain objects. */
export function jsonOf(object: object): Record<string, unknown> {
  return Object.fromEntries(Object.entries(object).map(([name, value]) => [name, jsonValueOf(value)]));
}

function jsonValueOf(value: unknown): unknown {
  if (typeof value === 'bigint') return value.toString();
  if (Array.isArray(value)) return value.map(jsonValueOf);
  const isPlain = typeof value === 'object' && value !== null && value.constructor === Object;
  return isPlain && !('toJSON' in value) ? jsonOf(value) : value;
}
