import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mayOverfillEtcd, quotaForEtcd } from '../../../admin/doctor/index.ts';
import { BboltFill } from '../../../store/bolt/index.ts';
import { type EtcdQuota, etcdQuotaOf, etcdQuotaText } from './etcd-quota.ts';

const MIB = 2 ** 20;
const GIB = 2 ** 30;

/** For `count` records of each size, one size after the other. */
function quotaOf(count: number, ...sizes: number[]): EtcdQuota {
  const key = new Uint8Array(17);
  return etcdQuotaOf({
    scan(table, _from, _to, visit) {
      for (const bytes of table === 'key' ? sizes : []) {
        const value = new Uint8Array(bytes - key.length);
        for (let i = 0; i < count; i++) visit(key, value);
      }
    },
  });
}

function pagesPerRecord(recordsPerCommit: number, ...sizes: number[]): number {
  const fill = new BboltFill(0.9, recordsPerCommit);
  for (let i = 0; i < 10_000; i++) fill.add(sizes[i % sizes.length]!);
  return Number((fill.finish() / 4096 / 10_000).toFixed(2));
}

test('bbolt fills a leaf to nine tenths, but with at least two records', () => {
  const pages = [351, 1207, 1208, 2024, 2025].map((bytes) => pagesPerRecord(10_000, bytes));
  assert.deepEqual(pages, [0.1, 0.33, 0.5, 0.5, 1]);
  assert.equal(pagesPerRecord(10_000, 50, 50, 50, 4100), 0.75);
});

test('bbolt leaves three records for the next leaf, so single puts fill pages worse', () => {
  assert.deepEqual([pagesPerRecord(10_000, 800), pagesPerRecord(1, 800)], [0.25, 0.5]);
  assert.equal(pagesPerRecord(1, 799), 0.33);
});

test('the quota holds each record twice in the pages that bbolt gives it, and not much more', () => {
  const count = 50_000;
  // The last size doubles its pages when its revision gets one byte longer.
  for (const [recordBytes, pageBytes] of [
    [800, 2048],
    [1300, 2048],
    [2150, 4096],
    [2024, 4096],
  ] as const) {
    const { bytes, leastBytes } = quotaOf(count, recordBytes);
    const share = bytes / (count * pageBytes);
    assert.ok(share > 2.4 && share < 2.6, `${recordBytes} bytes: ${share}`);
    assert.ok(leastBytes > count * pageBytes && leastBytes < bytes);
  }
});

test('the quota allows for a rewrite that mixes sizes which are now stored apart', () => {
  // Apart, the four records take 1.6 pages.
  const pages = quotaOf(50_000, 70, 70, 70, 4150).bytes / 4096 / 50_000;
  assert.ok(pages > 6 && pages < 7, `${pages}`);
});

test("doctor's quota is not below the export's for records of any one size", () => {
  for (let recordBytes = 40; recordBytes < 1.5 * MIB; recordBytes = Math.ceil(recordBytes * 1.05)) {
    const count = Math.min(20_000, Math.ceil(GIB / recordBytes));
    assert.ok(quotaOf(count, recordBytes).bytes <= quotaForEtcd(count * recordBytes), `${recordBytes}`);
  }
  assert.ok(quotaOf(500_000, 792).bytes <= quotaForEtcd(500_000 * 792));
});

test('records may overfill etcd from half of a quota on', () => {
  const verdicts = [2 * GIB, 2 * GIB - 1, 0, -1].map((quotaBytes) => mayOverfillEtcd(GIB, quotaBytes));
  assert.deepEqual(verdicts, [false, true, false, false]);
});

test('a quota above the one that etcd recommends comes with the least that works', () => {
  const text = (bytes: number): string => etcdQuotaText({ bytes, leastBytes: 5 * GIB });
  assert.equal(text(2 * GIB), 'etcd needs --quota-backend-bytes=2147483648 or more; its default is enough');
  assert.match(text(8 * GIB), /its default is too small$/);
  assert.match(text(9 * GIB), /too small\. .* warns above 8 GiB.* needs 5368709120 bytes/);
});
