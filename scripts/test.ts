// Installs and builds what the selected tests need, then runs them. tests/README.md describes the tiers.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import {
  buildStalePages,
  ensureBuilt,
  ensureInstalled,
  lastEditMs,
  root,
  useCompileCache,
} from './prepare.ts';
import { CONCURRENCY, isUnhooked, runBatches, type TestFile } from './test-batches.ts';
import { needsBundles, needsOwnProcess, selectTests, tierOf } from './test-files.ts';

const USAGE = `npm test              the quick and smoke tiers
npm test -- PART...   the tests of any tier whose path contains one of the strings
  --quick, --slow     that tier, in addition to any PART
  --all               every test unless a PART or a tier is given; also builds the pages
  --skip-slow         leaves out the slow tier
  --except PART       leaves out the files whose path contains the string
  --name REGEXP       only the tests with such a name
  --watch             runs again after each edit
  --list              prints the files instead of running them`;

/** Starting a process and loading the modules takes longer than most quick tests, so this many files share one. */
const QUICK_BATCH_FILES_MAX = 30;
/** Other files share less, and only if there are so many that no processor becomes idle early. */
const BATCH_FILES_MAX = 4;
const BATCHES_MIN = 4 * CONCURRENCY;
const WATCH_POLL_MS = 300;

function readArguments() {
  const bool = { type: 'boolean' } as const;
  const options = {
    except: { type: 'string', multiple: true },
    name: { type: 'string' },
    ...{ quick: bool, slow: bool, all: bool, 'skip-slow': bool, watch: bool, list: bool },
  } as const;
  try {
    return parseArgs({ options, allowPositionals: true });
  } catch (error) {
    console.error(`${(error as Error).message.split('. ')[0]}.\n\n${USAGE}`);
    process.exit(2);
  }
}

/** Polls, because fs.watch loses track of a file that an editor replaces. */
async function watch(): Promise<never> {
  const words = process.argv.slice(1).filter((word) => word !== '--watch');
  for (;;) {
    const testedMs = lastEditMs();
    spawnSync(process.execPath, words, { stdio: 'inherit' });
    console.log('Waiting for an edit. Press Ctrl-C to stop.');
    while (lastEditMs() === testedMs) await sleep(WATCH_POLL_MS);
  }
}

/** Builds as little as the files need. */
function prepare(files: readonly string[], buildsPages: boolean): void {
  ensureInstalled();
  useCompileCache();
  if (files.some(needsBundles)) ensureBuilt();
  if (buildsPages && !buildStalePages()) process.exit(1);
  // The variable also reaches the processes and threads that a test starts.
  const poison = JSON.stringify(join(root, 'tests/support/poison.cjs'));
  process.env['NODE_OPTIONS'] = `${process.env['NODE_OPTIONS'] ?? ''} --require=${poison}`;
}

function split(tests: readonly TestFile[], sizeMax: number, countMin: number): TestFile[][] {
  const size = Math.min(sizeMax, Math.ceil(tests.length / countMin));
  const batches = [];
  for (let at = 0; at < tests.length; at += size) batches.push(tests.slice(at, at + size));
  return batches;
}

function batchesOf(files: readonly string[]): TestFile[][] {
  const tests = files.map((name) => ({ name, path: join(root, name) }));
  const alone = tests.filter(({ name, path }) => needsOwnProcess(name) || isUnhooked(path));
  const quick = tests.filter((test) => !alone.includes(test) && tierOf(test.name) === 'quick');
  const others = tests.filter((test) => !alone.includes(test) && !quick.includes(test));
  return [
    ...alone.map((test) => [test]),
    ...split(others, BATCH_FILES_MAX, BATCHES_MIN),
    ...split(quick, QUICK_BATCH_FILES_MAX, CONCURRENCY),
  ];
}

const { values: flags, positionals: parts } = readArguments();
const files = selectTests(parts, flags);
// After a file is renamed, a list of parts must not silently run less.
const unmatched = parts.length > 1 ? parts.filter((part) => selectTests([part], {}).length === 0) : [];
if (files.length === 0 || unmatched.length > 0) {
  console.error(`${['No test matches', ...unmatched].join(' ')}.`);
  process.exitCode = 1;
} else if (flags.list) {
  console.log(files.join('\n'));
} else if (flags.watch) {
  await watch();
} else {
  const checksSkips = process.env['QUOIN_LISTED_SKIPS_ONLY'] === '1';
  // Tests start test runs of their own, in other folders.
  delete process.env['QUOIN_LISTED_SKIPS_ONLY'];
  const options = { cwd: root, checksSkips, namePattern: flags.name };
  prepare(files, flags.all === true);
  process.exitCode = runBatches(batchesOf(files), options) ? 0 : 1;
}
