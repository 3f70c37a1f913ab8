// The log, stacks and profiles show source files and lines. A source map would take too long to read in a running member, so each
// bundled file gets a table (`FILE.lines`), which src/host/node/source-lines.ts reads. Its first line lists the source files, as JSON.
// A 32-bit number for each bundled line follows, little-endian: the index of the file above 20 bits for the line, or 0 if there is none.
import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { decodedMappings, TraceMap } from '@jridgewell/trace-mapping';
import { root } from './prepare.ts';

const LINE_BITS = 20;

/** Replaces the source map of a bundled file, if it has one, by a table. */
export function writeLineTable(path: string): void {
  const mapPath = `${path}.map`;
  if (!existsSync(mapPath)) return;
  const map = new TraceMap(readFileSync(mapPath, 'utf8'));
  const names = map.sources.map((source) =>
    relative(root, resolve(dirname(path), source!)).replaceAll('\\', '/'),
  );
  assert(names.length <= 2 ** (32 - LINE_BITS), `${path} has too many sources for its table`);
  const lines = decodedMappings(map);
  const rows = Buffer.alloc(4 * lines.length);
  for (const [at, segments] of lines.entries()) {
    // The map counts lines from 0.
    const [, file, line] = segments.find((segment) => segment.length > 1) ?? [];
    if (file !== undefined) rows.writeUInt32LE(file * 2 ** LINE_BITS + line! + 1, 4 * at);
  }
  writeFileSync(`${path}.lines`, Buffer.concat([Buffer.from(`${JSON.stringify(names)}\n`), rows]));
  rmSync(mapPath);
}
