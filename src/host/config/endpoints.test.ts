import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseFlags } from '../../base/flags/go-flags.ts';
import { readEndpoints } from './endpoints.ts';
import { KNOWN_FLAGS } from './flags/flag-aliases.ts';
import { resolveFlags } from './resolved-flags.ts';

const endpointsOf = (argv: readonly string[], host: string | undefined) =>
  readEndpoints(resolveFlags(parseFlags(KNOWN_FLAGS, argv), {}), () => host);

const EVERYWHERE = ['--listen-peer-urls=http://0.0.0.0:12380', '--listen-client-urls=http://0.0.0.0:12379'];

test("a member that listens on all addresses advertises the default route's address", () => {
  const found = endpointsOf(['--name=n', ...EVERYWHERE], '10.1.2.3');
  assert.deepEqual(found.advertisePeerUrls, ['http://10.1.2.3:12380']);
  assert.deepEqual(found.advertiseClientUrls, ['http://10.1.2.3:12379']);
  assert.deepEqual([...found.initialCluster], [['n', ['http://10.1.2.3:12380']]]);
  assert.equal(found.detectedHost, '10.1.2.3');
});

test('an explicit advertise URL is kept', () => {
  const found = endpointsOf([...EVERYWHERE, '--initial-advertise-peer-urls=http://a:1'], '10.1.2.3');
  assert.deepEqual(found.advertisePeerUrls, ['http://a:1']);
  assert.deepEqual(found.advertiseClientUrls, ['http://10.1.2.3:12379']);
});

test('the URL is unchanged without a default route, or with a specific listen address', () => {
  const found = endpointsOf(EVERYWHERE, undefined);
  assert.deepEqual(found.advertisePeerUrls, ['http://localhost:2380']);
  assert.equal(found.detectedHost, null);
  const elsewhere = endpointsOf(['--listen-peer-urls=http://127.0.0.1:1'], '10.1.2.3');
  assert.deepEqual(elsewhere.advertisePeerUrls, ['http://localhost:2380']);
  assert.equal(elsewhere.detectedHost, undefined);
});
