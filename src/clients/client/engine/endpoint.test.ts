import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseEndpoint } from './endpoint.js';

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
