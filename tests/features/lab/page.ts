/**
 * The Lab as its reader has it: the built bundle behind a server that allows what `quoin` allows, in a real browser.
 * Tests that need it are skipped with a reason where there is no Chromium or no bundle.
 */
import { existsSync, readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join, normalize } from 'node:path';
import { type Browser, type BrowserContext, chromium, type Locator, type Page } from 'playwright-core';
import { eventually, findInPath, REPOSITORY_ROOT } from '../../support/harness/index.ts';

const BUNDLE = join(REPOSITORY_ROOT, 'dist', 'lab');

const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
};

/** Nothing leaves the machine, and nothing is drawn by a graphics card. */
export const CHROMIUM_FLAGS = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

/** Playwright's default of 30 s is too short for a browser that draws in software beside other tests. */
const ACTION_TIMEOUT_MS = 120_000;

export type Language = 'en' | 'zh-CN';

/** `QUOIN_CHROMIUM` names one that is not in the PATH. */
export function findChromium(): string | undefined {
  return process.env['QUOIN_CHROMIUM'] ?? findInPath('chromium') ?? findInPath('google-chrome');
}

/** Why the page cannot be tested here; undefined if it can. */
export function labObstacle(): string | undefined {
  if (findChromium() === undefined) return 'there is no chromium in the PATH';
  if (!existsSync(join(BUNDLE, 'index.html'))) return 'the Lab is not built: npm run build';
  return undefined;
}

export interface LabOptions {
  /** The page's address on another server, without the last slash. */
  readonly base?: string;
  readonly language?: Language;
  /** The end of the page's address, with its `#` or `?`. */
  readonly hash?: string;
  readonly width?: number;
  readonly height?: number;
  readonly reducedMotion?: boolean;
  readonly hasTouch?: boolean;
  readonly theme?: 'light' | 'dark';
}

/** A server and a browser for one test file. */
export class LabBrowser {
  readonly #server: Server;
  readonly #browser: Browser;
  readonly origin: string;
  /** Requests that went elsewhere, and errors of the pages: both stay empty. */
  readonly foreign: string[] = [];
  readonly errors: string[] = [];

  private constructor(server: Server, browser: Browser) {
    this.#server = server;
    this.#browser = browser;
    this.origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  /** `folder`: what is served instead of the bundle, as a plain host does it, without a policy. */
  static async start(folder = BUNDLE): Promise<LabBrowser> {
    const server = createServer((request, response) => {
      const path = normalize(decodeURIComponent(new URL(request.url ?? '/', 'http://lab').pathname));
      const file = join(folder, path.endsWith('/') ? `${path}index.html` : path);
      if (!file.startsWith(folder) || !existsSync(file)) {
        response.writeHead(404).end();
        return;
      }
      response.writeHead(200, {
        'content-type': TYPES[extname(file)] ?? 'application/octet-stream',
        ...(folder === BUNDLE && { 'content-security-policy': "default-src 'self'" }),
      });
      response.end(readFileSync(file));
    });
    await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
    const browser = await chromium.launch({ executablePath: findChromium()!, args: CHROMIUM_FLAGS });
    return new LabBrowser(server, browser);
  }

  async open(options: LabOptions = {}): Promise<LabPage> {
    const context = await this.#browser.newContext({
      viewport: { width: options.width ?? 1440, height: options.height ?? 900 },
      reducedMotion: options.reducedMotion === true ? 'reduce' : 'no-preference',
      locale: options.language ?? 'en',
      colorScheme: options.theme ?? 'light',
      hasTouch: options.hasTouch === true,
      acceptDownloads: true,
    });
    context.setDefaultTimeout(ACTION_TIMEOUT_MS);
    const { base = this.origin } = options;
    const page = await context.newPage();
    page.on('request', (request) => {
      if (!request.url().startsWith(base)) this.foreign.push(request.url());
    });
    page.on('pageerror', (error) => this.errors.push(String(error)));
    await page.goto(`${base}/${options.hash ?? ''}`);
    await page.getByTestId('stage').waitFor();
    return new LabPage(page, context);
  }

  /** An empty page, without the policy of the Lab's server. */
  async blank(): Promise<Page> {
    return (await this.#browser.newContext()).newPage();
  }

  /** A page that a failed test has left open would keep running, and slow down all later tests. */
  async closePages(): Promise<void> {
    await Promise.all(this.#browser.contexts().map((context) => context.close()));
  }

  async stop(): Promise<void> {
    await this.#browser.close();
    await new Promise((closed) => this.#server.close(closed));
  }
}

/** A box of a log, as the page shows it. */
export interface BoxSeen {
  readonly member: number;
  readonly index: number;
  readonly term: number;
  /** `dashed`, `solid` or `filled`. */
  readonly box: string;
  readonly durable: boolean;
  /** As it is drawn. */
  readonly border: string;
  readonly hasGround: boolean;
}

export interface MemberSeen {
  readonly member: number;
  readonly role: string;
  readonly state: string;
  readonly term: number;
  readonly commit: number;
  readonly applied: number;
  readonly last: number;
}

export interface OperationSeen {
  readonly id: number;
  readonly kind: string;
  readonly status: string;
  readonly result: string;
  readonly stale: boolean;
}

/** The page as tests read and click it. */
export class LabPage {
  readonly page: Page;
  readonly #context: BrowserContext;

  constructor(page: Page, context: BrowserContext) {
    this.page = page;
    this.#context = context;
  }

  close(): Promise<void> {
    return this.#context.close();
  }

  click(testId: string): Promise<void> {
    return this.page.getByTestId(testId).click();
  }

  /** A click as people make it, which lasts a tenth of a second. */
  press(target: string | Locator): Promise<void> {
    return (typeof target === 'string' ? this.page.getByTestId(target) : target).click({ delay: 100 });
  }

  /** Moves a finger along the points. */
  async drag(points: readonly { readonly x: number; readonly y: number }[]): Promise<void> {
    const device = await this.#context.newCDPSession(this.page);
    for (const [i, point] of points.entries())
      await device.send('Input.dispatchTouchEvent', {
        type: i === 0 ? 'touchStart' : 'touchMove',
        touchPoints: [point],
      });
    await device.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
    await device.detach();
  }

  member(id: number): Locator {
    return this.page.locator(`[data-testid="member"][data-member="${id}"]`);
  }

  /** Waits until the run has gone beyond the event that is shown now. */
  async goesOn(): Promise<void> {
    const { event } = await this.foot();
    await this.page.locator(`[data-testid="foot"]:not([data-event="${event}"])`).waitFor();
  }

  text(testId: string): Promise<string> {
    return this.page.getByTestId(testId).innerText();
  }

  /** Has time pass as quickly as the page lets it. */
  async fast(): Promise<void> {
    await this.page.evaluate('__lab.session.setSpeed(20)');
  }

  /** Plays the open scenario to its end at once, through its pauses. */
  async rushScenario(): Promise<void> {
    for (;;) {
      await eventually(() => this.page.evaluate<boolean>('__lab.session.playing()'));
      await this.page.evaluate('__lab.session.rush()');
      if ((await this.page.getByTestId('caption-bar').getAttribute('data-ended')) === 'true') return;
      await this.click('next');
    }
  }

  /** The laboratory with all its panels, with a cluster that has not begun. */
  async openLab(): Promise<void> {
    await this.click('open-lab');
    await this.page.evaluate('__lab.session.load(__lab.labScript(1, 5))');
  }

  /** Until the run stands still with a caption. */
  async settled(): Promise<void> {
    await this.page
      .locator('[data-testid="caption-bar"]:not([data-phase="running"], [data-phase="loading"])')
      .waitFor({ timeout: 120_000 });
  }

  /** The picture without what moves all the time: members, boxes, clients and kinds of messages, as they are drawn. */
  picture(): Promise<unknown> {
    return this.page.evaluate(`(() => {
      const all = (selector) => [...document.querySelectorAll(selector)];
      for (const animation of document.getAnimations()) animation.finish();
      const look = (element) => {
        const style = getComputedStyle(element);
        return [style.borderTopStyle, style.backgroundColor, element.textContent];
      };
      const isSeen = (message) => Number(message.parentElement.getAttribute('opacity')) > 0;
      return {
        members: all('[data-testid="member"]').map((one) => [one.dataset.role, one.dataset.state]),
        votes: all('.vote-pip').map((pip) => pip.getAttribute('class')),
        terms: all('.member-term').map((text) => text.textContent),
        boxes: all('[data-testid="log-box"]').map((box) => [box.dataset.member, ...look(box), box.dataset.durable]),
        keys: all('[data-testid="key-value"]').map((key) => key.textContent),
        clients: all('[data-testid="client-state"]').map((text) => text.textContent),
        messages: all('[data-testid="message"]').filter(isSeen).map(({ dataset }) => dataset.message).sort(),
        groups: all('[data-testid="group"]').map((group) => group.textContent),
      };
    })()`);
  }

  /** For people to look at, if `QUOIN_LAB_SCREENSHOTS` names a folder. */
  async screenshot(name: string): Promise<void> {
    const folder = process.env['QUOIN_LAB_SCREENSHOTS'];
    if (folder !== undefined) await this.page.screenshot({ path: join(folder, `${name}.png`) });
  }

  /** Waits until an element has an attribute of this value. */
  async until(testId: string, attribute: string, value: string, timeout = 60_000): Promise<void> {
    await this.page
      .locator(`[data-testid="${testId}"][${attribute}="${value}"]`)
      .first()
      .waitFor({ timeout });
  }

  async #dataOf(testId: string): Promise<Record<string, string>[]> {
    // Evaluated in the page, which has a document; the tests are compiled without one.
    const script = `[...document.querySelectorAll('[data-testid="${testId}"]')].map((element) => ({
      ...element.dataset,
      border: getComputedStyle(element).borderTopStyle,
      ground: getComputedStyle(element).backgroundColor,
    }))`;
    return (await this.page.evaluate(script)) as Record<string, string>[];
  }

  async members(): Promise<MemberSeen[]> {
    const seen = await this.#dataOf('member');
    return seen.map((data) => ({
      member: Number(data['member']),
      role: data['role'] ?? '',
      state: data['state'] ?? '',
      term: Number(data['term']),
      commit: Number(data['commit']),
      applied: Number(data['applied']),
      last: Number(data['last']),
    }));
  }

  async boxes(): Promise<BoxSeen[]> {
    const seen = await this.#dataOf('log-box');
    return seen.map((data) => ({
      member: Number(data['member']),
      index: Number(data['index']),
      term: Number(data['term']),
      box: data['box'] ?? '',
      durable: data['durable'] === 'true',
      border: data['border'] ?? '',
      hasGround: !/, 0\)$/.test(data['ground'] ?? ''),
    }));
  }

  /** The event and the fingerprint at the foot of the page. */
  async foot(): Promise<{ readonly event: number; readonly hash: string }> {
    const [data] = await this.#dataOf('foot');
    return { event: Number(data?.['event']), hash: data?.['hash'] ?? '' };
  }

  /** Requests of clients, oldest first. */
  async operations(): Promise<OperationSeen[]> {
    return (await this.page.evaluate(
      `__lab.session.view().operations.map(({ id, kind, status, result, stale }) => ({ id, kind, status, result, stale }))`,
    )) as OperationSeen[];
  }

  async violations(): Promise<string[]> {
    return (await this.#dataOf('violation')).map((data) => data['invariant'] ?? '');
  }
}
