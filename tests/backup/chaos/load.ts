/** Random requests to a cluster, and a record of what really happened to it. */
import assert from 'node:assert/strict';
import { EtcdError, type Rpcs, rangeOfPrefix } from '../../../src/client/index.js';
import type { Prng } from '../../../src/stdx/index.js';
import { type Event, EventType, type HashKVResponse } from '../../../src/wire/index.js';
import { eventually, sleep } from '../../harness/index.js';
import { ALL_KEYS, bytes, lineOf, text } from '../support.js';

const CALL = { timeoutMs: 1500 };

export interface Write {
  readonly sentAt: number;
  readonly acknowledgedAt: number;
  readonly revision: number;
}

export class Load {
  readonly writes: Write[] = [];
  readonly hashes: HashKVResponse[] = [];
  readonly #rpc: Rpcs;
  readonly #random: Prng;
  readonly #events: Event[] = [];
  /** The events are complete up to this revision. */
  #revision = 1;
  #isRunning = true;
  readonly #writer: Promise<unknown>;

  constructor(rpc: Rpcs, random: Prng) {
    this.#rpc = rpc;
    this.#random = random;
    this.#writer = Promise.all([this.#run(), this.#run()]);
  }

  /** Stops the requests and the leases' expiry. Resolves with the last revision, once its events are recorded. */
  async stop(): Promise<number> {
    this.#isRunning = false;
    await this.#writer;
    return eventually(() => this.#finish(), 60_000);
  }

  abandon(): void {
    this.#isRunning = false;
  }

  /** The keys at a revision, according to the events that the cluster sent. */
  keysAt(revision: number): string[] {
    assert.ok(revision <= this.#revision, `revision ${revision} never existed`);
    const keys = new Map<string, string>();
    for (const { type, kv } of this.#events) {
      if (kv!.modRevision > revision) break;
      if (type === EventType.DELETE) keys.delete(text(kv!.key));
      else keys.set(text(kv!.key), lineOf(kv!));
    }
    return [...keys.keys()].sort().map((key) => keys.get(key)!);
  }

  async #finish(): Promise<number> {
    const { lease, kv, maintenance } = this.#rpc;
    for (const { id } of (await lease.leases({}, CALL)).leases)
      if (id < 10n) await lease.revoke({ id }, CALL);
    const { revision } = (await kv.put({ key: bytes('last') }, CALL)).header!;
    await this.#recordUpTo(revision);
    const hash = await maintenance.hashKv({}, CALL);
    if (hash.header!.revision !== revision) throw new EtcdError(14, 'the member is not at the last revision');
    this.hashes.push(hash);
    return revision;
  }

  async #recordUpTo(revision: number): Promise<void> {
    if (revision <= this.#revision) return;
    const stream = this.#rpc.watch({ signal: AbortSignal.timeout(3000) });
    stream.send({ createRequest: { ...ALL_KEYS, startRevision: this.#revision + 1 } });
    for await (const { events, canceled } of stream) {
      if (canceled) {
        // A member that has restarted does not know the token, and only a unary call makes the client log in again.
        for (let i = 0; i < 4; i++) await this.#rpc.kv.range({ key: bytes('last') }, CALL);
        throw new EtcdError(14, 'the watch was cancelled');
      }
      const fresh = events.filter(({ kv }) => kv!.modRevision > this.#revision);
      this.#events.push(...fresh);
      this.#revision = fresh.at(-1)?.kv?.modRevision ?? this.#revision;
      if (this.#revision >= revision) return;
    }
    throw new EtcdError(14, 'the watch has ended');
  }

  /** etcd 3.5 does not say which revision it has hashed, so the revision is given. */
  async #sampleHash(): Promise<void> {
    const revision = this.writes.at(-1)?.revision;
    if (revision === undefined) return;
    const hash = await this.#rpc.maintenance.hashKv({ revision }, CALL);
    if (hash.compactRevision < revision) this.hashes.push({ ...hash, header: { ...hash.header!, revision } });
  }

  async #run(): Promise<void> {
    while (this.#isRunning) {
      await this.#request().catch(ignoreEtcdError);
      await sleep(this.#random.below(30));
    }
  }

  async #request(): Promise<unknown> {
    const { kv, lease, auth } = this.#rpc;
    const random = this.#random;
    const key = (): Uint8Array => bytes(`k${random.below(4)}/${random.below(12)}`);
    // The leases below 10 are short and expire during the run.
    const id = BigInt(random.chance(0.5) ? random.between(1, 3) : random.between(10, 13));
    const name = `user${random.below(3)}`;
    const roll = random.below(100);
    if (roll < 45) {
      const sentAt = Date.now();
      const { header } = await kv.put({ key: key(), value: bytes(`v${random.uint32()}`) }, CALL);
      return this.writes.push({ sentAt, acknowledgedAt: Date.now(), revision: header!.revision });
    }
    if (roll < 55) return kv.put({ key: key(), value: bytes('leased'), lease: id }, CALL);
    if (roll < 62)
      return kv.txn(
        { success: [{ requestPut: { key: key() } }, { requestDeleteRange: { key: key() } }] },
        CALL,
      );
    if (roll < 65) return kv.deleteRange(rangeOfPrefix(bytes(`k${random.below(4)}/`)), CALL);
    if (roll < 73) return lease.grant({ id, ttl: id < 10n ? 1 : 600 }, CALL);
    if (roll < 76) return lease.revoke({ id }, CALL);
    if (roll < 80) return auth.userAdd({ name, password: name }, CALL);
    if (roll < 82) return auth.userDelete({ name }, CALL);
    if (roll < 84) return auth.userGrantRole({ user: name, role: 'root' }, CALL);
    if (roll < 97) return this.#sampleHash();
    const revision = this.writes.at(-1)?.revision ?? 1;
    await this.#recordUpTo(revision);
    return kv.compact({ revision: Math.max(revision - 1 - random.below(10), 1) }, CALL);
  }
}

function ignoreEtcdError(error: unknown): undefined {
  if (!(error instanceof EtcdError)) throw error;
}
