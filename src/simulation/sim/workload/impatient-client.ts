/**
 * A client of the lock and election services that gives up at any step, and retries with the same lease on the same or another
 * member. It also writes like that. `check-locks.ts` checks its grants. Sometimes it uses Go's client-side recipe with the
 * same lease, and sometimes it gives up for good, and checks that it has not kept the lock.
 */
import { encodeUtf8 } from '../../../base/stdx/index.ts';
import { Status } from '../../../rpc/transport/index.ts';
import {
  CampaignRequest,
  CampaignResponse,
  Compare,
  CompareTarget,
  LeaseGrantRequest,
  LockRequest,
  PutRequest,
  RangeRequest,
  RequestOp,
  ResignRequest,
  SortOrder,
  SortTarget,
  TxnRequest,
  TxnResponse,
  UnlockRequest,
} from '../../../rpc/wire/index.ts';
import { describeCalm, LOCK_KEYS, type LockGrant } from '../check/check-locks.ts';
import { LEASE_KEYS } from '../check/lease-keys.ts';
import type { SimHost } from '../sim-host.ts';
import { demand } from '../violation.ts';
import { type ClientParts, pickServing, send } from './client.ts';

/** The leases are not renewed, so some end under a holder or a waiter. */
const TTLS_SECONDS = [2, 4, 8] as const;
const RETRY_MS = 200;
const THINK_MS_MAX = 600;
/** The key's creation, the caller's clean-up and the leader's deletion take one commit each, and may each just miss one. */
const CLEAN_UP_COMMITS = 6;

interface Request {
  readonly path: string;
  readonly body: Uint8Array;
  /** True if the member may learn of the cancellation only after the retry. */
  readonly isCancelledLate?: boolean;
  /** Both are drawn by default. */
  readonly host?: SimHost;
  readonly timeoutMs?: number;
}

export class ImpatientClient {
  readonly #parts: ClientParts;
  readonly #name: string;
  #lease: bigint;
  #host: SimHost | undefined;
  #writes = 0;
  #isStopped = false;

  constructor(parts: ClientParts, queueName: string, firstLease: bigint) {
    this.#parts = parts;
    this.#name = `${LOCK_KEYS}${queueName}`;
    this.#lease = firstLease;
  }

  /** Begins with a new lease. */
  start(): void {
    const body = LeaseGrantRequest.toBytes({ id: ++this.#lease, ttl: this.#parts.prng.pick(TTLS_SECONDS) });
    this.#call({ path: '/etcdserverpb.Lease/LeaseGrant', body }, (response) => {
      if (response === undefined) this.start();
      else this.#write(() => (this.#parts.prng.chance(0.4) ? this.#abandon() : this.#acquire()));
    });
  }

  stop(): void {
    this.#isStopped = true;
  }

  #write(then: () => void): void {
    const lease = this.#lease;
    const value = encodeUtf8(`i${lease}-${this.#writes++}`);
    const put = PutRequest.create({ key: encodeUtf8(`${LEASE_KEYS}${lease}`), value, lease });
    this.#withHost((host) =>
      send(this.#parts, { host, request: { kind: 'put', put }, timeoutMs: this.#drawMs() }, ({ outcome }) => {
        if (outcome?.kind === 'answered') this.#after(0, then);
        else if (outcome?.kind !== 'refused') this.#after(0, () => this.#write(then));
        else
          this.#after(RETRY_MS, () => (outcome.code === Status.NOT_FOUND ? this.start() : this.#write(then)));
      }),
    );
  }

  get #key(): Uint8Array {
    return keyOf(this.#name, this.#lease);
  }

  /** Cancels the lease's first call. Unless something disturbs the cluster, its key is gone a few commits later. */
  #abandon(): void {
    const { prng, hosts } = this.#parts;
    this.#withHost((host) => {
      const before = describeCalm(hosts);
      const { path, body } = this.#acquisition(prng.chance(0.5));
      const call = host.call(path, body, { message: () => true, end() {}, lost() {} });
      const check = (commitsLeft: number): void => {
        if (before === undefined || describeCalm(hosts) !== before) return this.#acquire();
        if (commitsLeft === 0) {
          const isKept = host.process!.store.find(this.#key, 0, this.#key.length) !== undefined;
          demand(!isKept, () => `lease ${this.#lease} gave up, but stays in the queue of ${this.#name}`);
          return this.start();
        }
        const nothing = UnlockRequest.toBytes({ key: encodeUtf8(`${LOCK_KEYS}none`) });
        const commit = { path: '/v3lockpb.Lock/Unlock', body: nothing, host, timeoutMs: RETRY_MS };
        this.#call(commit, (response) => (response === undefined ? this.#acquire() : check(commitsLeft - 1)));
      };
      this.#after(this.#drawMs(), () => {
        if (call.finished) return this.#acquire();
        call.cancel();
        check(CLEAN_UP_COMMITS);
      });
    });
  }

  #acquire(): void {
    const { prng, session } = this.#parts;
    const isRecipe = prng.chance(0.25);
    const isElection = !isRecipe && prng.chance(0.5);
    const request = isRecipe ? tryLock(this.#name, this.#lease) : this.#acquisition(isElection);
    this.#call(request, (response, error) => {
      if (error.endsWith('lease not found')) return this.start();
      if (response === undefined)
        return prng.chance(0.6) ? this.#acquire() : this.#think(() => this.#acquire());
      const first = isRecipe ? TxnResponse.decode(response).responses[1]!.responseRange!.kvs[0] : undefined;
      if (isRecipe && first?.lease !== this.#lease) return this.#acquire();
      const grant = {
        name: this.#name,
        lease: this.#lease,
        from: this.#revision(),
        until: Number.POSITIVE_INFINITY,
      };
      session.grants.push(grant);
      const release = (): void =>
        this.#think(() => this.#release(grant, releaseOf(isElection, response, this.#key)));
      // A holder may ask again, and giving that call up releases nothing.
      if (!isRecipe && prng.chance(0.2)) this.#call(request, release);
      else if (prng.chance(0.3)) this.#write(release);
      else release();
    });
  }

  #acquisition(isElection: boolean): Request {
    const { prng } = this.#parts;
    const fields = { name: encodeUtf8(this.#name), lease: this.#lease };
    const isCancelledLate = prng.chance(0.4);
    if (!isElection)
      return { path: '/v3lockpb.Lock/Lock', body: LockRequest.toBytes(fields), isCancelledLate };
    const body = CampaignRequest.toBytes({ ...fields, value: encodeUtf8(prng.pick(['', 'a'])) });
    return { path: '/v3electionpb.Election/Campaign', body, isCancelledLate };
  }

  /** Retries until the release is confirmed, because an unconfirmed one may still end the next grant. */
  #release(grant: LockGrant, request: Request): void {
    grant.until = Math.min(grant.until, this.#revision());
    this.#call(request, (response) => {
      if (response === undefined) this.#release(grant, request);
      else if (this.#parts.prng.chance(0.2)) this.start();
      else if (this.#parts.prng.chance(0.5)) this.#acquire();
      else this.#think(() => this.#acquire());
    });
  }

  /** The newest revision that any member is known to have applied. */
  #revision(): number {
    const { hosts, session } = this.#parts;
    const applied = hosts.map((host) => host.process?.store.revision ?? 0);
    return Math.max(session.seenRevision, session.grants.at(-1)?.from ?? 0, ...applied);
  }

  #call(request: Request, done: (response: Uint8Array | undefined, error: string) => void): void {
    const { queue, hash, session } = this.#parts;
    this.#withHost((drawn) => {
      const { host = drawn } = request;
      let response: Uint8Array | undefined;
      let isSettled = false;
      const settle = (error = ''): void => {
        if (isSettled) return;
        isSettled = true;
        const received = response;
        if (received !== undefined) session.see(host.process?.store.revision ?? 0);
        this.#after(error === '' ? 0 : RETRY_MS, () => done(received, error));
      };
      const call = host.call(request.path, request.body, {
        message: (bytes) => {
          hash.bytes(bytes);
          response = bytes;
          return true;
        },
        end: (_code, message) => settle(message),
        lost: () => settle(),
      });
      queue.after(request.timeoutMs ?? this.#drawMs(), 'client-timeout', () => {
        if (isSettled) return;
        settle();
        if (request.isCancelledLate) queue.after(this.#drawMs(), 'late-cancel', () => call.cancel());
        else call.cancel();
      });
    });
  }

  #withHost(then: (host: SimHost) => void): void {
    if (this.#host?.state !== 'up' || this.#parts.prng.chance(0.6)) this.#host = pickServing(this.#parts);
    if (this.#host === undefined) this.#after(RETRY_MS, () => this.#withHost(then));
    else then(this.#host);
  }

  /** From 0.2 ms to 2 s, evenly over the orders of magnitude, so that a deadline can fall into each step of a call. */
  #drawMs(): number {
    const { prng } = this.#parts;
    return prng.pick([2, 20, 200, 2000]) * (0.1 + 0.9 * prng.float());
  }

  /** Most pauses are short, so that calls often overlap with the clean-ups of earlier ones. */
  #think(then: () => void): void {
    this.#after(this.#parts.prng.float() ** 4 * THINK_MS_MAX, then);
  }

  #after(ms: number, then: () => void): void {
    this.#parts.queue.after(ms, 'impatient-client', () => {
      if (!this.#isStopped) then();
    });
  }
}

function releaseOf(isElection: boolean, grant: Uint8Array, key: Uint8Array): Request {
  return isElection
    ? {
        path: '/v3electionpb.Election/Resign',
        body: ResignRequest.toBytes({ leader: CampaignResponse.decode(grant).leader }),
      }
    : { path: '/v3lockpb.Lock/Unlock', body: UnlockRequest.toBytes({ key }) };
}

const keyOf = (name: string, lease: bigint): Uint8Array => encodeUtf8(`${name}/${lease.toString(16)}`);

/** Go's `TryLock`, which takes over an existing key without writing it. */
export function tryLock(name: string, lease: bigint): Request {
  const key = keyOf(name, lease);
  const range = (fields: Partial<RangeRequest>) =>
    RequestOp.create({ requestRange: RangeRequest.create(fields) });
  const oldest = range({
    key: encodeUtf8(`${name}/`),
    rangeEnd: encodeUtf8(`${name}0`),
    sortOrder: SortOrder.ASCEND,
    sortTarget: SortTarget.CREATE,
    limit: 1,
  });
  const body = TxnRequest.toBytes({
    compare: [Compare.create({ key, target: CompareTarget.CREATE, createRevision: 0 })],
    success: [RequestOp.create({ requestPut: PutRequest.create({ key, lease }) }), oldest],
    failure: [range({ key }), oldest],
  });
  return { path: '/etcdserverpb.KV/Txn', body };
}
