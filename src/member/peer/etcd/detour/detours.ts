/**
 * Lets two members that cannot reach each other go through a third (docs/decisions/0025-a-broken-link.md). This file notices
 * overdue streams. `route-keeper.ts` and `search.ts` choose a route, `routes.ts` sends requests by it, and `relay.ts` is the
 * third member's part.
 */
import type { HttpCaller } from '../../../../base/platform/index.ts';
import type { FailoverReceiver } from '../../../server/index.ts';
import type { EtcdPeerEnvironment } from '../environment.ts';
import type { EtcdLink } from '../etcd-link.ts';
import type { LinkWatcher } from '../etcd-links.ts';
import { OVERDUE_HEARTBEATS } from './limits.ts';
import { Relay } from './relay.ts';
import { type DeadRoute, RouteKeeper } from './route-keeper.ts';
import type { RoutedLinks } from './routes.ts';

export interface DetoursParts {
  /** Its `http` must not follow detours, and neither must the pool. */
  readonly env: EtcdPeerEnvironment;
  readonly forwardingPool: HttpCaller;
  links(): Iterable<EtcdLink>;
  onMoved(): void;
  onDeadRoute(peer: bigint, route: DeadRoute): void;
}

interface Watch {
  readonly keeper: RouteKeeper;
  /** Since when heartbeats or their responses have been due from the peer, and since when entries have. */
  readonly dueSince: { message: number; msgapp: number };
}

export class Detours implements LinkWatcher, RoutedLinks {
  readonly relay: Relay;
  readonly incarnation: RoutedLinks['incarnation'];
  readonly #parts: DetoursParts;
  readonly #watches = new Map<EtcdLink, Watch>();
  /** A member that was paused has not listened, so silence counts only from its last late tick. */
  #listeningSince = 0;

  constructor(parts: DetoursParts) {
    this.#parts = parts;
    this.relay = new Relay(parts.env, parts);
    this.incarnation = parts.env.incarnation;
  }

  detourTo(url: string): ReturnType<RoutedLinks['detourTo']> {
    for (const link of this.#parts.links()) {
      const { relay } = link.route;
      if (relay !== undefined && link.urls().includes(url)) return { peer: link.peer, relay };
    }
    return undefined;
  }

  tick(member: FailoverReceiver, lateMs: number): void {
    const now = this.#parts.env.clock.now();
    if (lateMs >= member.heartbeatMs) this.#listeningSince = now;
    this.relay.endUnconnected();
    for (const link of this.#parts.links()) {
      if (!link.mayTakeDetours) {
        this.forget(link);
        if (link.route.relay !== undefined) link.reroute(link.url ?? '', undefined);
        continue;
      }
      const { keeper, dueSince } = this.#watches.get(link) ?? this.#watch(link, member.heartbeatMs, now);
      const due = member.dueFrom(link.peer);
      if (due === 'nothing') dueSince.message = Number.POSITIVE_INFINITY;
      else dueSince.message = Math.min(dueSince.message, now);
      if (due !== 'entries') dueSince.msgapp = Number.POSITIVE_INFINITY;
      else dueSince.msgapp = Math.min(dueSince.msgapp, now);
      keeper.tick(now);
    }
  }

  forget(link: EtcdLink): void {
    this.#watches.get(link)?.keeper.stop();
    this.#watches.delete(link);
  }

  #watch(link: EtcdLink, heartbeatMs: number, now: number): Watch {
    const { env } = this.#parts;
    const dueSince = { message: now, msgapp: now };
    const isOverdue = (): boolean =>
      env.clock.now() - Math.max(link.missedSince(dueSince), this.#listeningSince) >
      OVERDUE_HEARTBEATS * heartbeatMs;
    const onDeadRoute = (route: DeadRoute): void => this.#parts.onDeadRoute(link.peer, route);
    const parts = { ...this.#parts, heartbeatMs, isOverdue, onDeadRoute };
    const watch = { keeper: new RouteKeeper(link, parts), dueSince };
    this.#watches.set(link, watch);
    return watch;
  }
}
