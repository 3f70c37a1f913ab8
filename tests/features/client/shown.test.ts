/** What the client and the tools show to people and to the compiler. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { inspect } from 'node:util';
import {
  type ClientOptions,
  connect,
  type ErrorReason,
  EtcdError,
  hasReason,
  type TlsOptions,
} from '../../../src/programs/exports/client.ts';
import { Etcd3, type IOptions } from '../../../src/programs/exports/etcd3.ts';
import { type ServerOptions, startServer } from '../../../src/programs/exports/server.ts';
import { simulate } from '../../../src/programs/exports/testing.ts';
import { findServer } from '../../support/harness/index.ts';

const urlWith = (password: string): string => `http://user:${password}@127.0.0.1:1`;

test('no error of the client shows a password from a URL', () => {
  const urls = ['s3cret', 's3cret,s3cret', 's3cret/s3cret', 's3cret@s3cret', 's3cret s3cret'].map(urlWith);
  for (const url of [...urls, 'user:s3cret@127.0.0.1:1', 'redis://:s3cret@127.0.0.1:1']) {
    for (const make of [
      () => connect(url),
      () => connect([url], { tls: {} }),
      () => new Etcd3({ hosts: url }),
    ]) {
      assert.throws(make, (error) => /password/.test(String(error)) && !inspect(error).includes('s3cret'));
    }
  }
});

test('no tool shows a password from a URL', { timeout: 120_000 }, () => {
  const [url, split] = [urlWith('s3cret'), urlWith('s3cret,s3cret')];
  for (const [program, ...words] of [
    ['quoinctl', 'endpoint', 'health', '-w=json', `--endpoints=${split}`],
    ['quoinctl', 'doctor', `--endpoints=${url}`],
    ['quoinctl', 'make-mirror', '--endpoints=127.0.0.1:1', split],
    ['quoinctl', url],
    ['quoinutl', url],
    ['quoinutl', 'backup', 'list', `--backup-url=${url}`],
    ['quoin-bench', 'put', `--endpoints=${split}`],
    ['quoin', 'gateway', 'start', `--endpoints=${split}`],
    ['quoin', 'grpc-proxy', 'start', `--endpoints=${split}`],
  ]) {
    const path = join(dirname(findServer('quoin')!), program!);
    const { status, stdout, stderr } = spawnSync(path, words, { encoding: 'utf8', timeout: 20_000 });
    assert.ok(
      status! > 0 && !(stdout + stderr).includes('s3cret'),
      `${program} ${words}: ${stdout}${stderr}`,
    );
  }
});

test('console.log shows the entries of a followed map', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const client = cluster.client();
  await client.put('a', '1');
  assert.equal(inspect(await client.follow()), "Map(1) { 'a' => '1' }");
});

test('hasReason leaves other errors their type', () => {
  const adviceOf = (error: EtcdError, expected: ErrorReason): string => {
    if (hasReason(error, 'CONFLICT')) return 'read again';
    return hasReason(error, expected) ? 'expected' : error.message;
  };
  assert.equal(adviceOf(new EtcdError(2, 'other'), 'NO_SPACE'), 'other');
});

/** Every option, as `undefined`. The compiler refuses to pass this for options that do not accept that. */
const unset = <Options>(names: string): Record<keyof Options, undefined> =>
  Object.fromEntries(names.split(' ').map((name) => [name, undefined])) as never;

test('options accept undefined, and then have their defaults', async () => {
  await using server = await startServer({
    ...unset<ServerOptions>('dataDir name listen flags log memoryLimit'),
    memory: true,
  });
  const tls: TlsOptions = unset<TlsOptions>('caFile certFile keyFile serverName skipVerify');
  connect({ tls }).close();
  const options = unset<ClientOptions>(
    'tls discovery timeoutMs offlineMs autoSyncMs userAgent openTelemetry',
  );
  await using client = connect({ ...options, endpoints: server.endpoints });
  await client.txn({ if: undefined, do: [client.ops.put('a', '1', { lease: undefined })], else: undefined });
  const old = new Etcd3({
    ...unset<IOptions>('auth credentials dialTimeout grpcOptions'),
    hosts: server.endpoints,
  });
  assert.equal(await old.get('a').string(), '1');
  old.close();
  await using cluster = await simulate(1, { seed: undefined, heartbeatMs: undefined, diskMs: undefined });
  await cluster.client({ members: undefined }).put('a', '1');
});
