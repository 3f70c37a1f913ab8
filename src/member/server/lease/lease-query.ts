/** Lease requests that only the leader can serve. */

import type { Refusal } from '../../../rpc/wire/index.ts';
import type { Lease, LeaseDeadlines } from '../../../store/lease/index.ts';
import { atOnce, listLeaseKeys, type StateMachine } from '../../../store/state-machine/index.ts';
import { type LeaseForwarder, type LeaseTimeToLive, NOT_RENEWED } from './lease-forwarder.ts';

/** What a lease request needs from the leader. */
export interface LeaderLeases {
  readonly machine: StateMachine;
  readonly deadlines: LeaseDeadlines;
  /** Replicates a renewal. The checkpoint must be applied before the client gets its response. */
  checkpointRenewal(id: bigint): void;
  /** Revokes expired leases soon, because a request is waiting for that. */
  revokeSoon(): void;
  /** Yields to the event loop. */
  defer(next: () => void): void;
  /** Retries a request from the start, possibly with another leader. */
  askAgain(query: LeaseQuery): void;
}

/** `waits` means that the request is retried after an entry is applied. `under-way` means that it settles itself. */
export type RequestState = 'settled' | 'waits' | 'under-way';

/** How often a compaction may interrupt a sliced key listing before the listing is done in one step. */
const SLICED_LISTS_MAX = 3;

export interface LeaseQuery {
  /** When the request was made, on the member's clock. */
  readonly since: number;
  /** True if another member forwarded the request, in which case it must not be forwarded again. */
  readonly isForwarded: boolean;
  /** True once the request has succeeded or failed. */
  readonly isSettled: boolean;
  /** True while the leader is building the response in slices. */
  readonly isUnderWay: boolean;
  /** The request has reached the leader, which has yet to confirm that it still leads. */
  arrive?(leader: LeaderLeases): void;
  /** Serves the request on the leader. */
  answer(leader: LeaderLeases): RequestState;
  /** Sends the request to the leader. `failed` is called if no complete response arrives. */
  forward(forwarder: LeaseForwarder, leader: bigint, failed: () => void): void;
  fail(refusal: Refusal): void;
}

/** Receives the granted seconds for each id, or 0 for a lease that is gone. */
export type RenewalContinuation = (response: readonly number[] | Refusal) => void;

/** Renews leases in order and responds when all are settled. */
export class RenewalQuery implements LeaseQuery {
  readonly since: number;
  readonly isForwarded: boolean;
  isSettled = false;
  readonly isUnderWay = false;
  readonly #ids: readonly bigint[];
  readonly #ttls: number[] = [];
  /** The positions of the ids that have no result yet. */
  #open: number[];
  /** The positions to forward: all at first, and then those that the leader has not renewed. */
  #toForward: readonly number[];
  readonly #done: RenewalContinuation;

  constructor(ids: readonly bigint[], since: number, isForwarded: boolean, done: RenewalContinuation) {
    this.#ids = ids;
    this.since = since;
    this.isForwarded = isForwarded;
    this.#done = done;
    this.#open = ids.map((_id, at) => at);
    this.#toForward = this.#open;
  }

  /** A renewal that has come in time must not fail because it waits. An extension that is never acknowledged does no harm. */
  arrive({ machine, deadlines }: LeaderLeases): void {
    for (const at of this.#open) {
      const lease = machine.lessor.get(this.#ids[at]!);
      if (lease !== undefined) deadlines.extend(lease);
    }
  }

  answer(leader: LeaderLeases): RequestState {
    const open = this.#open;
    const stillOpen: number[] = [];
    for (const at of open) {
      const id = this.#ids[at]!;
      const status = leader.deadlines.renew(id);
      if (status === 'renewed') this.#ttls[at] = leader.machine.lessor.get(id)!.ttl;
      else if (status === 'unknown') this.#ttls[at] = 0;
      else stillOpen.push(at);
      if (status === 'needs-checkpoint') leader.checkpointRenewal(id);
      else if (status === 'ended') leader.revokeSoon();
    }
    this.#open = stillOpen;
    if (stillOpen.length > 0) return 'waits';
    this.#settle(this.#ttls);
    return 'settled';
  }

  forward(forwarder: LeaseForwarder, leader: bigint, failed: () => void): void {
    const positions = this.#toForward;
    const ids = positions.map((at) => this.#ids[at]!);
    forwarder.renew(leader, ids, (ttls) => {
      if (ttls === undefined || this.isSettled) return failed();
      for (const [i, at] of positions.entries()) if (ttls[i] !== NOT_RENEWED) this.#ttls[at] = ttls[i]!;
      this.#toForward = positions.filter((at) => this.#ttls[at] === undefined);
      if (this.#toForward.length > 0) failed();
      else this.#settle(this.#ttls);
    });
  }

  fail(refusal: Refusal): void {
    this.#settle(refusal);
  }

  #settle(response: readonly number[] | Refusal): void {
    if (this.isSettled) return;
    this.isSettled = true;
    this.#done(response);
  }
}

export type TimeToLiveContinuation = (response: LeaseTimeToLive | Refusal) => void;

const NO_LEASE: LeaseTimeToLive = { ttl: -1, grantedTtl: 0, keys: [] };

export class TimeToLiveQuery implements LeaseQuery {
  readonly since: number;
  readonly isForwarded: boolean;
  isSettled = false;
  isUnderWay = false;
  #listsBegun = 0;
  readonly #id: bigint;
  readonly #withKeys: boolean;
  readonly #done: TimeToLiveContinuation;

  constructor(
    id: bigint,
    withKeys: boolean,
    since: number,
    isForwarded: boolean,
    done: TimeToLiveContinuation,
  ) {
    this.#id = id;
    this.#withKeys = withKeys;
    this.since = since;
    this.isForwarded = isForwarded;
    this.#done = done;
  }

  answer(leader: LeaderLeases): RequestState {
    const { machine, deadlines } = leader;
    // An entry that takes several slices may have deleted some of the keys.
    if (this.#withKeys && machine.isBusy) return 'waits';
    const lease = machine.lessor.get(this.#id);
    if (lease === undefined) {
      this.#settle(NO_LEASE);
      return 'settled';
    }
    const ttl = Math.trunc(deadlines.remainingMs(lease) / 1000);
    const response = { ttl, grantedTtl: lease.ttl, keys: [] };
    if (!this.#withKeys) this.#settle(response);
    else this.#list(leader, lease, response);
    return this.isSettled ? 'settled' : 'under-way';
  }

  /** Adds the keys in slices. */
  #list(leader: LeaderLeases, lease: Lease, response: LeaseTimeToLive): void {
    const { machine } = leader;
    const work = listLeaseKeys(machine.store, machine.lessor, lease);
    if (++this.#listsBegun > SLICED_LISTS_MAX) {
      this.#settle({ ...response, keys: atOnce(work)! });
      return;
    }
    const resume = (): void => {
      if (this.isSettled) return;
      const step = work.next();
      this.isUnderWay = step.done !== true;
      if (step.done !== true) leader.defer(resume);
      else if (step.value === undefined) leader.askAgain(this);
      else this.#settle({ ...response, keys: step.value });
    };
    resume();
  }

  forward(forwarder: LeaseForwarder, leader: bigint, failed: () => void): void {
    const done = (response: LeaseTimeToLive | undefined): void => {
      if (response === undefined) failed();
      else this.#settle(response);
    };
    forwarder.timeToLive(leader, this.#id, this.#withKeys, done, () => !this.isSettled);
  }

  fail(refusal: Refusal): void {
    this.#settle(refusal);
  }

  #settle(response: LeaseTimeToLive | Refusal): void {
    if (this.isSettled) return;
    this.isSettled = true;
    this.#done(response);
  }
}
