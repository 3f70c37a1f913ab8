/**
 * The endpoints of a cluster. Calls go to those that are connected, in turn; a member that has no leader is left alone
 * for a while. A call for which none is connected waits.
 */
import type { Timer } from '../../../base/platform/index.ts';
import { FlushQueue } from '../../../rpc/transport/index.ts';
import { LEADERLESS_REST_MS } from '../limits.ts';
import type { Endpoint } from './endpoint.ts';
import { Link, type LinkOptions } from './link.ts';
import type { ClientPorts } from './ports.ts';

/** Asked again whenever an endpoint's state changes; true when it need not be asked any more. */
export type LinkWaiter = () => boolean;

export class Links {
  readonly #ports: ClientPorts;
  readonly #options: LinkOptions;
  readonly #flushQueue: FlushQueue;
  #links: readonly Link[] = [];
  #next = 0;
  #isClosed = false;
  /** Why there are no endpoints. */
  problem = 'no endpoint is known yet';
  /** Called when a call finds none that is connected. */
  onUnreachable: (() => void) | undefined;
  /** Called when a connection is made or lost, and when a call begins to wait for one. */
  onChange: (() => void) | undefined;
  readonly #retiring = new Map<Link, Timer>();
  readonly #waiters = new Set<LinkWaiter>();
  /** Endpoints that were asked for by name and are not in the list. */
  readonly #guests = new Map<string, Link>();

  constructor(endpoints: readonly Endpoint[], ports: ClientPorts, options: LinkOptions) {
    this.#ports = ports;
    this.#options = options;
    this.#flushQueue = new FlushQueue(ports.clock);
    this.setEndpoints(endpoints);
    // So that clients that know the same list do not all begin with the same member.
    this.#next = Math.floor(ports.random.float() * this.#links.length);
  }

  /** Connections to endpoints that stay are kept. The others are closed after `graceMs`, in which their calls can finish. */
  setEndpoints(endpoints: readonly Endpoint[], graceMs = 0): void {
    const former = new Map(this.#links.map((link) => [link.endpoint.name, link]));
    const links: Link[] = [];
    for (const endpoint of endpoints) {
      const known = former.get(endpoint.name);
      if (known !== undefined && known.endpoint.isSecure === endpoint.isSecure) {
        former.delete(endpoint.name);
        links.push(known);
      } else if (!links.some((link) => link.endpoint.name === endpoint.name)) {
        links.push(this.#newLink(endpoint));
      }
    }
    this.#links = links;
    this.#next = 0;
    for (const link of former.values()) this.#retire(link, graceMs);
    this.#changed();
  }

  #retire(link: Link, graceMs: number): void {
    const close = (): void => {
      this.#retiring.delete(link);
      link.close();
    };
    if (graceMs === 0 || !link.isConnected) close();
    else this.#retiring.set(link, this.#ports.clock.setTimer(graceMs, close));
  }

  #newLink(endpoint: Endpoint): Link {
    const link = new Link(endpoint, this.#ports, this.#options, this.#flushQueue, () => this.#changed());
    if (this.#isClosed) link.close();
    return link;
  }

  get all(): readonly Link[] {
    return this.#links;
  }

  /** The link of an endpoint by its name. One that is not in the list is reached as well, and kept apart. */
  at(endpoint: Endpoint): Link {
    const listed = this.#links.find((link) => link.endpoint.name === endpoint.name);
    if (listed !== undefined) return listed;
    let guest = this.#guests.get(endpoint.name);
    if (guest === undefined) this.#guests.set(endpoint.name, (guest = this.#newLink(endpoint)));
    return guest;
  }

  /** Returns a link that takes calls now. It is not `avoided`, and has no unanswered ping, if there is another. */
  pick(avoided?: Link): Link | undefined {
    const links = this.#links;
    const count = links.length;
    let resting: Link | undefined;
    for (let i = 0; i < count; i++) {
      const at = this.#next < count ? this.#next : 0;
      this.#next = at + 1;
      const link = links[at]!;
      const { connection } = link;
      if (connection === undefined) continue;
      if (link !== avoided && !connection.isSilent && (link.restsUntil === 0 || this.#hasRested(link)))
        return link;
      if (resting === undefined || link.restsUntil < resting.restsUntil) resting = link;
    }
    return resting;
  }

  #hasRested(link: Link): boolean {
    if (link.restsUntil > this.#ports.clock.now()) return false;
    link.restsUntil = 0;
    return true;
  }

  /** The member behind the link cannot serve for now, though it answers. */
  rest(link: Link): void {
    link.restsUntil = this.#ports.clock.now() + LEADERLESS_REST_MS;
  }

  /** Asks `waiter` after each change until it says true. The waiter must ask for links itself: that connects them. */
  wait(waiter: LinkWaiter): void {
    this.#waiters.add(waiter);
    this.onChange?.();
    this.onUnreachable?.();
  }

  stopWaiting(waiter: LinkWaiter): void {
    this.#waiters.delete(waiter);
  }

  get hasWaiters(): boolean {
    return this.#waiters.size > 0;
  }

  /** Why no endpoint can be reached, one after the other. */
  get problems(): string {
    if (this.#links.length === 0) return this.problem;
    return this.#links.map((link) => `${link.endpoint.name}: ${link.problem}`).join('; ');
  }

  /** Has those that wait look again. */
  retry(): void {
    this.#changed();
    if (this.#waiters.size > 0) this.onUnreachable?.();
  }

  #changed(): void {
    for (const waiter of [...this.#waiters]) {
      if (this.#waiters.has(waiter) && waiter()) this.#waiters.delete(waiter);
    }
    this.onChange?.();
  }

  close(): void {
    this.#isClosed = true;
    for (const timer of this.#retiring.values()) timer.cancel();
    for (const link of [...this.#links, ...this.#guests.values(), ...this.#retiring.keys()]) link.close();
    this.#changed();
  }
}
