/** Checks `round-trip.pml` with Spin. The design must hold, each mutant must fail, and each witness must be found. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { findInPath, REPOSITORY_ROOT, removeDir, skipUnless, tempDir } from '../../support/harness/index.ts';

/** The model's macros. It explains each of them, and has the defaults. */
type Settings = Readonly<Record<string, string | number | boolean>>;

const MODEL = join(REPOSITORY_ROOT, 'tests/simulated/model/round-trip.pml');
const skip = skipUnless(
  ['spin', 'gcc'].every((name) => findInPath(name) !== undefined),
  'there is no spin or no gcc in the PATH',
);

const voters = (...members: number[]): number => members.reduce((set, member) => set | (1 << member), 0);

const FEWER_DELAYS = { SLOW_DISKS: false, SLOW_RESPONSES: false };
const ONE_TERM = { TERMS: 1 };
const ELECTION = { SLOW_RESPONSES: false };
const SHORT_LOG = { ENTRIES: 1 };
const OVERLAP = { ...FEWER_DELAYS, TERMS: 1, READS: 2 };
const FOURTH_VOTER = { ...FEWER_DELAYS, TERMS: 1, NEW_VOTERS: voters(0, 1, 2, 3) };
const REMOVED_FOLLOWER = { ...FEWER_DELAYS, NEW_VOTERS: voters(0, 1) };

const CONFIGURATIONS: Record<string, Settings> = {
  'one term': ONE_TERM,
  'an election': ELECTION,
  'an election with every delay': SHORT_LOG,
  'two elections': { TERMS: 3, READS: 0, SLOW_DISKS: false },
  'overlapping reads': OVERLAP,
  'a fourth voter': FOURTH_VOTER,
  'a third voter': { ...FEWER_DELAYS, OLD_VOTERS: voters(0, 1), NEW_VOTERS: voters(0, 1, 2) },
  'a removed follower': REMOVED_FOLLOWER,
  'a removed leader': { ...FEWER_DELAYS, NEW_VOTERS: voters(1, 2) },
};

/** Each mutant stays within the bounds of a configuration in which the design holds. */
const MUTANTS: [mutant: string, property: string, bounds: Settings][] = [
  ['NO_GUARD_ON_READS', 'readIsFresh', ONE_TERM],
  ['NO_WAIT_FOR_REPORTS', 'readIsFresh', ONE_TERM],
  ['ANY_RESPONSE_IS_A_REPORT', 'readIsFresh', ONE_TERM],
  ['REPORT_NAMES_COMMIT_INDEX', 'readIsFresh', ONE_TERM],
  ['ANNOUNCE_BEFORE_DURABLE', 'commitsSurvive', { ...ELECTION, READS: 0 }],
  ['COMMIT_BEFORE_DURABLE', 'commitsSurvive', { ...ELECTION, READS: 0 }],
  ['ANNOUNCE_DURING_CHANGE', 'readIsFresh', FOURTH_VOTER],
  ['REQUEST_OF_ANY_TERM', 'readIsFresh', SHORT_LOG],
  ['RESPONSE_SERVES_LATER_READS', 'readIsFresh', OVERLAP],
  ['TENTATIVE_INDEX_USED_AT_ONCE', 'readIsCommitted', ONE_TERM],
];

const WITNESSES: Record<string, Settings> = {
  EARLY_COMMIT: ONE_TERM,
  TENTATIVE_READ: ONE_TERM,
  READ_BELOW_ITS_INDEX: ONE_TERM,
  EARLIER_READ_SERVED: OVERLAP,
  SECOND_LEADER: ELECTION,
  APPLIED_CHANGE: REMOVED_FOLLOWER,
};

/** Builds the verifier, runs it, and returns its report. Only a large search repays an optimized build. */
async function search(t: TestContext, settings: Settings, optimization: '-O0' | '-O1'): Promise<string> {
  const cwd = tempDir('model');
  t.after(() => removeDir(cwd));
  const run = async (program: string, ...args: string[]) =>
    (await promisify(execFile)(program, args, { cwd, signal: t.signal })).stdout;
  await run('spin', ...Object.entries(settings).map(([name, value]) => `-D${name}=${value}`), '-a', MODEL);
  await run('gcc', optimization, '-w', '-DSAFETY', '-DNOREDUCE', '-DMEMLIM=2048', '-o', 'pan', 'pan.c');
  return run(join(cwd, 'pan'), '-n', '-m100000', optimization === '-O0' ? '-w20' : '-w24');
}

/** The verifier reports no errors even if it has run out of memory or depth, so this rules those out too. */
async function assertHolds(t: TestContext, settings: Settings): Promise<void> {
  const report = await search(t, settings, '-O1');
  assert.match(report, /^Full statespace search for:/m);
  assert.match(report, /assertion violations\s+\+/);
  assert.match(report, /, errors: 0$/m);
  assert.doesNotMatch(report, /Search not completed|max search depth too small|MEMLIM|out of memory/);
  const states = Number(/(\S+) states, stored/.exec(report)?.[1]);
  assert.ok(states > 10_000, report);
  t.diagnostic(`${states} states in ${/elapsed time (\S+)/.exec(report)?.[1]} s`);
}

async function assertViolates(t: TestContext, settings: Settings, property: string): Promise<void> {
  assert.match(await search(t, settings, '-O0'), new RegExp(`assertion violated ${property} `));
}

describe('the model of one round trip', { skip }, () => {
  for (const [name, bounds] of Object.entries(CONFIGURATIONS))
    test(`the design holds with ${name}`, (t) => assertHolds(t, bounds));

  for (const [MUTANT, property, bounds] of MUTANTS)
    test(`${MUTANT} violates ${property}`, (t) => assertViolates(t, { ...bounds, MUTANT }, property));

  test('REPORT_NAMES_COMMIT_INDEX is harmless without restarts', (t) =>
    assertHolds(t, { ...ONE_TERM, MUTANT: 'REPORT_NAMES_COMMIT_INDEX', RESTARTS: false }));

  for (const [WITNESS, bounds] of Object.entries(WITNESSES))
    test(`${WITNESS} is reachable`, (t) => assertViolates(t, { ...bounds, WITNESS }, 'neverHappens'));
});
