/** The Lab under a real hand: slow presses on a running cluster, double clicks, a finger and the keyboard. */
import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { eventually, skipUnless } from '../../support/harness/index.ts';
import { LabBrowser, type LabOptions, type LabPage, labObstacle } from './page.ts';

const obstacle = labObstacle();
const skip = skipUnless(obstacle === undefined, obstacle ?? '');
/** The members move apart, or together, for this long. */
const MOVE_MS = 600;
const PHONE = { width: 390, height: 720, hasTouch: true };

let browser: LabBrowser;
before(async () => {
  if (skip === false) browser = await LabBrowser.start();
});
afterEach(() => browser?.closePages());
after(() => browser?.stop());

/** The opening cluster, whose leader is member 1, with all panels. */
async function runningLab(options: LabOptions = {}): Promise<LabPage> {
  const lab = await browser.open(options);
  await lab.until('member', 'data-role', 'leader');
  await lab.press('open-lab');
  return lab;
}

async function lesson(name: string, options: LabOptions = {}): Promise<LabPage> {
  const lab = await browser.open({ ...options, hash: `#lesson=${name}` });
  await lab.until('caption-bar', 'data-phase', 'ready');
  return lab;
}

const cutLinks = (lab: LabPage) => lab.page.locator('[data-testid="link"][data-cut="both"]');
const focused = (lab: LabPage) => lab.page.evaluate('document.activeElement.dataset.testid');

/** What a shared link must show again: the picture, and the exact places of the messages. */
async function view(lab: LabPage): Promise<unknown> {
  return [await lab.picture(), await lab.page.evaluate('__lab.session.now()')];
}

async function shared(lab: LabPage): Promise<LabPage> {
  const link = await lab.page.getByTestId('share-link').inputValue();
  const other = await browser.open({ hash: new URL(link).hash });
  await other.until('caption-bar', 'data-kind', 'shared');
  await other.fast();
  await other.until('caption-bar', 'data-ended', 'true');
  return other;
}

test('every press acts while the cluster runs, and Tab passes all buttons', { skip }, async () => {
  const lab = await runningLab();
  assert.equal(await lab.page.getByTestId('speed').inputValue(), '0.12');
  await lab.press(lab.member(2));
  for (const speed of ['0.2', '1', '20']) {
    await lab.page.getByTestId('speed').selectOption(speed);
    await lab.press('isolate');
    await cutLinks(lab).nth(3).waitFor({ state: 'attached' });
    await lab.press('heal');
    await cutLinks(lab).first().waitFor({ state: 'detached' });
  }
  await lab.page.getByTestId('speed').selectOption('1');
  await lab.page.getByTestId('crash').dblclick({ delay: 60 });
  await lab.goesOn();
  assert.equal(await lab.member(2).getAttribute('data-state'), 'down');
  assert.equal(await focused(lab), 'crash');
  for (let presses = 0; (await focused(lab)) !== 'toggle-link'; presses++) {
    assert.ok(presses < 20);
    await lab.page.keyboard.press('Tab', { delay: 30 });
  }
  await lab.close();
});

test('time waits for a press, such as one that holds the scrubber', { skip }, async () => {
  const lab = await runningLab();
  const { mouse } = lab.page;
  const scrubber = (await lab.page.getByTestId('scrubber').boundingBox())!;
  await mouse.move(scrubber.x + scrubber.width * 0.9, scrubber.y + scrubber.height / 2);
  await mouse.down();
  const held = await view(lab);
  await lab.page.waitForTimeout(400);
  assert.deepEqual(await view(lab), held);
  await mouse.up();
  await lab.goesOn();
  await lab.close();
});

test('a finger partitions the cluster, wherever its oval begins', { skip }, async () => {
  const lab = await runningLab(PHONE);
  for (let start = 0; start < 8; start++) {
    const [a, b] = [(await lab.member(3).boundingBox())!, (await lab.member(4).boundingBox())!];
    const centre = { x: (a.x + b.x + a.width) / 2, y: (a.y + b.y + a.height) / 2 };
    const oval = Array.from({ length: 17 }, (_, i) => (start / 8 + i / 16) * 2 * Math.PI).map((angle) => ({
      x: centre.x + Math.cos(angle) * (Math.abs(a.x - b.x) / 2 + 30),
      y: centre.y + Math.sin(angle) * 35,
    }));
    await lab.drag(oval);
    await lab.until('stage', 'data-groups', '2', 10_000);
    assert.equal(await cutLinks(lab).count(), 6);
    await lab.page.waitForTimeout(MOVE_MS);
    await lab.page.getByTestId('heal').tap();
    await lab.until('stage', 'data-groups', '1');
    await lab.page.waitForTimeout(MOVE_MS);
  }
  await lab.close();
});

test('a link ends on the picture that its sender saw', { skip }, async () => {
  const lab = await lesson('write');
  const compare = async () => {
    const seen = await view(lab);
    const other = await shared(lab);
    assert.deepEqual(await view(other), seen);
    await other.close();
    await lab.page.keyboard.press('Escape');
  };
  // The fifth card stops inside an event, between the commit and the response.
  for (let card = 0; card < 5; card++) {
    await lab.click('next');
    await lab.fast();
    await lab.settled();
  }
  await lab.press('open-share');
  await lab.page.getByTestId('share-what').selectOption('run');
  await compare();
  await lab.press('open-lab');
  await lab.press('put');
  for (let mark = 0; mark < 2; mark++) await lab.press('next-mark');
  await lab.press('open-share');
  assert.equal(await lab.page.getByTestId('share-what').inputValue(), 'run');
  await compare();
  await lab.press('play');
  await lab.goesOn();
  await lab.press('open-share');
  await compare();
  await lab.goesOn();
  await lab.close();
});

test('a card goes on after a dialog, and so does time after an intervention', { skip }, async () => {
  const lab = await lesson('crash');
  await lab.press('next');
  await lab.press('open-share');
  await lab.page.keyboard.press('Escape');
  await lab.until('caption-bar', 'data-phase', 'explained');
  await lab.press('back');
  await lab.until('caption-bar', 'data-phase', 'ready');
  const [opening, { member, term }] = [
    await lab.picture(),
    (await lab.members()).find(({ role }) => role === 'leader')!,
  ];
  await lab.member(member).press('Enter');
  await lab.press('crash');
  await lab.until('caption-bar', 'data-kind', 'free');
  await lab.fast();
  await lab.page.locator(`[data-role="leader"]:not([data-term="${term}"])`).waitFor();
  await lab.press('next');
  assert.equal(await lab.text('next'), 'Play');
  await lab.press('back');
  await lab.until('caption-bar', 'data-phase', 'ready');
  assert.deepEqual(await lab.picture(), opening);
  await lab.close();
});

test('the opening caption follows a crash by the keyboard or by a double click', { skip }, async () => {
  const lab = await browser.open();
  const restart = async () => {
    await lab.press('back');
    await lab.page.getByText('Five copies').waitFor();
    await lab.page.locator('[data-state="down"]').waitFor({ state: 'detached' });
  };
  await lab.until('member', 'data-role', 'leader');
  for (const key of ['1', 'c']) await lab.page.keyboard.press(key);
  await lab.page.getByText('No heartbeats').waitFor();
  await restart();
  await lab.page.getByTestId('next').dblclick({ delay: 60 });
  await lab.page.getByText('It asks the others').waitFor();
  await restart();
  for (const key of ['2', 'c']) await lab.page.keyboard.press(key);
  await lab.page.getByText('This cluster is yours').waitFor();
  await lab.close();
});

test('a double click on a member selects it, whatever the inspector moves or covers', { skip }, async () => {
  for (const open of [() => lesson('crash', { width: 1280, height: 800 }), () => runningLab(PHONE)]) {
    const lab = await open();
    const actions = () => lab.page.evaluate('__lab.session.script().actions.length');
    const before = await actions();
    for (const id of [1, 2, 3, 4, 5]) {
      await lab.member(id).dblclick({ delay: 60 });
      assert.deepEqual(await lab.page.evaluate('__lab.session.selection()'), { kind: 'member', id });
      assert.equal(await actions(), before);
      const isSheet = await lab.page.getByTestId('drawer-inspector').isVisible();
      await lab.press(isSheet ? 'drawer-inspector' : 'deselect');
    }
    await lab.page.keyboard.press('1');
    await lab.page.getByTestId('stage').click({ position: { x: 5, y: 5 }, delay: 100 });
    assert.equal(await lab.page.evaluate('__lab.session.selection()'), null);
    await lab.close();
  }
});

test('a refused change of members says why, until the next action', { skip }, async () => {
  const lab = await runningLab();
  await lab.fast();
  const addLearner = async () => {
    await lab.press('cluster-menu');
    await lab.press(lab.page.getByRole('button', { name: 'Add a learner' }));
  };
  await addLearner();
  await lab.until('member', 'data-role', 'learner');
  await addLearner();
  const notice = lab.page.getByTestId('change-refused');
  await notice.getByText('refuses another learner').waitFor();
  for (const key of ['4', 'c']) await lab.page.keyboard.press(key);
  await notice.waitFor({ state: 'detached' });
  await lab.close();
});

test('only the entry that opens a term is labelled with it', { skip }, async () => {
  const lab = await browser.open({ hash: '#gallery=learner' });
  await lab.fast();
  await lab.until('caption-bar', 'data-ended', 'true');
  const box = lab.page.locator('.log-box[data-member="1"][data-kind="empty"]').last();
  assert.equal(await box.innerText(), 'empty');
  assert.doesNotMatch((await box.getAttribute('title'))!, /new leader/);
  await lab.close();
});

test('another run keeps neither the place in the logs nor the link of the one before', { skip }, async () => {
  const lab = await browser.open({ hash: '#gallery=noProgress' });
  await lab.fast();
  await lab.until('caption-bar', 'data-ended', 'true');
  await lab.press('open-share');
  await lab.page.getByTestId('share-what').selectOption('run');
  const other = await shared(lab);
  await lab.close();
  await other.page.setViewportSize({ width: 900, height: 800 });
  await other.press('open-lab');
  await other.press('log.earlier');
  await other.press('open-new');
  await other.press('start');
  await eventually(() => other.page.evaluate<boolean>('location.hash === ""'));
  await other.press('open-partition');
  await other.until('caption-bar', 'data-phase', 'ready');
  const last = Math.max(...(await other.members()).map(({ last }) => last));
  assert.ok((await other.boxes()).some(({ index }) => index === last));
  await other.close();
});

test('the form for a new cluster explains what is wrong, and stays', { skip }, async () => {
  const lab = await runningLab();
  await lab.press('open-new');
  for (const [name, wrong, right, text] of [
    ['messageMs', '0', '1', /Message delay \(ms\) must be a whole number from 1 to 1000/],
    ['heartbeatMs', '600', '500', /at least two heartbeats/],
  ] as const) {
    await lab.page.locator(`[name="${name}"]`).fill(wrong);
    await lab.press('start');
    assert.match(await lab.text('new-problem'), text);
    await lab.page.locator(`[name="${name}"]`).fill(right);
  }
  await lab.press('start');
  await lab.until('foot', 'data-seed', '2');
  await lab.fast();
  await lab.until('member', 'data-role', 'leader');
  await lab.close();
});

test('in Chinese the results are Chinese, and an error of etcd is explained', { skip }, async () => {
  const lab = await runningLab({ language: 'zh-CN' });
  await lab.page.getByTestId('speed').selectOption('20');
  for (const name of ['read-linearizable', 'put', 'delete']) await lab.press(name);
  await lab.press(lab.member(2));
  await lab.press('isolate');
  await lab.page.getByTestId('via').selectOption('2');
  await lab.press('put');
  await lab.page.keyboard.press('Escape');
  await lab.until('operation', 'data-status', 'refused');
  await lab.press('play');
  const text = await lab.page.locator('.stage-place, .inspector-place').allTextContents();
  assert.equal(
    text
      .join()
      .replace(/hello|world|x/g, '')
      .match(/[a-z]+/gi),
    null,
  );
  await lab.press(lab.page.getByTestId('operation').first());
  assert.match(await lab.text('inspector'), /写入仍可能生效[\s\S]*(request timed out|deadline exceeded)/);
  await lab.close();
});

test('a page that cannot be drawn says so, and works after the reload that it advises', {
  skip,
}, async () => {
  const lab = await runningLab();
  await lab.page.evaluate(`Number.prototype.toFixed = () => { throw new Error('cannot draw'); }; undefined`);
  await lab.page.getByRole('alert').getByText('failed to draw').waitFor();
  await lab.page.reload();
  await lab.page.getByTestId('foot').waitFor();
  await lab.goesOn();
  await lab.close();
  assert.deepEqual(new Set(browser.errors.splice(0)), new Set(['Error: cannot draw']));
});

test('no page failed', { skip }, () => assert.deepEqual(browser.errors, []));
