/** Keeps one peer on a route that works: it starts searches, takes a detour, and returns to the direct link. */
import { assert } from '../../../../base/stdx/index.ts';
import type { EtcdPeerEnvironment } from '../environment.ts';
import type { EtcdLink } from '../etcd-link.ts';
import {
  CONFIRMING_PROBES,
  PROBE_ROUND_TRIPS,
  RELAPSE_ELECTIONS,
  RETURN_PROBE_ELECTIONS,
  RETURN_PROBES,
  RETURN_PROBES_MAX,
  SEARCH_PAUSE_ELECTIONS_MAX,
} from './limits.ts';
import { isSameRoute, probeRoute, type Route, Search } from './search.ts';

/** Tells the transfers on an old route from those on the new one. */
export interface DeadRoute {
  /** Undefined for a direct link. */
  readonly relay: bigint | undefined;
  /** The transfers that began from then on have taken another of the peer's URLs. */
  readonly usedUntil: number;
}

export interface RouteKeeperParts {
  /** Its `http` must not follow detours. */
  readonly env: EtcdPeerEnvironment;
  readonly heartbeatMs: number;
  links(): Iterable<EtcdLink>;
  /** True if a stream of the link is overdue. */
  isOverdue(): boolean;
  /** The peer has a new route, and requests that hang on the old one should be repeated. */
  onMoved(): void;
  /** The old route has then failed a probe, so the transfers on it will not end. */
  onDeadRoute(route: DeadRoute): void;
}

/** During a detour, the direct link is probed until it works again. */
interface Detour {
  readonly kind: 'detour';
  probeAt: number;
  /** The number of prompt probes in a row. */
  goodProbes: number;
  giveUpProbe?: () => void;
}

type Routing = { readonly kind: 'direct' } | Detour;

/** A search probes all routes. If the direct link has responded beside a relay, further probes confirm it. */
interface Inquiry {
  readonly kind: 'searching' | 'confirming';
  stop(): void;
}

export class RouteKeeper {
  readonly #link: EtcdLink;
  readonly #parts: RouteKeeperParts;
  #routing: Routing = { kind: 'direct' };
  #inquiry: Inquiry | undefined;
  #searchAt = Number.NEGATIVE_INFINITY;
  #pauseMs = 0;
  /** When the direct link last got new streams, after a failure or a detour. */
  #triedDirectAt = Number.NEGATIVE_INFINITY;
  #returnedAt = Number.NEGATIVE_INFINITY;
  /** The number of prompt probes in a row that end a detour. It grows while the link flaps. */
  #neededProbes = RETURN_PROBES;
  /** Each failed probe of the direct link moves on to the peer's next URL. */
  #failedProbes = 0;
  /** Each gives up the probe of a route that was left. A further move must not, because transfers may still hang on that route. */
  readonly #oldProbes = new Set<() => void>();

  constructor(link: EtcdLink, parts: RouteKeeperParts) {
    this.#link = link;
    this.#parts = parts;
  }

  tick(now: number): void {
    const link = this.#link;
    assert(
      (this.#routing.kind === 'direct') === (link.route.relay === undefined),
      'only its keeper reroutes a link',
    );
    if (this.#inquiry !== undefined) return;
    if (this.#routing.kind === 'detour') this.#considerReturn(this.#routing, now);
    if (!link.route.isSuspected && (now < this.#searchAt || !this.#parts.isOverdue())) return;
    link.route.isSuspected = false;
    this.#beginSearch(now);
  }

  stop(): void {
    this.#inquiry?.stop();
    if (this.#routing.kind === 'detour') this.#routing.giveUpProbe?.();
    for (const giveUp of this.#oldProbes) giveUp();
  }

  get #current(): Route {
    return { url: this.#link.url ?? '', relay: this.#link.route.relay };
  }

  /** The time that the distance alone adds to a probe on a new connection. */
  get #distanceMs(): number {
    return Math.min(PROBE_ROUND_TRIPS * this.#link.route.roundTripMs, this.#parts.env.electionMs / 2);
  }

  get #graceMs(): number {
    return this.#parts.heartbeatMs + this.#distanceMs;
  }

  #beginSearch(now: number): void {
    const { env, heartbeatMs, isOverdue } = this.#parts;
    const [link, current] = [this.#link, this.#current];
    const relays = [...this.#parts.links()].filter((each) => each !== link && each.takesPartInDetours);
    // A stream that is closed is being reopened anyway.
    if (relays.length === 0 && link.route.relay === undefined && !link.hasOpenStream) return;
    if (now - this.#searchAt > SEARCH_PAUSE_ELECTIONS_MAX * env.electionMs) this.#pauseMs = 0;
    const routes = [
      ...link.urls().map((url) => ({ url, relay: undefined })),
      ...relays.map((relay) => ({ url: current.url, relay })),
    ];
    const done = (result: 'sound' | readonly Route[]): void => {
      this.#endInquiry('searching');
      this.#searchAt = env.clock.now() + this.#pauseMs;
      this.#pauseMs = Math.min(2 * this.#pauseMs + heartbeatMs, SEARCH_PAUSE_ELECTIONS_MAX * env.electionMs);
      if (result !== 'sound') this.#choose(result);
    };
    const search = new Search(routes, { env, link, current, graceMs: this.#graceMs, isOverdue, done });
    this.#beginInquiry({ kind: 'searching', stop: () => search.stop() });
  }

  #beginInquiry(inquiry: Inquiry): void {
    assert(this.#inquiry === undefined, 'a link has one inquiry at a time');
    this.#inquiry = inquiry;
  }

  #endInquiry(kind: Inquiry['kind']): void {
    assert(this.#inquiry?.kind === kind, 'only the inquiry in progress has a result');
    this.#inquiry.stop();
    this.#inquiry = undefined;
  }

  #choose(responded: readonly Route[]): void {
    const { clock, electionMs } = this.#parts.env;
    const link = this.#link;
    const direct = responded.find(({ relay }) => relay === undefined);
    const relayed = link.route.isDistrusted
      ? undefined
      : responded.find(({ relay }) => relay?.takesPartInDetours);
    const hasRelapsed = clock.now() - this.#triedDirectAt < RELAPSE_ELECTIONS * electionMs;
    const isLeft = hasRelapsed || (link.route.relay ?? link.announced?.relay) !== undefined;
    const route = relayed ?? direct;
    if (direct !== undefined && relayed !== undefined && !isLeft) this.#confirm(direct, relayed);
    else if (route !== undefined) this.#take(route);
    else if (link.route.relay !== undefined && !link.hasOpenStream)
      this.#take({ ...this.#current, relay: undefined }, false);
  }

  /** A link that loses packets often passes one probe, and new streams would hang on it. */
  #confirm(direct: Route, relayed: Route): void {
    assert(this.#routing.kind === 'direct', 'a detour ends by its own probes');
    let left = CONFIRMING_PROBES;
    const note = (isPrompt: boolean): void => {
      if (isPrompt && --left > 0) return;
      this.#endInquiry('confirming');
      this.#take(isPrompt || !relayed.relay?.takesPartInDetours ? direct : relayed);
    };
    const probes = Array.from({ length: left }, () =>
      probeRoute(this.#parts.env, this.#link, direct, 2 * this.#graceMs, note),
    );
    this.#beginInquiry({
      kind: 'confirming',
      stop() {
        for (const giveUp of probes) giveUp();
      },
    });
  }

  #considerReturn(detour: Detour, now: number): void {
    const { env } = this.#parts;
    const link = this.#link;
    const urls = link.urls();
    const direct = { url: urls[this.#failedProbes % urls.length] ?? '', relay: undefined };
    if (link.route.isDistrusted) return this.#take(direct, false);
    // A link that seems to work again is better than a relay that has gone.
    if (detour.goodProbes >= (link.hasOpenStream ? this.#neededProbes : 1)) {
      this.#returnedAt = now;
      return this.#take(direct);
    }
    if (now < detour.probeAt) return;
    detour.probeAt = now + RETURN_PROBE_ELECTIONS * env.electionMs;
    detour.giveUpProbe = probeRoute(env, link, direct, env.electionMs / 2 + this.#distanceMs, (isPrompt) => {
      detour.goodProbes = isPrompt ? detour.goodProbes + 1 : 0;
      if (!isPrompt) this.#failedProbes++;
    });
  }

  #take(route: Route, hasResponded = true): void {
    const { env, onMoved, onDeadRoute } = this.#parts;
    const [link, old, now] = [this.#link, this.#current, env.clock.now()];
    assert(this.#inquiry === undefined, 'the route stays as it is during an inquiry');
    assert(route.relay !== link, 'a link is not its own relay');
    if (this.#routing.kind === 'detour') this.#routing.giveUpProbe?.();
    this.#log(old, route, hasResponded);
    if (route.relay !== undefined && old.relay === undefined) this.#setNeededProbes(now);
    // The new streams may hang too, so the next search need not pause.
    if (route.relay === undefined && hasResponded) this.#triedDirectAt = this.#searchAt = now;
    const probeAt = now + RETURN_PROBE_ELECTIONS * env.electionMs;
    this.#routing =
      route.relay === undefined ? { kind: 'direct' } : { kind: 'detour', probeAt, goodProbes: 0 };
    link.reroute(route.url, route.relay);
    onMoved();
    if (isSameRoute(old, route)) return;
    const usedUntil = old.relay === route.relay ? now : Number.POSITIVE_INFINITY;
    const giveUp = probeRoute(env, link, old, env.electionMs + this.#distanceMs, (isAlive) => {
      this.#oldProbes.delete(giveUp);
      if (!isAlive) onDeadRoute({ relay: old.relay?.peer, usedUntil });
    });
    this.#oldProbes.add(giveUp);
  }

  #setNeededProbes(now: number): void {
    const waitedMs = this.#neededProbes * RETURN_PROBE_ELECTIONS * this.#parts.env.electionMs;
    const isFlapping = now - this.#returnedAt < 2 * waitedMs;
    this.#neededProbes = isFlapping ? Math.min(2 * this.#neededProbes, RETURN_PROBES_MAX) : RETURN_PROBES;
  }

  #log(old: Route, { relay, url }: Route, hasResponded: boolean): void {
    const { log, self } = this.#parts.env;
    const { peer } = this.#link;
    const fields = { 'local-member-id': self.memberId, 'peer-id': peer, 'peer-url': url };
    if (relay !== undefined) {
      log.warn(
        `detour ${peer} ${relay.peer}`,
        'the link to a peer is broken; reaching it through another member',
        {
          ...fields,
          'relay-id': relay.peer,
          remedy:
            'check the firewall rules, proxies and MTU between these two members, and keep the relay running until then',
        },
      );
    } else if (old.relay === undefined) {
      log.warn(`reopen ${peer}`, 'the connections to a peer hang; opening new ones', fields);
    } else {
      log.note(
        hasResponded ? 'the link to a peer works again' : 'the detour to a peer has failed too',
        fields,
      );
    }
  }
}
