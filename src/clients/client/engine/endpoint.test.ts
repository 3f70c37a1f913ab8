import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mayFollow, parseEndpoint } from './endpoint.ts';

test('an endpoint without a host is this machine', () => {
  assert.equal(parseEndpoint(':2379').name, '127.0.0.1:2379');
  assert.deepEqual(parseEndpoint('https://:12'), parseEndpoint('https://127.0.0.1:12'));
  for (const text of ['', ':', 'http://', ':0']) {
    assert.throws(() => parseEndpoint(text), { reason: 'INVALID_ARGUMENT' }, text);
  }
});

test('the path of a URL and the case of its scheme do not matter', () => {
  assert.deepEqual(parseEndpoint('HTTPS://a:12/v3/?b'), parseEndpoint('https://a:12'));
});

test('a plain endpoint is followed only if the user named it or did not ask for TLS', () => {
  const follows = (learned: string, named: readonly string[], hasTlsSettings = false): boolean =>
    mayFollow(parseEndpoint(learned), named.map(parseEndpoint), hasTlsSettings);
  assert.ok(follows('http://b:1', ['a:1']));
  assert.ok(follows('https://b:1', ['https://a:1']));
  assert.ok(follows('http://b:1', ['https://a:1', 'http://b:1'], true));
  assert.ok(!follows('http://b:1', ['http://a:1'], true));
  assert.ok(!follows('http://a:1', ['https://a:1']));
  assert.ok(!follows('unix:///socket', ['https://a:1', 'http://b:1']));
});
