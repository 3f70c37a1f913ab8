/** How long the S3 client keeps trying. The pauses take no real time. */
import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { REAL_TIMING, type Timing } from '../../../src/host/node/backup/s3-retries.ts';
import { eventually, freePort } from '../../support/harness/index.ts';
import { bucketAndStore, FakeTiming, listen, openStore, setVariables } from './bucket-support.ts';
import { refusal, TEST_CREDENTIALS } from './fake-bucket.ts';
import { fails } from './support.ts';

const BODY = Buffer.from('content');

test('a background request outlasts each transient failure of 90 s, but not a permanent one', async (t) => {
  const messages = new Set<string>();
  const { bucket, store, timing } = await bucketAndStore(t, { onRetry: (message) => messages.add(message) });
  const responses = [
    refusal(503, 'SlowDown'),
    refusal(429, 'QuotaExceeded'),
    refusal(400, 'RequestTimeout'),
    refusal(400, 'KMS.ThrottlingException'),
    refusal(409, 'OperationAborted'),
    refusal(200, 'InternalError'),
    { status: 408 },
    { status: 502 },
  ];
  for (const response of responses) {
    const end = timing.now() + 90_000;
    bucket.rule = () => (timing.now() < end ? response : undefined);
    await store.put('a', BODY);
    assert.ok(timing.now() >= end);
  }
  assert.equal(messages.size, responses.length);
  assert.equal(new Set(timing.pauses).size, timing.pauses.length, 'the pauses are random');
  bucket.mode = 'error';
  await assert.rejects(store.get('a'), /cannot read s3:\/\/bucket\/archive: HTTP 503 SlowDown$/);
});

test('a server that has responded before is waited for, and a wrong endpoint is not', async (t) => {
  const { bucket, store, timing } = await bucketAndStore(t);
  await store.get('a');
  bucket.mode = 'lost';
  await assert.rejects(store.get('a'), /ECONNRESET/);
  assert.ok(timing.now() >= 90_000);
  bucket.close();
  await assert.rejects(store.get('a'), /ECONNREFUSED/);
  assert.ok(timing.now() >= 180_000);
  const [own, onRetry] = [new FakeTiming(), () => assert.fail('there is nothing to wait for')];
  const wrong = await openStore(
    t,
    `s3://bucket?endpoint=http://127.0.0.1:${await freePort()}`,
    { onRetry },
    own,
  );
  await assert.rejects(wrong.get('a'), /http:\/\/127.0.0.1:\d+: ECONNREFUSED/);
  assert.ok(own.now() < 6000);
});

test('the first request has three attempts, even if each is slow', async (t) => {
  const { bucket, store, timing } = await bucketAndStore(t);
  bucket.mode = 'lost';
  bucket.rule = () => {
    timing.elapsedMs += 10_000;
    return undefined;
  };
  await assert.rejects(store.get('a'), /ECONNRESET/);
  assert.equal(bucket.requests, 3);
});

test('a member makes three attempts, and AWS_MAX_ATTEMPTS sets another number', async (t) => {
  const { bucket, store, timing } = await bucketAndStore(t, { isPatient: false });
  bucket.mode = 'error';
  await assert.rejects(store.put('a', BODY), /SlowDown/);
  assert.equal(bucket.requests, 3);
  assert.ok(timing.now() >= 1000 && timing.now() <= 2000);
  for (const [value, each, attempts] of [
    ['5', store, 5],
    ['many', store, 3],
    ['1', await openStore(t, bucket.url), 1],
  ] as const) {
    setVariables(t, { AWS_MAX_ATTEMPTS: value });
    bucket.requests = 0;
    await assert.rejects(each.get('a'), /SlowDown/);
    assert.equal(bucket.requests, attempts);
  }
});

test('close ends a pause, a request, and the wait for credentials', { timeout: 30_000 }, async (t) => {
  const { bucket } = await bucketAndStore(t);
  let waits = 0;
  const endless: Timing = { now: () => 0, pause: (_, signal) => REAL_TIMING.pause(40_000 + waits++, signal) };
  const closeDuring = async (isWaiting: () => boolean): Promise<void> => {
    const store = await openStore(t, bucket.url, {}, endless);
    const ended = assert.rejects(store.get('a'), /the connection is closed/);
    await eventually(() => assert.ok(isWaiting()));
    store.close();
    await ended;
    await assert.rejects(store.get('a'), /the connection is closed/);
  };
  bucket.mode = 'error';
  await closeDuring(() => waits === 1);
  bucket.mode = 'stalled';
  await closeDuring(() => bucket.requests === 2);
  const port = await listen(
    t,
    createServer(() => waits++),
  );
  setVariables(t, { AWS_ACCESS_KEY_ID: '', AWS_CONTAINER_CREDENTIALS_FULL_URI: `http://127.0.0.1:${port}` });
  await closeDuring(() => waits > 1);
});

test('a tool says once that it waits', async (t) => {
  const { bucket } = await bucketAndStore(t);
  bucket.rule = () => (bucket.requests <= 2 ? refusal(503, 'SlowDown', 'Reduce your rate.') : undefined);
  const list = ['backup', 'list', `--from=${bucket.url}`];
  const { stderr } = await fails(/there is no backup/, 'quoinutl', list, { env: TEST_CREDENTIALS });
  assert.deepEqual(stderr.match(/^warning: .*/gm), [
    'warning: cannot list s3://bucket/archive: HTTP 503 SlowDown: Reduce your rate; trying again, for up to 100 s',
  ]);
});
