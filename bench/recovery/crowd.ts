/** Thousands of clients, each with a TLS connection, a lease and a watch, go through a rolling restart of three members. */

import { encodeUtf8 } from '../../src/base/stdx/index.ts';
import { call, type LoadConnection, PUT, RANGE } from '../../src/clients/bench/index.ts';
import { LEASE_METHODS } from '../../src/clients/client/index.ts';
import {
  LeaseKeepAliveRequest,
  WatchCreateRequest,
  WatchRequest,
  WatchResponse,
} from '../../src/rpc/wire/index.ts';
import { eventually, sleep } from '../../tests/support/harness/index.ts';
import { type Testbed, withTestbeds } from '../failover/testbed.ts';
import type { Figures } from '../paired-loads.ts';
import { cpuSeconds, memoryOf } from '../process-usage.ts';
import type { Situation } from './situation.ts';
import { steadyCalls } from './steady-calls.ts';

const TTL_SECONDS = 30;
const KEYS = 500;
const PUTS_PER_SECOND = 100;
const STARTS_AT_ONCE = 50;
/** A client that has lost its member tries the next one after a random part of this time. */
const RECONNECT_MS_MAX = 1000;
const BETWEEN_RESTARTS_MS = 5000;

const keyOf = (i: number): Uint8Array => encodeUtf8(`service/${i % KEYS}`);

class Client {
  /** The version of its key in the last event. Each event must have the next one. */
  version = 0;
  gaps = 0;
  /** The longest time from the loss of a member until the watch was open at another. */
  awayMs = 0;
  readonly #testbed: Testbed;
  readonly #key: Uint8Array;
  #member: number;
  #lease = 0n;
  #revision = 0;
  #lostAt: number | undefined;
  #connection: LoadConnection | undefined;
  #renewals: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(testbed: Testbed, i: number) {
    this.#testbed = testbed;
    this.#key = keyOf(i);
    this.#member = i % testbed.members.length;
  }

  async start(): Promise<void> {
    const connection = await this.#testbed.connect(this.#testbed.members[this.#member]!);
    const { id, header } = await call(connection, LEASE_METHODS.grant, { ttl: TTL_SECONDS });
    [this.#lease, this.#revision] = [id, header!.revision];
    this.#use(connection);
  }

  stop(): void {
    this.#isStopped = true;
    clearInterval(this.#renewals);
    this.#connection?.close();
  }

  #use(connection: LoadConnection): void {
    this.#connection = connection;
    const keepAlive = connection.stream('/etcdserverpb.Lease/LeaseKeepAlive');
    const watch = connection.stream('/etcdserverpb.Watch/Watch');
    keepAlive.onStatus = watch.onStatus = () => this.#lose(connection);
    watch.onMessage = (bytes, start, end) => this.#take(WatchResponse.decode(bytes, start, end));
    const createRequest = WatchCreateRequest.create({ key: this.#key, startRevision: this.#revision + 1 });
    const request = WatchRequest.toBytes(WatchRequest.create({ createRequest }));
    const renewal = LeaseKeepAliveRequest.toBytes({ id: this.#lease });
    const renew = (): void => keepAlive.send(renewal, 0, renewal.length);
    this.#renewals = setInterval(renew, (TTL_SECONDS * 1000) / 3);
    renew();
    watch.send(request, 0, request.length);
  }

  #take({ events }: WatchResponse): void {
    if (this.#lostAt !== undefined) this.awayMs = Math.max(this.awayMs, performance.now() - this.#lostAt);
    this.#lostAt = undefined;
    for (const { kv } of events) {
      if (kv!.version !== this.version + 1) this.gaps++;
      [this.version, this.#revision] = [kv!.version, kv!.modRevision];
    }
  }

  #lose(connection: LoadConnection): void {
    if (this.#connection !== connection) return;
    this.#connection = undefined;
    this.#lostAt ??= performance.now();
    clearInterval(this.#renewals);
    connection.close();
    void this.#reconnect();
  }

  async #reconnect(): Promise<void> {
    const { members } = this.#testbed;
    while (!this.#isStopped) {
      await sleep(Math.random() * RECONNECT_MS_MAX);
      this.#member = (this.#member + 1 + Math.round(Math.random())) % members.length;
      const connection = await this.#testbed.connect(members[this.#member]!).catch(() => undefined);
      if (connection !== undefined) return this.#isStopped ? connection.close() : this.#use(connection);
    }
  }
}

/** The writer uses the member that is restarted last, and then the one that was restarted first. */
async function restartAll(testbed: Testbed): Promise<Figures> {
  const { members } = testbed;
  let writer = await testbed.connect(members.at(-1)!);
  let count = 0;
  const puts = steadyCalls(PUTS_PER_SECOND, () => call(writer, PUT, { key: keyOf(count++) }));
  const began = performance.now();
  let cpu = 0;
  for (const member of members) {
    await sleep(BETWEEN_RESTARTS_MS);
    if (member === members.at(-1)) writer = await eventually(() => testbed.connect(members[0]!));
    cpu += cpuSeconds([member.pid]);
    await member.stop();
    await member.start();
  }
  const seconds = (performance.now() - began) / 1000;
  // A lease whose renewals were lost in the last restart expires in this time.
  await sleep(TTL_SECONDS * 1000);
  const pids = members.map(({ pid }) => pid);
  return {
    'rolling restart, s': seconds,
    'p99 of puts, ms': (await puts()).percentileMs(99),
    "members' CPU s": cpu + cpuSeconds(pids),
    "members' anonymous MiB": memoryOf(pids).anonymousBytes / 2 ** 20,
  };
}

async function play(testbed: Testbed, clients: readonly Client[]): Promise<Figures> {
  const waiting = clients.values();
  const starter = async (): Promise<void> => {
    for (const client of waiting) await client.start();
  };
  await Promise.all(Array.from({ length: STARTS_AT_ONCE }, starter));
  const figures = await restartAll(testbed);
  const reader = await testbed.connect((await testbed.roles()).leader);
  const { leases } = await call(reader, LEASE_METHODS.leases, {});
  const versions: number[] = [];
  for (let i = 0; i < KEYS; i++)
    versions.push((await call(reader, RANGE, { key: keyOf(i) })).kvs[0]?.version ?? 0);
  const countWrong = (): number =>
    clients.filter(({ gaps, version }, i) => gaps > 0 || version !== versions[i % KEYS]).length;
  await eventually(() => countWrong() === 0, { timeoutMs: 10_000, pollMs: 100 }).catch(() => {});
  return {
    'expired leases': clients.length - leases.length,
    'watches with a gap': countWrong(),
    'longest time without a member, s': Math.max(...clients.map(({ awayMs }) => awayMs)) / 1000,
    ...figures,
  };
}

export function crowd(count: number): Situation {
  return {
    name: 'crowd',
    bounds: [
      { figure: 'expired leases', max: 0 },
      { figure: 'watches with a gap', max: 0 },
    ],
    prepare: async (entrant) => async () => {
      let figures!: Figures;
      await withTestbeds([entrant], { members: 3, tls: true }, {}, async ([testbed]) => {
        const clients = Array.from({ length: count }, (_, i) => new Client(testbed!, i));
        figures = await play(testbed!, clients).finally(() => clients.map((client) => client.stop()));
      });
      return figures;
    },
  };
}
