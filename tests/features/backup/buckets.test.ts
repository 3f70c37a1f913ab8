/** The S3 client against a mock that responds as the vendors' buckets do. */
import assert from 'node:assert/strict';
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { test } from 'node:test';
import { collect } from '../../../src/member/backup/archive.ts';
import { eventually } from '../../support/harness/index.ts';
import { bucketAndStore, errorOf, openBucket, openStore, setVariables } from './bucket-support.ts';
import { type BucketRequest, type FakeBucket, refusal } from './fake-bucket.ts';

const BODY = Buffer.from('content');

function record(bucket: FakeBucket): BucketRequest[] {
  const seen: BucketRequest[] = [];
  bucket.rule = (request) => void seen.push(request);
  return seen;
}

test('an upload has the checksum that Object Lock needs, also without MD5', async (t) => {
  const { bucket, store } = await bucketAndStore(t);
  const [seen, body, { createHash }] = [record(bucket), crypto.randomBytes(600_000), crypto];
  await store.put('a', body);
  assert.equal(seen[0]!.headers['content-md5'], createHash('md5').update(body).digest('base64'));
  const fips = t.mock.method(crypto, 'createHash', (name: string) =>
    createHash(name === 'md5' ? 'unsupported' : name),
  );
  syncBuiltinESMExports();
  await store.put('a', body).finally(() => [fips.mock.restore(), syncBuiltinESMExports()]);
  assert.equal(seen[1]!.headers['x-amz-checksum-sha256'], createHash('sha256').update(body).digest('base64'));
});

test("the SDK's own settings change no request", async (t) => {
  const [{ bucket }, other] = [await bucketAndStore(t), await openBucket(t)];
  setVariables(t, {
    AWS_DEFAULTS_MODE: 'auto',
    AWS_EC2_METADATA_SERVICE_ENDPOINT: other.endpoint,
    AWS_ENDPOINT_URL_S3: other.endpoint,
    AWS_USE_FIPS_ENDPOINT: 'true',
    AWS_REQUEST_CHECKSUM_CALCULATION: 'WHEN_SUPPORTED',
    AWS_RESPONSE_CHECKSUM_VALIDATION: 'WHEN_SUPPORTED',
    AWS_AUTH_SCHEME_PREFERENCE: 'sigv4a',
    AWS_RETRY_MODE: 'unknown',
  });
  const [seen, body] = [record(bucket), Buffer.alloc(3_000_000)];
  const store = await openStore(t, `${bucket.url}&region=my_region`);
  await store.put("log/it's a+b", body);
  bucket.headers = { 'last-modified': 'yesterday' };
  assert.ok(body.equals((await store.get("log/it's a+b"))!));
  assert.equal(other.requests, 0);
  for (const { path, query, headers } of seen) {
    assert.deepEqual([path, query.size], ['/bucket/archive/log/it%27s%20a%2Bb', 0]);
    assert.doesNotMatch(Object.keys(headers).join(), /checksum|expect|trailer/);
    assert.match(headers.authorization!, /^AWS4-HMAC-SHA256 \S+\/my_region\/s3\//);
  }
});

test('only uploads ask for the encryption that the URL names', async (t) => {
  const { bucket } = await bucketAndStore(t);
  const seen = record(bucket);
  for (const options of ['', '&sse=AES256', '&sse-kms-key-id=alias/backup']) {
    const store = await openStore(t, bucket.url + options);
    await store.put('a', BODY);
    await store.get('a');
  }
  const header = 'x-amz-server-side-encryption';
  assert.deepEqual(
    seen.map(({ headers }) => [headers[header], headers[`${header}-aws-kms-key-id`]].join(' ').trim()),
    ['', '', 'AES256', '', 'aws:kms alias/backup', ''],
  );
});

test('a listing has sizes and a page size, and never start-after beside a token', async (t) => {
  const { bucket, store } = await bucketAndStore(t);
  for (const name of ['a', 'bb', 'ccc', 'd/', 'eeeee'])
    bucket.objects.set(`archive/log/${name}`, Buffer.from(name));
  const seen = record(bucket);
  assert.deepEqual(await collect(store.list('log/', 'log/a', 2)), ['log/bb', 'log/ccc', 'log/eeeee']);
  assert.deepEqual(
    seen.map(({ query }) => [
      query.get('max-keys'),
      query.has('start-after'),
      query.has('continuation-token'),
    ]),
    [
      ['2', true, false],
      ['2', false, true],
    ],
  );
  assert.deepEqual(await collect(store.sizes('log/', 'log/bb')), [
    { name: 'log/ccc', bytes: 3 },
    { name: 'log/eeeee', bytes: 5 },
  ]);
});

test('a listing that cannot be trusted is an error before its first name', async (t) => {
  const { bucket, store } = await bucketAndStore(t);
  const page = (names: string[], rest = ''): string =>
    `<ListBucketResult>${rest}${names.map((name) => `<Contents><Key>archive/${name}</Key></Contents>`).join('')}</ListBucketResult>`;
  const more = '<IsTruncated>true</IsTruncated>';
  const same = `${more}<NextContinuationToken>t</NextContinuationToken>`;
  for (const [body, problem] of [
    [page(['log/c', 'log/e', 'log/d']), /does not list names in order/],
    [page(['log/a', 'log/c']), /ignores start-after/],
    [page(['log/c', 'other']), /ignores the prefix/],
    [page([], more), /does not continue a listing/],
    [page([], same), /does not continue a listing/],
    [page(['log/c']).slice(0, -5), /does not respond like an S3 server/],
    ['<html><body>Welcome</body></html>', /does not respond like an S3 server/],
    ['', /does not respond like an S3 server/],
    [refusal(200, 'AccessDenied').body!, /HTTP 200 AccessDenied/],
  ] as const) {
    bucket.rule = () => ({ status: 200, body });
    await assert.rejects(store.list('log/', 'log/b').next(), problem);
  }
  bucket.rule = ({ query }) => ({
    status: 200,
    body: query.has('continuation-token') ? page(['log/a']) : page(['log/b'], same),
  });
  await assert.rejects(collect(store.list('log/')), /does not list names in order/);
});

test('a listing is read as XML, whatever the fields that are not needed hold', async (t) => {
  const { bucket, store } = await bucketAndStore(t);
  const body = `\ufeff<?xml version="1.0"?>
<ListBucketResult xmlns="http://s3.amazonaws.com/doc/2006-03-01/">
  <!-- <Contents><Key>archive/comment</Key></Contents> -->
  <Contents><Key>archive/a&amp;b&#32;</Key><LastModified>2026-01-02 03:04:05</LastModified><Size>1</Size></Contents>
  <Contents><Key><![CDATA[archive/c<d]]></Key><Size>2</Size></Contents>
</ListBucketResult>`;
  bucket.rule = () => ({ status: 200, body });
  assert.deepEqual(await collect(store.sizes('')), [
    { name: 'a&b ', bytes: 1 },
    { name: 'c<d', bytes: 2 },
  ]);
});

test('a listing may be sorted folder by folder, as by SeaweedFS', async (t) => {
  const { bucket, store } = await bucketAndStore(t);
  const names = ['log/1', 'log/2', 'log.bak/1'];
  const entries = names.map((name) => `<Contents><Key>archive/${name}</Key></Contents>`);
  bucket.rule = () => ({ status: 200, body: `<ListBucketResult>${entries.join('')}</ListBucketResult>` });
  assert.deepEqual(await collect(store.list('')), names);
});

test('a rejected request is not retried, and the error says whether the bucket is full', async (t) => {
  const { bucket, store } = await bucketAndStore(t);
  for (const [response, isFull] of [
    [refusal(403, 'AccessDenied'), false],
    [refusal(409, 'ObjectLockedByBucketPolicy'), false],
    [refusal(403, 'RetentionPolicyNotMet'), false],
    [refusal(400, 'InvalidRequest', 'Object is WORM protected'), false],
    [refusal(403, 'QuotaExceeded'), true],
    [refusal(507, 'XMinioStorageFull'), true],
    [refusal(400, 'XMinioAdminBucketQuotaExceeded'), true],
    [refusal(403, 'AccessDenied', 'Cannot upload files, storage cap exceeded.'), true],
    [{ status: 507 }, true],
    // These say nothing about the object.
    [refusal(403, 'SignatureDoesNotMatch'), undefined],
    [refusal(403, 'RequestTimeTooSkewed'), undefined],
    [refusal(404, 'NoSuchBucket'), undefined],
    [refusal(501, 'NotImplemented'), undefined],
  ] as const) {
    bucket.rule = () => response;
    bucket.requests = 0;
    for (const work of [() => store.put('a', BODY), () => store.delete('a')]) {
      const error = await errorOf(work());
      assert.deepEqual(
        [error.name, error.isFull],
        [isFull === undefined ? 'BackupError' : 'RefusedError', isFull],
        error.message,
      );
    }
    assert.equal((await errorOf(store.get('a'))).name, 'BackupError');
    // After a denied read, a listing tells whether the object is only missing.
    assert.equal(bucket.requests - bucket.counts.LIST, 3);
    bucket.counts.LIST = 0;
  }
});

test("an error has the server's message, without secrets or anything that changes", async (t) => {
  setVariables(t, { AWS_SESSION_TOKEN: 'test-session-token' });
  const { bucket, store } = await bucketAndStore(t);
  bucket.rule = ({ key, headers }) => {
    const changing = `${crypto.randomUUID()} at ${new Date().toISOString()}, try ${bucket.requests}`;
    const secrets = `test-key-id ${headers['x-amz-security-token']} ${headers.authorization}`;
    return refusal(
      403,
      'AccessDenied',
      `No s3:PutObject on &quot;${key}&quot; in eu-west-1\nwith AES256 (${changing}) ${secrets}`,
    );
  };
  for (const name of ['head', 'log/other']) {
    assert.equal(
      (await errorOf(store.put(name, BODY))).message,
      'cannot write to s3://bucket/archive: HTTP 403 AccessDenied: No s3:PutObject on "..." in eu-west-1 with AES256 (... at ..., try ...) ... ... ...',
    );
  }
});

test('an error says how to correct the URL', async (t) => {
  const { bucket, store } = await bucketAndStore(t);
  bucket.rule = () => refusal(403, 'SecondLevelDomainForbidden');
  await assert.rejects(store.put('a', BODY), /BackupError: .*\(add path-style=false to the URL\)/);
  bucket.rule = () => refusal(301, 'PermanentRedirect', '', { 'x-amz-bucket-region': 'eu-west-1' });
  await assert.rejects(store.get('a'), /\(the bucket is in the region eu-west-1\)/);
});

test('a wrong clock is measured and named, and the signature is not corrected', async (t) => {
  const { bucket, store } = await bucketAndStore(t);
  const HOUR_MS = 3_600_000;
  const now = Date.parse('2026-12-26T12:00:00.500Z');
  t.mock.timers.enable({ apis: ['Date'], now });
  const messageAt = async (offsetMs: number): Promise<string> => {
    bucket.rule = ({ headers }) => {
      const code = headers['x-amz-date'] === '20261226T120000Z' ? 'RequestTimeTooSkewed' : 'Corrected';
      return refusal(403, code, '', { date: new Date(now - offsetMs).toUTCString() });
    };
    const { message } = await errorOf(store.put('a', BODY));
    assert.equal(store.clockOffsetMs, offsetMs);
    return message;
  };
  // The two sides of a half minute must not round differently.
  assert.equal(await messageAt(40.5 * 60_000 + 1000), await messageAt(40.5 * 60_000 - 1000));
  assert.match(await messageAt(HOUR_MS / 3), /clock is about 20 minutes ahead of the bucket's/);
  assert.match(await messageAt(-365 * 24 * HOUR_MS), /clock is about 365 days behind the bucket's/);
});

test('a version or a delete marker shows that the bucket is versioned', async (t) => {
  const { bucket } = await bucketAndStore(t);
  for (const [headers, isVersioned] of [
    [{}, false],
    [{ 'x-amz-version-id': 'null' }, false],
    [{ 'x-amz-version-id': 'v1' }, true],
    [{ 'x-amz-delete-marker': 'true' }, true],
  ] as const) {
    const store = await openStore(t, bucket.url);
    bucket.headers = headers;
    await store.delete('a');
    assert.equal(store.isVersioned, isVersioned);
  }
});

test('a denied object is missing only if a listing of its name says so', async (t) => {
  const { bucket, store } = await bucketAndStore(t);
  const denial = refusal(403, 'AccessDenied');
  await store.put('ab', Buffer.from('a'));
  bucket.rule = ({ kind }) => (kind === 'GET' ? denial : undefined);
  assert.equal(await store.get('a'), undefined);
  const denied = { message: /cannot read/, fault: { cause: 'denied', detail: 'HTTP 403 AccessDenied' } };
  await assert.rejects(store.get('ab'), denied);
  bucket.rule = () => denial;
  await assert.rejects(store.get('a'), denied);
  bucket.rule = ({ kind, key }) => {
    if (kind === 'LIST') bucket.objects.set('archive/a', Buffer.from('new'));
    return kind === 'GET' && !bucket.objects.has(key) ? denial : undefined;
  };
  assert.equal(String(await store.get('a')), 'new');
});

test('only a read shows that an object is cold, and classes that never are cost none', async (t) => {
  const { bucket, store } = await bucketAndStore(t);
  await store.put('parts/0', Buffer.from('a'));
  for (const name of ['GLACIER', 'DEEP_ARCHIVE', 'INTELLIGENT_TIERING']) {
    bucket.classes.set('archive/parts/0', name);
    bucket.rule = ({ kind, headers }) =>
      void assert.equal(headers.range, kind === 'GET' ? 'bytes=0-0' : undefined);
    await store.checkWarm('parts/');
    bucket.rule = ({ kind }) => (kind === 'GET' ? refusal(403, 'InvalidObjectState') : undefined);
    await assert.rejects(store.checkWarm('parts/'), /parts\/0 is in cold storage/);
  }
  for (const name of ['STANDARD', 'STANDARD_IA', 'ONEZONE_IA', 'GLACIER_IR']) {
    bucket.classes.set('archive/parts/0', name);
    await store.checkWarm('parts/');
  }
});

test('every object that may be cold is read in its turn, and few at a time', async (t) => {
  const { bucket, store } = await bucketAndStore(t);
  for (let i = 10; i < 50; i++) {
    bucket.objects.set(`archive/parts/${i}`, BODY);
    bucket.classes.set(`archive/parts/${i}`, 'INTELLIGENT_TIERING');
  }
  const seen = record(bucket);
  for (let turn = 0; turn < 40; turn++) await store.checkWarm('parts/', '', turn);
  const read = seen.filter(({ kind }) => kind === 'GET').map(({ key }) => key);
  assert.equal(new Set(read).size, 40);
  assert.ok(read.length <= 3 * 40);
});

test('a listing tells when an object was stored, and an empty page with more to come does not make it missing', async (t) => {
  const { bucket, store } = await bucketAndStore(t);
  const page = (xml: string) => ({ status: 200, body: `<ListBucketResult>${xml}</ListBucketResult>` });
  bucket.rule = () =>
    page('<Contents><Key>archive/ab</Key><LastModified>2026-01-02T03:04:05.000Z</LastModified></Contents>');
  assert.deepEqual(
    [await store.storedAt('ab'), await store.storedAt('a')],
    [Date.UTC(2026, 0, 2, 3, 4, 5), undefined],
  );
  const truncated = page('<IsTruncated>true</IsTruncated><NextContinuationToken>t</NextContinuationToken>');
  bucket.rule = ({ kind }) => (kind === 'GET' ? refusal(403, 'AccessDenied') : truncated);
  await assert.rejects(store.get('a'), /AccessDenied/);
});

test('a version counts in the response to a download, but not to an upload', async (t) => {
  const { bucket, store } = await bucketAndStore(t);
  bucket.headers = { 'x-amz-version-id': 'v1' };
  await store.put('a', Buffer.from('a'));
  assert.equal(store.isVersioned, false);
  await store.get('a');
  assert.equal(store.isVersioned, true);
});

test('a temporary redirect is followed, but not in a circle', async (t) => {
  const [{ bucket, store }, other] = [await bucketAndStore(t), await openBucket(t)];
  const redirectTo =
    (endpoint: string) =>
    ({ path }: BucketRequest) =>
      refusal(307, 'TemporaryRedirect', '', {
        location: endpoint + path,
        'x-amz-bucket-region': 'eu-west-1',
      });
  bucket.rule = redirectTo(other.endpoint);
  await store.put('log/a b', BODY);
  assert.deepEqual(await collect(store.list('log/')), ['log/a b']);
  assert.deepEqual(other.objects.get('archive/log/a b'), BODY);
  assert.match(other.authorization, /\/eu-west-1\/s3\//);
  other.rule = redirectTo(bucket.endpoint);
  await assert.rejects(store.get('a'), /HTTP 307 TemporaryRedirect/);
});

test('32 requests are in flight at once, and keep their connections', async (t) => {
  const { bucket, store } = await bucketAndStore(t);
  for (const round of [1, 2]) {
    bucket.mode = 'stalled';
    const all = Promise.all(Array.from({ length: 32 }, () => store.get('a')));
    await eventually(() => assert.equal(bucket.counts.GET, 32 * round));
    bucket.mode = 'up';
    await all;
  }
  assert.ok(bucket.connections < 64);
});
