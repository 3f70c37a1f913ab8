import { readFileSync } from 'node:fs';

export interface Line {
  readonly seq: number;
  readonly operation: string;
  readonly outcome: string;
  readonly keys?: readonly Record<string, unknown>[];
  readonly [field: string]: unknown;
}

/** Fails on a line that is not JSON. A last line that is not complete yet is left out. */
export function linesOf(path: string): Line[] {
  return readFileSync(path, 'utf8')
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line));
}

export async function callConsole(
  link: URL,
  name: string,
  body: object,
  token = '',
): Promise<{ token?: string; ok: boolean }> {
  const headers = { 'content-type': 'application/json', 'x-quoin-session': token };
  const response = await fetch(`${link.origin}/api/${name}`, {
    method: 'POST',
    headers,
    body: JSON.stringify(body),
  });
  return { ...((await response.json()) as object), ok: response.ok };
}
