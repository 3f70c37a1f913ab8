/** The files of the console's page, and of the Lab below `lab/`. They are read and compressed when first requested. */
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import type { HttpResponse } from '../../base/platform/index.ts';

const CONTENT_TYPES: Readonly<Record<string, string>> = {
  css: 'text/css; charset=utf-8',
  html: 'text/html; charset=utf-8',
  js: 'text/javascript; charset=utf-8',
  svg: 'image/svg+xml',
  txt: 'text/plain; charset=utf-8',
};

const LAB_POLICY =
  "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; object-src 'none'";
/** With Trusted Types, only the page's compiled templates can become markup. */
const POLICY = `${LAB_POLICY}; require-trusted-types-for 'script'; trusted-types templates`;

export const SAFE_HEADERS = {
  'Cache-Control': 'no-store',
  'Content-Security-Policy': POLICY,
  'Cross-Origin-Opener-Policy': 'same-origin',
  'Cross-Origin-Resource-Policy': 'same-origin',
  'Referrer-Policy': 'no-referrer',
  'X-Content-Type-Options': 'nosniff',
};

export function textResponse(status: number, text: string): HttpResponse {
  return { status, headers: { ...SAFE_HEADERS, 'Content-Type': CONTENT_TYPES['txt']! }, body: `${text}\n` };
}

type Files = ReadonlyMap<string, Uint8Array> | undefined;

/** Reads the files of a built page. Resolves to undefined if it was not built. */
export type ReadPage = (name: 'console' | 'lab') => Promise<Files>;

export class PageFiles {
  readonly #readPage: ReadPage;
  readonly #pages = new Map<string, Promise<Files>>();
  readonly #compressed = new Map<Uint8Array, Promise<Uint8Array>>();

  constructor(readPage: ReadPage) {
    this.#readPage = readPage;
  }

  async respond(path: string, acceptsGzip: boolean): Promise<HttpResponse> {
    const page = path.startsWith('/lab/') ? 'lab' : 'console';
    const name = path.slice(page === 'lab' ? '/lab/'.length : 1) || 'index.html';
    if (!this.#pages.has(page)) {
      const reading = this.#readPage(page);
      this.#pages.set(page, reading);
      reading.catch(() => this.#pages.delete(page));
    }
    const files = await this.#pages.get(page);
    if (files === undefined)
      return textResponse(404, 'This page was not built. Run `npm run build`, and restart.');
    const file = files.get(name);
    if (file === undefined) return textResponse(404, '404 page not found');
    if (acceptsGzip && !this.#compressed.has(file)) this.#compressed.set(file, promisify(gzip)(file));
    const headers = {
      ...SAFE_HEADERS,
      'Content-Type': CONTENT_TYPES[name.slice(name.lastIndexOf('.') + 1)] ?? 'application/octet-stream',
      Vary: 'Accept-Encoding',
      // The names in `assets` contain a hash of the content.
      ...(name.startsWith('assets/') && { 'Cache-Control': 'public, max-age=31536000, immutable' }),
      ...(page === 'lab' && { 'Content-Security-Policy': LAB_POLICY }),
      ...(acceptsGzip && { 'Content-Encoding': 'gzip' }),
    };
    return { status: 200, headers, body: acceptsGzip ? await this.#compressed.get(file)! : file };
  }
}
