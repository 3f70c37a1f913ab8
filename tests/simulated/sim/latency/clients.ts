/** The clients of one member. They send at their own pace, whatever is still unanswered, and never retry. */
import type { SimHost } from '../../../../src/simulation/sim/index.ts';
import { demand, Violation } from '../../../../src/simulation/sim/violation.ts';
import { Client } from '../../scenarios/client.ts';
import { type Bounds, boundsOf } from './bounds.ts';
import type { LatencyCluster } from './cluster.ts';
import { HEARTBEAT_MS } from './plan.ts';

/** The shortest that a member grants. */
export const SHORT_TTL_SECONDS = 2;
/** Outlasts a handover. */
const LONG_TTL_SECONDS = 10;
const KEYS = 20;

/** A time in which requests cannot be served. The bound of a request that meets it counts from its end. */
export interface Outage {
  from: number;
  to: number;
}

export interface Tally {
  answered: number;
  /** The requests and leases whose check is still to come. */
  open: number;
  slowestMs: number;
  revision: number;
  compactions: number;
  readonly leases: { granted: number; renewed: number; ended: number };
}

export class Clients {
  readonly #cluster: LatencyCluster;
  readonly #host: SimHost;
  readonly #client: Client;
  readonly #bounds: Bounds;
  readonly #outage: Outage;
  readonly #tally: Tally;
  readonly #heldLease: bigint;
  /** True if this member's stall outlasts its budget, so that its clients are promised nothing from then on. */
  readonly #isVictim: boolean;
  #lastLease: bigint;

  constructor(cluster: LatencyCluster, member: number, outage: Outage, tally: Tally) {
    this.#cluster = cluster;
    this.#host = cluster.hosts[member]!;
    this.#client = new Client(this.#host);
    this.#bounds = boundsOf(cluster.plan);
    this.#outage = outage;
    this.#tally = tally;
    this.#heldLease = BigInt(member + 1) << 32n;
    this.#lastLease = this.#heldLease;
    this.#isVictim = member === 0 && cluster.plan.stall?.handsOver === true;
  }

  /** Grants the lease that {@link renew} keeps alive. It must also survive a stall of all disks that is longer than its TTL. */
  async holdLease(): Promise<void> {
    const isShort = this.#cluster.plan.stall?.of === 'all';
    await this.#grant(this.#heldLease, isShort ? SHORT_TTL_SECONDS : LONG_TTL_SECONDS);
  }

  async put(valueBytes: number): Promise<void> {
    const response = await this.#timed('put', 'write', this.#client.put(this.#key(), 'v'.repeat(valueBytes)));
    this.#tally.revision = Math.max(this.#tally.revision, response?.header?.revision ?? 0);
  }

  async read(): Promise<void> {
    await this.#timed('read', 'read', this.#client.get(this.#key()));
  }

  async compact(revision: number): Promise<void> {
    await this.#timed('compaction', 'write', this.#client.compact(revision));
    this.#tally.compactions++;
  }

  async renew(id = this.#heldLease): Promise<void> {
    const ttl = await this.#timed('renewal', 'renewal', this.#client.renew(id));
    demand(ttl !== 0, () => `a lease that was renewed through ${this.#host.name} was lost`);
    this.#tally.leases.renewed++;
  }

  /** Grants a lease, perhaps renews it once, and checks that it ends neither early nor late. */
  async abandonLease(): Promise<void> {
    const { queue, prng } = this.#cluster;
    const id = ++this.#lastLease;
    const ttlMs = SHORT_TTL_SECONDS * 1000;
    let askedAt = queue.now;
    await this.#grant(id, SHORT_TTL_SECONDS);
    if (prng.chance(0.3)) {
      askedAt = queue.now;
      await this.renew(id);
    }
    // The leader counts from when it applies the grant, which a quick follower may do earlier.
    const endsAt = queue.now + this.#bounds.read + ttlMs;
    const exists = (): boolean => this.#host.process!.member.machine.lessor.has(id);
    await this.#cluster.sleepUntil(askedAt + ttlMs - 1);
    demand(exists(), () => `a lease ended on ${this.#host.name} before its TTL`);
    // The time in which nobody could have renewed the lease need not count towards its TTL.
    const { from, to } = this.#outage;
    const stalledMs = askedAt < to && endsAt > from ? to - from + HEARTBEAT_MS : 0;
    await this.#cluster.sleepUntil(this.#deadline(endsAt + stalledMs, this.#bounds.expiry));
    demand(
      !exists(),
      () => `a lease still existed on ${this.#host.name} ${(queue.now - endsAt).toFixed(0)} ms after its TTL`,
    );
    this.#tally.leases.ended++;
  }

  async #grant(id: bigint, ttl: number): Promise<void> {
    await this.#timed('grant', 'write', this.#client.grant(id, ttl));
    this.#tally.leases.granted++;
  }

  #key(): string {
    return `${this.#host.name}/${this.#cluster.prng.below(KEYS)}`;
  }

  /**
   * After an outage the members first finish what it has interrupted, which takes at most as long as a write. So the outage also delays
   * the requests that begin just after it.
   */
  #deadline(began: number, boundMs: number): number {
    const { from, to } = this.#outage;
    return began + boundMs < from ? began + boundMs : Math.max(began, to + this.#bounds.write) + boundMs;
  }

  /** Resolves with undefined if the request is promised nothing. */
  async #timed<R>(name: string, kind: keyof Bounds, response: Promise<R>): Promise<R | undefined> {
    const { queue, stallsAt } = this.#cluster;
    const began = queue.now;
    if (this.#isVictim && began + this.#bounds[kind] >= stallsAt) {
      response.catch(() => {});
      return undefined;
    }
    const request = `a ${name} through ${this.#host.name} at ${began.toFixed(0)} ms`;
    const result = await response.catch(({ message }: Error) => {
      throw new Violation(`${request} failed after ${(queue.now - began).toFixed(0)} ms: ${message}`);
    });
    const [ms, msMax] = [queue.now - began, this.#deadline(began, this.#bounds[kind]) - began];
    demand(ms <= msMax, () => `${request} took ${ms.toFixed(1)} ms, and may take ${msMax.toFixed(1)} ms`);
    this.#tally.answered++;
    this.#tally.slowestMs = Math.max(this.#tally.slowestMs, ms);
    return result;
  }
}
