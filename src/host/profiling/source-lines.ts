/** Finds the source of a position in the bundled program, from the table that the build leaves next to each of its files. */
import { readFileSync } from 'node:fs';

export interface SourceLine {
  readonly file: string;
  readonly line: number;
}

/** For each line of a bundled file: the index of its source file, or -1, and its line there. scripts/line-tables.mjs writes it. */
interface LineTable {
  readonly files: readonly string[];
  readonly file: readonly number[];
  readonly line: readonly number[];
}

/** The server's files are in one directory, and this module is in one of them. */
const BUNDLED = /(?:^|[\\/])member[\\/]([\w-]+\.cjs)$/;

function readTable(url: string): LineTable | undefined {
  const name = BUNDLED.exec(url)?.[1];
  try {
    return name && JSON.parse(readFileSync(new URL(`${name}.lines`, import.meta.url), 'utf8'));
  } catch {
    // Tools that shrink container images drop files of unknown types.
    return undefined;
  }
}

export class SourceLines {
  readonly #tables = new Map<string, LineTable | undefined>();

  /** Lines count from 1. Returns the position itself if there is no table. */
  find(url: string, line: number): SourceLine {
    if (!this.#tables.has(url)) this.#tables.set(url, readTable(url));
    const table = this.#tables.get(url);
    const file = table?.files[table.file[line - 1] ?? -1];
    return file === undefined ? { file: url, line } : { file, line: table!.line[line - 1]! };
  }
}
