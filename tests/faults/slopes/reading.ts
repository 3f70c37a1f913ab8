/** What a process holds after its garbage has been collected. */
import { existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { eventually, tempDir } from '../../support/harness/index.ts';

export const MEASURES = [
  'heap',
  'buffers',
  'malloc',
  'descriptors',
  'threads',
  'mappings',
  'files',
  'disk',
] as const;
export type Measure = (typeof MEASURES)[number];
/** `heap`, `buffers`, `malloc` and `disk` are bytes. `malloc` excludes the buffers. */
export type Reading = Readonly<Record<Measure, number>>;

export interface Subject {
  readonly name: string;
  readonly pid: number;
  readonly dataDir?: string;
}

let folder: string | undefined;

/** Why the probe cannot work on this system, if so. */
export function probeObstacle(): string | undefined {
  const { header } = process.report.getReport() as { header: { glibcVersionRuntime?: string } };
  const hasMallinfo = (header.glibcVersionRuntime ?? '0').localeCompare('2.33', 'en', { numeric: true }) >= 0;
  return hasMallinfo ? undefined : 'the probe needs Linux with glibc 2.33 or later';
}

/** The environment of a process that can be measured. `preloads` are further files of this folder. */
export function probeEnv(...preloads: string[]): Record<string, string> {
  folder ??= tempDir('readings');
  const options = ['probe.ts', ...preloads].map(
    (file) => `--require ${JSON.stringify(fileURLToPath(new URL(file, import.meta.url)))}`,
  );
  return { SLOPES_READINGS: folder, NODE_OPTIONS: [process.env['NODE_OPTIONS'] ?? '', ...options].join(' ') };
}

/** The size of each file. The log's segments count as empty, because they are allocated ahead and double up to 64 MiB. */
function sizesIn(path: string): number[] {
  try {
    const stats = statSync(path);
    if (!stats.isDirectory()) return [stats.size];
    const sizes = readdirSync(path).flatMap((name) => sizesIn(join(path, name)));
    return basename(path) === 'wal' ? sizes.fill(0) : sizes;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}

export async function takeReading({ name, pid, dataDir }: Subject): Promise<Reading> {
  const path = join(folder!, `${pid}`);
  const assertAlive = (): void => {
    if (!existsSync(`/proc/${pid}`)) throw new Error(`${name} has ended`);
  };
  assertAlive();
  process.kill(pid, 'SIGUSR2');
  const isWritten = (): boolean => {
    assertAlive();
    return existsSync(path);
  };
  await eventually(isWritten, { pollMs: 25, details: () => `the probe in ${name} does not respond` });
  const memory: Pick<Reading, 'heap' | 'buffers' | 'malloc'> = JSON.parse(readFileSync(path, 'utf8'));
  rmSync(path);
  const sizes = dataDir === undefined ? [] : sizesIn(dataDir);
  return {
    ...memory,
    descriptors: readdirSync(`/proc/${pid}/fd`).length,
    threads: readdirSync(`/proc/${pid}/task`).length,
    // Only those of files: the others are mostly the pages of the heap.
    mappings: readFileSync(`/proc/${pid}/maps`, 'utf8').match(/ \//g)!.length,
    files: sizes.length,
    disk: sizes.reduce((sum, size) => sum + size, 0),
  };
}
