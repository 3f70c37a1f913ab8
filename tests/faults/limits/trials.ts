/** The bursts, reads, watches and clean-ups that Quoin must complete if etcd does. */

import type { Prng } from '../../../src/base/stdx/index.ts';
import { COMPACT, type LoadConnection, PUT, RANGE, TXN } from '../../../src/clients/bench/index.ts';
import { KV_METHODS, LEASE_METHODS } from '../../../src/clients/client/index.ts';
import { EventType, RangeRequest, RequestOp } from '../../../src/rpc/wire/index.ts';
import { callPatiently, checkCount, inParallel, KeySet, SMALL_KEY_BYTES } from './key-set.ts';
import { MIB, WrongResponse } from './limited-cluster.ts';
import { checkSnapshot, WatchStream } from './streams.ts';

export const LEASE_ID = 7n;
const OTHER_KEY = Buffer.from('other');

/** What a store holds before a trial: nothing, few large values, or many small keys. */
export type Content = 'nothing' | 'values' | 'keys';

/** A trial works on the first `count` keys of the store. */
export interface Trial {
  readonly details: string;
  readonly count: number;
  /** True if those keys belong to the lease {@link LEASE_ID}. */
  readonly needsLease?: boolean;
  run(connection: LoadConnection, keys: KeySet): Promise<void>;
}

export interface Kind {
  readonly name: string;
  readonly content: Content;
  readonly isReadOnly: boolean;
  /**
   * Roughly what etcd 3.7 can just do with each MiB of its memory: a number of keys if the content is `keys`, and
   * otherwise a number of bytes.
   */
  readonly sizePerMebibyte: number;
  /** `size` is a number of keys in the store, or for a burst of puts a number of bytes. */
  draw(size: number, prng: Prng): Trial;
}

const burstOfPuts =
  (valueSizes: readonly number[]): Kind['draw'] =>
  (bytes, prng) => {
    const valueBytes = prng.pick(valueSizes);
    const puts = Math.ceil(bytes / valueBytes);
    const keys = new KeySet(SMALL_KEY_BYTES, valueBytes);
    async function run(connection: LoadConnection): Promise<void> {
      await inParallel(puts, async (n) => {
        await callPatiently(connection, PUT, { key: keys.key(n), value: keys.value(n) });
      });
      const pageKeys = Math.ceil(MIB / valueBytes);
      for (let first = 0; first < puts; first += pageKeys) {
        const end = Math.min(puts, first + pageKeys);
        keys.checkAll((await callPatiently(connection, RANGE, keys.interval(first, end))).kvs, first, end);
      }
    }
    return { details: `${puts} puts of ${valueBytes} bytes at once`, count: 0, run };
  };

const snapshots: Kind['draw'] = (count, prng) => {
  const downloads = prng.between(2, 10);
  const run = (connection: LoadConnection) => inParallel(downloads, () => checkSnapshot(connection));
  return { details: `${downloads} at once`, count, run };
};

const range: Kind['draw'] = (count) => ({
  details: 'without a limit',
  count,
  async run(connection, keys) {
    keys.checkAll((await callPatiently(connection, RANGE, keys.interval(0, count))).kvs, 0, count);
  },
});

/** This needs next to no memory, so it compares how many keys a member can hold. */
const lastPage: Kind['draw'] = (count) => ({
  details: 'the last 100',
  count,
  async run(connection, keys) {
    const first = Math.max(0, count - 100);
    keys.checkAll((await callPatiently(connection, RANGE, keys.interval(first, count))).kvs, first, count);
  },
});

const readOnlyTxn: Kind['draw'] = (count, prng) => {
  const ranges = prng.pick([1, 2, 16, 128]);
  const startOf = (n: number): number => Math.floor((count * n) / ranges);
  async function run(connection: LoadConnection, keys: KeySet): Promise<void> {
    const success = Array.from({ length: ranges }, (_, n) =>
      RequestOp.create({ requestRange: RangeRequest.create(keys.interval(startOf(n), startOf(n + 1))) }),
    );
    const { responses } = await callPatiently(connection, TXN, { success });
    checkCount('responses', responses.length, ranges);
    for (const [n, { responseRange }] of responses.entries())
      keys.checkAll(responseRange!.kvs, startOf(n), startOf(n + 1));
  }
  return { details: ranges === 1 ? 'one range' : `${ranges} ranges`, count, run };
};

const deleteWithPrevKv: Kind['draw'] = (count) => ({
  details: 'with prev_kv',
  count,
  async run(connection, keys) {
    const request = { ...keys.interval(0, count), prevKv: true };
    keys.checkAll((await callPatiently(connection, KV_METHODS.deleteRange, request)).prevKvs, 0, count);
    await checkGone(connection, keys, count);
  },
});

async function checkGone(connection: LoadConnection, keys: KeySet, count: number): Promise<void> {
  const left = await callPatiently(connection, RANGE, { ...keys.interval(0, count), countOnly: true });
  checkCount('keys are left', left.count, 0);
}

/** Removes the keys in one revision, and returns that. */
async function remove(connection: LoadConnection, keys: KeySet, count: number, byLease: boolean) {
  const { header } = byLease
    ? await callPatiently(connection, LEASE_METHODS.revoke, { id: LEASE_ID })
    : await callPatiently(connection, KV_METHODS.deleteRange, keys.interval(0, count));
  return header!.revision;
}

const watchOfRemoval =
  (prevKvChance: number): Kind['draw'] =>
  (count, prng) => {
    const [needsLease, fragment, isLate] = [prng.chance(0.3), prng.chance(0.5), prng.chance(0.3)];
    const prevKv = prng.chance(prevKvChance);
    async function run(connection: LoadConnection, keys: KeySet): Promise<void> {
      const stream = new WatchStream(connection);
      let [events, otherEvents] = [0, 0];
      await stream.watch({ key: OTHER_KEY }, () => otherEvents++);
      const startRevision = isLate ? await remove(connection, keys, count, needsLease) : 0;
      await stream.watch({ ...keys.interval(0, count), prevKv, fragment, startRevision }, (event) => {
        if (event.type !== EventType.DELETE) throw new WrongResponse(`event ${events} is not a deletion`);
        keys.check(event.kv, events, false);
        if (prevKv) keys.check(event.prevKv, events);
        events++;
      });
      if (!isLate) await remove(connection, keys, count, needsLease);
      await stream.until(() => events >= count);
      await callPatiently(connection, PUT, { key: OTHER_KEY });
      await stream.until(() => otherEvents > 0);
      checkCount('events', events, count);
    }
    const options = [prevKv && 'prev_kv', fragment && 'fragment', isLate && 'catching up'].filter(Boolean);
    return { details: [needsLease ? 'revoke' : 'delete', ...options].join(', '), count, needsLease, run };
  };

const cleanUp: Kind['draw'] = (count, prng) => {
  const needsLease = prng.chance(0.5);
  async function run(connection: LoadConnection, keys: KeySet): Promise<void> {
    await remove(connection, keys, count, needsLease);
    // A compaction keeps the tombstones of its own revision.
    const { header } = await callPatiently(connection, PUT, { key: OTHER_KEY });
    await callPatiently(connection, COMPACT, { revision: header!.revision, physical: true });
    await checkGone(connection, keys, count);
  }
  return { details: `${needsLease ? 'revoke' : 'delete'} and compact`, count, needsLease, run };
};

const reading = (name: string, content: Content, sizePerMebibyte: number, draw: Kind['draw']): Kind => ({
  name,
  content,
  sizePerMebibyte,
  draw,
  isReadOnly: true,
});
const writing = (name: string, content: Content, sizePerMebibyte: number, draw: Kind['draw']): Kind => ({
  name,
  content,
  sizePerMebibyte,
  draw,
  isReadOnly: false,
});

/** A kind that only reads shares the cluster of the next one that writes, which must have the same content. */
export const KINDS: readonly Kind[] = [
  writing('burst-large', 'nothing', 190_000, burstOfPuts([500_000, 1_000_000, 1_500_000])),
  writing('burst-medium', 'nothing', 135_000, burstOfPuts([20_000, 50_000, 100_000])),
  reading('burst-snapshots', 'values', 100_000, snapshots),
  reading('read-range-values', 'values', 260_000, range),
  reading('read-txn-values', 'values', 260_000, readOnlyTxn),
  writing('read-delete-values', 'values', 280_000, deleteWithPrevKv),
  writing('watch-values', 'values', 280_000, watchOfRemoval(1)),
  reading('read-page-keys', 'keys', 2300, lastPage),
  reading('read-range-keys', 'keys', 1750, range),
  reading('read-txn-keys', 'keys', 1750, readOnlyTxn),
  writing('read-delete-keys', 'keys', 730, deleteWithPrevKv),
  writing('watch-keys', 'keys', 620, watchOfRemoval(0.5)),
  writing('clean-up-keys', 'keys', 800, cleanUp),
];
