/** Clients on all members. They never retry, and their latencies are kept apart by the role of their member when the load began. */
import { randomBytes } from 'node:crypto';
import { ByteWriter } from '../../src/base/stdx/index.ts';
import { Prng } from '../../src/base/stdx/prng.ts';
import { callUnary, Histogram, PUT, RANGE } from '../../src/clients/bench/index.ts';
import type { Method } from '../../src/clients/client/index.ts';
import { type MemberProcess, sleep } from '../../tests/support/harness/index.ts';
import { sleepUntil } from '../steady/traffic.ts';
import type { Cluster } from './cluster.ts';
import type { Latency } from './runs.ts';

export const VALUE = randomBytes(1000);
const KEYS = Array.from({ length: 5000 }, (_, i) => Buffer.from(`load/${i}`));
const [PUTS_PER_SECOND, GETS_PER_SECOND] = [600, 200];
export const TIMEOUT_MS = 5000;
/** Keeps a closed loop from spinning while its requests fail at once. */
const PAUSE_AFTER_FAILURE_MS = 100;

export class Traffic {
  firstError: string | undefined;
  /** When the latest successful put was due. */
  lastPutDueMs = 0;
  readonly #cluster: Cluster;
  readonly #random = new Prng(1);
  readonly #scratch = new ByteWriter();
  readonly #rows = new Map<string, { times: Histogram; failed: number }>();
  #countsFromMs = Number.POSITIVE_INFINITY;
  #pending = 0;
  #isStopped = false;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Starts puts and linearizable gets at random times, whether or not earlier ones have ended. */
  startOpenLoop(share = 1): void {
    void this.#pace('put', share * PUTS_PER_SECOND, (member) => this.#put(member));
    void this.#pace('get', share * GETS_PER_SECOND, (member) =>
      this.call(member, RANGE, { key: this.#key() }),
    );
  }

  /** Starts clients that each send a put as soon as the previous one has ended. */
  startClosedLoop(clients: number): void {
    const { members } = this.#cluster;
    for (let i = 0; i < clients; i++) {
      const member = members[i % members.length]!;
      void this.repeat('put', member, () => this.#put(member));
    }
  }

  /** Sends one request after another until `untilMs` or the end of the load, and returns how many succeeded. */
  async repeat(
    kind: string,
    member: MemberProcess,
    send: () => Promise<unknown>,
    untilMs = Number.POSITIVE_INFINITY,
  ): Promise<number> {
    let count = 0;
    while (!this.#isStopped && performance.now() < untilMs) {
      if (await this.time(kind, member, send)) count++;
      else await sleep(PAUSE_AFTER_FAILURE_MS);
    }
    return count;
  }

  /** One call of a client of the member. */
  async call<Q, A>(
    member: MemberProcess,
    method: Method<Q, A>,
    request: Partial<Q>,
    timeoutMs = TIMEOUT_MS,
  ): Promise<A> {
    this.#scratch.reset();
    method.request.encode(this.#scratch, method.request.create(request));
    const connection = this.#cluster.connectionOf(member);
    return method.answer.decode(
      await callUnary(connection, method.path, this.#scratch.view(), undefined, timeoutMs),
    );
  }

  /** Ends the warm-up. Only the requests that are due from now on count. */
  beginCounting(): void {
    this.#countsFromMs = performance.now();
  }

  /** Starts no more requests, and waits for the outstanding ones. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    while (this.#pending > 0) await sleep(10);
  }

  get successfulPuts(): number {
    const row = this.#rows.get('put, all');
    return row === undefined ? 0 : row.times.count - row.failed;
  }

  latencies(): Record<string, Latency> {
    return Object.fromEntries(
      [...this.#rows].map(([name, { times, failed }]) => [
        name,
        { p50: times.percentileMs(50), p99: times.percentileMs(99), max: times.slowestMs, failed },
      ]),
    );
  }

  #rowOf(kind: string, member: MemberProcess | undefined): { times: Histogram; failed: number } {
    const role = member === this.#cluster.leader ? 'leader' : 'followers';
    const name = `${kind}, ${member === undefined ? 'all' : role}`;
    if (!this.#rows.has(name)) this.#rows.set(name, { times: new Histogram(), failed: 0 });
    return this.#rows.get(name)!;
  }

  #key(): Buffer {
    return KEYS[Math.floor(this.#random.float() * KEYS.length)]!;
  }

  #put(member: MemberProcess): Promise<unknown> {
    return this.call(member, PUT, { key: this.#key(), value: VALUE });
  }

  /** Latency counts from when a request was due, so that a stall is charged to all that it delays. */
  async #pace(
    kind: string,
    perSecond: number,
    send: (member: MemberProcess) => Promise<unknown>,
  ): Promise<void> {
    const { members } = this.#cluster;
    for (let turn = 0, dueMs = performance.now(); !this.#isStopped; await sleepUntil(dueMs)) {
      const member = members[turn++ % members.length]!;
      void this.time(kind, member, () => send(member), dueMs);
      dueMs -= (Math.log(1 - this.#random.float()) * 1000) / perSecond;
    }
  }

  /** Sends and records one request, and returns whether it succeeded. */
  async time(
    kind: string,
    member: MemberProcess,
    send: () => Promise<unknown>,
    dueMs = performance.now(),
  ): Promise<boolean> {
    this.#pending++;
    const failure = await send().then(() => undefined, String);
    this.#pending--;
    if (kind === 'put' && failure === undefined) this.lastPutDueMs = Math.max(this.lastPutDueMs, dueMs);
    if (dueMs >= this.#countsFromMs) {
      this.firstError ??= failure;
      for (const clientsOf of kind === 'put' ? [member, undefined] : [member]) {
        const row = this.#rowOf(kind, clientsOf);
        row.times.record(performance.now() - dueMs);
        if (failure !== undefined) row.failed++;
      }
    }
    return failure === undefined;
  }
}
