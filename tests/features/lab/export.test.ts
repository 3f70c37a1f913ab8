/** `npm run lab:export` makes a folder that any host can serve below any path, and other pages may frame. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { linksOf } from '../../support/fixtures/lab-links.ts';
import { REPOSITORY_ROOT } from '../../support/harness/index.ts';
import { LabBrowser, labObstacle } from './page.ts';

const obstacle = labObstacle();
const skip = obstacle ?? false;
const SCRIPT = join(REPOSITORY_ROOT, 'scripts', 'lab-export.ts');
const run = (...words: string[]) => spawnSync(process.execPath, [SCRIPT, ...words], { encoding: 'utf8' });

let folder: string;
let browser: LabBrowser | undefined;
before(() => {
  folder = mkdtempSync(join(tmpdir(), 'quoin-lab-export-'));
});
after(async () => {
  await browser?.stop();
  rmSync(folder, { recursive: true, force: true });
});

test('a folder with other files is left alone', () => {
  const taken = join(folder, 'taken');
  mkdirSync(taken);
  writeFileSync(join(taken, 'thesis.tex'), '');
  const { status, stderr } = run(taken);
  assert.equal(status, 1);
  assert.match(stderr, /thesis\.tex/);
  assert.equal(run(join(taken, 'thesis.tex')).status, 1);
  assert.equal(run('--help').status, 2);
});

test('the exported page plays in a frame of another page, below a path', { skip }, async () => {
  const site = join(folder, 'site');
  const target = join(site, 'courses', 'raft lab');
  const { status, stderr } = run(target);
  assert.equal(status, 0, stderr);
  assert.ok(existsSync(join(target, 'index.html')));
  assert.match(readFileSync(join(target, 'README.txt'), 'utf8'), /embed/);
  assert.match(readFileSync(join(target, 'THIRD-PARTY-LICENSES.txt'), 'utf8'), /solid-js .*Copyright/s);
  assert.doesNotMatch(
    readFileSync(join(target, 'index.html'), 'utf8'),
    /(src|href)="\//,
    'all addresses are relative',
  );
  const frame = '<iframe src="courses/raft%20lab/?embed#lesson=write" width="740" height="360"></iframe>';
  writeFileSync(join(site, 'index.html'), `<!doctype html><h1>Lecture 7</h1>${frame}`);
  browser = await LabBrowser.start(site);
  const page = await browser.blank();
  await page.goto(browser.origin);
  const lab = page.frameLocator('iframe');
  await lab.locator('[data-testid="caption-bar"][data-phase="ready"]').waitFor();
  await lab.getByTestId('next').click();
  await lab.locator('[data-testid="caption-bar"][data-phase="explained"]').waitFor();
  const [, link] = linksOf('0.9')[0]!;
  await page.goto(`${browser.origin}/courses/raft%20lab/?embed#${link}`);
  await page.locator('[data-testid="caption-bar"][data-kind="shared"]').waitFor();
  assert.match(readFileSync(join(target, 'THIRD-PARTY-LICENSES.txt'), 'utf8'), /solid-js .*Copyright/s);
  assert.equal(run(target).status, 0, 'an earlier export can be replaced');
  assert.deepEqual(browser.errors, []);
});
