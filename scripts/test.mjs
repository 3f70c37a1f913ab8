// Installs and builds if needed, then runs tests. tests/tiers.json assigns them to tiers.
//
//   npm test                     the tests that need only Node.js, without the slow ones
//   npm test -- PART...          the tests of any tier whose path contains one of the strings
//   --quick, --slow              that tier, in addition to any PART
//   --all                        every test unless a PART is given; also builds the pages
//   --skip-slow                  leaves out the slow tier
//   --list                       prints the files instead of running them
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { buildStalePages, ensureBuilt, ensureInstalled, root } from './prepare.mjs';
import { isUnhooked, runBatches } from './test-batches.mjs';

const FLAGS = ['--quick', '--slow', '--all', '--skip-slow', '--list'];
const flags = new Set(process.argv.slice(2).filter((word) => word.startsWith('-')));
const parts = process.argv.slice(2).filter((word) => !flags.has(word));
const unknown = [...flags].find((flag) => !FLAGS.includes(flag));
if (unknown !== undefined) {
  console.error(`Unknown flag ${unknown}. The flags are ${FLAGS.join(', ')}.`);
  process.exit(2);
}

ensureInstalled();
ensureBuilt();
if (flags.has('--all') && !buildStalePages()) process.exit(1);

const tiers = JSON.parse(readFileSync(join(root, 'tests', 'tiers.json'), 'utf8'));

const isInTier = (source, tier) => tiers[tier].some((start) => source.startsWith(start));
const isQuick = (source) => isInTier(source, 'quick') && !isInTier(source, 'notQuick');

function isSelected(source) {
  const isIn = (tier) => isInTier(source, tier);
  if (flags.has('--skip-slow') && isIn('slow')) return false;
  // A filter may leave out the group: `tests/lab` is `tests/features/lab`.
  const withoutGroup = source.replace(/^(src|tests)\/\w+\//, '$1/');
  if (parts.some((part) => source.includes(part) || withoutGroup.includes(part))) return true;
  if (flags.has('--slow') && isIn('slow')) return true;
  if (flags.has('--quick') && isQuick(source)) return true;
  if (parts.length > 0 || flags.has('--slow') || flags.has('--quick')) return false;
  return flags.has('--all') || !(isIn('slow') || isIn('system'));
}

function testsBelow(folder) {
  const found = [];
  if (!existsSync(folder)) return found;
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) found.push(...testsBelow(path));
    else if (entry.name.endsWith('.test.js')) found.push(path);
  }
  return found;
}

const sourceOf = (path) => relative(join(root, 'dist'), path).replace(/\\/g, '/').replace(/\.js$/, '.ts');
const files = ['src', 'tests', 'bench', 'scripts', 'web']
  .flatMap((name) => testsBelow(join(root, 'dist', name)))
  // A test whose source was deleted must not run from the build directory.
  .filter((path) => existsSync(join(root, sourceOf(path))))
  .filter((path) => isSelected(sourceOf(path)));
if (files.length === 0) {
  console.error('No test matches.');
  process.exit(1);
}
if (flags.has('--list')) {
  console.log(files.map(sourceOf).join('\n'));
  process.exit(0);
}

/** Starting a process and loading the modules takes longer than most quick tests, so this many files share one. */
const QUICK_BATCH_FILES = 30;
/** Other files share less, and only if there are so many that no processor becomes idle early. */
const BATCH_FILES_MAX = 4;
const BATCHES_MIN = 12;

const canShare = (path) => !isInTier(sourceOf(path), 'ownProcess') && !isUnhooked(path);

function batchesOf(paths, size) {
  const batches = [];
  for (let at = 0; at < paths.length; at += size)
    batches.push(paths.slice(at, at + size).map((path) => ({ name: sourceOf(path), path })));
  return batches;
}

const alone = files.filter((path) => !canShare(path));
const quick = files.filter((path) => !alone.includes(path) && isQuick(sourceOf(path)));
const others = files.filter((path) => !alone.includes(path) && !quick.includes(path));
const batches = [
  ...batchesOf(alone, 1),
  ...batchesOf(others, Math.min(BATCH_FILES_MAX, Math.ceil(others.length / BATCHES_MIN))),
  ...batchesOf(quick, QUICK_BATCH_FILES),
];

const checksSkips = process.env.QUOIN_LISTED_SKIPS_ONLY === '1';
const retries = process.env.QUOIN_RETRY_TESTS === '1';
// Tests start test runs of their own, in other folders.
delete process.env.QUOIN_LISTED_SKIPS_ONLY;
delete process.env.QUOIN_RETRY_TESTS;
process.exitCode = runBatches(batches, { cwd: root, checksSkips, retries }) ? 0 : 1;
