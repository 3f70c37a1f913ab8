import assert from 'node:assert/strict';
import { test } from 'node:test';
import { allowedOrigins, corsNotes } from './cors.ts';

test('an http or https entry also matches in the form that browsers send', () => {
  for (const [entry, origin] of [
    ['https://dash.example:443', 'https://dash.example'],
    ['HTTP://Wiki.Example:80', 'http://wiki.example'],
    ['https://bücher.example:8443', 'https://xn--bcher-kva.example:8443'],
    ['http://[0:0:0:0:0:0:0:1]:080', 'http://[::1]'],
  ] as const) {
    assert.deepEqual(allowedOrigins([entry]), [origin, entry]);
    assert.deepEqual(corsNotes([entry]), []);
  }
});

test('other entries match exactly, and none of them allows the origin "null"', () => {
  for (const entry of ['*', 'null', 'chrome-extension://AbC', 'app://host:443', 'file://', 'http://a:443']) {
    assert.deepEqual(allowedOrigins([entry]), [entry]);
    assert.deepEqual(corsNotes([entry]), []);
  }
});

test('an entry that can never match gets a warning, and allows no origin', () => {
  const entries = ['a.example', 'a.example:443', 'https://*.example', 'https://a.example/app', 'app://a/'];
  for (const entry of [...entries, 'https://me@a.example', 'https://a.example:99999', 'https://']) {
    assert.deepEqual(allowedOrigins([entry]), [entry]);
    assert.match(corsNotes([entry])[0]!.message, /of --cors can never match, because /, entry);
  }
});

test('a last slash is dropped with a warning', () => {
  assert.equal(allowedOrigins(['https://a.example/'])[0], 'https://a.example');
  assert.match(corsNotes(['https://a.example/'])[0]!.message, /is read as https:\/\/a.example,/);
});
