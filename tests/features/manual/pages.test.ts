/** Follows the manual's pages as a reader would, and compares what their commands print with what the pages show. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { findInPath, REPOSITORY_ROOT, skipUnless, skipWithoutServer } from '../../support/harness/index.ts';
import { Machines, type Step, stepsOf } from './machines.ts';

const DOCS = join(REPOSITORY_ROOT, 'docs');
const read = (page: string): Step[] => stepsOf(readFileSync(join(DOCS, page), 'utf8'));

const stop = (host: string): Step => ({ host, command: 'systemctl stop quoin', output: '' });
const START_AGAIN = read('guides/cluster.md').slice(0, 3);
const READ_AGAIN = { host: 'a', command: 'quoinctl get greeting', output: 'greeting\nhello' };

/** Pages that continue on the same machines, with the steps that a page describes in words. */
const JOURNEYS: readonly (readonly (string | Step)[])[] = [
  ['tutorials/quick-start.md'],
  ['guides/curl.md'],
  ['concepts/guarantees.md', 'guides/authentication.md', 'contributing/bug-reports.md'],
  ['guides/tls.md'],
  ['guides/cluster.md', 'guides/monitor.md', 'guides/disk-space.md', 'guides/members.md'],
  [
    'guides/cluster.md',
    'guides/snapshots.md',
    ...START_AGAIN,
    READ_AGAIN,
    stop('b'),
    stop('c'),
    'guides/lost-quorum.md',
  ],
];

const missing = ['bash', 'curl', 'openssl'].find((program) => findInPath(program) === undefined);
const skip = skipUnless(missing === undefined, `${missing} is not installed`) || skipWithoutServer('quoin');

for (const journey of JOURNEYS) {
  const pages = journey.filter((part) => typeof part === 'string');
  test(`the commands of ${pages.join(', ')} print what is shown`, { skip }, async (t) => {
    const machines = await Machines.make();
    t.after(() => machines.close());
    for (const part of journey)
      for (const step of typeof part === 'string' ? read(part) : [part]) await machines.follow(step);
  });
}

test('every page with commands and their output is followed, here or by the test of how-it-works', () => {
  const pages = readdirSync(DOCS, { recursive: true, encoding: 'utf8' }).filter(
    (page) => page.endsWith('.md') && !page.includes('how-it-works') && read(page).length > 0,
  );
  const followed = new Set(JOURNEYS.flat().filter((part) => typeof part === 'string'));
  assert.deepEqual(pages.sort(), [...followed].sort());
});
