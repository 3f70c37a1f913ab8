/** Helpers for the tests of the S3 client. Importing this removes the host's AWS and proxy settings. */
import type { Server } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { type BucketLocation, parseLocation } from '../../../src/host/node/backup/location.ts';
import type { RetryOptions, Timing } from '../../../src/host/node/backup/s3-retries.ts';
import { S3Store } from '../../../src/host/node/backup/s3-store.ts';
import { tempDir } from '../../support/harness/index.ts';
import { FakeBucket, TEST_CREDENTIALS } from './fake-bucket.ts';

for (const name of Object.keys(process.env)) if (/^AWS_|_proxy$/i.test(name)) delete process.env[name];
const none = join(tempDir('aws'), 'none');
Object.assign(process.env, { AWS_CONFIG_FILE: none, AWS_SHARED_CREDENTIALS_FILE: none });

/** Time passes only in pauses, which end at once. */
export class FakeTiming implements Timing {
  elapsedMs = 0;
  readonly pauses: number[] = [];

  now(): number {
    return this.elapsedMs;
  }

  async pause(ms: number): Promise<void> {
    this.pauses.push(ms);
    this.elapsedMs += ms;
  }
}

/** Sets variables until the test ends. */
export function setVariables(t: TestContext, variables: Readonly<Record<string, string>>): void {
  Object.assign(process.env, variables);
  t.after(() => {
    for (const name of Object.keys(variables)) delete process.env[name];
  });
}

/** Resolves with the server's port. The server and its connections end with the test. */
export async function listen(t: TestContext, server: Server): Promise<number> {
  server.on('connection', (socket: Socket) => t.after(() => void socket.destroy()));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => void server.close());
  return (server.address() as AddressInfo).port;
}

export async function openBucket(t: TestContext): Promise<FakeBucket> {
  const bucket = await FakeBucket.open();
  t.after(() => bucket.close());
  return bucket;
}

export async function openStore(
  t: TestContext,
  url: string,
  options: RetryOptions = {},
  timing: Timing = new FakeTiming(),
): Promise<S3Store> {
  const store = await S3Store.open(parseLocation(url, process.env) as BucketLocation, options, timing);
  t.after(() => store.close());
  return store;
}

/** A bucket and a store for it, with credentials in variables. */
export async function bucketAndStore(t: TestContext, options: RetryOptions = {}) {
  setVariables(t, TEST_CREDENTIALS);
  const [bucket, timing] = [await openBucket(t), new FakeTiming()];
  return { bucket, timing, store: await openStore(t, bucket.url, options, timing) };
}

/** Resolves with the error with which `work` rejects. */
export function errorOf(work: Promise<unknown>): Promise<Error & { isFull?: boolean }> {
  return work.then(
    () => Promise.reject(new Error('the request succeeded')),
    (error: Error) => error,
  );
}
