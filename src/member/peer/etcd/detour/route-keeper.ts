/** Keeps one peer on a route that works: it starts searches, takes a detour, and returns to the direct link. */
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
  onDeadRoute(): void;
}

export class RouteKeeper {
  readonly #link: EtcdLink;
  readonly #parts: RouteKeeperParts;
  #search: Pick<Search, 'stop'> | undefined;
  #searchAt = Number.NEGATIVE_INFINITY;
  #pauseMs = 0;
  /** When the direct link last got new streams, after a failure or a detour. */
  #triedDirectAt = Number.NEGATIVE_INFINITY;
  #returnedAt = Number.NEGATIVE_INFINITY;
  /** The probes of the direct link during a detour: the next one's time, the prompt ones in a row, and how many end the detour. */
  #probeAt = 0;
  #goodProbes = 0;
  #neededProbes = RETURN_PROBES;
  #failedProbes = 0;
  #giveUpReturnProbe: (() => void) | undefined;
  #giveUpOldProbe: (() => void) | undefined;

  constructor(link: EtcdLink, parts: RouteKeeperParts) {
    this.#link = link;
    this.#parts = parts;
  }

  tick(now: number): void {
    const link = this.#link;
    if (this.#search !== undefined) return;
    if (link.relay !== undefined) this.#considerReturn(now);
    if (!link.isSuspected && (now < this.#searchAt || !this.#parts.isOverdue())) return;
    link.isSuspected = false;
    this.#beginSearch(now);
  }

  stop(): void {
    this.#search?.stop();
    this.#giveUpReturnProbe?.();
    this.#giveUpOldProbe?.();
  }

  get #current(): Route {
    return { url: this.#link.url ?? '', relay: this.#link.relay };
  }

  /** The time that the distance alone adds to a probe on a new connection. */
  get #distanceMs(): number {
    return Math.min(PROBE_ROUND_TRIPS * this.#link.roundTripMs, this.#parts.env.electionMs / 2);
  }

  get #graceMs(): number {
    return this.#parts.heartbeatMs + this.#distanceMs;
  }

  #beginSearch(now: number): void {
    const { env, heartbeatMs, isOverdue } = this.#parts;
    const [link, current] = [this.#link, this.#current];
    const relays = [...this.#parts.links()].filter((each) => each !== link && each.takesPartInDetours);
    // A stream that is closed is being reopened anyway.
    if (relays.length === 0 && link.relay === undefined && !link.hasOpenStream) return;
    if (now - this.#searchAt > SEARCH_PAUSE_ELECTIONS_MAX * env.electionMs) this.#pauseMs = 0;
    const routes = [
      ...link.urls().map((url) => ({ url, relay: undefined })),
      ...relays.map((relay) => ({ url: current.url, relay })),
    ];
    const done = (result: 'sound' | readonly Route[]): void => {
      this.#search = undefined;
      this.#searchAt = env.clock.now() + this.#pauseMs;
      this.#pauseMs = Math.min(2 * this.#pauseMs + heartbeatMs, SEARCH_PAUSE_ELECTIONS_MAX * env.electionMs);
      if (result !== 'sound') this.#choose(result);
    };
    this.#search = new Search(routes, { env, link, current, graceMs: this.#graceMs, isOverdue, done });
  }

  #choose(responded: readonly Route[]): void {
    const { clock, electionMs } = this.#parts.env;
    const link = this.#link;
    const direct = responded.find(({ relay }) => relay === undefined);
    const relayed = link.isDistrusted ? undefined : responded.find(({ relay }) => relay?.takesPartInDetours);
    const hasRelapsed = clock.now() - this.#triedDirectAt < RELAPSE_ELECTIONS * electionMs;
    const isLeft = hasRelapsed || (link.relay ?? link.peerRelay) !== undefined;
    const route = relayed ?? direct;
    if (direct !== undefined && relayed !== undefined && !isLeft) this.#confirm(direct, relayed);
    else if (route !== undefined) this.#take(route);
    else if (link.relay !== undefined && !link.hasOpenStream)
      this.#take({ ...this.#current, relay: undefined }, false);
  }

  /** A link that loses packets often passes one probe, and new streams would hang on it. */
  #confirm(direct: Route, relayed: Route): void {
    let left = CONFIRMING_PROBES;
    const note = (isPrompt: boolean): void => {
      if (isPrompt && --left > 0) return;
      this.#search?.stop();
      this.#search = undefined;
      this.#take(isPrompt || !relayed.relay?.takesPartInDetours ? direct : relayed);
    };
    const probes = Array.from({ length: left }, () =>
      probeRoute(this.#parts.env, this.#link, direct, 2 * this.#graceMs, note),
    );
    this.#search = {
      stop() {
        for (const giveUp of probes) giveUp();
      },
    };
  }

  #considerReturn(now: number): void {
    const { env } = this.#parts;
    const link = this.#link;
    const urls = link.urls();
    const direct = { url: urls[this.#failedProbes % urls.length] ?? '', relay: undefined };
    if (link.isDistrusted) return this.#take(direct, false);
    // A link that seems to work again is better than a relay that has gone.
    if (this.#goodProbes >= (link.hasOpenStream ? this.#neededProbes : 1)) {
      this.#returnedAt = now;
      return this.#take(direct);
    }
    if (now < this.#probeAt) return;
    this.#probeAt = now + RETURN_PROBE_ELECTIONS * env.electionMs;
    this.#giveUpReturnProbe = probeRoute(
      env,
      link,
      direct,
      env.electionMs / 2 + this.#distanceMs,
      (isPrompt) => {
        this.#goodProbes = isPrompt ? this.#goodProbes + 1 : 0;
        if (!isPrompt) this.#failedProbes++;
      },
    );
  }

  #take(route: Route, hasResponded = true): void {
    const { env, onMoved, onDeadRoute } = this.#parts;
    const [link, old, now] = [this.#link, this.#current, env.clock.now()];
    this.stop();
    this.#log(old, route, hasResponded);
    if (route.relay !== undefined && old.relay === undefined) this.#setNeededProbes(now);
    // The new streams may hang too, so the next search need not pause.
    if (route.relay === undefined && hasResponded) this.#triedDirectAt = this.#searchAt = now;
    this.#goodProbes = 0;
    this.#probeAt = now + RETURN_PROBE_ELECTIONS * env.electionMs;
    link.reroute(route.url, route.relay);
    onMoved();
    if (isSameRoute(old, route)) return;
    this.#giveUpOldProbe = probeRoute(env, link, old, env.electionMs + this.#distanceMs, (isAlive) => {
      if (!isAlive) onDeadRoute();
    });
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
