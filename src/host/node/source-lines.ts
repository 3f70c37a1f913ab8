/** Finds the source of a position in the bundled program, from the table that the build leaves next to each of its files. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

export interface SourceLine {
  readonly file: string;
  readonly line: number;
}

/** scripts/line-tables.ts describes the format. The server's largest table takes 0.3 MiB. */
interface LineTable {
  readonly files: readonly string[];
  readonly rows: Buffer;
}

const ROW_BYTES = 4;
const LINE_BITS = 20;

/** The position at the end of a stack's frame, with or without brackets. */
const FRAME = /^( {4}at (?:.*? \(|async )?)(.+):(\d+):\d+(\)?)$/gm;

const tables = new Map<string, LineTable | undefined>();

function readTable(url: string): LineTable | undefined {
  try {
    // This module is one folder below the bundle's root. A precompiled file is named relative to that root.
    const root = fileURLToPath(new URL('..', import.meta.url));
    const path = resolve(root, url.startsWith('file:') ? fileURLToPath(url) : url);
    if (!path.startsWith(root)) return undefined;
    const content = readFileSync(`${path}.lines`);
    const namesEnd = content.indexOf('\n');
    return { files: JSON.parse(content.toString('utf8', 0, namesEnd)), rows: content.subarray(namesEnd + 1) };
  } catch {
    // Bundlers, and tools that shrink container images, drop files of unknown types.
    return undefined;
  }
}

/** Lines count from 1. Returns the position itself if there is no table. */
export function sourceLineOf(url: string, line: number): SourceLine {
  if (!tables.has(url)) tables.set(url, readTable(url));
  const table = tables.get(url);
  const offset = (line - 1) * ROW_BYTES;
  const row =
    table !== undefined && offset >= 0 && offset < table.rows.length ? table.rows.readUInt32LE(offset) : 0;
  const file = row === 0 ? undefined : table?.files[row >>> LINE_BITS];
  return file === undefined ? { file: url, line } : { file, line: row % 2 ** LINE_BITS };
}

/** Returns the stack with a source file and line in place of each position in the bundled program. */
export function sourceStackOf(stack: string): string {
  return stack.replace(FRAME, (frame, before: string, url: string, bundledLine: string, after: string) => {
    const { file, line } = sourceLineOf(url, Number(bundledLine));
    return file === url ? frame : `${before}${file}:${line}${after}`;
  });
}

/** Node.js still prints the error and exits as usual. */
export function showSourcesInCrashes(): void {
  process.on('uncaughtExceptionMonitor', (error) => {
    if (typeof error?.stack === 'string') Reflect.set(error, 'stack', sourceStackOf(error.stack));
  });
}
