/** The console in Chromium. Every page records its errors, policy violations and requests to other origins. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { type Browser, type BrowserContextOptions, chromium, type Locator, type Page } from 'playwright-core';
import {
  eventually,
  type MemberProcess,
  REPOSITORY_ROOT,
  skipUnless,
  WAIT_TIMEOUT_MS,
} from '../../support/harness/index.ts';
import { CHROMIUM_FLAGS, findChromium } from '../lab/page.ts';

export const CONSOLE_FLAG = '--listen-console-urls=http://127.0.0.1:0';

/** People hold a button for about this long, in which the page may change under the pointer. */
const PRESS_MS = 100;

export const PHONE = { viewport: { width: 390, height: 720 }, hasTouch: true, isMobile: true };

export const skipWithoutBrowser = skipUnless(
  findChromium() !== undefined && existsSync(join(REPOSITORY_ROOT, 'dist/console/index.html')),
  'needs chromium in the PATH and a built console (npm run build)',
);

export class ConsoleBrowser {
  readonly problems: string[] = [];
  readonly #browser: Browser;

  private constructor(browser: Browser) {
    this.#browser = browser;
  }

  static async start(): Promise<ConsoleBrowser> {
    return new ConsoleBrowser(
      await chromium.launch({ executablePath: findChromium()!, args: CHROMIUM_FLAGS }),
    );
  }

  /** Opens an address in a profile of its own. */
  async open(address: string, options: BrowserContextOptions = {}): Promise<Page> {
    const context = await this.#browser.newContext({
      viewport: { width: 1440, height: 900 },
      locale: 'en',
      reducedMotion: 'reduce',
      ...options,
    });
    context.setDefaultTimeout(WAIT_TIMEOUT_MS);
    return this.#watch(await context.newPage(), address);
  }

  /** Opens another tab in the profile of a page. */
  async openTab(beside: Page): Promise<Page> {
    return this.#watch(await beside.context().newPage(), beside.url());
  }

  async #watch(page: Page, address: string): Promise<Page> {
    page.on('pageerror', (error) => this.problems.push(String(error.stack)));
    page.on('dialog', (dialog) => this.problems.push(`a script opened a dialog: ${dialog.message()}`));
    page.on(
      'console',
      (message) => /Content Security|Trusted/.test(message.text()) && this.problems.push(message.text()),
    );
    page.on(
      'request',
      (request) => request.url().includes(new URL(address).host) || this.problems.push(request.url()),
    );
    await page.goto(address);
    return page;
  }

  close(): Promise<void> {
    return this.#browser.close();
  }
}

/** The newest link in a member's log. */
export function linkOf(member: MemberProcess): Promise<string> {
  return eventually(() => [...member.log.matchAll(/"link":"([^"]+)"/g)].at(-1)![1]!);
}

/** Runs `quoinctl console` until it is killed. */
export function serveConsole(...flags: string[]): Promise<{ link: string; process: ChildProcess }> {
  return serveConsoleWith([], flags);
}

export async function serveConsoleWith(nodeFlags: readonly string[], flags: readonly string[]) {
  const child = spawn(process.execPath, [
    ...nodeFlags,
    join(REPOSITORY_ROOT, 'bin/quoinctl'),
    'console',
    ...flags,
  ]);
  process.once('exit', () => child.kill('SIGKILL'));
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
  const link = await eventually(() => /^Console: (\S+)\n/m.exec(output)?.[1] ?? assert.fail(output));
  return { link, process: child };
}

export async function visit(page: Page, fragment: string): Promise<void> {
  await page.getByRole('navigation').waitFor();
  await page.evaluate(`location.hash = ${JSON.stringify(fragment)}`);
}

export async function sees(within: Page | Locator, text: string | RegExp): Promise<void> {
  await within.getByText(text).filter({ visible: true }).first().waitFor();
}

export function press(within: Page | Locator, name: string): Promise<void> {
  return within.getByRole('button', { name, exact: true }).first().click({ delay: PRESS_MS });
}

/** Both clicks land on the same spot, whatever is there by the time of the second. */
export async function doubleClick(page: Page, target: Locator): Promise<void> {
  await target.hover();
  for (const clickCount of [1, 2]) {
    await page.mouse.down({ clickCount });
    await page.waitForTimeout(PRESS_MS / 2);
    await page.mouse.up({ clickCount });
    await page.waitForTimeout(PRESS_MS);
  }
}

/** Holds back the page's next call of this name until the returned function is called. */
export async function hold(page: Page, name: string): Promise<() => void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  await page.route(`**/api/${name}`, (route) => promise.then(() => route.continue()), { times: 1 });
  return resolve;
}

export async function logIn(page: Page, name: string, password: string): Promise<void> {
  await page.getByLabel('User').fill(name);
  await page.getByLabel('Password').fill(password);
  await press(page, 'Log in');
  await page.getByRole('button', { name: 'Log out' }).waitFor();
}

const AXE = createRequire(import.meta.url).resolve('axe-core/axe.min.js');

/** Fails on serious and critical findings of axe. */
export async function checkAccessibility(page: Page, name: string): Promise<void> {
  if (!(await page.evaluate('"axe" in window'))) await page.evaluate(readFileSync(AXE, 'utf8'));
  const found =
    await page.evaluate(`axe.run({ preload: false, resultTypes: ['violations'] }).then(({ violations }) => violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .map(({ id, nodes }) => id + ': ' + nodes[0].html + ' ' + nodes[0].failureSummary))`);
  assert.deepEqual(found, [], name);
}

/** Checks a state with axe, and saves pictures of it if QUOIN_SCREENSHOTS names a folder. */
export async function inspect(page: Page, name: string): Promise<void> {
  const folder = process.env['QUOIN_SCREENSHOTS'];
  if (folder === undefined) return checkAccessibility(page, name);
  const current = await page.evaluate<string>('document.documentElement.lang');
  // A script can reach the switch behind an open dialog.
  const speak = (language: string) => page.getByTestId(`language-${language}`).dispatchEvent('click');
  for (const [width, height] of [
    [390, 664],
    [1440, 900],
  ] as const) {
    await page.setViewportSize({ width, height });
    for (const [language, colorScheme] of [
      ['en', 'dark'],
      ['zh-CN', 'light'],
      ['en', 'light'],
    ] as const) {
      await Promise.all([speak(language), page.emulateMedia({ colorScheme })]);
      await page.screenshot({
        path: join(folder, `${name}-${width}-${language}-${colorScheme}.png`),
        animations: 'disabled',
        caret: 'initial',
      });
    }
  }
  await speak(current);
  await checkAccessibility(page, name);
}
