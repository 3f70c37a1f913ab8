/** The sources of S3 credentials, with a bucket and a token service on loopback. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { after, type TestContext, test } from 'node:test';
import type { BackupError } from '../../../src/member/backup/index.ts';
import { type CommandResult, eventually, tempDir } from '../../support/harness/index.ts';
import { FakeTiming, listen, openBucket, openStore, setVariables } from './bucket-support.ts';
import { FakeBucket, refusal } from './fake-bucket.ts';
import { fails } from './support.ts';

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

/** Every file and every service that the library could ask is the test's own. */
function list(message: RegExp, env: Record<string, string>): Promise<CommandResult> {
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
  const { stderr } = await list(/there is no backup/, {
    AWS_WEB_IDENTITY_TOKEN_FILE: file,
    AWS_ROLE_ARN: 'arn:aws:iam::1:role/test',
  });
  assert.match(bucket.authorization, /Credential=from-token\//);
  assert.doesNotMatch(stderr, /warning/i);
});

/** A store whose credentials come from a token service that numbers them, or fails while `isDown` says so. */
async function withTokenService(t: TestContext, lifeMs: number) {
  const [own, timing] = [await openBucket(t), new FakeTiming()];
  const tokens = { issued: 0, failures: 0, isDown: () => false };
  const server = createServer((_, response) => {
    if (tokens.isDown()) {
      tokens.failures++;
      return void response
        .writeHead(403)
        .end('<ErrorResponse><Error><Code>AccessDenied</Code></Error></ErrorResponse>');
    }
    const expiration = new Date(Date.now() + lifeMs).toISOString();
    response.end(`<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
<AccessKeyId>key-${++tokens.issued}</AccessKeyId><SecretAccessKey>s</SecretAccessKey><Expiration>${expiration}</Expiration>
</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`);
  });
  writeFileSync(join(folder, 'token'), 'a token');
  setVariables(t, {
    AWS_WEB_IDENTITY_TOKEN_FILE: join(folder, 'token'),
    AWS_ROLE_ARN: 'arn:aws:iam::1:role/test',
    AWS_ENDPOINT_URL_STS: `http://127.0.0.1:${await listen(t, server)}`,
  });
  return { own, timing, tokens, store: await openStore(t, own.url, {}, timing) };
}

test('credentials that are still valid are kept while their refresh fails', async (t) => {
  const { own, timing, tokens, store } = await withTokenService(t, 4 * 60_000);
  const useUntil = (isDone: () => boolean): Promise<void> =>
    eventually(async () => {
      timing.elapsedMs += 60_000;
      await store.get('a');
      assert.ok(isDone());
    });
  await store.get('a');
  tokens.isDown = () => true;
  await useUntil(() => tokens.failures >= 2);
  assert.deepEqual(timing.pauses, []);
  tokens.isDown = () => false;
  await useUntil(() => !own.authorization.includes('=key-1/'));
});

test('a request with an expired token is repeated with a new one, even after 90 s of failed refreshes', async (t) => {
  const { own, timing, tokens, store } = await withTokenService(t, 3_600_000);
  await store.get('a');
  own.rule = () => (own.authorization.includes('=key-1/') ? refusal(400, 'ExpiredToken') : undefined);
  tokens.isDown = () => timing.now() < 90_000;
  await store.put('a', Buffer.from('content'));
  assert.deepEqual([tokens.issued, own.counts.PUT], [2, 2]);
});

test('a changed credentials file is read again', async (t) => {
  const [file, none] = [join(folder, 'rotated'), process.env['AWS_SHARED_CREDENTIALS_FILE']];
  process.env['AWS_SHARED_CREDENTIALS_FILE'] = file;
  t.after(() => Object.assign(process.env, { AWS_SHARED_CREDENTIALS_FILE: none }));
  const timing = new FakeTiming();
  const store = await openStore(t, bucket.url, {}, timing);
  for (const id of ['first', 'second']) {
    writeFileSync(file, `[default]\naws_access_key_id = ${id}\naws_secret_access_key = s\n`);
    timing.elapsedMs += 6 * 60_000;
    await eventually(async () => {
      await store.get('a');
      assert.ok(bucket.authorization.includes(`=${id}/`));
    });
  }
});

test('instance metadata that is down leaves its last credentials in use', async (t) => {
  let isDown = false;
  const server = createServer(({ url }, response) => {
    const credentials = {
      AccessKeyId: 'of-instance',
      SecretAccessKey: 's',
      Token: 't',
      Expiration: '2999-01-01T00:00:00Z',
    };
    response.writeHead(isDown ? 500 : 200).end(url!.endsWith('/role') ? JSON.stringify(credentials) : 'role');
  });
  setVariables(t, { AWS_EC2_METADATA_SERVICE_ENDPOINT: `http://127.0.0.1:${await listen(t, server)}` });
  const own = await openBucket(t);
  const store = await openStore(t, `${own.url}&instance-metadata=true`);
  await store.get('a');
  isDown = true;
  own.rule = () => (own.requests === 2 ? refusal(400, 'ExpiredToken') : undefined);
  await store.get('a');
  assert.match(own.authorization, /=of-instance\//);
});

test('a token service that fails at the start is unavailable, and one that refuses is denied', async (t) => {
  const { tokens, store } = await withTokenService(t, 3_600_000);
  tokens.isDown = () => true;
  await assert.rejects(store.get('a'), { fault: { cause: 'denied', detail: '' } });
  const silent = createServer((request) => request.socket.destroy());
  process.env['AWS_ENDPOINT_URL_STS'] = `http://127.0.0.1:${await listen(t, silent)}`;
  await assert.rejects(store.get('a'), (error: BackupError) => error.fault?.cause === 'unavailable');
});

test("a named profile comes before the container's credentials, if it gives any", async (t) => {
  const Expiration = '2999-01-01T00:00:00Z';
  const role = `<Credentials><AccessKeyId>of-role</AccessKeyId><SecretAccessKey>s</SecretAccessKey><Expiration>${Expiration}</Expiration></Credentials>`;
  const server = createServer(({ method }, response) =>
    response.end(
      method === 'POST'
        ? `<AssumeRoleResponse><AssumeRoleResult>${role}</AssumeRoleResult></AssumeRoleResponse>`
        : JSON.stringify({ AccessKeyId: 'of-task', SecretAccessKey: 's', Token: 't', Expiration }),
    ),
  );
  const url = `http://127.0.0.1:${await listen(t, server)}`;
  const file = join(folder, 'config');
  writeFileSync(
    file,
    `[profile role]\nrole_arn = arn:aws:iam::1:role/test\ncredential_source = EcsContainer
[profile keys]\naws_access_key_id = of-file\naws_secret_access_key = s
[profile region]\nregion = eu-west-1\n`,
  );
  const env = { AWS_CONFIG_FILE: file, AWS_ENDPOINT_URL_STS: url, AWS_CONTAINER_CREDENTIALS_FULL_URI: url };
  for (const [AWS_PROFILE, key] of Object.entries({ role: 'of-role', keys: 'of-file', region: 'of-task' })) {
    await list(/there is no backup/, { ...env, AWS_PROFILE });
    assert.ok(bucket.authorization.includes(`Credential=${key}/`), AWS_PROFILE);
  }
});
