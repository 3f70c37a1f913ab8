// Runs batches of test files, each in one process.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir, totalmem } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Outcomes } from './test-outcomes.ts';

export interface TestFile {
  readonly name: string;
  readonly path: string;
}

type Batch = readonly TestFile[];

interface RunOptions {
  readonly cwd: string;
  readonly namePattern?: string | undefined;
  readonly exitTimeoutMs?: number;
  /** If true, each skipped test needs a reason from tests/skips.json. */
  readonly checksSkips?: boolean;
}

/** A test that waits this long fails. The longest one takes a few minutes. */
const TIMEOUT_MS = 15 * 60_000;

/** The runner's timeout does not cover a process that a leaked server or socket keeps alive after its tests. */
const EXIT_TIMEOUT_MS = 120_000;

const GIBIBYTES = Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY) / 2 ** 30;

/**
 * Many tests wait for clocks and disks, so three batches keep two processors busy. Each may need a gibibyte for its
 * members, and several of the harness's blocks of ports.
 */
export const CONCURRENCY = Math.ceil(Math.min(1.5 * availableParallelism(), GIBIBYTES, 24));

const { skips }: { skips: { reason: string }[] } = JSON.parse(
  readFileSync(new URL('../tests/skips.json', import.meta.url), 'utf8'),
);
const quote = JSON.stringify;
const namesOf = (batch: Batch): string => batch.map(({ name }) => name).join(', ');

/** Simulations must run before the runner has started a test in their process. Scenarios do so through a fixture. */
export const isUnhooked = (path: string): boolean =>
  basename(dirname(path)) === 'scenarios' || readFileSync(path, 'utf8').includes('unhooked-test');

function programOf(batch: Batch, exitTimeoutMs: number): string {
  const alone = `await import(${quote(pathToFileURL(batch[0].path))});`;
  const timed = `import { printCpuTimeAtExit } from ${quote(new URL('./test-cpu-time.ts', import.meta.url))};
printCpuTimeAtExit(${quote(batch.map(({ name }) => name))});
`;
  if (isUnhooked(batch[0].path)) return timed + alone;
  const suites = batch.map(
    ({ name, path }) => `describe(${quote(name)}, () => void require(${quote(path)}));`,
  );
  return `${timed}import { createRequire } from 'node:module';
import { after, describe } from 'node:test';
const require = createRequire(import.meta.url);
let isLoaded = false;
after(() => {
  if (!isLoaded) return;
  setTimeout(() => {
    console.error('%s left these open: %s', ${quote(namesOf(batch))}, process.getActiveResourcesInfo().join());
    process.exit(1);
  }, ${exitTimeoutMs}).unref();
});
${batch.length === 1 ? alone : suites.join('\n')}
isLoaded = true;
`;
}

function run(
  batches: readonly Batch[],
  { cwd, namePattern, exitTimeoutMs = EXIT_TIMEOUT_MS }: RunOptions,
): Outcomes & { hasPassed: boolean } {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'quoin-tests-')));
  try {
    const files = batches.map((batch, i) => {
      const file = join(folder, `${String(i).padStart(3, '0')}-${basename(batch[0].path)}.mjs`);
      writeFileSync(file, programOf(batch, exitTimeoutMs));
      return file;
    });
    const report = join(folder, 'outcomes.json');
    writeFileSync(report, '');
    const flags = [
      `--test-concurrency=${CONCURRENCY}`,
      `--test-timeout=${TIMEOUT_MS}`,
      ...(namePattern === undefined ? [] : [`--test-name-pattern=${namePattern}`]),
      '--test-reporter=spec',
      '--test-reporter-destination=stdout',
      `--test-reporter=${new URL('./test-outcomes.ts', import.meta.url)}`,
      `--test-reporter-destination=${report}`,
    ];
    // One batch of unit tests is faster without a process that supervises it.
    if (files.length > 1 || batches[0].some(({ name }) => name.startsWith('tests/'))) flags.unshift('--test');
    const { status } = spawnSync(process.execPath, [...flags, ...files], { cwd, stdio: 'inherit' });
    // A runner that was killed writes no report.
    const { passed = 0, skipped = [] } = JSON.parse(readFileSync(report, 'utf8') || '{}');
    return { hasPassed: status === 0, passed, skipped };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function hasUnlistedSkips({ skipped }: Outcomes): boolean {
  const unlisted = skipped.filter((each) => !skips.some(({ reason }) => each.reason.includes(reason)));
  for (const { name, reason } of unlisted)
    console.log(`Skipped, but not listed in tests/skips.json: "${name}" (${reason})`);
  return unlisted.length > 0;
}

/** Returns true if all tests pass. */
export function runBatches(batches: readonly Batch[], options: RunOptions): boolean {
  const result = run(batches, options);
  if (options.checksSkips && hasUnlistedSkips(result)) return false;
  if (result.hasPassed && options.namePattern !== undefined && result.passed === 0) {
    console.error(`No test with a name like "${options.namePattern}" has run.`);
    return false;
  }
  return result.hasPassed;
}
