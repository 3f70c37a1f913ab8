/**
 * Measures the database files that a member has set aside. Listing a directory updates its access time, and waits for a
 * rename in it, so it must not happen on the main thread.
 */
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';

/** Metrics and reports matter most while the disk stalls, so after this long they show the previous size. */
const WAIT_MS_MAX = 100;

export class UnusedDatabases {
  bytes = 0;
  readonly #memberDir: string;
  #measuring: Promise<void> | undefined;

  constructor(memberDir: string) {
    this.#memberDir = memberDir;
  }

  /** Callers share one measurement, so that a hung disk takes only one thread of the pool. */
  refresh(): Promise<void> {
    this.#measuring ??= new Promise((resolve) => {
      const timer = setTimeout(resolve, WAIT_MS_MAX);
      // A file may just have been moved. The other metrics must not fail with this one.
      const measured = measure(this.#memberDir).catch(() => 0);
      void measured.then((bytes) => {
        this.bytes = bytes;
        this.#measuring = undefined;
        clearTimeout(timer);
        resolve();
      });
    });
    return this.#measuring;
  }
}

async function measure(memberDir: string): Promise<number> {
  const snap = join(memberDir, 'snap');
  const files = await pathsIn(snap, /^db\.unused/);
  for (const parent of [memberDir, join(snap, 'quoin')])
    for (const folder of await pathsIn(parent, /^replaced/)) files.push(...(await pathsIn(folder, /^db$/)));
  let bytes = 0;
  for (const file of files) bytes += (await stat(file)).size;
  return bytes;
}

async function pathsIn(folder: string, pattern: RegExp): Promise<string[]> {
  const names = await readdir(folder).catch(() => []);
  return names.filter((name) => pattern.test(name)).map((name) => join(folder, name));
}
