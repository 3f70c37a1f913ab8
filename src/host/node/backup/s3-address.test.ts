/** The host and region of a bucket, and the proxy for it. Nothing here makes a request. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { tempDir } from '../../../../tests/support/harness/temp-dir.ts';
import { routeTo } from '../net/proxy-route.ts';
import { type BucketLocation, parseLocation } from './location.ts';
import { addressOf, withProfile } from './s3-address.ts';

const locationOf = (text: string, environment = {}) => parseLocation(text, environment) as BucketLocation;

test('a bucket URL gives the address of its objects', () => {
  const [fips, dual] = [{ AWS_USE_FIPS_ENDPOINT: 'true' }, { AWS_USE_DUALSTACK_ENDPOINT: 'TRUE' }];
  for (const [text, environment, expected] of [
    ['s3://b1/x//y/', { AWS_REGION: 'eu-west-1' }, 'https://b1.s3.eu-west-1.amazonaws.com/x/y/'],
    ['s3://a.b', {}, 'https://s3.us-east-1.amazonaws.com/a.b/'],
    ['S3://b1/x?endpoint=http://127.0.0.1:1/', fips, 'http://127.0.0.1:1/b1/x/'],
    ['s3://b1?path-style=false', { AWS_ENDPOINT_URL: 'https://s3.test' }, 'https://b1.s3.test/'],
    ['s3://b1?region=cn-north-1', {}, 'https://b1.s3.cn-north-1.amazonaws.com.cn/'],
    ['s3://b1?region=eusc-de-east-1', {}, 'https://b1.s3.eusc-de-east-1.amazonaws.eu/'],
    ['s3://b1?region=us-iso-east-1', {}, 'https://b1.s3.us-iso-east-1.c2s.ic.gov/'],
    ['s3://b1?region=us-gov-west-1', fips, 'https://b1.s3-fips.us-gov-west-1.amazonaws.com/'],
    ['s3://b1', dual, 'https://b1.s3.dualstack.us-east-1.amazonaws.com/'],
    ['s3://b1', { ...fips, ...dual }, 'https://b1.s3-fips.dualstack.us-east-1.amazonaws.com/'],
    ['s3://team:b1/x?endpoint=https://s3.test', {}, 'https://s3.test/team%3Ab1/x/'],
  ] as const) {
    const location = locationOf(text, environment);
    assert.equal(addressOf(location).baseUrl + location.prefix, expected);
  }
  assert.equal(locationOf('s3://b1').usesInstanceMetadata, false);
  assert.throws(() => addressOf(locationOf('s3://team:b1')), /needs \?endpoint=URL/);
});

test('a profile fills in what the URL and the variables leave open', async () => {
  for (const name of Object.keys(process.env)) if (name.startsWith('AWS_')) delete process.env[name];
  const file = join(tempDir('aws'), 'config');
  Object.assign(process.env, { AWS_CONFIG_FILE: file, AWS_SHARED_CREDENTIALS_FILE: `${file}.none` });
  writeFileSync(
    file,
    `[default]\nregion = eu-west-1\nendpoint_url = https://all.test\nuse_fips_endpoint = true
[profile own]\nendpoint_url = https://all.test\nservices = mine\n[services mine]\ns3 =\n  endpoint_url = https://s3.test
[profile wrong]\nendpoint_url = https://id:secret@s3.test\n`,
  );
  const find = async (text: string, givesCredentials: boolean): Promise<string> => {
    const { region, baseUrl } = addressOf(await withProfile(locationOf(text), givesCredentials));
    return `${region} ${baseUrl}`;
  };
  assert.equal(await find('s3://b1', true), 'eu-west-1 https://all.test/b1/');
  assert.equal(await find('s3://b1', false), 'eu-west-1 https://b1.s3-fips.eu-west-1.amazonaws.com/');
  assert.equal(await find('s3://b1?region=r&endpoint=http://url.test', true), 'r http://url.test/b1/');
  process.env['AWS_PROFILE'] = 'own';
  assert.equal(await find('s3://b1', false), 'us-east-1 https://s3.test/b1/');
  process.env['AWS_PROFILE'] = 'wrong';
  await assert.rejects(
    find('s3://b1', true),
    /BackupError: the AWS profile wrong must not contain credentials/,
  );
  process.env['AWS_IGNORE_CONFIGURED_ENDPOINT_URLS'] = 'true';
  assert.equal(await find('s3://b1', true), 'us-east-1 https://b1.s3.us-east-1.amazonaws.com/');
});

test('the proxy variables choose a route', () => {
  const proxyOf = (url: string, environment: Record<string, string>) =>
    routeTo(new URL(url), environment).proxy?.origin;
  assert.equal(proxyOf('https://s3.test', { https_proxy: 'proxy.test:3128' }), 'http://proxy.test:3128');
  assert.equal(proxyOf('http://s3.test', { HTTP_PROXY: 'https://proxy.test' }), 'https://proxy.test');
  assert.equal(proxyOf('https://s3.test', { HTTP_PROXY: 'http://proxy.test' }), undefined);
  const environment = {
    HTTPS_PROXY: 'http://proxy.test',
    no_proxy: 'Corp.test, .svc,*.lan 10.0.0.0/8,fd00::/8,s3.test:9000,192.0.2.1,[2001:db8::1]:443,1.0.0.0/99',
  };
  const direct =
    'localhost 127.0.0.2:9000 [::1] corp.test a.corp.test. a.b.svc a.lan 10.1.2.3 [fd00::5] s3.test:9000 192.0.2.1 [2001:db8::1]';
  for (const host of direct.split(' '))
    assert.equal(proxyOf(`https://${host}`, environment), undefined, host);
  for (const host of ['mycorp.test', 's3.test', '192.0.2.10', '[2001:db8::1]:9000'])
    assert.equal(proxyOf(`https://${host}`, environment), 'http://proxy.test', host);
  assert.equal(proxyOf('https://s3.test', { ...environment, NO_PROXY: '*' }), undefined);
  for (const HTTPS_PROXY of [
    'socks5://u:secret@proxy.test',
    'http://secret:12/34@proxy.test',
    'http://u:secret@',
  ]) {
    assert.deepEqual(routeTo(new URL('https://s3.test'), { HTTPS_PROXY }), {
      proxy: undefined,
      note: ' (HTTPS_PROXY is ignored: it is not an http:// or https:// URL)',
    });
  }
});
