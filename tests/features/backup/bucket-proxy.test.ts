/** The S3 client behind a proxy on loopback, which alone knows the hosts of the bucket and of the token service. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { connect } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { TestAuthority, tempDir } from '../../support/harness/index.ts';
import { errorOf, FakeTiming, listen, openBucket, openStore, setVariables } from './bucket-support.ts';
import { refusal, TEST_CREDENTIALS } from './fake-bucket.ts';
import { fails } from './support.ts';

const authority = await TestAuthority.make('buckets');
const { cert, key } = await authority.issue({ hosts: ['s3.invalid', 'sts.invalid'] });
const LOGIN = `Basic ${Buffer.from('user:p@ss-word').toString('base64')}`;
const BODY = Buffer.from([0, 13, 10, 13, 10, 255]);
const STS_RESPONSE = `<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
<AccessKeyId>from-token</AccessKeyId><SecretAccessKey>s</SecretAccessKey><Expiration>2999-01-01T00:00:00Z</Expiration>
</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`;

async function startProxy(t: TestContext) {
  const bucket = await openBucket(t);
  const secure = createTlsServer(
    { cert: readFileSync(cert), key: readFileSync(key) },
    (request, response) => {
      if (request.headers.host === 'sts.invalid') response.end(STS_RESPONSE);
      else bucket.serve(request, response);
    },
  );
  const securePort = await listen(t, secure);
  const state = { targets: [] as string[], status: 200 };
  const statusFor = ({ url, headers }: IncomingMessage): number => {
    state.targets.push(url!);
    return headers['proxy-authorization'] === LOGIN ? state.status : 407;
  };
  const server = createServer((request, response) => {
    const status = statusFor(request);
    if (status === 200) bucket.serve(request, response);
    else response.writeHead(status).end('<html>No</html>');
  });
  server.on('connect', (request, socket) => {
    const status = statusFor(request);
    socket.on('error', () => {}).write(`HTTP/1.1 ${status} Status\r\n\r\n`);
    if (status === 200) socket.pipe(connect(securePort, '127.0.0.1').on('error', () => {})).pipe(socket);
  });
  const host = `127.0.0.1:${await listen(t, server)}`;
  const url = `http://user:p%40ss-word@${host}`;
  setVariables(t, { ...TEST_CREDENTIALS, HTTPS_PROXY: url, http_proxy: url, AWS_CA_BUNDLE: authority.ca });
  return { bucket, state, host };
}

test('requests go through the proxy, except to this host', async (t) => {
  const { bucket, state } = await startProxy(t);
  for (const endpoint of ['https://s3.invalid', 'http://s3.invalid:9000', bucket.endpoint]) {
    const store = await openStore(t, `s3://bucket?endpoint=${endpoint}`);
    bucket.objects.clear();
    await store.put('a', BODY);
    assert.deepEqual(await store.get('a'), BODY);
    assert.equal(await store.get('b'), undefined);
  }
  assert.deepEqual(state.targets, [
    's3.invalid:443',
    ...[...'aab'].map((name) => `http://s3.invalid:9000/bucket/${name}`),
  ]);
});

test("a proxy's error names the proxy without its password, and is not taken for the bucket's", async (t) => {
  const { state, host } = await startProxy(t);
  for (const [endpoint, variable] of [
    ['https://s3.invalid', 'HTTPS_PROXY'],
    ['http://s3.invalid', 'http_proxy'],
  ]) {
    for (state.status of [403, 407, 503]) {
      const timing = new FakeTiming();
      const store = await openStore(t, `s3://bucket?endpoint=${endpoint}`, {}, timing);
      const { name, message } = await errorOf(store.put('a', BODY));
      assert.ok(
        message.includes(`${endpoint} through the proxy http://${host} (${variable}): HTTP ${state.status}`),
        message,
      );
      assert.deepEqual(
        [name, timing.now() > 0, timing.now() < 6000],
        ['BackupError', state.status === 503, true],
      );
    }
  }
});

test('a tunnel checks the certificate, and a redirect cannot leave TLS', async (t) => {
  const { bucket } = await startProxy(t);
  await assert.rejects(
    (await openStore(t, 's3://bucket?endpoint=https://other.invalid')).get('a'),
    /ALTNAME_INVALID/,
  );
  bucket.rule = ({ path }) => refusal(307, 'TemporaryRedirect', '', { location: bucket.endpoint + path });
  await assert.rejects((await openStore(t, 's3://bucket?endpoint=https://s3.invalid')).get('a'), /HTTP 307/);
  assert.equal(bucket.requests, 1);
});

test('a tool reaches the token service through the proxy', async (t) => {
  const { bucket, state } = await startProxy(t);
  const file = join(tempDir('token'), 'token');
  writeFileSync(file, 'a token');
  const env = {
    AWS_ACCESS_KEY_ID: '',
    AWS_WEB_IDENTITY_TOKEN_FILE: file,
    AWS_ROLE_ARN: 'arn:aws:iam::1:role/test',
    AWS_ENDPOINT_URL_STS: 'https://sts.invalid',
    NODE_EXTRA_CA_CERTS: authority.ca,
  };
  const list = ['backup', 'list', '--from=s3://bucket?endpoint=https://s3.invalid'];
  await fails(/there is no backup/, 'quoinutl', list, { env });
  assert.deepEqual(state.targets, ['sts.invalid:443', 's3.invalid:443']);
  assert.match(bucket.authorization, /Credential=from-token\//);
  state.status = 403;
  await fails(/cannot get S3 credentials .*sts.invalid through the proxy .*HTTP 403/, 'quoinutl', list, {
    env,
  });
});

test("a profile's endpoint and region are used, and the server may correct that region", async (t) => {
  // With the proxy, a client that ignored the profile would still reach nothing else.
  const { bucket } = await startProxy(t);
  const file = join(tempDir('aws'), 'config');
  const keys = 'aws_access_key_id = from-file\naws_secret_access_key = s';
  writeFileSync(file, `[default]\nregion = eu-west-1\nendpoint_url = ${bucket.endpoint}\n${keys}\n`);
  const env = { AWS_ACCESS_KEY_ID: '', AWS_CONFIG_FILE: file };
  const regions: string[] = [];
  for (const code of ['InvalidRegionName', 'AuthorizationHeaderMalformed']) {
    bucket.rule = ({ headers }) => {
      regions.push(headers.authorization!.split('/')[2]!);
      return regions.at(-1) === 'us-east-1' ? undefined : refusal(400, code);
    };
    await fails(/there is no backup/, 'quoinutl', ['backup', 'list', '--from=s3://bucket'], { env });
    assert.deepEqual([...new Set(regions.splice(0))], ['eu-west-1', 'us-east-1']);
  }
  await fails(/AuthorizationHeaderMalformed/, 'quoinutl', ['backup', 'list', '--from=s3://bucket?region=r'], {
    env,
  });
});
