// Profiles show source files and lines. A source map would take too long to read in a running member, so each bundled file of
// the server gets a table with one entry per line (`FILE.lines`), which src/host/profiling/source-lines.ts reads.
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { decodedMappings, TraceMap } from '@jridgewell/trace-mapping';

/** For each generated line: the source's index and line, counted from 0, of its first mapped position. */
function firstPositions(mapPath) {
  const map = new TraceMap(readFileSync(mapPath, 'utf8'));
  const lines = decodedMappings(map).map((segments) => segments.find((segment) => segment.length > 1));
  return { sources: map.sources.map((source) => resolve(dirname(mapPath), source)), lines };
}

/** Follows a compiled file of ours back to its TypeScript. Other packages keep their JavaScript. */
function originOf(root, path) {
  const isOurs = !path.includes('node_modules') && existsSync(`${path}.map`);
  const compiled = isOurs ? firstPositions(`${path}.map`) : undefined;
  const name = relative(root, compiled?.sources[0] ?? path).replaceAll('\\', '/');
  return { name, lineOf: (line) => (compiled === undefined ? line : (compiled.lines[line]?.[2] ?? 0)) + 1 };
}

/** Replaces the source maps of these bundled files by tables. */
export function writeLineTables(root, folder, fileNames) {
  for (const fileName of fileNames) {
    const mapPath = join(folder, `${fileName}.map`);
    if (!existsSync(mapPath)) continue;
    const { sources, lines } = firstPositions(mapPath);
    const origins = sources.map((source) => originOf(root, source));
    const table = {
      files: origins.map(({ name }) => name),
      file: lines.map((position) => position?.[1] ?? -1),
      line: lines.map((position) => (position ? origins[position[1]].lineOf(position[2]) : 0)),
    };
    writeFileSync(join(folder, `${fileName}.lines`), JSON.stringify(table));
    rmSync(mapPath);
  }
}
