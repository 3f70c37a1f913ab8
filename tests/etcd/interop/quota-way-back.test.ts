/**
 * Each installed etcd stays writable with the quota that `export-data-dir` names: after a defragmentation, and while all keys are
 * rewritten and compacted twice. `QUOIN_QUOTA_SWEEP` selects the sizes of values, as in `quota-sweep.test.ts`.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { quotaForEtcd } from '../../../src/admin/doctor/index.ts';
import { Prng } from '../../../src/base/stdx/index.ts';
import type { TestClient } from '../../support/harness/clients/client.ts';
import {
  findEtcdServers,
  MemberProcess,
  REPOSITORY_ROOT,
  removeDir,
  runCommand,
  skipWithoutServer,
  tempDir,
  versionOf,
} from '../../support/harness/index.ts';
import { metric, wantedSizes, withClient } from './quota-support.ts';

/** bbolt fills its pages worst with values of 770 bytes that come one by one, and with those of 2,100 bytes in any case. */
const LOOSE = [100, 770, 950, 1250, 2100];
/** Stored one size after the other. The rewrite mixes them, and two small records before a large one then get a page to themselves. */
const MIXED = [20, 20, 20, 4100];

/** Large enough that the quota's fixed part does not hide a wrong factor. */
const LIVE_BYTES = 6 * 2 ** 20;
const KEYS_MIN = 24;
const KEYS_MAX = 20_000;
const TXN_BYTES = 128 * 1024;
const TXN_PUTS_MAX = 64;
/** Enough to keep etcd busy, and too few for the requests to matter beside the quota. */
const WRITERS = 4;

const skip = skipWithoutServer('etcd') || skipWithoutServer('quoin');

interface Put {
  readonly key: string;
  readonly value: Uint8Array;
}

function putsOf(sizes: readonly number[]): Put[] {
  const values = sizes.map((bytes) => new Uint8Array(bytes).fill(0x76));
  const meanBytes = sizes.reduce((sum, bytes) => sum + bytes) / sizes.length;
  const length = Math.min(KEYS_MAX, Math.max(KEYS_MIN, Math.round(LIVE_BYTES / meanBytes)));
  return Array.from({ length }, (_, i) => ({
    key: `/registry/objects/${String(i).padStart(6, '0')}`,
    value: values[Math.floor((i * values.length) / length)]!,
  }));
}

function shuffled(puts: readonly Put[]): Put[] {
  const random = new Prng(1);
  const ranked = puts.map((put) => ({ put, rank: random.float() }));
  return ranked.sort((a, b) => a.rank - b.rank).map(({ put }) => put);
}

async function writeInBulk({ kv }: TestClient, puts: readonly Put[]): Promise<void> {
  const count = Math.min(TXN_PUTS_MAX, Math.ceil(TXN_BYTES / puts.at(-1)!.value.length));
  for (let at = 0; at < puts.length; at += count) {
    await kv.txn({ success: puts.slice(at, at + count).map((requestPut) => ({ requestPut })) });
  }
}

async function writeOneByOne({ kv }: TestClient, puts: readonly Put[]): Promise<void> {
  const left = puts.values();
  const write = async (): Promise<void> => {
    for (const put of left) await kv.put(put);
  };
  await Promise.all(Array.from({ length: WRITERS }, write));
}

/** Returns the size of etcd's file after each step. A write beyond the quota throws. */
async function play(client: TestClient, puts: readonly Put[]): Promise<number[]> {
  const sizes: number[] = [];
  const putAndCompact = async (): Promise<void> => {
    const { header } = await client.kv.put({ key: 'probe', value: 'v' });
    await client.kv.compact({ revision: header!.revision, physical: true });
    await client.kv.put({ key: 'probe', value: 'v' });
    sizes.push((await client.maintenance.status({})).dbSize);
  };
  await client.maintenance.defragment({});
  await putAndCompact();
  await writeOneByOne(client, shuffled(puts));
  await putAndCompact();
  await writeInBulk(client, puts);
  await putAndCompact();
  assert.deepEqual((await client.maintenance.alarm({})).alarms, []);
  return sizes;
}

async function goBack(t: TestContext, valueSizes: readonly number[]): Promise<void> {
  const puts = putsOf(valueSizes);
  const quoin = await MemberProcess.prepare('quoin');
  await withClient(quoin, (client) => writeInBulk(client, puts));
  const counted = await withClient(quoin, () => metric(quoin, 'quoin_quota_used_bytes'));
  const { name, peerPort, clientPort } = quoin;
  for (const path of findEtcdServers()) {
    const dataDir = join(tempDir('exported'), 'data');
    const { stderr } = await runCommand(
      join(REPOSITORY_ROOT, 'bin', 'quoinutl'),
      ['export-data-dir', dataDir, '--data-dir', quoin.dataDir],
      { timeoutMs: 60_000 },
    );
    const quota = Number(/etcd needs --quota-backend-bytes=(\d+)/.exec(stderr)?.[1]);
    assert.ok(quota <= quotaForEtcd(counted), stderr);
    // etcd then commits each put by itself, as it does when puts are rare.
    const flags = [`--quota-backend-bytes=${quota}`, '--backend-batch-limit=1', '--unsafe-no-fsync'];
    const etcd = await MemberProcess.prepare('etcd', { path, name, peerPort, clientPort, dataDir, flags });
    const sizes = await withClient(etcd, (client) => play(client, puts));
    removeDir(dataDir);
    const [named, defragmented, once, twice] = [quota, ...sizes].map((bytes) => (bytes / counted).toFixed(2));
    t.diagnostic(
      `${versionOf(path, ['--version'])}, ${valueSizes} bytes, as multiples of ${counted} counted bytes: ` +
        `quota ${named}, defragmented ${defragmented}, rewritten ${once}, rewritten again ${twice}`,
    );
  }
  removeDir(quoin.dataDir);
}

for (const sizes of [...wantedSizes(LOOSE).map((bytes) => [bytes]), MIXED]) {
  test(`etcd stays writable with the named quota and values of ${sizes} bytes`, { skip }, (t) =>
    goBack(t, sizes),
  );
}
