/**
 * Parses the head of a short, plain request to the gateway, or of a probe. It accepts only what has a single meaning in every HTTP
 * implementation, and leaves everything else to `node:http`, errors included.
 */

export interface ShortHead {
  readonly method: string;
  readonly path: string;
  readonly query: string;
  /** As they were spelled. */
  readonly headers: readonly (readonly [string, string])[];
  /** By their names in lower case. */
  readonly values: ReadonlyMap<string, string>;
  readonly bodyBytes: number;
  /** True if the client wants the connection closed after the response. */
  readonly isLast: boolean;
}

export const SHORT_HEAD_BYTES_MAX = 8192;
export const SHORT_BODY_BYTES_MAX = 65_536;

/** The frequent methods whose responses have an end. */
const GATEWAY_LINE =
  /^(POST) (\/v3\/(?:kv\/[a-z/]+|lease\/(?:grant|revoke|timetolive)|auth\/authenticate)) HTTP\/1\.1$/;
const PROBE_LINE = /^(GET) (\/(?:health|livez|readyz|version|metrics))(?:\?([\w=&-]*))? HTTP\/1\.1$/;
const HEADER_LINE = /^([A-Za-z][A-Za-z0-9-]*): ?([\x21-\x7e](?:[\x20-\x7e]*[\x21-\x7e])?)$/;
const OTHER_FRAMING = ['transfer-encoding', 'expect', 'upgrade', 'proxy-connection'];

/** `text` ends before the empty line. */
export function parseShortHead(text: string): ShortHead | undefined {
  const [first, ...lines] = text.split('\r\n');
  const [, method, path, query = ''] = GATEWAY_LINE.exec(first!) ?? PROBE_LINE.exec(first!) ?? [];
  if (method === undefined || path === undefined || path.includes('//')) return undefined;
  const headers: [string, string][] = [];
  const values = new Map<string, string>();
  for (const line of lines) {
    const [, name, value] = HEADER_LINE.exec(line) ?? [];
    if (name === undefined || values.has(name.toLowerCase())) return undefined;
    headers.push([name, value!]);
    values.set(name.toLowerCase(), value!);
  }
  const length = values.get('content-length') ?? (method === 'GET' ? '0' : '');
  const connection = (values.get('connection') ?? 'keep-alive').toLowerCase();
  const isLast = connection === 'close';
  const isPlain =
    values.has('host') &&
    /^\d{1,5}$/.test(length) &&
    Number(length) <= SHORT_BODY_BYTES_MAX &&
    (isLast || connection === 'keep-alive') &&
    !OTHER_FRAMING.some((name) => values.has(name));
  return isPlain ? { method, path, query, headers, values, bodyBytes: Number(length), isLast } : undefined;
}
