/**
 * Measures how much of the member each client has used recently. A client is one user on one connection. The
 * connections of a user count together, so that opening more of them gains nothing.
 */
import { assert } from '../../../base/stdx/index.ts';
import type { ServerCall } from '../../../rpc/transport/index.ts';
import { LIGHT_FACTOR, PERIOD_COST, PROTECTED_PERIODS, SETTLING_PERIODS, SHARES_MAX } from './limits.ts';

interface Usage {
  usage: number;
}

export class Share implements Usage {
  readonly address: string;
  /** Empty without authentication. */
  readonly user: string;
  readonly firstPeriod: number;
  /** The recent cost. It is zero while the share is not listed. */
  usage = 0;
  /** The usage of all connections of the user, or of this one if there is no user. */
  group: Usage = this;
  /** The last period in which it was charged. */
  lastPeriod = 0;
  /** The cost of its writes in progress. */
  writeLoad = 0;
  /** Totals. */
  cost = 0;
  requests = 0;
  delayed = 0;
  refused = 0;

  constructor(address: string, user: string, firstPeriod: number) {
    this.address = address;
    this.user = user;
    this.firstPeriod = firstPeriod;
  }
}

/** Returns by how much `a` has used more than `b`. Users are compared before their connections. */
export function leadOf(a: Share, b: Share): number {
  return a.group === b.group ? a.usage - b.usage : a.group.usage - b.group.usage;
}

/** The mean usage, weighted by usage, so that any number of idle clients do not lower it. */
function typicalOf(all: Iterable<Usage>): number {
  let [sum, squares] = [0, 0];
  for (const { usage } of all) {
    sum += usage;
    squares += usage * usage;
  }
  return sum === 0 ? 0 : squares / sum;
}

export class Shares {
  requestCount = 0;
  delayedCount = 0;
  readonly #bySource = new WeakMap<object, Map<string, Share>>();
  readonly #users = new Map<string, Usage>();
  #lastSource: object | undefined;
  #lastShare: Share | undefined;
  #listed: Share[] = [];
  #period = 0;
  #periodCost = 0;
  #protectedUntil = 0;
  #typicalShare = 0;
  #typicalGroup = 0;

  /** The clients that were active recently. */
  get listed(): readonly Share[] {
    return this.#listed;
  }

  /** True if a light client is active at the same time as heavy ones. */
  get isProtecting(): boolean {
    return this.#period < this.#protectedUntil;
  }

  of(call: ServerCall, user = ''): Share {
    const source = call.source ?? this;
    // Requests arrive in runs from one connection.
    if (source !== this.#lastSource || user !== this.#lastShare!.user)
      this.#lastShare = this.#find(call, source, user);
    this.#lastSource = source;
    return this.#lastShare!;
  }

  #find(call: ServerCall, source: object, user: string): Share {
    const known = this.#bySource.get(source);
    const found = known?.get(user);
    if (found !== undefined) return found;
    const share = new Share(call.remoteAddress, user, this.#period);
    this.#bySource.set(source, (known ?? new Map<string, Share>()).set(user, share));
    return share;
  }

  /** Counts a request, and returns whether its client is light. */
  noteRequest(share: Share): boolean {
    share.requests++;
    this.requestCount++;
    const isLight =
      share.usage * LIGHT_FACTOR < this.#typicalShare ||
      share.group.usage * LIGHT_FACTOR < this.#typicalGroup;
    if (!isLight) return false;
    // Every client begins light, so the others are held back only for as long as it has been there.
    const periods = Math.min(this.#period - share.firstPeriod - SETTLING_PERIODS, PROTECTED_PERIODS);
    this.#protectedUntil = Math.max(this.#protectedUntil, this.#period + periods);
    return true;
  }

  noteDelayed(share: Share): void {
    share.delayed++;
    this.delayedCount++;
  }

  noteRefused(share: Share): void {
    share.refused++;
    this.charge(share, 1);
  }

  charge(share: Share, cost: number): void {
    assert(cost > 0, 'a cost is positive, so that a listed share has some usage');
    if (share.usage === 0) this.#list(share);
    share.lastPeriod = this.#period;
    share.cost += cost;
    share.usage += cost;
    if (share.group !== share) share.group.usage += cost;
    this.#periodCost += cost;
    if (this.#periodCost >= PERIOD_COST) this.#endPeriod();
  }

  #list(share: Share): void {
    if (this.#listed.length >= SHARES_MAX) {
      this.#listed.sort((a, b) => b.usage - a.usage);
      for (const light of this.#listed.splice(SHARES_MAX / 2)) light.usage = 0;
    }
    this.#listed.push(share);
    if (share.user === '') return;
    share.group = this.#users.get(share.user) ?? { usage: 0 };
    this.#users.set(share.user, share.group);
  }

  #endPeriod(): void {
    const active = this.#listed.filter(({ lastPeriod }) => lastPeriod === this.#period);
    this.#period++;
    this.#periodCost = 0;
    for (const share of this.#listed) share.usage = share.usage < 2 ? 0 : share.usage / 2;
    this.#listed = this.#listed.filter(({ usage }) => usage > 0);
    for (const [user, group] of this.#users) {
      group.usage /= 2;
      if (group.usage < 1) this.#users.delete(user);
    }
    this.#typicalShare = typicalOf(active);
    this.#typicalGroup = typicalOf(new Set(active.map(({ group }) => group)));
  }
}
