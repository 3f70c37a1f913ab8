/** The sources of S3 credentials, with a bucket and a token service on loopback. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { tempDir } from '../harness/index.js';
import { FakeBucket } from './fake-bucket.js';
import { fails } from './support.js';

const bucket = await FakeBucket.open();
const folder = tempDir('aws');
const paths: string[] = [];
const service = createServer((request, response) => {
  paths.push(request.url!);
  const credentials = `<AccessKeyId>from-token</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>`;
  const result = `<AssumeRoleWithWebIdentityResult><Credentials>${credentials}</Credentials></AssumeRoleWithWebIdentityResult>`;
  response.end(`<AssumeRoleWithWebIdentityResponse>${result}</AssumeRoleWithWebIdentityResponse>`);
});
await new Promise<void>((resolve) => service.listen(0, '127.0.0.1', resolve));
const serviceUrl = `http://127.0.0.1:${(service.address() as AddressInfo).port}`;
after(() => [bucket, service].map((each) => each.close()));

for (const name of Object.keys(process.env)) if (name.startsWith('AWS_')) delete process.env[name];

/** Every file and every service that the library could ask is the test's own. */
function list(message: RegExp, env: Record<string, string>): Promise<unknown> {
  const own = {
    AWS_CONFIG_FILE: join(folder, 'none'),
    AWS_SHARED_CREDENTIALS_FILE: join(folder, 'none'),
    AWS_ENDPOINT_URL_STS: serviceUrl,
    AWS_EC2_METADATA_SERVICE_ENDPOINT: serviceUrl,
  };
  return fails(message, 'quoinutl', ['backup', 'list', `--from=${bucket.url}`], { env: { ...own, ...env } });
}

test('without credentials the command fails, and asks no service', async () => {
  await list(/cannot get S3 credentials .* AWS_ACCESS_KEY_ID is not set/, {});
  assert.deepEqual([paths, bucket.requests], [[], 0]);
});

test('credentials come from a profile', async () => {
  const file = join(folder, 'credentials');
  writeFileSync(file, '[backup]\naws_access_key_id = from-file\naws_secret_access_key = s\n');
  await list(/there is no backup/, { AWS_SHARED_CREDENTIALS_FILE: file, AWS_PROFILE: 'backup' });
  assert.match(bucket.authorization, /Credential=from-file\//);
});

test('credentials come from a web identity token', async () => {
  const file = join(folder, 'token');
  writeFileSync(file, 'a token');
  await list(/there is no backup/, {
    AWS_WEB_IDENTITY_TOKEN_FILE: file,
    AWS_ROLE_ARN: 'arn:aws:iam::1:role/test',
  });
  assert.match(bucket.authorization, /Credential=from-token\//);
});
