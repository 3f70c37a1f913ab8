/** One leader among many candidates, and a value that it shows to all. */

import { decodeUtf8, encodeUtf8 } from '../../stdx/index.js';
import type { KeyValue } from '../../wire/index.js';
import type { CallOptions } from '../engine/call-options.js';
import { LeaseLostError } from '../errors.js';
import type { ClientContext } from '../keys/context.js';
import type { Entry } from '../keys/entry.js';
import { decodeKey, encodeKey, type Key } from '../keys/key.js';
import type { Keyspace } from '../keys/keyspace.js';
import type { Lease } from '../lease/lease.js';
import type { Leases } from '../lease/leases.js';
import type { Follow } from '../watch/follow.js';
import { Holding } from './holding.js';
import { type HoldOptions, hold } from './locks.js';
import { type Place, WaitingLine } from './waiting-line.js';

/** The leader, as others see it. */
export interface Leader {
  /** The value that it shows of itself. */
  readonly value: string;
  readonly key: string;
  /** The leader's fence. */
  readonly fence: number;
  readonly lease: bigint;
}

/** Being the leader. */
export class Leadership extends Holding {
  readonly #context: ClientContext;

  constructor(context: ClientContext, line: WaitingLine, place: Place, lease: Lease, ownsLease: boolean) {
    super(line, place, lease, ownsLease);
    this.#context = context;
  }

  /** Shows another value. Rejects with a `LeaseLostError` if another candidate leads. */
  async proclaim(value: string, options?: CallOptions): Promise<void> {
    const put = { key: this.place.key, value: encodeUtf8(value), lease: this.lease.id };
    const request = { compare: [this.condition], success: [{ requestPut: put }] };
    const { succeeded } = await this.#context.rpc.kv.txn(request, options);
    if (!succeeded) throw new LeaseLostError(this.lease.id, 'this is no longer the leader');
  }

  /** {@link release}, as it is called here. */
  resign(options?: CallOptions): Promise<void> {
    return this.release(options);
  }
}

export class Election {
  readonly #context: ClientContext;
  readonly #leases: Leases;
  readonly #line: WaitingLine;
  readonly #candidates: Keyspace<string>;
  readonly #name: string;

  constructor(context: ClientContext, leases: Leases, name: Key, candidates: Keyspace<string>) {
    this.#context = context;
    this.#leases = leases;
    this.#line = new WaitingLine(context, name);
    this.#candidates = candidates;
    this.#name = decodeKey(encodeKey(name));
  }

  /** Resolves when this candidate leads. */
  async campaign(value: string, options: HoldOptions = {}): Promise<Leadership> {
    const make = (place: Place, lease: Lease, ownsLease: boolean): Leadership =>
      new Leadership(this.#context, this.#line, place, lease, ownsLease);
    return (await hold(this.#context, this.#leases, this.#line, encodeUtf8(value), options, make))!;
  }

  /** The present leader, if there is one. */
  async leader(options?: CallOptions): Promise<Leader | undefined> {
    const kv = await this.#line.first(options);
    return kv === undefined ? undefined : leaderOf(kv);
  }

  /** The leader, now and after each change; undefined while there is none. Short reigns may be passed over. */
  async *observe(options: { readonly signal?: AbortSignal } = {}): AsyncGenerator<Leader | undefined, void> {
    const candidates = await this.#candidates.follow(options);
    const changes = candidates.changes();
    let shown: string | undefined = 'nobody was shown yet';
    try {
      for (;;) {
        const first = oldestOf(candidates);
        const now = first && `${first.createRevision} ${first.value}`;
        if (now !== shown) yield first && this.#leaderOf(first);
        shown = now;
        if ((await changes.next()).done === true) return;
      }
    } finally {
      candidates.close();
    }
  }

  #leaderOf({ key, value, createRevision, lease }: Entry<string>): Leader {
    return { key: `${this.#name}/${key}`, value, fence: createRevision, lease };
  }
}

function oldestOf(candidates: Follow<string>): Entry<string> | undefined {
  let oldest: Entry<string> | undefined;
  for (const key of candidates.keys()) {
    const entry = candidates.entry(key)!;
    if (oldest === undefined || entry.createRevision < oldest.createRevision) oldest = entry;
  }
  return oldest;
}

function leaderOf({ key, value, createRevision, lease }: KeyValue): Leader {
  return { key: decodeKey(key), value: decodeUtf8(value), fence: createRevision, lease };
}
