import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HttpRequest, HttpResponse } from '../../../base/platform/index.ts';
import { encodeUtf8 } from '../../../base/stdx/index.ts';
import { type Assets, labEndpoint } from './lab.ts';

const ASSETS: Assets = new Map([
  ['index.html', encodeUtf8('<!doctype html>')],
  ['mark.svg', encodeUtf8('<svg/>')],
  ['assets/main-1a2b.js', encodeUtf8('1')],
  ['assets/odd.bin', encodeUtf8('2')],
]);

function ask(
  path: string,
  method = 'GET',
  endpoint = labEndpoint(async () => ASSETS),
): Promise<HttpResponse> {
  return new Promise((respond) => endpoint[1]({ path, method } as HttpRequest, respond));
}

test('the page and its files are served with types, caching and a policy that allows no other origin', async () => {
  const page = await ask('/lab/');
  assert.deepEqual([page.status, page.body], [200, ASSETS.get('index.html')]);
  assert.equal(page.headers['Content-Type'], 'text/html; charset=utf-8');
  assert.equal(page.headers['Cache-Control'], 'no-cache');
  assert.match(page.headers['Content-Security-Policy']!, /^default-src 'self';/);
  // Only exported files may be part of another page.
  assert.match(page.headers['Content-Security-Policy']!, /frame-ancestors 'none'/);
  assert.doesNotMatch(page.headers['Content-Security-Policy']!, /unsafe|https?:|\*/);
  const script = await ask('/lab/assets/main-1a2b.js');
  assert.equal(script.headers['Content-Type'], 'text/javascript; charset=utf-8');
  assert.equal(script.headers['Cache-Control'], 'public, max-age=31536000, immutable');
  assert.equal((await ask('/lab/mark.svg')).headers['Content-Type'], 'image/svg+xml');
  assert.equal((await ask('/lab/assets/odd.bin')).headers['Content-Type'], 'application/octet-stream');
  assert.equal((await ask('/lab/index.html', 'HEAD')).status, 200);
});

test('nothing else is there, and nothing can be sent', async () => {
  for (const path of [
    '/lab/../package.json',
    '/lab/%2e%2e/x',
    '/lab/assets/',
    '/lab//index.html',
    '/lab/constructor',
  ]) {
    assert.equal((await ask(path)).status, 404, path);
  }
  const sent = await ask('/lab/', 'POST');
  assert.deepEqual([sent.status, sent.headers['Allow']], [405, 'GET, HEAD']);
});

test('a page that was not built says how to build it', async () => {
  const { status, body } = await ask(
    '/lab/',
    'GET',
    labEndpoint(async () => undefined),
  );
  assert.equal(status, 404);
  assert.match(String(body), /npm run build/);
});

test('the files are read at the first request, and again only after a failure', async () => {
  let reads = 0;
  const endpoint = labEndpoint(async () => {
    if (++reads === 1) throw new Error('EMFILE');
    return ASSETS;
  });
  assert.equal(reads, 0);
  for (const status of [503, 200, 200]) assert.equal((await ask('/lab/', 'GET', endpoint)).status, status);
  assert.equal(reads, 2);
});
