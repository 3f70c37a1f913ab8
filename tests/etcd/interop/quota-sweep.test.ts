/**
 * Writes that fit a quota in etcd 3.7 fit it in Quoin. Each size of value is played on etcd first. Quoin then gets the smallest quota
 * with which etcd would have taken the same writes. `QUOIN_QUOTA_SWEEP=all` plays every size, and a list of numbers plays those.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from '../../../src/base/stdx/index.ts';
import type { TestClient } from '../../support/harness/clients/client.ts';
import {
  findEtcdServer,
  MemberProcess,
  removeDir,
  skipUnless,
  skipWithoutServer,
} from '../../support/harness/index.ts';
import { metric, wantedSizes, withClient } from './quota-support.ts';

const LIVE_BYTES = 3 * 2 ** 20;
const KEYS_MIN = 12;
const KEYS_MAX = 4000;
const TXN_BYTES = 128 * 1024;
const TXN_PUTS_MAX = 64;
const ROUNDS = 5;
/** Both servers add the key, and 256 bytes, to what a put costs. */
const PUT_COST_BYTES = 300;

const etcd = findEtcdServer('3.7');
const skip =
  skipWithoutServer('quoin') || skipUnless(etcd !== undefined, 'QUOIN_ETCD names no folder with etcd 3.7');

/** The same writes and compactions for each server. */
class Trace {
  readonly txnCostBytes: number;
  readonly #value: Uint8Array;
  readonly #keyCount: number;
  readonly #putsPerTxn: number;
  #revision = 0;
  #compacted = 0;

  constructor(valueBytes: number) {
    this.#value = new Uint8Array(valueBytes).fill(0x76);
    this.#keyCount = Math.min(KEYS_MAX, Math.max(KEYS_MIN, Math.round(LIVE_BYTES / valueBytes)));
    this.#putsPerTxn = Math.min(TXN_PUTS_MAX, Math.ceil(TXN_BYTES / valueBytes));
    this.txnCostBytes = this.#putsPerTxn * (valueBytes + PUT_COST_BYTES);
  }

  async fill(client: TestClient): Promise<void> {
    let next = 0;
    this.#revision = await this.#write(client, () => next++);
    await this.#commit(client);
  }

  /** Each round overwrites random keys, and compacts the round before it. Returns the largest result of `measure`. */
  async age(client: TestClient, measure: () => Promise<number>): Promise<number> {
    const random = new Prng(1);
    let peak = 0;
    for (let round = 0; round < ROUNDS; round++) {
      const previous = this.#revision;
      this.#revision = await this.#write(client, () => Math.floor(random.float() * this.#keyCount));
      await this.#commit(client);
      peak = Math.max(peak, await measure());
      await client.kv.compact({ revision: previous, physical: true });
      this.#compacted = previous;
    }
    return peak;
  }

  /** Both servers commit for a compaction, and one more revision removes next to nothing. */
  async #commit({ kv }: TestClient): Promise<void> {
    await kv.compact({ revision: ++this.#compacted, physical: true });
  }

  async #write({ kv }: TestClient, nextKey: () => number): Promise<number> {
    let revision = 0;
    for (let left = this.#keyCount; left > 0; left -= this.#putsPerTxn) {
      const keys = new Set(Array.from({ length: Math.min(left, this.#putsPerTxn) }, nextKey));
      const success = [...keys].map((key) => ({
        requestPut: { key: `/registry/objects/${String(key).padStart(6, '0')}`, value: this.#value },
      }));
      revision = (await kv.txn({ success })).header!.revision;
    }
    return revision;
  }
}

/** The size of etcd's file, which is what its quota counts. */
async function playOnEtcd(valueBytes: number): Promise<{ fresh: number; aged: number }> {
  const trace = new Trace(valueBytes);
  const member = await MemberProcess.prepare('etcd', { path: etcd! });
  const sizes = await withClient(member, async (client) => {
    const measure = async (): Promise<number> => (await client.maintenance.status({})).dbSize;
    await trace.fill(client);
    return { fresh: await measure(), aged: await trace.age(client, measure) };
  });
  removeDir(member.dataDir);
  return sizes;
}

for (const valueBytes of wantedSizes()) {
  test(`values of ${valueBytes} bytes reach NOSPACE no sooner than in etcd`, { skip }, async (t) => {
    const file = await playOnEtcd(valueBytes);
    const trace = new Trace(valueBytes);
    const member = await MemberProcess.prepare('quoin');
    const counted = (): Promise<number> => metric(member, 'quoin_quota_used_bytes');
    const pages = (): Promise<number> => metric(member, 'etcd_mvcc_db_total_size_in_use_in_bytes');
    member.addFlags(`--quota-backend-bytes=${file.fresh + trace.txnCostBytes}`);
    const [fresh, freshPages] = await withClient(member, async (client) => {
      await trace.fill(client);
      return [await counted(), await pages()] as const;
    });
    member.addFlags(`--quota-backend-bytes=${file.aged + trace.txnCostBytes}`);
    const aged = await withClient(member, (client) => trace.age(client, counted));
    removeDir(member.dataDir);
    const ratio = (bytes: number, of: number): string => (bytes / of).toFixed(3);
    const figures = `${valueBytes} bytes: fresh ${ratio(fresh, file.fresh)} of etcd's file (pages ${ratio(freshPages, file.fresh)}), aged ${ratio(aged, file.aged)}`;
    t.diagnostic(figures);
    assert.ok(fresh > 0 && fresh <= file.fresh && aged <= file.aged, figures);
  });
}
