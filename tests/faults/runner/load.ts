/**
 * The load of a fault run: the simulator's random requests, compactions and watches, recorded for its checker. One watch over
 * all keys, the observer, gives the order of all changes.
 */
import assert from 'node:assert/strict';
import { encodeUtf8, Prng } from '../../../src/base/stdx/index.ts';
import { Status } from '../../../src/rpc/transport/index.ts';
import { CompactionRequest, type TxnRequest } from '../../../src/rpc/wire/index.ts';
import { comparable } from '../../../src/simulation/sim/check/comparable-response.ts';
import type { KvRequest } from '../../../src/simulation/sim/check/model.ts';
import type { Outcome } from '../../../src/simulation/sim/check/record.ts';
import { RequestGenerator } from '../../../src/simulation/sim/workload/generate.ts';
import { bytesOf, KV_METHODS } from '../../../src/simulation/sim/workload/kv-call.ts';
import { Session } from '../../../src/simulation/sim/workload/session.ts';
import {
  eventually,
  type Program,
  RawClient,
  sleep,
  type UnaryResponse,
} from '../../support/harness/index.ts';
import { everythingFrom, Watcher, type WatcherParts, type WatchOptions } from './watcher.ts';

export interface Member {
  readonly name: string;
  readonly endpoint: string;
  readonly log: string;
}

export interface LoadOptions {
  readonly seed: number;
  readonly program: Program;
  /** The current voters. */
  readonly members: () => readonly Member[];
  /** More endpoints for the clients. */
  readonly proxies?: readonly string[];
  readonly clients: number;
  /** The clients share this many connections to an endpoint. Default: one each. */
  readonly connections?: number;
  /** The longest pause of a client between two requests. */
  readonly thinkMsMax: number;
  readonly valueBytesMax?: number;
  readonly timeoutMs?: number;
  /** Watches of random ranges that move from member to member. */
  readonly watchers?: number;
  /** The mean interval of compactions, and the revisions that they keep. Default: no compactions. */
  readonly compaction?: { readonly everyMs: number; readonly keeps: number };
  /** Resolves with a new token, if authentication is on. */
  readonly login?: () => Promise<string>;
}

const KEYS = 24;
/** Longer than a normal failover, whose length the short attempts measure. */
const SHORT_ATTEMPTS_MS = 2000;
const PROBE_KEY = encodeUtf8('probe');
/** The pause after an error, so that a dead cluster does not get thousands of requests a second. */
const RETRY_MS = 30;
/** Changes that may be in flight, unseen, while a request is rejected. */
const UNSEEN_REVISIONS_MAX = 100;
/** With these the store itself rejects a request. After any other error the outcome is unknown. */
const REJECTIONS: readonly number[] = [Status.INVALID_ARGUMENT, Status.NOT_FOUND, Status.OUT_OF_RANGE];

export class Load {
  readonly options: LoadOptions;
  readonly prng: Prng;
  readonly session = new Session();
  readonly generator: RequestGenerator;
  readonly observer: Watcher;
  /** The watches that must get every change until the end. */
  readonly watchers: Watcher[] = [];
  /** How often each error left the outcome of a request unknown. */
  readonly errors = new Map<string, number>();
  /** The acknowledged puts, with the time of day. */
  readonly puts: { sentAt: number; acknowledgedAt: number; revision: number }[] = [];
  readonly #clientPrngs: readonly Prng[];
  readonly #connections = new Map<string, RawClient>();
  #metadata: Record<string, string> = {};
  #login: Promise<void> | undefined;
  #loops: Promise<void>[] = [];
  #isRunning = false;

  constructor(options: LoadOptions) {
    const { seed, clients, valueBytesMax = 300 } = options;
    this.options = options;
    this.prng = new Prng(seed);
    this.generator = new RequestGenerator(new Prng(seed + 1), { keys: KEYS, valueBytesMax });
    this.#clientPrngs = Array.from({ length: clients }, (_, i) => new Prng(seed * 1000 + i));
    this.observer = this.#watcher(everythingFrom(2));
  }

  get endpoints(): string[] {
    return this.options.members().map(({ endpoint }) => endpoint);
  }

  async start(): Promise<void> {
    await this.#logIn();
    this.resume();
    for (let i = 0; i < (this.options.watchers ?? 0); i++) {
      const kinds = this.prng.below(4);
      this.watch({
        ...this.generator.watchRange(),
        start: Math.max(2, this.session.seenRevision - this.prng.below(50)),
        prevKv: this.prng.chance(0.5),
        wantsPuts: kinds !== 0,
        wantsDeletes: kinds !== 1,
      });
    }
    void this.observer.run();
  }

  resume(): void {
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#loops = [...this.#clientPrngs.map((prng, i) => this.#runClient(prng, i)), this.#runCompactions()];
  }

  /** No request starts after this call. Resolves when those in flight have ended. The watches go on. */
  async pause(): Promise<void> {
    this.#isRunning = false;
    await Promise.all(this.#loops);
    for (const client of this.#connections.values()) client.close();
    this.#connections.clear();
  }

  async close(): Promise<void> {
    for (const watcher of [this.observer, ...this.watchers]) watcher.stop();
    await this.pause();
  }

  watch(options: WatchOptions, parts: Partial<WatcherParts> = {}): void {
    const watcher = this.#watcher(options, parts);
    this.watchers.push(watcher);
    void watcher.run();
  }

  /** Waits until the watches have every change that any client has seen. Resolves with that revision. */
  async catchUp(watchers = [this.observer, ...this.watchers]): Promise<number> {
    const last = this.session.seenRevision;
    await eventually(() => watchers.every(({ isOver, reached }) => isOver || reached >= last), {
      details: () => `the watches are at ${watchers.map(({ reached }) => reached)} of ${last}`,
    });
    for (const { failure } of watchers) if (failure !== undefined) throw new Error(failure);
    return last;
  }

  /** Reads the stored history again with a new watch, which the checker compares with what was seen live. */
  async reread(start: number): Promise<void> {
    const watcher = this.#watcher(everythingFrom(start));
    this.session.watches.push(watcher.record);
    void watcher.run();
    await this.catchUp([watcher]).finally(() => watcher.stop());
    assert.ok(!watcher.isOver, `revision ${start} is compacted, although no client asked for that`);
  }

  /** Sends a request on a connection of its own, and records it. */
  async send(endpoint: string, request: KvRequest): Promise<Outcome> {
    const client = new RawClient(endpoint);
    return this.#send(client, request).finally(() => client.close());
  }

  compact(revision: number): Promise<Outcome> {
    const compaction = CompactionRequest.create({ revision, physical: this.prng.chance(0.5) });
    return this.send(this.prng.pick(this.endpoints), { kind: 'compact', compaction });
  }

  /** Sends a request without recording it. */
  async call(client: RawClient, path: string, body: Uint8Array, timeoutMs?: number): Promise<UnaryResponse> {
    const response = await client.unary(
      path,
      body,
      this.#metadata,
      timeoutMs ?? this.options.timeoutMs ?? 4000,
    );
    if (response.code === Status.UNAUTHENTICATED) await this.#logIn();
    return response;
  }

  /** Puts a key at each endpoint until `isOver`. Attempts of `attemptMs` get longer later on, so that a slow machine succeeds too. */
  async probe(
    endpoints: readonly string[],
    isOver: () => boolean,
    onWrite: () => void,
    attemptMs?: number,
  ): Promise<void> {
    const lateAt = Date.now() + SHORT_ATTEMPTS_MS;
    const probeAt = async (endpoint: string): Promise<void> => {
      const client = new RawClient(endpoint);
      for (; !isOver(); await sleep(5)) {
        const put = this.generator.put(PROBE_KEY, false);
        const timeoutMs = attemptMs && Math.max(attemptMs, (Date.now() - lateAt) >> 2);
        if ((await this.#send(client, { kind: 'put', put }, timeoutMs)).kind === 'answered') onWrite();
      }
      client.close();
    };
    await Promise.all(endpoints.map(probeAt));
  }

  /** Resolves when one of the endpoints has acknowledged a new write. */
  async write(endpoints = this.endpoints, attemptMs?: number): Promise<void> {
    let [isWritten, isOver] = [false, false];
    const probing = this.probe(
      endpoints,
      () => isWritten || isOver,
      () => (isWritten = true),
      attemptMs,
    );
    await eventually(() => isWritten).finally(() => (isOver = true));
    await probing;
  }

  async #send(client: RawClient, request: KvRequest, timeoutMs?: number): Promise<Outcome> {
    const { session } = this;
    const operation = session.begin(request);
    const sentAt = Date.now();
    const { code, message, body } = await this.call(
      client,
      KV_METHODS[request.kind],
      bytesOf(request),
      timeoutMs,
    );
    if (body !== undefined) {
      operation.outcome = { kind: 'answered', bytes: body };
      session.answered(request, body);
      if (request.kind === 'put')
        this.puts.push({ sentAt, acknowledgedAt: Date.now(), revision: comparable('put', body).revision });
    } else if (REJECTIONS.includes(code) && message.startsWith('etcdserver: ')) {
      operation.outcome = { kind: 'refused', code, message };
    } else {
      operation.outcome = { kind: 'lost' };
      const error = `${code} ${message.replace(/\d+/g, 'N').slice(0, 70)}`;
      this.errors.set(error, (this.errors.get(error) ?? 0) + 1);
    }
    operation.ceiling = session.seenRevision + UNSEEN_REVISIONS_MAX;
    operation.compactedCeiling = session.compactedCeiling;
    return operation.outcome;
  }

  /** A client stays with one endpoint until a request fails there. */
  async #runClient(prng: Prng, id: number): Promise<void> {
    const { clients, connections = clients, proxies = [], thinkMsMax } = this.options;
    const connect = (index: number): RawClient => {
      const endpoints = [...this.endpoints, ...proxies];
      const endpoint = endpoints[index % endpoints.length]!;
      const key = `${id % connections} ${endpoint}`;
      if (!this.#connections.has(key)) this.#connections.set(key, new RawClient(endpoint));
      return this.#connections.get(key)!;
    };
    for (let client = connect(id); this.#isRunning;) {
      if ((await this.#send(client, this.#nextRequest())).kind === 'lost') {
        await sleep(RETRY_MS);
        if (prng.chance(0.5)) client = connect(prng.below(64));
      } else if (thinkMsMax > 0 && prng.chance(0.7)) {
        await sleep(prng.float() * thinkMsMax);
      }
    }
  }

  #nextRequest(): KvRequest {
    for (;;) {
      const request = this.generator.next({ revision: this.session.seenRevision, compactionMax: 1 });
      if (this.options.program !== 'etcd' || agreesInEtcd(request)) return request;
    }
  }

  async #runCompactions(): Promise<void> {
    const { compaction } = this.options;
    while (compaction !== undefined && this.#isRunning) {
      const due = Date.now() + this.prng.float() * 2 * compaction.everyMs;
      while (this.#isRunning && Date.now() < due) await sleep(20);
      const known = { revision: 0, compactionMax: this.observer.reached - compaction.keeps };
      await this.send(this.prng.pick(this.endpoints), this.generator.compaction(known));
    }
  }

  #watcher(options: WatchOptions, parts: Partial<WatcherParts> = {}): Watcher {
    const prng = new Prng(this.options.seed * 100 + this.watchers.length);
    const endpoint = (): string => prng.pick(this.endpoints);
    const [metadata, onCancel] = [() => this.#metadata, () => this.#logIn()];
    return new Watcher({ session: this.session, endpoint, metadata, onCancel, ...parts }, options);
  }

  /** A member that has restarted does not know the old token. If the login fails, the next request tries again. */
  async #logIn(): Promise<void> {
    this.#login ??= this.options
      .login?.()
      .then(
        (token) => void (this.#metadata = { token }),
        () => {},
      )
      .finally(() => (this.#login = undefined));
    await this.#login;
  }
}

function readsThePast({ success, failure }: TxnRequest): boolean {
  return [...success, ...failure].some(
    ({ requestRange, requestTxn }) =>
      (requestRange !== undefined && requestRange.revision > 0) ||
      (requestTxn !== undefined && readsThePast(requestTxn)),
  );
}

/**
 * True if all members of etcd 3.5 do the same with the request. If a transaction reads at a compacted or future revision, the
 * member that received it rejects it, but the others skip the read and apply the writes.
 */
export function agreesInEtcd(request: KvRequest): boolean {
  return request.kind !== 'txn' || !readsThePast(request.txn);
}
