/** Reads JSON without rounding its numbers or dropping repeated names. */
import { JSON_STRING } from './json-string.ts';

/** A number as it was written. */
export class ExactNumber {
  readonly source: string;

  constructor(source: string) {
    this.source = source;
  }
}

/** Objects become maps. Throws a SyntaxError. */
export function parseExactly(json: string): unknown {
  JSON.parse(json);
  const tokens = json.match(new RegExp(`${JSON_STRING}|[[\\]{}]|[^\\s[\\]{},:"]+`, 'g'))!;
  let at = 0;
  const next = (): unknown => {
    const token = tokens[at++]!;
    if (token !== '[' && token !== '{')
      return /^[-\d]/.test(token) ? new ExactNumber(token) : JSON.parse(token);
    const [list, map] = [[] as unknown[], new Map<unknown, unknown>()];
    while (tokens[at] !== ']' && tokens[at] !== '}') {
      const item = next();
      if (token === '[') list.push(item);
      // A boxed string differs from every other key.
      else map.set(map.has(item) ? Object(item) : item, next());
    }
    at++;
    return token === '[' ? list : map;
  };
  return next();
}
