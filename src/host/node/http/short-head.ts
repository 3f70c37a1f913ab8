/**
 * Parses the head of a short, plain request to the gateway. It accepts only what has a single meaning in every HTTP
 * implementation, and leaves everything else to `node:http`, errors included.
 */

export interface ShortHead {
  readonly path: string;
  /** As they were spelled. */
  readonly headers: readonly (readonly [string, string])[];
  /** By their names in lower case. */
  readonly values: ReadonlyMap<string, string>;
  readonly bodyBytes: number;
}

export const SHORT_HEAD_BYTES_MAX = 8192;
export const SHORT_BODY_BYTES_MAX = 65_536;

/** The frequent methods whose responses have an end. */
const REQUEST_LINE =
  /^POST (\/v3\/(?:kv\/[a-z/]+|lease\/(?:grant|revoke|timetolive)|auth\/authenticate)) HTTP\/1\.1$/;
const HEADER_LINE = /^([A-Za-z][A-Za-z0-9-]*): ?([\x21-\x7e](?:[\x20-\x7e]*[\x21-\x7e])?)$/;
const OTHER_FRAMING = ['transfer-encoding', 'expect', 'upgrade', 'proxy-connection'];

/** `text` ends before the empty line. */
export function parseShortHead(text: string): ShortHead | undefined {
  const [first, ...lines] = text.split('\r\n');
  const path = REQUEST_LINE.exec(first!)?.[1];
  if (path === undefined || path.includes('//')) return undefined;
  const headers: [string, string][] = [];
  const values = new Map<string, string>();
  for (const line of lines) {
    const [, name, value] = HEADER_LINE.exec(line) ?? [];
    if (name === undefined || values.has(name.toLowerCase())) return undefined;
    headers.push([name, value!]);
    values.set(name.toLowerCase(), value!);
  }
  const length = values.get('content-length') ?? '';
  const isPlain =
    values.has('host') &&
    /^\d{1,5}$/.test(length) &&
    Number(length) <= SHORT_BODY_BYTES_MAX &&
    (values.get('connection') ?? 'keep-alive').toLowerCase() === 'keep-alive' &&
    !OTHER_FRAMING.some((name) => values.has(name));
  return isPlain ? { path, headers, values, bodyBytes: Number(length) } : undefined;
}
