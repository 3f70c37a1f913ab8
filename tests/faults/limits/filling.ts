/** Fills Quoin until it refuses. It must then be able to replace a member, restart, clean up and go on. */

import { Prng } from '../../../src/base/stdx/index.ts';
import { CallError, COMPACT, type LoadConnection, RANGE } from '../../../src/clients/bench/index.ts';
import { KV_METHODS, LEASE_METHODS, MAINTENANCE_METHODS } from '../../../src/clients/client/index.ts';
import { AlarmAction, Reason } from '../../../src/rpc/wire/index.ts';
import type { Result } from './comparison.ts';
import {
  ALL_KEYS,
  callPatiently,
  checkCount,
  inParallel,
  KeySet,
  LEASE_TTL_SECONDS,
  SMALL_KEY_BYTES,
  SMALL_VALUE_BYTES,
  TXNS_IN_FLIGHT,
} from './key-set.ts';
import { LimitedCluster, type Setting, TRIAL_TIMEOUT_MS, WrongResponse } from './limited-cluster.ts';

const LEASE_CALLS_IN_FLIGHT = 256;
const OVERWRITTEN_KEYS = 1024;
const KEYS_AFTER_CLEAN_UP = 500;
/** A short log, so that a new member needs a snapshot although the transactions are few. */
const FLAGS = ['--snapshot-count=100', '--snapshot-catchup-entries=100'];

interface Shape {
  readonly name: string;
  /** The memory of all members together that this shape fills quickly enough for an ordinary run. */
  readonly quickMebibytesMax: number;
  readonly keyBytes?: readonly number[];
  /** The keys are spread over one of these numbers of leases. */
  readonly leases?: readonly number[];
  readonly keysMax?: number;
  readonly hasOnlyLeases?: boolean;
}

export const SHAPES: readonly Shape[] = [
  { name: 'fill-leases', quickMebibytesMax: 256, hasOnlyLeases: true },
  { name: 'fill-overwrites', quickMebibytesMax: 512, keysMax: OVERWRITTEN_KEYS },
  { name: 'fill-leased-keys', quickMebibytesMax: 768, leases: [1, 100] },
  { name: 'fill-small-keys', quickMebibytesMax: 1024 },
  { name: 'fill-long-keys', quickMebibytesMax: Number.POSITIVE_INFINITY, keyBytes: [500, 1000, 4000] },
];

export interface FillingOptions {
  readonly seed: number;
  readonly kinds: RegExp;
  /** Otherwise one quick shape is drawn. */
  readonly runsAll: boolean;
}

const isRefusal = (error: unknown, { message }: { message: string }): boolean =>
  error instanceof CallError && error.message === message;

class Filling {
  /** What has been done so far. */
  readonly steps: string[] = [];
  readonly #cluster: LimitedCluster;
  readonly #shape: Shape;
  readonly #keys: KeySet;
  readonly #isScattered: boolean;
  readonly #restartsBeforeCompaction: boolean;
  /** Leases are numbered from 1. */
  #leases: number;
  #acknowledged = 0;

  constructor(cluster: LimitedCluster, shape: Shape, prng: Prng) {
    this.#cluster = cluster;
    this.#shape = shape;
    this.#keys = new KeySet(prng.pick(shape.keyBytes ?? [SMALL_KEY_BYTES]), SMALL_VALUE_BYTES);
    this.#leases = prng.pick(shape.leases ?? [0]);
    this.#isScattered = prng.chance(0.5);
    this.#restartsBeforeCompaction = prng.chance(0.5);
  }

  async run(): Promise<void> {
    const cluster = this.#cluster;
    await this.#step('fill', (connection) => this.#fill(connection));
    if (cluster.processes.members.length > 1) await this.#step('replace', () => this.#replace());
    await this.#step('restart', () => cluster.restart());
    await this.#step('check', (connection) => this.#checkKept(connection));
    await this.#step('remove', (connection) => this.#remove(connection));
    if (this.#restartsBeforeCompaction) await this.#step('restart', () => cluster.restart());
    await this.#step('compact', (connection) => this.#compact(connection));
    await this.#step('disarm and write', (connection) => cluster.retry(() => this.#writeAgain(connection)));
    await this.#step('restart', () => cluster.restart());
    await this.#step('check', async (connection) => {
      this.#keys.checkAll((await callPatiently(connection, RANGE, ALL_KEYS)).kvs, 0, KEYS_AFTER_CLEAN_UP);
      await cluster.processes.agree(TRIAL_TIMEOUT_MS);
    });
  }

  get summary(): string {
    const { hasOnlyLeases } = this.#shape;
    const puts = `puts of keys of ${this.#keys.key(0).length} bytes${this.#isScattered ? ' in random order' : ''}`;
    return `${this.#acknowledged} ${hasOnlyLeases === true ? 'leases' : puts}; ${this.steps.join(', ')}`;
  }

  async #step(name: string, work: (connection: LoadConnection) => Promise<void>): Promise<void> {
    const began = performance.now();
    this.steps.push(name);
    await work(await this.#cluster.connectTo('leader'));
    this.steps[this.steps.length - 1] += ` ${Math.round((performance.now() - began) / 1000)} s`;
  }

  async #fill(connection: LoadConnection): Promise<void> {
    const { hasOnlyLeases = false, keysMax = Number.POSITIVE_INFINITY } = this.#shape;
    const grant = (id: number) =>
      callPatiently(connection, LEASE_METHODS.grant, { id: BigInt(id), ttl: LEASE_TTL_SECONDS });
    await inParallel(this.#leases, async (n) => void (await grant(n + 1)));
    let [next, txns] = [0, 0];
    const nextWrite = (): (() => Promise<unknown>) => {
      if (hasOnlyLeases) {
        const id = ++this.#leases;
        return () => grant(id);
      }
      const numbers = Array.from({ length: this.#keys.putsPerTxn }, () => this.#numberOf(next++ % keysMax));
      const lease = this.#leases === 0 ? 0 : 1 + (txns++ % this.#leases);
      return () => this.#keys.put(connection, numbers, BigInt(lease));
    };
    let isFull = false;
    await inParallel(hasOnlyLeases ? LEASE_CALLS_IN_FLIGHT : TXNS_IN_FLIGHT, async () => {
      while (!isFull) {
        const error = await this.#write(nextWrite(), [Reason.NO_SPACE, Reason.LEASE_EXISTS]);
        if (isRefusal(error, Reason.NO_SPACE)) isFull = true;
        else this.#acknowledged += hasOnlyLeases ? 1 : this.#keys.putsPerTxn;
      }
    });
  }

  /** Multiplying by an odd number permutes the 32-bit numbers. */
  #numberOf(n: number): number {
    return this.#isScattered ? Math.imul(n, 0x9e3779b1) >>> 0 : n;
  }

  /** Repeats a write that fails, as during an election. Returns the error if it is one of `final`. */
  #write(send: () => Promise<unknown>, final: readonly { message: string }[]): Promise<unknown> {
    return this.#cluster.retry(() =>
      send().then(
        () => undefined,
        (error: unknown) =>
          final.some((reason) => isRefusal(error, reason)) ? error : Promise.reject(error),
      ),
    );
  }

  async #replace(): Promise<void> {
    const { log } = await this.#cluster.replaceFollower();
    if (!log.includes('applied snapshot')) throw new Error('the new member has not received a snapshot');
    await this.#cluster.processes.agree(TRIAL_TIMEOUT_MS);
  }

  async #checkKept(connection: LoadConnection): Promise<void> {
    const { hasOnlyLeases, keysMax = Number.POSITIVE_INFINITY } = this.#shape;
    // The leases are checked as they are revoked.
    if (hasOnlyLeases === true) return;
    const { count } = await callPatiently(connection, RANGE, { ...ALL_KEYS, countOnly: true });
    const expected = Math.min(keysMax, this.#acknowledged);
    if (count < expected) throw new WrongResponse(`${count} keys are left of ${expected}`);
  }

  async #remove(connection: LoadConnection): Promise<void> {
    let [next, revoked] = [1, 0];
    await inParallel(LEASE_CALLS_IN_FLIGHT, async () => {
      while (next <= this.#leases) {
        const id = BigInt(next++);
        let attempts = 0;
        const revoke = () => {
          attempts++;
          return callPatiently(connection, LEASE_METHODS.revoke, { id });
        };
        // An earlier attempt may have been applied.
        if ((await this.#write(revoke, [Reason.LEASE_NOT_FOUND])) === undefined || attempts > 1) revoked++;
      }
    });
    const granted = this.#shape.hasOnlyLeases === true ? this.#acknowledged : this.#leases;
    if (revoked < granted) throw new WrongResponse(`${revoked} leases are left of ${granted}`);
    if (this.#leases === 0)
      await this.#write(() => callPatiently(connection, KV_METHODS.deleteRange, ALL_KEYS), []);
  }

  async #compact(connection: LoadConnection): Promise<void> {
    const { header, count } = await callPatiently(connection, RANGE, { ...ALL_KEYS, countOnly: true });
    checkCount('keys are left', count, 0);
    const request = { revision: header!.revision, physical: true };
    await this.#write(() => callPatiently(connection, COMPACT, request), [Reason.COMPACTED]);
  }

  /** This fails, and the alarm returns, while a follower is still compacting. */
  async #writeAgain(connection: LoadConnection): Promise<void> {
    const { alarm } = MAINTENANCE_METHODS;
    for (const raised of (await callPatiently(connection, alarm, { action: AlarmAction.GET })).alarms)
      await callPatiently(connection, alarm, { ...raised, action: AlarmAction.DEACTIVATE });
    await this.#keys.load(connection, 0, KEYS_AFTER_CLEAN_UP);
  }
}

export async function* fill(setting: Setting, options: FillingOptions): AsyncGenerator<Result> {
  const seed = options.seed * 10_000 + setting.mebibytes + setting.members;
  const selected = SHAPES.filter(({ name }) => options.kinds.test(name));
  const quick = selected.filter((shape) => setting.mebibytes * setting.members <= shape.quickMebibytesMax);
  // The shapes that are slowest to fill have the fewest occasions, so the draw is between the two slowest that fit.
  const drawn = quick.length === 0 ? selected.slice(-1) : [new Prng(seed).pick(quick.slice(0, 2))];
  for (const shape of options.runsAll ? selected : drawn) {
    yield await LimitedCluster.with({ ...setting, flags: FLAGS }, async (cluster) => {
      const filling = new Filling(cluster, shape, new Prng(seed + SHAPES.indexOf(shape)));
      const quoin = await cluster.observe(() => filling.run());
      return {
        kind: shape.name,
        details: filling.summary,
        quoin,
        etcd: [],
        hasFailed: quoin.problem !== undefined,
      };
    });
  }
}
