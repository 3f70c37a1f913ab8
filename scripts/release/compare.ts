/** `npm run release:compare -- FOLDER FOLDER`: fails unless two builds are equal, apart from V8's code caches. */
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { differences } from './differences.ts';

const LINES_SHOWN = 20;

const folders = process.argv.slice(2).map((path) => resolve(process.env['INIT_CWD'] ?? '.', path));
if (folders.length !== 2 || !folders.every((path) => existsSync(path) && readdirSync(path).length > 0)) {
  console.error(
    'Usage: npm run release:compare -- FOLDER FOLDER\nEach folder holds the files of "npm run release".',
  );
  process.exit(2);
}
const scratch = mkdtempSync(join(tmpdir(), 'quoin-compare-'));
try {
  for (const [name, lines] of differences([folders[0]!, folders[1]!], scratch)) {
    console.log(
      [`${lines.length === 0 ? 'equal  ' : 'DIFFERS'} ${name}`, ...lines.slice(0, LINES_SHOWN)].join('\n  '),
    );
    if (lines.length > 0) process.exitCode = 1;
  }
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
